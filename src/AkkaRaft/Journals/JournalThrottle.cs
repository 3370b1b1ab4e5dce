namespace AkkaRaft.Journals;

/// <summary>For tests: simulates a slow disk. A rate of 0 means no limit.</summary>
internal sealed class JournalThrottle(long bytesPerSecond, TimeProvider time)
{
    TimeSpan _freeAt;

    public TimeSpan DelayOf(long bytes)
    {
        if (bytesPerSecond <= 0) return TimeSpan.Zero;
        var now = time.GetElapsedTime(0);
        // Up to 50 ms of unused time is credited, to compensate for late timers.
        _freeAt = Max(_freeAt, now - TimeSpan.FromMilliseconds(50))
            + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
        return Max(_freeAt - now, TimeSpan.Zero);
    }

    static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
