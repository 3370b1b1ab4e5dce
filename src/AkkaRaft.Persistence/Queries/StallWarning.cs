using Akka.Event;

namespace AkkaRaft.Persistence.Queries;

/// <summary>Logs why live queries make no progress: one warning for all of them, and a rare reminder.</summary>
internal sealed class StallWarning(ILoggingAdapter log)
{
    static readonly TimeSpan BetweenWarnings = TimeSpan.FromSeconds(30);

    long _warnedAt;

    public void Report(Exception cause)
    {
        var (last, time) = (Volatile.Read(ref _warnedAt), TimeProvider.System);
        if ((last == 0 || time.GetElapsedTime(last) > BetweenWarnings)
            && Interlocked.CompareExchange(ref _warnedAt, time.GetTimestamp(), last) == last)
            log.Warning("Live queries cannot read the persistence group, and keep retrying. {0}", cause.Message);
    }
}
