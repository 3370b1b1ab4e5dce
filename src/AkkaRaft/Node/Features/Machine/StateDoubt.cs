using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>A replica on which a command threw that the group has not failed: it may lack a write.</summary>
/// <remarks>
/// Its last snapshot and its log still have the write, so it takes no further snapshot, and replays. If the command
/// throws again, the cause lasts or the replicas had diverged before. Between further replays a follower then applies
/// entries, so that a state check can name the difference, and an operator can copy a state in either direction. A
/// leader never does: it would acknowledge results of that state.
/// </remarks>
internal sealed class StateDoubt(NodeContext context, ActiveNode node, StateChecks checks, Resync resync,
    TransferRequests transfers, ReplayHistory replays) : INodeFeature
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

    /// <summary>In doubt no failure is confirmed, so only a check after the last one proves anything.</summary>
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
    /// An operator has asked for this very replica's state. A replay would begin behind the command once that snapshot
    /// is stored, so none follows.
    /// </summary>
    public void KeepState() => _isKept = IsPersistent;

    /// <summary>A check has found all members equal there.</summary>
    public void OnApplied(EntriesApplied applied)
    {
        if (applied.Check.EqualAt > LastThrown) Problem = null;
    }

    /// <summary>A leader's snapshot has replaced the state. Starting over discards the old one's output.</summary>
    public void OnStateReplaced(bool hasHeldOutput)
    {
        _hasObsoleteOutput = hasHeldOutput;
        Problem = null;
    }

    /// <returns>Null unless the node must start over now.</returns>
    public string? WhyReplay()
    {
        if (_hasObsoleteOutput) return "a leader's snapshot has replaced a state with an unconfirmed failure";
        if (!IsInDoubt) return null;
        // A leader first tries to hand over, and stays until its successor has its vote.
        _leadsSince = node.State.Role == RaftRole.Leader ? _leadsSince ?? Now : null;
        var isDue = _leadsSince is { } since
            ? node.State.IsOnlyVoter || Now - since >= 2 * context.Settings.ElectionTimeoutMax
            : Now >= _replayAt && !_isKept && !resync.IsRunning && !node.State.IsInstalling
                && !transfers.HoldsRequests;
        return isDue ? $"the command at index {_command} may have failed on this replica alone" : null;
    }
}
