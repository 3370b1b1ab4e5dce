using Akka.Actor;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>The actor that calls a lease. This package does not reference Akka's, so it knows them by name.</summary>
internal sealed class LeaseCaller(ICell cell)
{
    readonly string? _type = cell.Props.Type.FullName;

    /// <summary>Null outside an actor.</summary>
    public static LeaseCaller? Current =>
        ActorCell.GetCurrentSelfOrNoSender() is ActorRefWithCell self ? new LeaseCaller(self.Underlying) : null;

    public ActorPath Path => cell.Self.Path;

    /// <summary>
    /// The singleton manager gets an acquire's answer through the thread pool and a loss directly, and ignores a loss
    /// that comes first. It releases the lease when it has acted on one, and ignores those that are still queued.
    /// </summary>
    public bool MayMissALoss => !cell.IsTerminated && _type == "Akka.Cluster.Tools.Singleton.ClusterSingletonManager";

    /// <summary>A shard blocks on a release, on the dispatcher that also runs the cluster's heartbeats.</summary>
    public bool BlocksOnRelease => _type == "Akka.Cluster.Sharding.Shard";
}
