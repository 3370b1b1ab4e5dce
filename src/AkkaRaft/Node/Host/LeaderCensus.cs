namespace AkkaRaft.Node;

/// <summary>Who leads each group of this process, as far as its node here knows. Thread-safe.</summary>
/// <remarks>
/// Only groups with the same voters are compared. Each of those processes takes part in all of these groups, so they
/// count alike without exchanging a message.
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

    /// <summary>How many of the groups with this group's voters a process leads.</summary>
    /// <param name="group">A group that this process leads.</param>
    /// <param name="address">The process.</param>
    /// <param name="unlessLostAfter">A process that has given up a group since then is passed over: an operator may be
    /// draining it, or it may be about to stop.</param>
    /// <param name="now">The monotonic time.</param>
    /// <returns>Null if the process is passed over, or if the group may not move now.</returns>
    public int? LedBy(GroupId group, string address, TimeSpan unlessLostAfter, TimeSpan now)
    {
        lock (_lock)
        {
            if (now < _nextMoveAt || !_seats.TryGetValue(group, out var own)) return null;
            if (_lostAt.TryGetValue(address, out var lostAt) && lostAt > unlessLostAfter) return null;
            return _seats.Values.Count(seat => seat == own with { Leader = address });
        }
    }

    /// <summary>Counts a group that this process leads for its next leader, unless another has just moved.</summary>
    /// <param name="group">The group.</param>
    /// <param name="target">The address of its next leader.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="pause">The time until the next move, in which the other processes learn of this one.</param>
    public bool TryMove(GroupId group, string target, TimeSpan now, TimeSpan pause)
    {
        lock (_lock)
        {
            if (now < _nextMoveAt || !_seats.TryGetValue(group, out var own)) return false;
            _seats[group] = own with { Leader = target };
            _nextMoveAt = now + pause;
            return true;
        }
    }

    /// <param name="Leader">The leader's address.</param>
    /// <param name="Voters">The addresses of all voters, sorted.</param>
    internal readonly record struct Seat(string Leader, string Voters);
}
