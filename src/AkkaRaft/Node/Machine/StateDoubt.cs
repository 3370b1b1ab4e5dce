using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>A replica on which a command threw that the group has not failed: it may lack a write.</summary>
/// <remarks>
/// Its last snapshot and its log still have the write, so it takes no further snapshot, and replays. If the command
/// throws again, the cause lasts or the replicas had diverged before. Between further replays a follower then applies
/// entries, so that a state check can name the difference, and an operator can copy a state in either direction. A
/// leader never does: it would acknowledge results of that state.
/// </remarks>
internal sealed class StateDoubt(NodeContext context, ActiveNode node)
{
    LogIndex _command;
    TimeSpan _replayAt;
    TimeSpan? _leadsSince;
    bool _isKept;
    bool _isOvertaken;

    public bool IsOn => Trouble is not null;

    /// <summary>Whether a replay has already failed to end this doubt.</summary>
    public bool IsLasting { get; private set; }

    public string? Trouble { get; private set; }

    /// <summary>In doubt no failure is confirmed, so only a check after the last one proves anything.</summary>
    public LogIndex LastThrown { get; set; }

    public bool HoldsOutput => _isOvertaken || (IsOn && (!IsLasting || node.State.Role == RaftRole.Leader));

    public bool HoldsSnapshots => _isOvertaken || (IsOn && !_isKept);

    TimeSpan Now => context.Now.Monotonic;

    public void Begin(ThrownCommand thrown, IEnumerable<LogIndex> unconfirmed)
    {
        _command = thrown.Entry.Index;
        var backoff = context.Replays.Add(_command, unconfirmed, node.State.Log.Base.Index);
        (_replayAt, IsLasting, _isKept) = (Now + backoff, backoff > TimeSpan.Zero, false);
        Trouble = QuotedError.Short($"command {thrown.Type} at index {_command} threw here, and "
            + (context.Replays.Refuted == _command ? "succeeded on another replica" : "no replica can confirm that")
            + $" ({thrown.Failure.Type}: {thrown.Failure.Message}). The node serves no linearizable read and takes no "
            + "snapshot until it has replayed its log. If this lasts, remove the cause on this node, or compare the "
            + "replicas with akkaraft verify.");
        if (IsLasting) node.Checks.AskForCheck();
    }

    /// <summary>
    /// An operator has asked for this very replica's state. A replay would begin behind the command once that snapshot
    /// is stored, so none follows.
    /// </summary>
    public void Keep() => _isKept = IsLasting;

    /// <summary>A check has found all members equal there.</summary>
    public void OnEqualAt(LogIndex index)
    {
        if (index > LastThrown) Trouble = null;
    }

    /// <summary>A leader's snapshot has replaced the state. Starting over discards the old one's output.</summary>
    public void OnRestored()
    {
        _isOvertaken = !node.Gate.IsEmpty;
        Trouble = null;
    }

    /// <returns>Null unless the node must start over now.</returns>
    public string? WhyReplay()
    {
        if (_isOvertaken) return "a leader's snapshot has replaced a state with an unconfirmed failure";
        if (!IsOn) return null;
        // A leader first tries to hand over, and stays until its successor has its vote.
        _leadsSince = node.State.Role == RaftRole.Leader ? _leadsSince ?? Now : null;
        var isDue = _leadsSince is { } since
            ? node.State.IsOnlyVoter || Now - since >= 2 * context.Settings.ElectionTimeoutMax
            : Now >= _replayAt && !_isKept && !node.Resync.IsRunning && !node.State.IsInstalling
                && !node.Transfers.HoldsRequests;
        return isDue ? $"the command at index {_command} may have failed on this replica alone" : null;
    }
}
