namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// The rebalancing of a single group does not flap. It moves only to a higher priority, so it has no cycle. It also
/// leaves a new leader in place for a while, and for much longer after a transfer.
/// </summary>
internal sealed class LeadershipSettles : ClusterInvariant
{
    const int WaitsAfterTransfer = 20;

    readonly PerNode<Campaign> _campaigns = new();
    readonly Dictionary<Term, (NodeView Node, NodeState? State)> _handedOverBy = [];

    public override string Name => "Leadership Settles";

    public override string Section => "docs/membership.md";

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        var campaign = _campaigns[node];
        if (effect is RoleChange { To: RaftRole.Candidate }) campaign.BeganAt = node.State!.Now.Monotonic;
        else if (effect is Send { Message: VoteRequest { IsTransfer: true } request }) campaign.Handed = request.Term;
        else if (effect is Send { Message: TimeoutNow call }) _handedOverBy[call.Term.Next] = (node, node.State);
    }

    public override void OnRebalances(NodeView node, NodeId target, RaftSettings settings, ClusterView cluster)
    {
        var (state, campaign) = (node.State!, _campaigns[node]);
        Holds(settings.Rebalance && state.Leadership!.Peers[target].Priority > settings.ElectionPriority, cluster,
            $"{node} hands over to node {target}, which is not preferred");
        // The hold ends early if the old leader restarts, or leaves the group.
        var isHeld = campaign.Handed == state.Term && _handedOverBy.TryGetValue(state.Term, out var old)
            && old.Node.State == old.State && state.Configurations.EffectiveIndex < state.Leadership!.FirstIndex
            && state.Configuration.Find(old.Node.Id) is not null;
        var (led, least) =
            (state.Now.Monotonic - campaign.BeganAt, (isHeld ? WaitsAfterTransfer : 1) * settings.RebalanceAfter);
        Holds(led >= least, cluster, $"{node} hands over to node {target} after {led}, and must stay for {least}");
    }

    sealed class Campaign
    {
        public TimeSpan BeganAt { get; set; }

        /// <summary>The last term in which the node has campaigned at its leader's request.</summary>
        public Term Handed { get; set; }
    }
}
