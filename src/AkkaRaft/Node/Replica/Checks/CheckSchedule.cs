using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Decides when the replicas should be compared, and what a comparison proves. It runs on every node, so that a change
/// of leader neither repeats nor delays a check. A follower asks its leader for one.
/// </summary>
internal sealed class CheckSchedule(NodeContext context, ActiveNode node, PeerLinks peers, Agreement agreement,
    ReplicaDigests digests, MachineStarted machine)
{
    /// <summary>The pause after a check, as a multiple of its duration: checks use at most 2 % of a core.</summary>
    const int IdleFactor = 50;

    readonly bool _hasCustomSerializer =
        machine.StateTypes.Concat(machine.Actions.Types).Any(context.Options.Codec.HasCustomSerializer);

    TimeSpan _idleSince = context.Monotonic;
    TimeSpan _tickedAt = context.Monotonic;
    TimeSpan _uncheckedSince = context.Monotonic;
    LogIndex _lastRun;
    LogIndex _lastBegun;
    bool _isWanted;

    /// <summary>
    /// Whether equal states have equal digests. A snapshot of fields need not: dict.ToList() differs by node.
    /// </summary>
    public bool IsTrusted
    {
        get
        {
            if (IsOnByDefault) return true;
            if (!machine.HasValueState) return false;
            return Mode == RaftStateCheckMode.On || context.Settings.OnHandlerError == RaftHandlerError.FailCommand;
        }
    }

    /// <summary>
    /// Whether the log gets digests, which a replay must reproduce. A false alarm there stops a node, so a
    /// snapshot of fields counts only if the user has promised that it is equal for equal states, and a custom
    /// serializer never.
    /// </summary>
    public bool StoresDigests => !agreement.IsTransactional && !_hasCustomSerializer && Mode switch
    {
        RaftStateCheckMode.Off => false,
        RaftStateCheckMode.On => IsTrusted,
        _ => IsOnByDefault,
    };

    public bool RunsInBackground => Mode != RaftStateCheckMode.Off && IsTrusted && (ComparesReplicas || StoresDigests);

    RaftStateCheckMode Mode => context.Settings.StateCheck;

    RaftStateCheckStatus Status => context.Machine.Check;

    TimeSpan Now => context.Monotonic;

    bool IsOnByDefault => machine.HasChecksum || machine.TablesSince <= agreement.Version;

    bool ComparesReplicas => node.State.Configuration.Members.Length > 1 || Status.Divergence is not null;

    /// <summary>Requests a check soon, because this replica may differ from the others.</summary>
    public void RequestCheck() => _isWanted = true;

    public void OnWantedByFollower()
    {
        if (node.State.Role == RaftRole.Leader) RequestCheck();
    }

    public void OnApplied(EntriesApplied applied) =>
        _lastRun = LogIndex.Max(_lastRun, applied.Output?.LastRun ?? LogIndex.Zero);

    public void OnTick()
    {
        SkipPause();
        if (IsUnchecked())
        {
            RequestCheck();
            _uncheckedSince = Now;
        }

        if (!_isWanted || node.State is not { Role: RaftRole.Follower, Leader: { } leader }) return;
        _isWanted = false;
        context.Tell(peers.AddressOf(leader),
            new VerifyRequest(context.Settings.ClusterId, context.Settings.GroupId, RequestId: 0));
    }

    public bool IsDue()
    {
        var idle = Now - _idleSince;
        if (!RunsInBackground || idle < digests.Took * IdleFactor) return false;
        if (_isWanted) return idle >= context.Settings.ElectionTimeoutMax;
        var hasChanged = _lastRun > LogIndex.Max(Status.CheckedAt, _lastBegun);
        return hasChanged && idle >= context.Settings.StateCheckInterval;
    }

    public void OnProposed() => _isWanted = false;

    public void OnBegun(LogIndex check) => _lastBegun = check;

    public void OnEnded() => _idleSince = Now;

    // A process that has stood still has a backlog, so that is the worst moment for a check.
    void SkipPause()
    {
        var (before, now) = (_tickedAt, Now);
        _tickedAt = now;
        if (now - before < (2 * HeartbeatCoalescer.QuiescentTick) + context.Settings.TickInterval) return;
        _idleSince = _idleSince > before ? now : _idleSince + (now - before);
        _uncheckedSince += now - before;
    }

    // A replay or a resync rebuilds the state, which needs a check even if no further command arrives.
    bool IsUnchecked()
    {
        if (digests.WasChecked || Now - _uncheckedSince < context.Settings.StateCheckInterval) return false;
        if (!ComparesReplicas || !RunsInBackground) return false;
        var wasRebuilt = node.OpenedWith > LogIndex.Zero || Status.CheckedAt > LogIndex.Zero;
        return wasRebuilt && node.State.Applied >= node.State.LeaderCommit;
    }
}
