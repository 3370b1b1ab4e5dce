using Akka.Actor;
using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Keeps the machine's latest <see cref="IndexReport"/>. On a leader it also proposes the work that the report asks
/// for, one <see cref="IndexSlice"/> at a time, so that the log orders the slices with the commands.
/// </summary>
internal sealed class IndexUpkeep(NodeContext context, ActiveNode node, ProposalQueue proposals, MajorityClock clock,
    Agreement agreement, MachineStarted machine) : INodeFeature
{
    const string WakeTimer = "index-upkeep";

    static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Nobody waits for a verification, so it takes a tenth of the machine's time.</summary>
    static readonly TimeSpan VerifyPause = TimeSpan.FromMilliseconds(45);

    /// <summary>A slice that was slow because of an outage must not delay the next one as long.</summary>
    static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(100);

    readonly bool _isOn = machine.Indexes.Count > 0;
    readonly List<Action> _waiting = [];
    IndexReport _report = new(Leadership: -1, []);
    (MachineActivity? Machine, TimeSpan At, LogIndex Applied) _asked;
    bool _isOutdated = true;

    // The slice in flight. Its index is null until it is appended.
    (TimeSpan ProposedAt, LogIndex? Index)? _slice;
    (LogIndex Index, TimeSpan EndedAt, TimeSpan Pause) _last;
    bool _wasExpiry;
    long _wall = -1;

    /// <inheritdoc cref="IndexReport.Problem" />
    public string? Problem => _report.Problem;

    long Leadership =>
        node.State.Leadership is { } leader && node.State.Applied >= leader.FirstIndex ? node.State.Term.Value : 0;

    /// <summary>
    /// A removed row cannot be brought back. So nothing expires while a voter's build has another rule, which may be
    /// the correction of this one, or before the steps have run, which may set the members that keep a row.
    /// </summary>
    string? ExpiryWaitsFor => machine.Expiries.Count == 0 ? null
        : node.State.Configuration.Quorum.Voters.Select(WhatExpiryNeedsOf).FirstOrDefault(what => what is not null);

    TimeSpan Now => context.Now.Monotonic;

    /// <summary>Calls back once, when no index is being built or the leadership has ended.</summary>
    public void AfterBuild(Action retry) => _waiting.Add(retry);

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is not IndexReport report) return message is Wake;
        if (!sender.Equals(context.Children.Machine)) return true;
        if (report.Leadership != 0 && report.IsBuilding != _report.IsBuilding && !context.Machine.Fitness.IsStandby)
            context.Log.Info("node {0}: {1}", context.Id, report.IsBuilding
                ? "builds indexes. The requests that need them are retried meanwhile." : "no longer builds an index.");
        (_report, _asked.Machine, context.Machine.Indexes) = (report, null, report.Indexes);
        if (!report.IsBuilding) Release();
        return true;
    }

    public void OnTick()
    {
        if (!_isOn) return;
        // Halted work becomes due again by time alone.
        _isOutdated |= Now - _asked.At >= ReportInterval
            && (_asked.Applied != node.State.Applied || _report.Problem is not null || _waiting.Count > 0);
        _wall = -1;
        if (Leadership == 0 || _report.NextExpiry is not { } next || ExpiryWaitsFor is not null) return;
        _wall = clock.Reached;
        if (_wall < next) clock.Await(next);
    }

    public void AfterMessage()
    {
        if (machine.Expiries.Count > 0) context.Machine.Activity.ClockSkew = context.ClockStatus.Skew ?? TimeSpan.Zero;
        // A machine that was replaced never answers.
        if (!_isOn || _asked.Machine == context.Machine.Activity || node.State.IsMachineRestoring) return;
        if (_slice is var (proposedAt, index))
        {
            if (!(index <= node.State.Applied)) return;
            OnSliceApplied(proposedAt, index.Value);
        }

        if (_isOutdated || _asked.Machine is not null || _report.Leadership != Leadership) AskForReport();
        else if (proposals.MayPropose && proposals.Evaluates && !context.Machine.Fitness.IsStandby) ProposeIfDue();
    }

    public void OnLeadershipLost(string why)
    {
        (_slice, _wall) = (null, -1);
        Release();
    }

    public RaftStatus AddTo(RaftStatus status) => !_isOn ? status : status with
    {
        Indexes = _report.Indexes,
        Upgrade = Leadership != 0 && status.Upgrade is { } upgrade && ExpiryWaitsFor is { } what
            ? upgrade with { HeldUp = [.. upgrade.HeldUp, $"the expiry of rows waits for {what}"] }
            : status.Upgrade,
    };

    string? WhatExpiryNeedsOf(NodeId voter)
    {
        // A voter that is down and has never announced its build does not count, or an outage would stop expiry.
        if (agreement.AnnouncedBy(voter) is not { } build) return IsUp(voter) ? $"the handshake of node {voter}" : null;
        if (build.Version > agreement.Version) return $"the migration to version {build.Version}";
        return build.Indexes.IsSupersetOf(machine.Expiries) ? null : $"node {voter} to declare the same expiry";
    }

    bool IsUp(NodeId voter) => node.State.Leadership!.Peers.TryGetValue(voter, out var peer) && peer.HasAnswered
        && Now - peer.LastContact <= context.Settings.ElectionTimeoutMax;

    void AskForReport()
    {
        (_asked, _isOutdated) = ((context.Machine.Activity, Now, node.State.Applied), false);
        context.Children.Machine.Tell(new ReportIndexes(Leadership), context.Self);
    }

    void ProposeIfDue()
    {
        var mayExpire = _report.NextExpiry <= _wall && ExpiryWaitsFor is null;
        if ((!mayExpire && _report.Need == PassNeed.None) || Now < _last.EndedAt + _last.Pause) return;
        var mayPass = _report.Need == PassNeed.Build
            || (_report.Need == PassNeed.Verify && (mayExpire || Now >= _last.EndedAt + VerifyPause));
        if (!mayExpire && !mayPass) return;

        _wasExpiry = mayExpire && !(_wasExpiry && mayPass);
        _slice = (Now, null);
        proposals.Propose([new IndexSlice(Leadership, _wasExpiry ? _wall : null)], appended =>
            _slice = appended is { } entry && _slice is { } slice ? slice with { Index = entry.Index } : null);
    }

    // If there are commands, they have the group to themselves for three times as long as the slice has taken. Expiry
    // gets half of the time instead, because it must keep up with the commands that add rows.
    void OnSliceApplied(TimeSpan proposedAt, LogIndex index)
    {
        var pause = index == _last.Index.Next ? TimeSpan.Zero
            : Now - proposedAt < LongestPause ? Now - proposedAt : LongestPause;
        if (!_wasExpiry) pause *= 3;
        (_last, _slice, _isOutdated) = ((index, Now, pause), null, true);
        if (pause > TimeSpan.Zero) context.Timers.SetTimer(WakeTimer, Wake.Instance, pause);
    }

    void Release()
    {
        var retries = _waiting.ToArray();
        _waiting.Clear();
        foreach (var retry in retries) retry();
    }

    sealed class Wake : INoSerializationVerificationNeeded
    {
        public static readonly Wake Instance = new();
    }
}
