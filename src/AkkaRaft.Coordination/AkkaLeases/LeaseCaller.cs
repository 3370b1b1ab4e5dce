using Akka.Actor;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>The actor that calls a lease. This package does not reference Akka.Cluster, so it recognizes Akka's actors
/// by type name.</summary>
internal sealed class LeaseCaller(ICell cell)
{
    readonly string? _type = cell.Props.Type.FullName;

    /// <summary>The actor that is running on this thread; null outside an actor.</summary>
    public static LeaseCaller? Current =>
        ActorCell.GetCurrentSelfOrNoSender() is ActorRefWithCell self ? new LeaseCaller(self.Underlying) : null;

    public ActorPath Path => cell.Self.Path;

    /// <summary>
    /// Whether a lease loss must be reported repeatedly. The singleton manager gets an acquire's result through the
    /// thread pool but a loss directly, and ignores a loss that overtakes the result. Repeats are safe: once it has
    /// acted on one, it releases the lease and ignores the rest.
    /// </summary>
    public bool MayMissALoss => !cell.IsTerminated && _type == "Akka.Cluster.Tools.Singleton.ClusterSingletonManager";

    /// <summary>Whether it is a shard, which blocks on a release, on the dispatcher of cluster heartbeats.</summary>
    public bool BlocksOnRelease => _type == "Akka.Cluster.Sharding.Shard";
}
