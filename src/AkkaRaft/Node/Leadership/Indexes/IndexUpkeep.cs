using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Node to itself: the next <see cref="IndexSlice"/> may be proposed.</summary>
internal sealed record IndexPauseEnded : INoSerializationVerificationNeeded
{
    public static readonly IndexPauseEnded Instance = new();
}

/// <summary>
/// Proposes the work that the machine's <see cref="IndexReport"/> asks for, one <see cref="IndexSlice"/> at a time, so
/// that the log orders the slices with the commands.
/// </summary>
internal sealed class IndexUpkeep(NodeContext context, ActiveNode node, LeaderWrites writes, IndexReports reports,
    MajorityClock clock, Agreement agreement, MachineStarted machine)
{
    const string WakeTimer = "index-upkeep";

    /// <summary>Before every time at which a row can expire.</summary>
    const long NoTime = -1;

    /// <summary>Nobody waits for a verification, so it takes a tenth of the machine's time.</summary>
    static readonly TimeSpan VerifyPause = TimeSpan.FromMilliseconds(45);

    readonly long _term = node.State.Term.Value;
    readonly LeaderState _leader = node.State.Leadership!;
    readonly SlicePacing _pacing = new();

    // The slice in flight. The index of its last entry is null until it is appended.
    (TimeSpan ProposedAt, LogIndex? Index)? _slice;
    (TimeSpan EndedAt, TimeSpan Pause) _last;

    // The proposals that the leader had appended at the end of the last slice.
    long _proposalsSeen;
    bool _wasExpiry;
    long _wall = NoTime;

    TimeSpan Now => context.Monotonic;

    public void OnTick()
    {
        _wall = NoTime;
        if (reports.Latest.NextExpiry is not { } next || ExpiryWaitsFor() is not null) return;
        _wall = clock.Reached;
        if (_wall < next) clock.Await(next);
    }

    public void Advance()
    {
        if (_slice is var (proposedAt, appendedAt))
        {
            if (appendedAt is not { } index || node.State.Applied < index) return;
            OnSliceApplied(proposedAt);
        }

        if (!reports.Refresh(_term)) return;
        if (writes.MayPropose && writes.AreEvaluated && !node.Condition.IsStandby) ProposeIfDue(reports.Latest);
    }

    public void End() => context.Timers.CancelTimer(WakeTimer);

    public RaftStatus AddTo(RaftStatus status)
    {
        if (status.Upgrade is not { } upgrade || ExpiryWaitsFor() is not { } what) return status;
        var heldUp = upgrade.HeldUp.Append($"the expiry of rows waits for {what}");
        return status with { Upgrade = upgrade with { HeldUp = [.. heldUp] } };
    }

    /// <summary>
    /// A removed row cannot be brought back. So nothing expires while a voter's build has another rule, which may be
    /// the correction of this one, or before the steps have run, which may set the members that keep a row.
    /// </summary>
    string? ExpiryWaitsFor()
    {
        if (machine.Expiries.Count == 0) return null;
        return node.State.Quorum.Voters.Select(WhatExpiryNeedsOf).FirstOrDefault(what => what is not null);
    }

    string? WhatExpiryNeedsOf(NodeId voter)
    {
        // A voter that is down and has never announced its build does not count, or an outage would stop expiry.
        if (agreement.AnnouncedBy(voter) is not { } build) return IsUp(voter) ? $"the handshake of node {voter}" : null;
        if (build.Version > agreement.Version) return $"the migration to version {build.Version}";
        return build.Indexes.IsSupersetOf(machine.Expiries) ? null : $"node {voter} to declare the same expiry";
    }

    bool IsUp(NodeId voter) => _leader.Peers.TryGetValue(voter, out var peer) && peer.HasAnswered
        && Now - peer.LastContact <= context.Settings.ElectionTimeoutMax;

    void ProposeIfDue(IndexReport report)
    {
        var mayExpire = report.NextExpiry <= _wall && ExpiryWaitsFor() is null;
        if (!mayExpire && report.Need == PassNeed.None) return;
        if (Now < _last.EndedAt + _last.Pause) return;
        var mayPass = report.Need switch
        {
            PassNeed.Build => true,
            PassNeed.Verify => mayExpire || Now >= _last.EndedAt + VerifyPause,
            _ => false,
        };
        if (!mayExpire && !mayPass) return;

        // If both are due, they take turns.
        _wasExpiry = mayExpire && mayPass ? !_wasExpiry : mayExpire;
        var proposedAt = Now;
        _slice = (proposedAt, null);
        var slice = new IndexSlice(_term, _wasExpiry ? _wall : null);
        // A verification must keep to its tenth of the time.
        if (_wasExpiry || report.Need == PassNeed.Build)
            slice = slice with { Time = _pacing.SliceTime, MostEntries = context.Settings.IndexSliceEntries };
        writes.Propose([slice], appended => _slice = appended is { } entry ? (proposedAt, entry.Index) : null);
    }

    void OnSliceApplied(TimeSpan proposedAt)
    {
        // One of those proposals is the slice itself.
        var commands = writes.Evaluated.AppendedProposals - _proposalsSeen - 1;
        _proposalsSeen = writes.Evaluated.AppendedProposals;
        // Commands can have the group to themselves for three times as long as the slice has taken. Expiry gets at
        // least half of the time instead, because it must keep up with the commands that add rows.
        var pause = _pacing.OnSliceApplied(Now - proposedAt, commands, mostRounds: _wasExpiry ? 1 : 3);
        _last = (Now, pause);
        _slice = null;
        reports.Invalidate();
        if (pause > TimeSpan.Zero) context.Timers.SetTimer(WakeTimer, IndexPauseEnded.Instance, pause);
    }
}
