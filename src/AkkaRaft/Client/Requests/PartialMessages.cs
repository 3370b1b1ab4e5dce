using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>
/// How many messages of commands (or of queries) a client may have unanswered. Further requests wait until they fill a
/// message, or an answer comes. Otherwise many callers in a loop would cause a message for each call.
/// </summary>
internal sealed class PartialMessages(ActorSystem system)
{
    /// <summary>
    /// So many clients with requests in flight keep the nodes' processes busy without pipelining. Each message then
    /// only costs its group another round of replication, for a few entries.
    /// </summary>
    public const int ManyClients = 8;

    readonly BusyClients _all = system.WithExtension<BusyClients, BusyClientsProvider>();
    bool _isCounted;

    /// <summary>A large request takes many round trips, and small ones must not wait for it.</summary>
    public int Limit(bool hasLarge) => hasLarge || _all.Count < ManyClients ? 4 : 1;

    /// <summary>Tells the other clients of the system whether this one has requests in flight.</summary>
    public void Report(bool hasInFlight)
    {
        if (hasInFlight != _isCounted) _all.Add(hasInFlight ? 1 : -1);
        _isCounted = hasInFlight;
    }

    sealed class BusyClients : IExtension
    {
        int _count;

        public int Count => Volatile.Read(ref _count);

        public void Add(int change) => Interlocked.Add(ref _count, change);
    }

    sealed class BusyClientsProvider : ExtensionIdProvider<BusyClients>
    {
        public override BusyClients CreateExtension(ExtendedActorSystem system) => new();
    }
}
