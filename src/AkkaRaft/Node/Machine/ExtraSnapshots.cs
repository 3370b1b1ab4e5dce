using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Snapshots that the log's size does not call for: after a failed command, after tables on disk have shrunk, and
/// before a clean stop.
/// </summary>
internal sealed class ExtraSnapshots(NodeContext context, ActiveNode node)
{
    /// <summary>
    /// So much is written in about a second. The tool reads a stopped node's tables from its snapshot.
    /// </summary>
    const long SmallTables = 16 * 1024 * 1024;

    const string StopTimer = "last-snapshot";

    static readonly TimeSpan Between = TimeSpan.FromSeconds(30);

    LogIndex _wanted;
    LogIndex _lastRun;
    long? _bytes;
    StateMachine.ActionView? _actions;
    TimeSpan? _askedAt;
    bool _isStopping;

    public void OnApplied(EntriesApplied applied)
    {
        (_bytes, _actions) = (applied.StateBytes, applied.Actions);
        _lastRun = LogIndex.Max(_lastRun, applied.Output?.LastRun ?? LogIndex.Zero);
        if (applied.HasShrunk) Cover(_lastRun);
    }

    /// <summary>A later build must not have to replay this entry.</summary>
    public void Cover(LogIndex entry) => _wanted = LogIndex.Max(_wanted, entry);

    public void OnTick()
    {
        if (!IsMissing(_wanted) || context.Now.Monotonic - _askedAt < Between) return;
        _askedAt = context.Now.Monotonic;
        node.Step(new RequestSnapshot(node.Own.Add(null), _wanted));
    }

    /// <returns>Whether the node is told to stop again later, within <c>stop-timeout</c>.</returns>
    public bool TryDelayStop()
    {
        var wanted = LogIndex.Max(_wanted, node.Failures.LastUnrecorded);
        if (_bytes + _actions?.Bytes <= SmallTables && node.State.LastMoment.Format >= Formats.Tables)
            wanted = LogIndex.Max(wanted, _lastRun);
        if (_isStopping || !IsMissing(wanted) || node.State.Machine != RaftMachineCondition.Healthy) return false;
        _isStopping = true;
        var stop = new StopNode { MayTransfer = false };
        context.Timers.SetTimer(StopTimer, stop, context.Settings.StopTimeout, repeat: false);
        node.Step(new RequestSnapshot(node.Own.Add(_ => context.Self.Tell(stop, context.Self)), wanted));
        return true;
    }

    bool IsMissing(LogIndex entry) => node.State is { Options.TakesSnapshots: true, IsInstalling: false } state
        && entry > (state.Snapshot?.Last.Index ?? LogIndex.Zero) && entry <= state.Applied;
}
