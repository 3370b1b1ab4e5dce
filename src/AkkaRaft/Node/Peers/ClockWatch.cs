using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// On every node: reads the voters' wall clocks, and compares each clock with the majority's. It tells the core the
/// majority's time (<see cref="LogTime"/>), and which voters should not lead (<see cref="LeaderFitness"/>).
/// </summary>
/// <remarks>
/// The majority's time lies between the latest time that a majority has reached, and the earliest that a majority has
/// not passed. Each majority has a right clock, so a minority of wrong ones cannot move that range away from the right
/// time. They can widen it while a voter is down: of two clocks that differ, nobody knows which is right.
/// </remarks>
internal sealed class ClockWatch(NodeContext context, ActiveNode node, PeerLinks peers)
{
    static readonly TimeSpan CompareInterval = TimeSpan.FromSeconds(1);

    readonly Dictionary<NodeId, PeerClock> _clocks = [];
    ClockRange _majority = ClockRange.Unknown;
    Configuration? _compared;
    TimeSpan _comparedAt;
    long _own;
    long _ownAtLastJump;

    ImmutableArray<NodeId> Voters => node.State.Quorum.Voters;

    /// <summary>The voter's last reply: its time in UTC ticks, and when it arrived.</summary>
    public (long Ticks, TimeSpan At)? ReadingOf(NodeId voter) => _clocks.GetValueOrDefault(voter)?.Reading;

    /// <summary>How far a member's clock is ahead of the majority's; null if the readings do not tell.</summary>
    public TimeSpan? SkewOf(NodeId member)
    {
        var range = RangeOf(member);
        var lead = new TimeSpan(range.SureLeadOver(_majority));
        return lead.Duration() > PeerClock.Precision || range.MostApartFrom(_majority) <= LogTime.MaxSkew.Ticks
            ? lead
            : null;
    }

    public void OnTick()
    {
        var now = context.Now;
        if (HasJumped(now) || now.Monotonic - _comparedAt >= CompareInterval
            || !ReferenceEquals(_compared, node.State.Configuration)) Compare(now);
        AskIfDue(now.Monotonic);
    }

    /// <summary>A node may be elected within a tick of first hearing its peers, and needs their time by then.</summary>
    public void AskWhileTimeIsUnknown()
    {
        if (node.State.Clocks.Offset is null) AskIfDue(node.State.Now.Monotonic);
    }

    public void Close() => context.ClockStatus = RaftClockStatus.Unknown;

    public void Ask(NodeId voter)
    {
        var (now, settings) = (context.Monotonic, context.Settings);
        ClockOf(voter).OnAsked(now, peers.StartOf(voter));
        context.Tell(peers.AddressOf(voter), new ClockRequest(settings.ClusterId, settings.GroupId, now.Ticks));
    }

    public void OnRequest(ClockRequest request, IActorRef asker) => context.Bundler.TellNow(asker,
        new ClockReply(context.Id, context.Now.Utc.UtcTicks, request.AskedAt), context.Self);

    public void OnReply(ClockReply reply)
    {
        if (!_clocks.TryGetValue(reply.From, out var clock)) return;
        var now = context.Now;
        clock.OnReply(reply, now.Monotonic);
        Compare(now);
    }

    void AskIfDue(TimeSpan now)
    {
        var state = node.State;
        var mayRest = state.Quiescence.IsQuiescent && state.Clocks.Wrong.Count == 0
            && context.ClockStatus is { Skew: not null, IsSkewed: false };
        foreach (var voter in Voters)
        {
            if (voter != context.Id && ClockOf(voter).IsDue(now, peers.StartOf(voter), mayRest)) Ask(voter);
        }
    }

    void Compare(Instant now)
    {
        // All clocks may have been corrected, or the monotonic one has stood still while the machine was suspended.
        // Only new readings can tell that from a skew.
        if (_compared is null) _ownAtLastJump = OffsetOf(now);
        if (HasJumped(now))
        {
            _ownAtLastJump = OffsetOf(now);
            foreach (var clock in _clocks.Values) clock.Forget();
        }

        var (quorum, before) = (node.State.Quorum, node.State.Clocks);
        _own = OffsetOf(now);
        _comparedAt = now.Monotonic;
        _compared = node.State.Configuration;
        foreach (var former in _clocks.Keys.Where(id => !quorum.Contains(id)).ToList()) _clocks.Remove(former);
        _majority = new ClockRange(quorum.ReachedByMajority(voter => RangeOf(voter).Low, -ClockRange.Unbounded),
            -quorum.ReachedByMajority(voter => -RangeOf(voter).High, -ClockRange.Unbounded));
        if (SkewOf(context.Id) is var skew && skew != context.ClockStatus.Skew) context.ClockStatus = new(skew);

        // The offset moves only as far as the readings demand. It starts at the low end, because a log whose time is
        // behind catches up at once, and one whose time is ahead does not.
        var offset = before.Offset ?? (_majority.Low > -ClockRange.Unbounded ? _majority.Low : null);
        if (node.State.IsOnlyVoter) offset = null;
        if (offset is { } known) offset = Math.Max(_majority.Low, Math.Min(known, _majority.High));
        // A successor must be well within the limit at which a leader hands over, or it might hand back.
        var wrong = Voters.Where(voter => voter != context.Id && SkewOf(voter)?.Duration() > PeerClock.Precision)
            .ToList();
        if (offset != before.Offset || !wrong.SequenceEqual(before.Wrong)) node.Step(new ClocksCompared(offset, wrong));
    }

    // Small steps add up, because a test's wall clock may stand still on all nodes.
    bool HasJumped(Instant now) => Math.Abs(OffsetOf(now) - _ownAtLastJump) > PeerClock.Precision.Ticks;

    static long OffsetOf(Instant now) => now.Utc.UtcTicks - now.Monotonic.Ticks;

    ClockRange RangeOf(NodeId member) => member == context.Id ? new ClockRange(_own, _own)
        : _clocks.GetValueOrDefault(member)?.RangeAt(_comparedAt) ?? ClockRange.Unknown;

    PeerClock ClockOf(NodeId voter) => _clocks.TryGetValue(voter, out var clock) ? clock : _clocks[voter] = new();
}
