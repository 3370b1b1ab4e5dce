using Akka.Actor;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>The actor that calls a lease. This package does not reference Akka.Cluster, so it recognizes Akka's actors
/// by type name.</summary>
internal sealed class LeaseCaller(ICell cell)
{
    readonly string? _type = cell.Props.Type.FullName;

    /// <summary>Null outside an actor.</summary>
    public static LeaseCaller? Current =>
        ActorCell.GetCurrentSelfOrNoSender() is ActorRefWithCell self ? new LeaseCaller(self.Underlying) : null;

    public ActorPath Path => cell.Self.Path;

    /// <summary>
    /// The singleton manager receives the result of an acquire through the thread pool but a loss directly, and ignores
    /// a loss that overtakes the result. Repeating a loss is safe: once it has acted on one, it releases the lease and
    /// ignores the rest.
    /// </summary>
    public bool MayMissALoss => !cell.IsTerminated && _type == "Akka.Cluster.Tools.Singleton.ClusterSingletonManager";

    /// <summary>A shard blocks on a release, on the dispatcher that also runs the cluster's heartbeats.</summary>
    public bool BlocksOnRelease => _type == "Akka.Cluster.Sharding.Shard";
}
