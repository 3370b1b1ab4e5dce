using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.DotNext;
using AkkaRaft.Benchmarks.Contenders.Etcd;
using AkkaRaft.Benchmarks.Contenders.Kommander;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Compares AkkaRaft with the peers that also sync a write on a majority.</summary>
internal static class PeerBars
{
    public const double KommanderGoal = 2;

    const int RoundTripMilliseconds = 2;
    const int LargeKibibytes = 16;

    public static SideBySide.Row LargeWrites { get; } =
        new($"values of {LargeKibibytes} KiB: writes/s, 100 in flight", LoadKind.Write, 100)
            { Bytes = LargeKibibytes * 1024 };

    /// <summary>Each turn begins with small writes, so this must follow <see cref="LargeWrites"/>.</summary>
    public static SideBySide.Row LargeReads { get; } =
        new($"values of {LargeKibibytes} KiB: reads/s, 100 in flight", LoadKind.Read, 100);

    /// <summary>Kommander's reads rely on clocks, so ours are lease reads here.</summary>
    public static async Task<IReadOnlyList<BarResult>> Kommander(BarRun run)
    {
        await using var both = new SideBySide(run, new RaftContender(settings: "akka.raft.lease-reads = on"),
            new KommanderContender());
        return await both.Compare(
            new("writes/s, 1000 in flight", LoadKind.Write, 1000, KommanderGoal),
            new("writes/s, 100 in flight", LoadKind.Write, 100, KommanderGoal),
            new("lease reads/s, 1000 in flight", LoadKind.Read, 1000),
            new("lease reads/s, 100 in flight", LoadKind.Read, 100));
    }

    /// <summary>Clients' connections are delayed too, so a write takes two round trips.</summary>
    public static async Task<IReadOnlyList<BarResult>> Delay(BarRun run)
    {
        using var relay = new DelayRelay(TimeSpan.FromMilliseconds(RoundTripMilliseconds) / 2);
        await using var all = new SideBySide(run, Durable(relay));
        var network = $"{RoundTripMilliseconds} ms of round-trip delay";
        return await all.Compare(
            new($"{network}: writes/s, 1000 in flight", LoadKind.Write, 1000),
            new($"{network}: writes/s, 100 in flight", LoadKind.Write, 100),
            new($"{network}: p50 ms of one write", LoadKind.Write, 1) { Percentile = 50 },
            new($"{network}: reads/s, 100 in flight", LoadKind.Read, 100));
    }

    public static async Task<IReadOnlyList<BarResult>> LargeValues(BarRun run)
    {
        await using var all = new SideBySide(run, Durable(relay: null));
        var single = LargeWrites with
            { Name = $"values of {LargeKibibytes} KiB: p50 ms of one write", InFlight = 1, Percentile = 50 };
        return await all.Compare(LargeWrites, single, LargeReads);
    }

    static IContender[] Durable(DelayRelay? relay) =>
    [
        new RaftContender { Relay = relay }, new EtcdContender { Relay = relay },
        new DotNextContender(followersFlush: true) { Relay = relay }, new KommanderContender { Relay = relay },
    ];
}
