using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>Counters that all clients of an actor system share.</summary>
internal sealed class SystemClients : ExtensionIdProvider<SystemClients>, IExtension
{
    /// <summary>
    /// This many clients with requests in flight saturate the nodes without pipelining. Each further message would only
    /// cost its group another round of replication, for a few entries.
    /// </summary>
    public const int ManyClients = 8;

    int _created;
    int _busy;

    public static SystemClients Of(ActorSystem system) => system.WithExtension<SystemClients, SystemClients>();

    public override SystemClients CreateExtension(ExtendedActorSystem system) => new();

    /// <summary>The next client actor's name. It is numbered, so that names are the same in every run.</summary>
    public string NextName() =>
        string.Create(CultureInfo.InvariantCulture, $"raft-client-{Interlocked.Increment(ref _created)}");

    /// <summary>Counts the clients that have requests in flight.</summary>
    public void AddBusy(int change) => Interlocked.Add(ref _busy, change);

    /// <summary>How many batches of commands (or of queries) a client may have in flight before it sends only full
    /// ones. A large request takes many round trips, so small ones must be able to overtake it.</summary>
    public int PipelineDepth(bool hasLarge) => hasLarge || Volatile.Read(ref _busy) < ManyClients ? 4 : 1;
}
