using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>A history: the log between forced recoveries, with its invariants. The next may reuse indexes.</summary>
internal sealed record CheckedHistory(
    ClusterView View, CommittedLog Committed, IReadOnlyList<ClusterInvariant> Invariants, AppliedChains Chains)
{
    /// <summary>A cluster's first history.</summary>
    public static CheckedHistory Of(IEnumerable<NodeView> nodes)
    {
        var committed = new CommittedLog();
        return new CheckedHistory(
            new ClusterView { Nodes = [.. nodes] }, committed, ClusterInvariants.All(committed), new AppliedChains());
    }

    /// <summary>The history after a recovery. The <paramref name="empty"/> nodes get data when added.</summary>
    public CheckedHistory Recovered(NodeView survivor, IReadOnlyList<NodeView> empty)
    {
        IReadOnlyList<NodeView> nodes = [survivor, .. empty];
        foreach (var node in nodes) View.Remove(node);
        // The survivor's entries after its snapshot are committed again.
        var begin = survivor.Disk.Snapshot?.Last.Index ?? LogIndex.Zero;
        var committed = Committed.UpTo(begin);
        var invariants = ClusterInvariants.All(committed)
            .Zip(Invariants, (anew, before) => before.SpansHistories ? before : anew);
        return new CheckedHistory(new ClusterView(View) { Nodes = nodes }, committed, [.. invariants],
            Chains.UpTo(begin));
    }
}
