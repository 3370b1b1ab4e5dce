using Akka.Event;

namespace AkkaRaft.Node;

/// <summary>
/// The one place where a node decides to hand its leadership over. It gathers the facts, asks the
/// <see cref="PlacementPolicy"/>, and begins the transfer unless the <see cref="TransferBackoff"/> forbids it.
/// </summary>
/// <remarks>
/// It works from the election on, and is no duty of the leadership: a stalled leader may never apply its first entry.
/// </remarks>
internal sealed class LeaderPlacement
{
    readonly NodeContext _context;
    readonly ActiveNode _node;
    readonly Agreement _agreement;
    readonly ClockWatch _clocks;
    readonly StallWatch _stalls;
    readonly Standby _standby;
    readonly BuildHandover _builds;
    readonly PendingReads _reads;
    readonly TransferRequests _transfers;
    readonly TransferBackoff _backoff;
    readonly LeadRequest _leadRequest;

    public LeaderPlacement(NodeContext context, ActiveNode node, PeerLinks peers, Agreement agreement,
        ClockWatch clocks, StallWatch stalls, Standby standby, BuildHandover builds, PendingReads reads,
        TransferRequests transfers)
    {
        _context = context;
        _node = node;
        _agreement = agreement;
        _clocks = clocks;
        _stalls = stalls;
        _standby = standby;
        _builds = builds;
        _reads = reads;
        _transfers = transfers;
        _backoff = new TransferBackoff(FirstPause);
        _leadRequest = new LeadRequest(context, node, peers, standby);
        Balancing = new LeaderBalancing(context, node, peers, agreement, _backoff);
    }

    public LeaderBalancing Balancing { get; }

    /// <summary>On a leader in standby: whether another member could serve or migrate instead.</summary>
    public bool HasSuccessorOfStandby =>
        PlacementPolicy.SuccessorOfStandby([.. Members()], _standby.OthersMayMigrate) is not null;

    TimeSpan FirstPause => 3 * _context.Settings.ElectionTimeoutMax;

    /// <summary>Acts on the reasons that cannot wait. They are rare, so most turns gather no facts.</summary>
    /// <param name="isMigrating">Whether this node leads, and runs a migration or is about to.</param>
    public void Advance(bool isMigrating)
    {
        _leadRequest.SendIfDue(FirstPause);
        if (_node.State.Leadership is not { Transfer: null }) return;
        var cannotServe = _node.Condition.IsSuspect || _stalls.IsIntolerable || MustLeaveStandby(isMigrating);
        if (cannotServe || _builds.Wanted is not null) Place(isMigrating, weighsLoad: false);
    }

    /// <summary>Acts on a wrong clock, on priority and on load.</summary>
    /// <inheritdoc cref="Advance" path="/param" />
    public void OnTick(bool isMigrating)
    {
        var clock = _context.ClockStatus;
        if (clock is { Skew: not null, IsSkewed: false }) _backoff.Forget(PlacementReason.WrongClock);
        var weighsLoad = Balancing.TryRefresh() && Balancing.MayRebalance;
        if (_node.State.Leadership is not { Transfer: null }) return;
        if (weighsLoad || clock.IsSkewed) Place(isMigrating, weighsLoad);
    }

    void Place(bool isMigrating, bool weighsLoad)
    {
        var leader = Leader(isMigrating, weighsLoad);
        var members = weighsLoad ? Members().Select(Balancing.AddTo) : Members();
        if (PlacementPolicy.Decide(leader, [.. members]) is not { } handover)
        {
            // No member can serve, so another trial of this build holds up nobody.
            if (leader.IsInStandby) _standby.RetryIfDue();
            return;
        }

        var (term, now) = (_node.State.Term, _context.Monotonic);
        if (!_backoff.Allows(handover.Because, term, now)) return;
        if (handover.Because == PlacementReason.Load && !Balancing.TryCountFor(handover.To)) return;
        _backoff.OnTransfer(handover.Because, term, now);
        Prepare(handover);
        _transfers.BeginByItself(handover.To);
    }

    LeaderFacts Leader(bool isMigrating, bool weighsLoad)
    {
        var isInStandby = MustLeaveStandby(isMigrating);
        return new LeaderFacts
        {
            IsSuspect = _node.Condition.IsSuspect,
            IsStalled = _stalls.IsIntolerable,
            IsInStandby = isInStandby,
            OthersMayMigrate = isInStandby && _standby.OthersMayMigrate,
            NeedsBuildOf = _builds.Wanted,
            IsBusy = isMigrating || _node.State.Leadership!.Change is not null,
            HasWrongClock = _context.ClockStatus.IsSkewed,
            WasHandedBack =
                Balancing.WasPlacedHere && _backoff.HasLeftFor(PlacementReason.WrongClock, _node.State.Term),
            MayRebalance = weighsLoad,
            Priority = _context.Settings.ElectionPriority,
            GroupsLed = weighsLoad ? Balancing.OwnGroups : null,
        };
    }

    IEnumerable<MemberFacts> Members() => LeaderFitness.Successors(_node.State).Select(peer =>
        new MemberFacts(peer.Node)
        {
            HasAnswered = peer.HasAnswered,
            State = _agreement.StateOf(peer.Node),
            IsFit = LeaderFitness.IsFit(_node.State, peer),
            HasRightClock = _clocks.SkewOf(peer.Node) is not null && !_node.State.Clocks.Wrong.Contains(peer.Node),
            RunsSameBuild = _agreement.RunsThisBuild(peer.Node),
            Priority = peer.Priority,
        });

    bool MustLeaveStandby(bool isMigrating) => !isMigrating && _standby.CannotEndByItself;

    /// <summary>Does what must precede the transfer, and logs reasons that the node has not reported yet.</summary>
    void Prepare(Handover handover)
    {
        switch (handover.Because)
        {
            case PlacementReason.SuspectState or PlacementReason.Stall when _stalls.IsIntolerable:
                // Its client would send a query that hangs to the next leader, and block that one too.
                _reads.FailRunning(_stalls.StalledFor);
                _stalls.OnHandover();
                break;
            case PlacementReason.NeededBuild:
                _builds.OnHandover();
                break;
            case PlacementReason.WrongClock when _context.ClockStatus.Skew is { } skew:
                _context.Log.Warning("node {0}: its clock is {1} {2} that of the majority, so node {3} should lead. "
                    + "Check the time synchronization of this machine.", _context.Id, Phrase.Time(skew.Duration()),
                    skew > TimeSpan.Zero ? "ahead of" : "behind", handover.To);
                break;
            case PlacementReason.Priority or PlacementReason.Load:
                _context.Log.Info("node {0}: node {1} should lead, because it {2}", _context.Id, handover.To,
                    handover.Because == PlacementReason.Load ? "leads fewer groups" : "has a higher election-priority");
                Balancing.ForgetFitness();
                _context.Options.Observer?.Rebalances(handover.To);
                break;
        }
    }
}
