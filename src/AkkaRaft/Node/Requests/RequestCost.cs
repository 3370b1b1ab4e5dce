namespace AkkaRaft.Node;

/// <summary>What the commands or queries of one type have recently taken on this node.</summary>
internal sealed class RequestCost
{
    readonly TimeSpan[] _samples = new TimeSpan[8];
    (LogIndex Batch, int Count, TimeSpan Time) _applied;
    int _next;
    TimeSpan _sampledAt = TimeSpan.MinValue;

    /// <summary>
    /// The time from a request's turn to its answer. It is the second longest of the recent samples, so that it covers
    /// most requests, and ignores a single pause such as the JIT compiler's.
    /// </summary>
    public TimeSpan Latency { get; private set; }

    /// <summary>The time in which a deterministic machine applies such a command; a guess until it has.</summary>
    public TimeSpan ApplyTime { get; private set; } = TimeSpan.FromMilliseconds(10);

    /// <summary>Averages the commands of the latest batch that had any.</summary>
    public void OnApplied(LogIndex batch, TimeSpan time)
    {
        _applied = _applied.Batch == batch ? (batch, _applied.Count + 1, _applied.Time + time) : (batch, 1, time);
        ApplyTime = new TimeSpan(Math.Max(1, _applied.Time.Ticks / _applied.Count));
    }

    public void OnAnswered(TimeSpan? beganAt, TimeSpan now)
    {
        // Requests that overlap would all report the same pause.
        if (beganAt is not { } began || began < _sampledAt) return;
        (_samples[_next], _next, _sampledAt) = (now - began, (_next + 1) % _samples.Length, now);
        var (longest, second) = (TimeSpan.Zero, TimeSpan.Zero);
        foreach (var sample in _samples)
        {
            if (sample > longest) (longest, second) = (sample, longest);
            else if (sample > second) second = sample;
        }

        Latency = second;
    }
}
