namespace AkkaRaft.Node;

/// <summary>
/// The wall clock of a leader's timers and expiry. A time has come when a majority of the voters have each reported a
/// reading at or after it, so no minority of wrong clocks can make it come early, or keep it from coming.
/// </summary>
internal sealed class MajorityClock(NodeContext context, ActiveNode node, ClockWatch clocks)
{
    TimeSpan? _askedAt;

    /// <summary>The latest time that has come, in UTC ticks; -1 if too few voters have reported.</summary>
    public long Reached => OfMajority(context.Now.Monotonic, isEstimate: false);

    /// <summary>Asks the voters for readings, if that may show that a time has come.</summary>
    /// <returns>When to call it again, by the monotonic clock.</returns>
    public TimeSpan Await(long time)
    {
        // An estimate lags the true clocks by a reply's latency, so the readings that it prompts are not too early.
        var now = context.Now.Monotonic;
        var estimate = OfMajority(now, isEstimate: true);
        var wait = estimate < 0 ? TimeSpan.Zero : new TimeSpan(time - estimate);
        var pause = wait > TimeSpan.Zero ? PeerClock.Interval : context.Settings.TickInterval;
        if (!(now - _askedAt < pause))
        {
            _askedAt = now;
            foreach (var voter in node.State.Configuration.Quorum.Voters.Where(voter => voter != context.Id))
                clocks.Ask(voter);
        }

        return wait > TimeSpan.Zero ? now + wait : _askedAt!.Value + pause;
    }

    long OfMajority(TimeSpan now, bool isEstimate) =>
        node.State.Quorum.ReachedByMajority(voter => TimeOf(voter, now, isEstimate), none: -1);

    long TimeOf(NodeId voter, TimeSpan now, bool isEstimate)
    {
        if (voter == context.Id) return context.Now.Utc.UtcTicks;
        if (clocks.ReadingOf(voter) is not { } reading || now - reading.At > 3 * PeerClock.Interval) return -1;
        return isEstimate ? reading.Ticks + (now - reading.At).Ticks : reading.Ticks;
    }
}
