using AkkaRaft.Benchmarks.Contenders.Libraries;
using DotNext.Net.Cluster.Consensus.Raft;

namespace AkkaRaft.Benchmarks.Contenders.DotNext;

internal sealed class DotNextReplica(IRaftCluster node, KeptValues values) : IReplica
{
    public KeptValues Values => values;

    public ValueTask Replicate(byte[] command) => node.ReplicateAsync(command);

    // On a follower the barrier would ask the leader; our clients do that themselves.
    public ValueTask ReadBarrier() => node.ApplyReadBarrierAsync();

    public ValueTask<NodeStanding> Standing() => new(!node.LeadershipToken.IsCancellationRequested ? NodeStanding.Leads
        : node.Leader is null ? NodeStanding.Lost : NodeStanding.Follows);

    public bool IsRefusal(Exception problem) =>
        problem is global::DotNext.Net.Cluster.Consensus.Raft.NotLeaderException or OperationCanceledException;
}
