using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Compares the cost of plain writes in this build and in another.</summary>
internal static class BuildsBar
{
    /// <summary>Without another build it compares this one with itself, which shows the noise.</summary>
    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, FileInfo? other, string settings)
    {
        await using var ours = await Start("this", null);
        await using var theirs = await Start("other", other?.FullName);
        await Task.WhenAll(ours.WarmUp(TimeSpan.FromSeconds(25)), theirs.WarmUp(TimeSpan.FromSeconds(25)));
        var ratios = await CpuComparison.Measure(run, ours, theirs);
        return
        [
            new BarResult("writes per CPU second, 1000 in flight", "at least 0.97 x",
                $"{Spread.Of(ratios)!.Times} the other build's", Spread.MedianOf(ratios) >= 0.97),
        ];

        async Task<RunningContender> Start(string name, string? build)
        {
            ThisProgram.OtherBuild.Value = build;
            return await RunningContender.Start(new RaftContender(settings: settings), Path.Combine(run.Folder, name));
        }
    }
}
