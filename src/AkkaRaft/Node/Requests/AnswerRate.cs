namespace AkkaRaft.Node;

/// <summary>Measures answers per second, to compute <c>RetryAfter</c> under overload.</summary>
internal sealed class AnswerRate
{
    static readonly TimeSpan Window = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan Idle = TimeSpan.FromSeconds(2);
    static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(10);
    static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    TimeSpan? _since;
    long _count;
    double _perSecond;

    public void Count(int answered, TimeSpan now)
    {
        // A pause without requests says nothing about the rate.
        if (_since is not { } since || now - since > Idle)
        {
            (_since, _count) = (now, 0);
            return;
        }

        _count += answered;
        var elapsed = now - since;
        if (elapsed < Window) return;

        var rate = _count / elapsed.TotalSeconds;
        // Smooths bursts, and follows a change within a second.
        _perSecond = _perSecond > 0 ? (_perSecond + rate) / 2 : rate;
        _since = now;
        _count = 0;
    }

    /// <summary>The time to answer that many requests, within 10 ms to 5 s; null if the rate is unknown.</summary>
    public TimeSpan? TimeFor(int waiting) =>
        _perSecond <= 0 ? null : Bounded(TimeSpan.FromSeconds(Math.Min(waiting / _perSecond, Longest.TotalSeconds)));

    /// <summary>The nearest time that makes sense as a <c>RetryAfter</c>.</summary>
    public static TimeSpan Bounded(TimeSpan wait) => new(Math.Clamp(wait.Ticks, Shortest.Ticks, Longest.Ticks));
}
