using System.Collections.Concurrent;
using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>The WALs of an ActorSystem, by folder.</summary>
internal sealed class WalStores : IExtension
{
    readonly ConcurrentDictionary<string, WalStore> _stores = new(StringComparer.Ordinal);

    public static WalStores Of(ActorSystem system) => system.WithExtension<WalStores, Provider>();

    public WalStore Get(string folder, Func<string, WalStore> make) => _stores.GetOrAdd(folder, make);

    /// <exception cref="KeyNotFoundException">Nobody has opened a log there.</exception>
    public WalStore this[string folder] => _stores[folder];

    internal sealed class Provider : ExtensionIdProvider<WalStores>
    {
        public override WalStores CreateExtension(ExtendedActorSystem system) => new();
    }
}
