using Akka.Event;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Within one leadership: appends an entry for each timer that is due.</summary>
/// <remarks>
/// A delay has passed when the group clock has, and that clock is never early (<see cref="GroupClock"/>). A time of day
/// has come when a majority of the voters have each reported a reading of their wall clock at or after it, so no
/// minority of wrong clocks can fire a timer early, or keep it from firing.
/// </remarks>
internal sealed class TimerFiring(NodeContext context, ActiveNode node, ProposalQueue proposals, PeerLinks peers,
    FatalHandlers fatal)
{
    /// <summary>The most unapplied firings. It bounds memory, and leaves room for clients' commands.</summary>
    const int MaxInFlight = 1024;

    /// <summary>The limit until the first firings of a series have shown how long their handlers take.</summary>
    const int FirstInFlight = 32;

    /// <summary>How often readings are renewed while no timer is near: a clock may have been corrected.</summary>
    static readonly TimeSpan IdlePollInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Each search for due timers passes all postponed ones, of which there may be thousands. The next search waits
    /// this long for each of them, so that searching takes only a small part of the node's time.
    /// </summary>
    static readonly TimeSpan PausePerPostponed = TimeSpan.FromMicroseconds(50);

    readonly HashSet<TimerFired> _inFlight = [];
    readonly Queue<(LogIndex Index, TimerFired Firing)> _byIndex = [];
    readonly Dictionary<NodeId, (long Ticks, TimeSpan At)> _readings = [];

    (TimerView? View, long Clock, long Wall) _next;
    TimeSpan? _askedAt;
    int _limit = FirstInFlight;
    bool _hasWarned;
    TimeSpan _searchAt = TimeSpan.MinValue;

    public void OnClock(ClockReply reply) => _readings[reply.From] = (reply.UtcTicks, context.Now.Monotonic);

    /// <returns>When to call it again, by the monotonic clock.</returns>
    public TimeSpan FireDue(TimerView view)
    {
        while (_byIndex.TryPeek(out var oldest) && oldest.Index <= node.State.Applied)
        {
            _inFlight.Remove(_byIndex.Dequeue().Firing);
            _limit = Math.Min(MaxInFlight, ApplyWindow.EntriesOf(context.Machine.TimePerEntry));
        }

        if (view.ByClock.Count + view.ByWall.Count == 0)
        {
            _limit = FirstInFlight;
            return TimeSpan.MaxValue;
        }

        if (node.State.LastMoment.Format < Formats.Actions) return AwaitFormat();

        var now = context.Now.Monotonic;
        if (now < _searchAt) return _searchAt;
        var clock = GroupClock.At(node.State, now).Ticks;
        var wall = view.ByWall.Count == 0 ? -1 : WallOfMajority(now, isEstimate: false);
        if (!ReferenceEquals(view, _next.View) || clock >= _next.Clock || wall >= _next.Wall)
        {
            List<TimerFired> due = [];
            _searchAt = now;
            _next = (view, Collect(view, view.ByClock, clock, due), Collect(view, view.ByWall, wall, due));
            // The hang may end without a change of the view.
            if (_searchAt > now) _next.View = null;
            Append(due);
        }

        if (_inFlight.Count == 0) _limit = FirstInFlight;
        // This runs again when some of them are applied.
        if (_inFlight.Count >= _limit) return TimeSpan.MaxValue;
        var byClock = _next.Clock == long.MaxValue ? TimeSpan.MaxValue : now + new TimeSpan(_next.Clock - clock);
        return _next.Wall != long.MaxValue && AskForClocks(now) is var byWall && byWall < byClock ? byWall : byClock;
    }

    TimeSpan AwaitFormat()
    {
        if (_hasWarned || FormatSwitch.HeldUp(node.State) is not { } why) return TimeSpan.MaxValue;
        _hasWarned = true;
        context.Log.Warning("node {0}: timers are set, and none fires before the group has format {1}: {2}. Upgrade "
            + "all members, and remove akka.raft.max-format.", context.Id, Formats.Actions, why);
        return TimeSpan.MaxValue;
    }

    /// <returns>When the first one is due that is neither in flight nor collected.</returns>
    long Collect(TimerView view, RowTree.Frozen timers, long now, List<TimerFired> due)
    {
        foreach (var row in timers.Scan())
        {
            if (TimerSection.DueOf(row) > now || _inFlight.Count >= _limit) return TimerSection.DueOf(row);
            var firing = TimerSection.FiringOf(row);
            if (IsPostponed(view, firing)) _searchAt += PausePerPostponed;
            else if (_inFlight.Add(firing)) due.Add(firing);
        }

        return long.MaxValue;
    }

    bool IsPostponed(TimerView view, TimerFired firing) => !fatal.Withheld.Hanging.IsEmpty && fatal.Withheld.Postpones(
        firing, ActionRows.TimerIn(view.All.Find(Encoding.UTF8.GetBytes(firing.Name))).Command.Manifest);

    void Append(List<TimerFired> due)
    {
        if (due.Count == 0) return;
        proposals.Propose(due, appended =>
        {
            if (appended is { } last)
            {
                foreach (var firing in due) _byIndex.Enqueue((last.Index, firing));
                return;
            }

            // The next pass collects them again.
            _inFlight.ExceptWith(due);
            _next.View = null;
        });
    }

    /// <returns>When the next reading is needed.</returns>
    TimeSpan AskForClocks(TimeSpan now)
    {
        // An estimate lags the true clocks by a reply's latency, so the readings that it prompts are not too early.
        var estimate = WallOfMajority(now, isEstimate: true);
        var wait = estimate < 0 ? TimeSpan.Zero : new TimeSpan(_next.Wall - estimate);
        var pause = wait > TimeSpan.Zero ? IdlePollInterval : context.Settings.TickInterval;
        if (!(now - _askedAt < pause))
        {
            _askedAt = now;
            foreach (var voter in node.State.Configuration.Quorum.Voters.Where(voter => voter != context.Id))
            {
                context.Tell(peers.AddressOf(voter),
                    new ClockRequest(context.Settings.ClusterId, context.Settings.GroupId));
            }
        }

        return wait > TimeSpan.Zero ? now + wait : _askedAt!.Value + pause;
    }

    long WallOfMajority(TimeSpan now, bool isEstimate) => node.State.Configuration.Quorum.ReachedByMajority(voter =>
        voter == context.Id ? context.Now.Utc.UtcTicks
        : !_readings.TryGetValue(voter, out var reading) || now - reading.At > 3 * IdlePollInterval ? -1
        : reading.Ticks + (isEstimate ? (now - reading.At).Ticks : 0), none: -1);
}
