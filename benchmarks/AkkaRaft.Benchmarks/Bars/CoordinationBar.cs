using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Etcd;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>AkkaRaft.Coordination and etcd, three nodes each, measured alternately.</summary>
internal static class CoordinationBar
{
    static readonly SideBySide.Row[] Rows =
    [
        new("puts/s, 1000 in flight", LoadKind.Write, 1000, 4),
        new("puts/s, 100 in flight", LoadKind.Write, 100, 4),
        new("gets/s, 1000 in flight", LoadKind.Read, 1000, 8),
        new("gets/s, 100 in flight", LoadKind.Read, 100, 8),
        new("lock hand-overs/s, 10 owners", LoadKind.HandOver, 10, 2),
    ];

    // Measured last, since from then on the watchers would read each put of the other rows.
    static readonly SideBySide.Row[] Watched =
    [
        new("p99 ms from a put to the last of 100 watchers, one put at a time", LoadKind.Notify, 1, 0.5)
            { Percentile = 99 },
        new("p99 ms from a put to the last of 100 watchers, 1000 puts/s", LoadKind.Notify, 1000, 0.5)
            { Percentile = 99, Rate = 1000 },
    ];

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        await using var both = new SideBySide(run, AllContenders.Coordination, new EtcdContender());
        return [.. await both.Compare(Rows), .. await both.Compare(Watched)];
    }
}
