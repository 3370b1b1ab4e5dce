using System.Collections.Concurrent;
using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>The WALs of an ActorSystem, by folder.</summary>
internal sealed class LogStores : IExtension
{
    readonly ConcurrentDictionary<string, LogStore> _stores = new(StringComparer.Ordinal);

    public static LogStores Of(ActorSystem system) => system.WithExtension<LogStores, Provider>();

    public LogStore Get(string folder, Func<string, LogStore> make) => _stores.GetOrAdd(folder, make);

    /// <exception cref="KeyNotFoundException">Nobody has opened a log there.</exception>
    public LogStore this[string folder] => _stores[folder];

    internal sealed class Provider : ExtensionIdProvider<LogStores>
    {
        public override LogStores CreateExtension(ExtendedActorSystem system) => new();
    }
}
