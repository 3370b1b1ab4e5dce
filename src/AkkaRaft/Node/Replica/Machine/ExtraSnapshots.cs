using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Requests snapshots regardless of the log's size: after a failed command or a transactional machine's version step,
/// which a later build must not replay; after tables on disk have shrunk; and before a clean stop.
/// </summary>
internal sealed class ExtraSnapshots(NodeContext context, ActiveNode node, OwnRequests requests,
    DeterministicReplica deterministic)
{
    /// <summary>
    /// Tables up to this size, about a second of writing, get a snapshot at a stop: the tool reads a stopped node's
    /// tables from its snapshot.
    /// </summary>
    const long SmallTables = 16 * 1024 * 1024;

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    Throttle _snapshots = new(Pause);
    LogIndex _wanted;
    LogIndex _lastRun;
    long? _bytes;
    ActionView? _actions;
    bool _isStopping;

    LogIndex Wanted => LogIndex.Max(_wanted, deterministic.NeedsSnapshot);

    public void OnApplied(EntriesApplied applied)
    {
        (_bytes, _actions) = (applied.StateBytes, applied.Actions);
        _lastRun = LogIndex.Max(_lastRun, applied.Output?.LastRun ?? LogIndex.Zero);
        if (applied.HasShrunk || applied.Output?.UpgradedAt > LogIndex.Zero) _wanted = _lastRun;
        // The next build may be deployed at once, and could not replay the step.
        if (applied.Output?.UpgradedAt > LogIndex.Zero) _snapshots = new Throttle(Pause);
    }

    public void OnTick()
    {
        if (IsUncovered(Wanted) && _snapshots.TryPass(context.Now.Monotonic)) requests.Snapshot(Wanted);
    }

    public TimeSpan? DelayStop(Action resume)
    {
        var wanted = LogIndex.Max(Wanted, deterministic.LastUnrecorded);
        if (_bytes + _actions?.Bytes <= SmallTables) wanted = LogIndex.Max(wanted, _lastRun);
        if (_isStopping || !IsUncovered(wanted) || node.Condition.IsSuspect || node.Condition.IsStalled) return null;
        _isStopping = true;
        requests.Snapshot(wanted, _ => resume());
        return context.Settings.StopTimeout;
    }

    bool IsUncovered(LogIndex entry) => node.State is { Options.TakesSnapshots: true, IsInstalling: false } state
        && entry > (state.Snapshot?.Last.Index ?? LogIndex.Zero) && entry <= state.Applied;
}
