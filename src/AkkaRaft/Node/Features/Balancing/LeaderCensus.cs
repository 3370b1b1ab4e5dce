namespace AkkaRaft.Node;

/// <summary>Who leads each group of this process, as far as its node here knows. Thread-safe.</summary>
/// <remarks>
/// Only groups with the same voters are compared. Each of those processes takes part in all of these groups, so they
/// count alike without exchanging a message. A move needs a difference of two, and so cannot call for its own reversal.
/// </remarks>
internal sealed class LeaderCensus
{
    readonly Lock _lock = new();
    readonly Dictionary<GroupId, Seat> _seats = [];
    readonly Dictionary<string, TimeSpan> _lostAt = [];
    TimeSpan _nextMoveAt = TimeSpan.MinValue;

    /// <summary>Records a group's leader. With null, the group no longer counts.</summary>
    public void Report(GroupId group, Seat? seat, TimeSpan now)
    {
        lock (_lock)
        {
            if (_seats.TryGetValue(group, out var old) && old.Leader != seat?.Leader) _lostAt[old.Leader] = now;
            if (seat is null) _seats.Remove(group);
            else _seats[group] = seat.Value;
        }
    }

    /// <summary>Picks the candidate that leads the fewest groups, if that is two fewer than this process.</summary>
    /// <param name="group">A group that this process leads. It counts for its next leader from now on.</param>
    /// <param name="candidates">The addresses of the voters that may take over. One is passed over if it has given up
    /// a group after its time here: an operator may be draining it, or it may be about to stop.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="pause">The time until the next move, in which the other processes learn of this one.</param>
    public string? TryMove(GroupId group, IEnumerable<(string Address, TimeSpan After)> candidates, TimeSpan now,
        TimeSpan pause)
    {
        lock (_lock)
        {
            if (_seats.Count < 2 || now < _nextMoveAt || !_seats.TryGetValue(group, out var own)) return null;
            var target = candidates.Where(one => !(_lostAt.TryGetValue(one.Address, out var at) && at > one.After))
                .Select(one => one.Address).MinBy(LedBy);
            if (target is null || LedBy(own.Leader) - LedBy(target) < 2) return null;
            (_seats[group], _nextMoveAt) = (own with { Leader = target }, now + pause);
            return target;

            int LedBy(string address) => _seats.Values.Count(seat => seat == own with { Leader = address });
        }
    }

    /// <param name="Leader">The leader's address.</param>
    /// <param name="Voters">The addresses of all voters, sorted.</param>
    internal readonly record struct Seat(string Leader, string Voters);
}
