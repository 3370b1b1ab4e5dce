using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Appends an entry for each timer that is due.</summary>
/// <remarks>
/// A delay has passed when the group clock has, and that clock is never early (<see cref="GroupClock"/>). A time of day
/// has come when the <see cref="MajorityClock"/> says so.
/// </remarks>
internal sealed class TimerFiring(NodeContext context, ActiveNode node, LeaderWrites writes,
    MajorityClock wallClock, FatalHandlers fatal)
{
    /// <summary>The most unapplied firings. It bounds memory, and leaves room for clients' commands.</summary>
    const int MaxInFlight = 1024;

    /// <summary>The limit until the first firings of a series have shown how long their handlers take.</summary>
    const int FirstInFlight = 32;

    /// <summary>
    /// Each search for due timers passes all postponed ones, of which there may be thousands. The next search waits
    /// this long for each of them, so that searching takes only a small part of the node's time.
    /// </summary>
    static readonly TimeSpan PausePerPostponed = TimeSpan.FromMicroseconds(50);

    readonly HashSet<TimerFired> _inFlight = [];
    readonly Queue<(LogIndex Index, TimerFired Firing)> _byIndex = [];

    (TimerView? View, long Clock, long Wall) _next;
    int _limit = FirstInFlight;
    TimeSpan _searchAt = TimeSpan.MinValue;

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

        var now = context.Now.Monotonic;
        if (now < _searchAt) return _searchAt;
        var clock = GroupClock.At(node.State, now).Ticks;
        var wall = view.ByWall.Count == 0 ? -1 : wallClock.Reached;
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
        var byWall = _next.Wall == long.MaxValue ? TimeSpan.MaxValue : wallClock.Await(_next.Wall);
        return byWall < byClock ? byWall : byClock;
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
        writes.Propose(due, appended =>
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
}
