using System.Collections.Concurrent;
using Akka.Actor;

namespace AkkaRaft.Settings;

/// <summary>Texts that the nodes of an ActorSystem have logged, also before they started over.</summary>
internal sealed class Notices : IExtension
{
    /// <summary>A sender may make up texts, so the memory is bounded.</summary>
    const int Most = 1000;

    readonly ConcurrentDictionary<string, byte> _said = new(StringComparer.Ordinal);

    public static Notices Of(ActorSystem system) => system.WithExtension<Notices, NoticesProvider>();

    public bool IsNew(string text) => _said.Count >= Most ? !_said.ContainsKey(text) : _said.TryAdd(text, 0);
}

internal sealed class NoticesProvider : ExtensionIdProvider<Notices>
{
    public override Notices CreateExtension(ExtendedActorSystem system) => new();
}
