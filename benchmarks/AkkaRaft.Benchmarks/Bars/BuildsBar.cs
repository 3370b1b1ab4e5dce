using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

internal enum BuildsPart
{
    Cpu,
    Single,
    Reads,
    Large,
}

/// <summary>Compares this build with another, or else with itself, which shows the noise.</summary>
internal static class BuildsBar
{
    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, FileInfo? other, string settings,
        BuildsPart[] parts)
    {
        var ours = new RaftContender("this", settings);
        var theirs = new RaftContender("other", settings) { Build = other?.FullName, Title = "the other build" };
        await using var both = new SideBySide(run, ours, theirs) { Pauses = false };
        List<BarResult> results = [.. await both.Compare([.. parts.Order().SelectMany(RowsOf)])];
        if (!parts.Contains(BuildsPart.Cpu)) return results;
        var ratios = await CpuComparison.Measure(run, both.Running(ours), both.Running(theirs));
        results.Add(new BarResult("writes per CPU second, 1000 in flight", "at least 0.95 x",
            $"{Spread.Of(ratios)!.Times} the other build's", Spread.MedianOf(ratios) >= 0.95));
        return results;
    }

    static IEnumerable<SideBySide.Row> RowsOf(BuildsPart part) => part switch
    {
        BuildsPart.Single => [new("p50 ms of one write", LoadKind.Write, 1) { Percentile = 50 }],
        BuildsPart.Reads => [new("reads/s, 100 in flight", LoadKind.Read, 100)],
        BuildsPart.Large => [PeerBars.LargeWrites, PeerBars.LargeReads],
        _ => [],
    };
}
