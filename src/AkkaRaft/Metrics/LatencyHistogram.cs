namespace AkkaRaft.Metrics;

/// <summary>A latency histogram whose buckets grow by 20 % each, up to 100 s.</summary>
internal sealed class LatencyHistogram
{
    const int StepsPerDoubling = 4;

    static readonly TimeSpan Shortest = TimeSpan.FromMicroseconds(100);

    readonly long[] _counts = new long[20 * StepsPerDoubling + 1];

    /// <summary>Counts a latency. Times above 100 s count in the last bucket.</summary>
    public void Add(TimeSpan time, int times)
    {
        var step = time <= Shortest ? 0 : (int)Math.Ceiling(Math.Log2(time / Shortest) * StepsPerDoubling);
        _counts[Math.Min(step, _counts.Length - 1)] += times;
    }

    public IReadOnlyList<RaftTimeCount> All =>
        [.. _counts.Select((count, step) => new RaftTimeCount(EndOf(step), count)).Where(step => step.Count > 0)];

    // In whole microseconds, as on the wire.
    static TimeSpan EndOf(int step) => TimeSpan.FromMicroseconds(
        Math.Round(Shortest.TotalMicroseconds * Math.Pow(2, (double)step / StepsPerDoubling)));
}
