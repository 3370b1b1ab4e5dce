namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A follower never withdraws its promise to a leader with lease reads. A stale read would show that too, but only if
/// an election, a write and that read all happen within one lease.
/// </summary>
internal sealed class PromisesAreKept : ClusterInvariant
{
    readonly HashSet<(Term, NodeId)> _leadersWithLeases = [];
    readonly PerNode<Promise> _promises = new();

    public override string Name => "Promises Are Kept";

    public override string Section => "thesis 6.4.1";

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        if (node.State is not { } state) return;
        if (state is { Role: RaftRole.Leader, Options.LeaseReads: true }) _leadersWithLeases.Add((state.Term, node.Id));
        var last = _promises[node];
        if (state.PromisedUntil is null && ReferenceEquals(last.Of, state) && last.To is var (term, leader))
            Holds(!_leadersWithLeases.Contains((term, leader)), cluster,
                $"{node} has withdrawn its promise to node {leader}, which serves lease reads in term {term}");
        last.Of = state;
        last.To = state is { PromisedUntil: not null, Leader: { } known } ? (state.Term, known) : null;
    }

    sealed class Promise
    {
        public NodeState? Of { get; set; }

        public (Term Term, NodeId Leader)? To { get; set; }
    }
}
