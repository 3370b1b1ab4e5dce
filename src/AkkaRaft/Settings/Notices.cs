using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.Settings;

/// <summary>Remembers the warnings logged in an ActorSystem, so that no node or restart repeats one.</summary>
internal sealed class Notices : ExtensionIdProvider<Notices>, IExtension
{
    /// <summary>Bounds memory, because a remote sender can cause any number of different texts.</summary>
    const int Capacity = 1000;

    // Users filter their logs by this category. The type is looked up by name because it belongs to a higher layer.
    static readonly Type LogSource = Type.GetType("AkkaRaft.Raft", throwOnError: true)!;

    readonly ConcurrentDictionary<string, byte> _logged = new(StringComparer.Ordinal);

    public static Notices Of(ActorSystem system) => system.WithExtension<Notices, Notices>();

    public override Notices CreateExtension(ExtendedActorSystem system) => new();

    public static ILoggingAdapter Logger(ActorSystem system) => Logging.GetLogger(system, LogSource);

    public static void WarnOnce(ActorSystem system, string text)
    {
        if (Of(system).IsNew(text)) Logger(system).Warning("{0}", text);
    }

    public bool IsNew(string text) => _logged.Count >= Capacity ? !_logged.ContainsKey(text) : _logged.TryAdd(text, 0);
}
