using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>What becomes of a timer whose handler has failed: it is retried with backoff, and at last held.</summary>
/// <remarks>These are no settings, because the replicas of a deterministic machine must all decide alike.</remarks>
internal static class TimerRetries
{
    /// <summary>With the delays below, they take about an hour.</summary>
    const int MaxAttempts = 20;

    static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    static readonly TimeSpan LongestDelay = TimeSpan.FromMinutes(5);

    /// <summary>Changes the timer so that it fires again later, or else so that it is held.</summary>
    /// <param name="timer">The timer as it was before its firing.</param>
    /// <param name="failed">The entry of the firing.</param>
    /// <param name="moment">That entry's format and group clock.</param>
    /// <param name="mayRetry">False if another run could do harm, or could not succeed without an operator.</param>
    /// <returns>Whether it will be retried.</returns>
    public static bool PostponeOrHold(Proto.Timer timer, LogIndex failed, LogMoment moment, bool mayRetry)
    {
        // The new index makes its next firing a new run, without the deaths of this one.
        timer.SetAt = failed.Value;
        // A node of an older format would not store the count, so only the timer's own schedule can retry it.
        var canCount = moment.Rules.CountsFailedFirings;
        if (mayRetry && !canCount && timer.Period > 0)
        {
            TimerSection.MoveToNextPeriod(timer, moment.Clock);
            return true;
        }

        if (!mayRetry || !canCount || ++timer.Failures >= MaxAttempts)
        {
            timer.State = Proto.ActionState.Held;
            return false;
        }

        var due = moment.Clock.Ticks + Math.Min(FirstDelay.Ticks << (timer.Failures - 1), LongestDelay.Ticks);
        if (timer.Period > 0) timer.Postponed += due - timer.Due;
        (timer.Due, timer.IsWall) = (due, false);
        return true;
    }
}
