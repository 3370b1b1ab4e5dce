namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// From the start of one snapshot to the start of the next, a node applies no more than 3/8 of the log that it may keep
/// in memory. The exception is a snapshot that takes so long that the node may have stopped waiting for it.
/// </summary>
/// <remarks>
/// The 3/8 is the share that <see cref="LogBudget"/> gives to one such interval. Just before a snapshot is stored, the
/// log holds two intervals: the entries since the previous snapshot, and those applied while this one was written.
/// Together they take 3/4 of the limit. That leaves 1/12 for entries that are not yet applied, and 1/6 for older
/// entries that peers and the archive still need.
/// </remarks>
internal sealed class SnapshotsKeepUp : ClusterInvariant
{
    const double ShareOfOneInterval = 3.0 / 8;

    readonly PerNode<Interval> _intervals = new();

    public override string Name => "Snapshots Keep Up";

    public override string Section => "thesis 5.1.2";

    public override bool SpansHistories => true;

    public override void OnCrashed(NodeView node, ClusterView cluster) => _intervals[node].State = null;

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        if (node.State is not { Options: { MaxLogBytes: > 0, TablesOnDisk: false } options } state) return;
        var interval = _intervals[node];
        var hasBegun = interval.State == state;
        switch (effect)
        {
            case RestoreMachine when hasBegun && state.Taking is not null:
                // A leader's snapshot does not end the node's own. If that one hangs, its time keeps counting.
                interval.Bytes = 0;
                break;
            case TakeSnapshot or RestoreMachine:
                interval.Begin(state);
                break;
            case ApplyCommitted { Entries: var entries } when hasBegun:
                interval.Bytes += entries.Sum(entry => entry.Size);
                var fitsShare = interval.Bytes <= options.MaxLogBytes * ShareOfOneInterval;
                // A batch has at least one entry, whatever its size.
                var isSmallestBatch = entries.Count == 1;
                Holds(fitsShare || isSmallestBatch || MayHaveStoppedWaiting(state, interval), cluster,
                    $"{node} has applied {interval.Bytes} bytes since its last snapshot began, although its whole log "
                    + $"may have only {options.MaxLogBytes}");
                break;
        }
    }

    // A snapshot that hangs must not stop the group, so after this time LogBudget lets the log grow.
    static bool MayHaveStoppedWaiting(NodeState state, Interval interval) =>
        state.Now.Monotonic - interval.Began >= 2 * state.Options.ElectionTimeoutMax;

    /// <summary>What a node has applied since its last snapshot began.</summary>
    sealed class Interval
    {
        /// <summary>Identifies the node's start in which the snapshot began.</summary>
        public NodeState? State { get; set; }

        public TimeSpan Began { get; private set; }

        public long Bytes { get; set; }

        public void Begin(NodeState state)
        {
            State = state;
            Began = state.Now.Monotonic;
            Bytes = 0;
        }
    }
}
