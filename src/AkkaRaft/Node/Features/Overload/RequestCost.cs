namespace AkkaRaft.Node;

/// <summary>What the commands or queries of one type have recently taken on this node.</summary>
internal sealed class RequestCost
{
    readonly TimeSpan[] _samples = new TimeSpan[8];
    int _next;
    TimeSpan _sampledAt = TimeSpan.MinValue;

    /// <summary>
    /// The time from a request's turn to its answer. It is the second longest of the recent samples, so that it covers
    /// most requests, and ignores a single pause such as the JIT compiler's.
    /// </summary>
    public TimeSpan Latency { get; private set; }

    /// <summary>The time in which a deterministic machine applies such a command; a guess until it has.</summary>
    public TimeSpan ApplyTime { get; set; } = TimeSpan.FromMilliseconds(4);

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
