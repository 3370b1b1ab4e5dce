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
    TimeSpan _nextMoveAt = TimeSpan.MinValue;

    /// <summary>Records a group's leader. With null, the group no longer counts.</summary>
    public void Report(GroupId group, Seat? seat)
    {
        lock (_lock)
        {
            if (seat is null) _seats.Remove(group);
            else _seats[group] = seat.Value;
        }
    }

    /// <summary>Picks the candidate that leads the fewest groups, if that is two fewer than this process.</summary>
    /// <param name="group">A group that this process leads. It counts for its next leader from now on.</param>
    /// <param name="candidates">The addresses of the voters that may take over.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="pause">The time until the next move, in which the other processes learn of this one.</param>
    public string? TryMove(GroupId group, IEnumerable<string> candidates, TimeSpan now, TimeSpan pause)
    {
        lock (_lock)
        {
            if (_seats.Count < 2 || now < _nextMoveAt || !_seats.TryGetValue(group, out var own)) return null;
            var target = candidates.MinBy(LedBy);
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
