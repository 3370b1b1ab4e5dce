using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>
/// <c>BytesSent</c> is over TCP, also to clients; null if unknown. <c>FileGrowth</c> includes the WAL.
/// </summary>
internal sealed record NodeCost(string Work, int Round, bool IsLeader, double Writes, ProcessCost Used, long? BytesSent,
    long JournalRows, double JournalBytes, long FileGrowth)
{
    /// <summary>Per 1,000 writes.</summary>
    public double CpuMilliseconds => Used.CpuSeconds / Writes * 1e6;

    /// <summary>Per 1,000 writes.</summary>
    public double AllocatedKilobytes => Used.AllocatedBytes / Writes;

    /// <summary>Per 1,000 writes.</summary>
    public double GcPauseMilliseconds => Used.GcPauseSeconds / Writes * 1e6;

    public double SentPerByte => BytesSent / (Writes * LoadRequest.ValueBytes) ?? double.NaN;
}

internal sealed record NodeUse(ProcessCost Process, long? BytesSent, JournalUse Journal);

internal sealed record ClusterUse(RaftCluster Cluster, IReadOnlyList<NodeUse> Nodes)
{
    public static async Task<ClusterUse> Of(RaftCluster cluster)
    {
        var nodes = new List<NodeUse>();
        var sent = await SentBytes.OfProcesses();
        foreach (var (place, node) in cluster.Nodes.Index())
            nodes.Add(new NodeUse(await node.Cost(), sent?.GetValueOrDefault(node.Id),
                JournalUse.Of(cluster.DataFolder(place))));
        return new ClusterUse(cluster, nodes);
    }

    public async Task<IReadOnlyList<NodeCost>> Since(ClusterUse before, Work work, int round, double writes)
    {
        var leader = await Cluster.Leader();
        return [.. Nodes.Select((now, place) => CostOf(now, before.Nodes[place], place))];

        NodeCost CostOf(NodeUse now, NodeUse then, int place)
        {
            var rows = now.Journal.Events - then.Journal.Events;
            return new NodeCost(work.Name, round, place == leader, writes, now.Process.Since(then.Process),
                now.BytesSent - then.BytesSent,
                rows, rows * JournalUse.BytesPerEvent(Cluster.DataFolder(place), then.Journal),
                now.Journal.FileBytes - then.Journal.FileBytes);
        }
    }
}
