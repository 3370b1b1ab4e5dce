namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A read with <see cref="ReadOptions.MaxStaleness"/> reflects a commit index that some leader had within that time
/// before the query began. Only what the answering node cannot measure is added: a slow clock, the time that a message
/// spent in the network, and a pause too short to notice.
/// </summary>
internal sealed class BoundedStaleness : ClusterInvariant
{
    // By commit index: when a leader with it last ran.
    readonly SortedList<LogIndex, TimeSpan> _lastLed = [];
    readonly PerNode<Seen> _seen = new();
    TimeSpan _unnoticedPause;

    public override string Name => "Stale Reads Keep Their Bound";

    public override string Section => "thesis 6.4";

    public override void OnJoined(NodeView node, ClusterView cluster) =>
        _unnoticedPause = node.State!.Options.PauseThreshold;

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        // Before a commit in its own term a leader's commit index says nothing (B75).
        var seen = _seen[node];
        var (before, now) = (seen.Commit, node.State is { Leadership: { } leader } state
            && state.CommitIndex >= leader.FirstIndex ? state.CommitIndex : (LogIndex?)null);
        seen.Commit = now;
        // It may have sent a message early in this step, before its commit index rose.
        if (now is not null) before ??= node.State!.Leadership!.FirstIndex;
        if (before is { } commit) _lastLed[commit] = cluster.Now;
    }

    public override void OnCrashed(NodeView node, ClusterView cluster) => _seen[node].Commit = null;

    public override void OnEnded(Operation operation, ClusterView cluster)
    {
        if (operation is not { Outcome: OperationOutcome.Done, IsLocal: true, Read.MaxStaleness: { } most }) return;
        var heard = operation.Invoked - (most / cluster.SlowestClockRate) - _unnoticedPause;
        var sent = heard - cluster.Arrivals.LongestSince(heard);
        var led = _lastLed.TakeWhile(pair => pair.Key <= operation.Index).Max(pair => (TimeSpan?)pair.Value);
        Holds(led >= sent, cluster,
            $"operation {operation.Number} of client {operation.Client} began at {operation.Invoked} and allowed a "
            + $"staleness of {most}; it got an answer of index {operation.Index}, and no leader has had a commit index "
            + $"that low since {led ?? TimeSpan.Zero}");
    }

    sealed class Seen
    {
        /// <summary>The node's commit index after its last step; null unless it led then.</summary>
        public LogIndex? Commit { get; set; }
    }
}
