using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Shares a group's time between its commands and the slices of index work.</summary>
/// <remarks>
/// Commands earn a pause by their number. Their own duration would be no measure, because the slices prolong it. So a
/// few commands delay the work little, and many get the whole pause. That is limited, so the work ends under any load.
/// </remarks>
internal sealed class SlicePacing
{
    /// <summary>About the time of a write, so that one caller who never rests can keep the pauses going.</summary>
    static readonly TimeSpan PausePerCommand = TimeSpan.FromMilliseconds(2);

    /// <summary>Akka's timers are no finer. So shorter pauses are saved up.</summary>
    static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(10);

    /// <summary>A slice that was slow because of an outage must not delay the next one as long.</summary>
    static readonly TimeSpan LongestRound = TimeSpan.FromMilliseconds(100);

    static readonly TimeSpan LongestSlice = TimeSpan.FromMilliseconds(20);

    TimeSpan _earned;

    /// <summary>
    /// How long the next slice may be evaluated: half of the last round. Where replication is slow, short slices would
    /// spend nearly all their time on it, and would shorten a command's wait only a little.
    /// </summary>
    public TimeSpan SliceTime { get; private set; } = IndexSlice.UsualTime;

    /// <param name="round">How long the slice has taken, from its proposal until it was applied.</param>
    /// <param name="commands">How many were appended since the slice before it.</param>
    /// <param name="mostRounds">The limit of the pause, in multiples of the round.</param>
    /// <returns>How long commands now have the group to themselves.</returns>
    public TimeSpan OnSliceApplied(TimeSpan round, long commands, int mostRounds)
    {
        round = Min(round, LongestRound);
        SliceTime = round / 2 > IndexSlice.UsualTime ? Min(round / 2, LongestSlice) : IndexSlice.UsualTime;
        _earned += commands * PausePerCommand;
        if (_earned < ShortestPause) return TimeSpan.Zero;
        var pause = Min(_earned, mostRounds * round);
        _earned = TimeSpan.Zero;
        return pause;
    }

    static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
