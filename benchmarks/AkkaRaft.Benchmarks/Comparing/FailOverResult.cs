using System.Globalization;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>
/// From the kill to the next acknowledged write; infinity where the client gave up. The time-line is of one more kill,
/// with 100 writes in flight.
/// </summary>
internal sealed record FailOverResult(string Contender, double LowerTimeout, IReadOnlyList<double> Milliseconds,
    IReadOnlyList<TimelinePoint> Timeline)
{
    /// <summary>In lower election timeouts.</summary>
    public const double Late = 2.5;

    /// <summary>Why runs are missing; null if none are.</summary>
    public string? Failure { get; init; }

    public double Median => Spread.MedianOf(Milliseconds);

    /// <summary>In lower election timeouts.</summary>
    public int Above(double timeouts) => Milliseconds.Count(time => time > timeouts * LowerTimeout);

    public double Percentile(double percent)
    {
        double[] sorted = [.. Milliseconds.Order()];
        return sorted.Length == 0 ? double.NaN
            : sorted[Math.Max(0, (int)Math.Ceiling(percent / 100 * sorted.Length) - 1)];
    }

    public string Describe()
    {
        return string.Create(CultureInfo.InvariantCulture,
            $"{Milliseconds.Count} runs: median {Median:0} ms ({Median / LowerTimeout:0.00} x {LowerTimeout:0} ms), shortest {Percentile(0):0} ms, p90 {Percentile(90):0} ms, longest {Percentile(100):0} ms, {Above(Late)} above {Late} x; " +
            $"all: {string.Join(' ', Milliseconds.Order().Select(time => time.ToString("0", CultureInfo.InvariantCulture)))}");
    }
}

/// <summary>Seconds since the kill.</summary>
internal sealed record TimelinePoint(double Seconds, double PerSecond);
