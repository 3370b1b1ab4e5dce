using System.Globalization;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>A workload. In an open loop, <c>InFlight</c> is the limit beyond which operations are shed.</summary>
internal sealed record Work(string Name, LoadKind Kind, int InFlight)
{
    // Far above any sustainable load, because shed operations are missing from the latencies.
    const int MostOffered = 5000;

    public static Work Writes1000 { get; } = new("writes, 1000 in flight", LoadKind.Write, 1000);

    public static Work Writes100 { get; } = new("writes, 100 in flight", LoadKind.Write, 100);

    /// <summary>The same load for all.</summary>
    public static Work HalfOfEtcd { get; } = new("writes, half of etcd's peak offered", LoadKind.Write, MostOffered)
        { Peak = Writes1000, ShareOfPeak = 0.5 };

    public static Work Writes16 { get; } = new("writes, 16 in flight", LoadKind.Write, 16);

    public static Work Writes1 { get; } = new("writes, 1 in flight", LoadKind.Write, 1);

    public static Work Reads100 { get; } = new("linearizable reads, 100 in flight", LoadKind.Read, 100);

    public static Work Reads1000 { get; } = new("linearizable reads, 1000 in flight", LoadKind.Read, 1000);

    public static IReadOnlyList<Work> All
        { get; } = [Writes1000, Writes100, HalfOfEtcd, Writes16, Writes1, Reads100, Reads1000];

    public static IReadOnlyList<Work> ClosedWrites
        { get; } = [.. All.Where(work => work is { Kind: LoadKind.Write, Peak: null })];

    /// <summary>Also done from inside the leader's process.</summary>
    public static IReadOnlyList<Work> Inside { get; } = [.. All.Where(work => work.Kind == LoadKind.Write)];

    public static IReadOnlyList<Work> Sweep { get; } = [.. new[] { 0.1, 0.25, 0.5, 0.75, 0.9 }.Select(share =>
        new Work(string.Create(CultureInfo.InvariantCulture, $"writes, {share * 100:0} % of the peak offered"),
            LoadKind.Write, MostOffered) { Peak = Writes1000, ShareOfPeak = share })];

    public static IReadOnlyList<Work> Costed { get; } = [Writes1000, Writes1];

    /// <summary>The closed loop whose throughput an open loop takes a share of.</summary>
    public Work? Peak { get; init; }

    /// <summary>
    /// The peak is that of the same contender in the same round, except for <see cref="HalfOfEtcd"/>.
    /// </summary>
    public double ShareOfPeak { get; init; }
}

/// <summary>Milliseconds. <c>Offered</c> is 0 in a closed loop; <c>Shed</c> operations never began.</summary>
internal sealed record Measured(string Contender, string Work, int Round, double Offered, double PerSecond, double P50,
    double P99, double P999, double Longest, long Failed, long Shed)
{
    /// <inheritdoc cref="LoadReport.LateMicroseconds" />
    public long LateMicroseconds { get; init; }

    public static Measured Of(string contender, Work work, int round, LoadRequest load, LoadReport report)
    {
        var latencies = Histograms.Decode(report.Histogram);
        return new Measured(contender, work.Name, round, load.Rate, report.PerSecond, latencies.Percentile(50),
            latencies.Percentile(99), latencies.Percentile(99.9), latencies.Percentile(100), report.Failed,
            report.Shed) { LateMicroseconds = report.LateMicroseconds };
    }
}
