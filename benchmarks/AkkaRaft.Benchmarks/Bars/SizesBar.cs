using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Clusters of 3, 5 and 7 nodes take turns, the others are stopped. The leader sends to n - 1 others, so writes may
/// fall as 1/(n - 1). All nodes share this machine's cores.
/// </summary>
internal static class SizesBar
{
    const int InFlight = 1000;
    static readonly int[] s_sizes = [3, 5, 7];
    static readonly TimeSpan s_firstWarmUp = TimeSpan.FromSeconds(20);
    static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(1);

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        var running = new List<(int Size, RunningContender Cluster)>();
        try
        {
            foreach (var size in s_sizes) running.Add((size, await Start(run, size)));
            var rates = s_sizes.ToDictionary(size => size, _ => new List<double>());
            for (var round = 1; round <= run.Rounds; round++)
            {
                for (var turn = 0; turn < running.Count; turn++)
                {
                    var (size, cluster) = running[(turn + round) % running.Count];
                    await cluster.Resume();
                    rates[size]
                        .Add((await cluster.Client.Run(
                        new LoadRequest(LoadKind.Write, InFlight, Rate: 0, s_warmUp, run.Measured))).PerSecond);
                    cluster.Pause();
                }

                run.Say($"round {round} of {run.Rounds}: {string.Join(", ", s_sizes.Select(size => BarRun.Text($"{size} nodes {rates[size][^1]:0}/s")))}");
            }

            return [.. s_sizes.Skip(1).Select(size => Compared(size, rates))];
        }
        finally
        {
            foreach (var one in running) await one.Cluster.DisposeAsync();
        }
    }

    static async Task<RunningContender> Start(BarRun run, int size)
    {
        run.Say($"starts and warms up {size} nodes");
        var cluster = await RunningContender.Start(new RaftContender(),
            Path.Combine(run.Folder, BarRun.Text($"of-{size}")), size);
        try
        {
            await cluster.WarmUp(s_firstWarmUp);
            cluster.Pause();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    static BarResult Compared(int size, Dictionary<int, List<double>> rates)
    {
        double[] ratios = [.. rates[size].Zip(rates[s_sizes[0]], (many, few) => many / few)];
        var (ratio, wanted) = (Spread.MedianOf(ratios), (s_sizes[0] - 1d) / (size - 1));
        var (rate, baseRate) = (Spread.MedianOf(rates[size]), Spread.MedianOf(rates[s_sizes[0]]));
        return new BarResult($"writes with {size} nodes, {InFlight} in flight",
            BarRun.Text($"at least {s_sizes[0] - 1}/{size - 1} = {wanted:0.00} of them"),
            BarRun.Text($"{rate:#,0}/s; {Spread.Of(ratios)!.Times} the rate of {s_sizes[0]} nodes ({baseRate:#,0}/s)"),
            ratio >= wanted);
    }
}
