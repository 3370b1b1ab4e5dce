using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Loads two clusters at the same time and compares their writes per CPU second. Both see the same noise, so this
/// resolves a few percent, which alternating rounds do not. And no pause makes periodic work look more frequent.
/// </summary>
internal static class CpuComparison
{
    /// <returns>For each round, the first cluster's efficiency relative to the second's. Both end paused.</returns>
    public static async Task<double[]> Measure(BarRun run, RunningContender first, RunningContender second)
    {
        await Task.WhenAll(first.Resume(), second.Resume());
        var ratios = new double[run.Rounds];
        for (var round = 0; round < ratios.Length; round++)
        {
            // Long enough for a few snapshots of a large state.
            var both = await Task.WhenAll(Efficiency(first, 4 * run.Measured), Efficiency(second, 4 * run.Measured));
            run.Say($"round {round + 1}, writes per CPU second: {both[0]:0} and {both[1]:0}");
            ratios[round] = both[0] / both[1];
        }

        first.Pause();
        second.Pause();
        return ratios;
    }

    static async Task<double> Efficiency(RunningContender cluster, TimeSpan time)
    {
        var before = await CpuSeconds(cluster);
        var report = await cluster.Client.Run(new LoadRequest(LoadKind.Write, 1000, 0, TimeSpan.Zero, time));
        return report.Done / (await CpuSeconds(cluster) - before);
    }

    static async Task<double> CpuSeconds(RunningContender cluster) =>
        await ((RaftCluster)cluster.Cluster).CpuSeconds() + (await cluster.Client.Cost()).CpuSeconds;
}
