using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Handles a replica <em>in doubt</em>: a command threw here without confirmation by the group, so the state may lack a
/// write.
/// </summary>
/// <remarks>
/// Its last snapshot and its log still have the write, so it takes no further snapshot, and replays. If the command
/// throws again, the cause is persistent or the replicas had diverged before. Between further replays a follower then
/// applies entries, so that a state check can name the difference, and an operator can copy a state in either
/// direction. A leader never does: it would acknowledge results of that state.
/// </remarks>
internal sealed class StateDoubt(NodeContext context, ActiveNode node, CheckSchedule checks, Resync resync,
    ReplayHistory replays)
{
    LogIndex _command;
    TimeSpan _replayAt;
    TimeSpan? _leadsSince;
    bool _isKept;
    bool _hasObsoleteOutput;

    public bool IsInDoubt => Problem is not null;

    /// <summary>Whether a replay has already failed to end this doubt.</summary>
    public bool IsPersistent { get; private set; }

    public string? Problem { get; private set; }

    /// <summary>The last command that threw. In doubt none is confirmed, so only a later check counts.</summary>
    public LogIndex LastThrown { get; set; }

    public bool HoldsOutput =>
        _hasObsoleteOutput || (IsInDoubt && (!IsPersistent || node.State.Role == RaftRole.Leader));

    public bool HoldsSnapshots => _hasObsoleteOutput || (IsInDoubt && !_isKept);

    TimeSpan Now => context.Now.Monotonic;

    public void Begin(ThrownCommand thrown, IEnumerable<LogIndex> unconfirmed)
    {
        _command = thrown.Entry.Index;
        var backoff = replays.Add(_command, unconfirmed, node.State.Log.Base.Index);
        (_replayAt, IsPersistent, _isKept) = (Now + backoff, backoff > TimeSpan.Zero, false);
        Problem = QuotedError.Short($"command {thrown.Type} at index {_command} threw here, and "
            + (replays.Refuted == _command ? "succeeded on another replica" : "no replica can confirm that")
            + $" ({thrown.Failure.Type}: {thrown.Failure.Message}). The node serves no linearizable read and takes no "
            + "snapshot until it has replayed its log. If this lasts, remove the cause on this node, or compare the "
            + "replicas with akkaraft verify.");
        if (IsPersistent) checks.RequestCheck();
    }

    /// <summary>
    /// An operator has requested this replica's state. Once that snapshot is stored, a replay would begin after the
    /// command, so replays stop.
    /// </summary>
    public void KeepState() => _isKept = IsPersistent;

    /// <summary>A state check that finds all members equal ends the doubt.</summary>
    public void OnApplied(EntriesApplied applied)
    {
        if (applied.Check.EqualAt > LastThrown) Problem = null;
    }

    /// <summary>A leader's snapshot has replaced the state. A restart discards the old state's output.</summary>
    public void OnStateReplaced(bool hasHeldOutput)
    {
        _hasObsoleteOutput = hasHeldOutput;
        Problem = null;
    }

    public void ReplayIfDue(bool isTransferring)
    {
        if (WhyReplay(isTransferring) is { } why) node.RequestExit(new NodeExit.Replay(why));
    }

    /// <returns>Why the node must restart and replay now; otherwise null.</returns>
    string? WhyReplay(bool isTransferring)
    {
        if (_hasObsoleteOutput) return "a leader's snapshot has replaced a state with an unconfirmed failure";
        if (!IsInDoubt || !IsReplayDue(isTransferring)) return null;
        return $"the command at index {_command} may have failed on this replica alone";
    }

    bool IsReplayDue(bool isTransferring)
    {
        // A leader first tries to transfer its leadership, and stays up until its successor has its vote.
        if (node.State.Role == RaftRole.Leader)
        {
            _leadsSince ??= Now;
            return node.State.IsOnlyVoter || Now - _leadsSince >= 2 * context.Settings.ElectionTimeoutMax;
        }

        _leadsSince = null;
        if (isTransferring || _isKept) return false;
        var isBeingReplaced = resync.IsRunning || node.State.IsInstalling;
        return !isBeingReplaced && Now >= _replayAt;
    }
}
