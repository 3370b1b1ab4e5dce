using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Clusters with fields, with a table, and with a handler that throws take turns. Then a large table.
/// </summary>
internal static class TablesBar
{
    static readonly TimeSpan FirstWarmUp = TimeSpan.FromSeconds(15);
    static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        var writes = await Writes(run);
        var large = await BarProgram.Answer<LargeTableFigures>(run.Folder, TimeSpan.FromMinutes(10), LargeTable.Kind,
            Path.Combine(run.Folder, "large"));
        run.Say($"{large}");
        return
        [
            .. writes,
            new BarResult("live memory of a node with a million rows of 256 bytes", "at most 600 MB",
                BarRun.Text($"{large.HeapMegabytes:0} MB; resident with garbage, {large.ProcessMegabytes:0} MB"),
                large.HeapMegabytes <= 600),
            new BarResult("pause of the state machine for a snapshot of these rows", "under 10 ms",
                BarRun.Text($"at most {large.CaptureMilliseconds:0.00} ms"), large.CaptureMilliseconds < 10),
        ];
    }

    static async Task<BarResult[]> Writes(BarRun run)
    {
        await using var fields = await Start("fields");
        await using var tables = await Start(TableMachine.Name);
        await using var throwing = await Start(TableMachine.Throwing);
        RunningContender[] turns = [fields, tables, throwing];
        var rates = turns.ToDictionary(cluster => cluster, _ => new List<double>());
        for (var round = 1; round <= run.Rounds; round++, Array.Reverse(turns))
        {
            foreach (var cluster in turns)
            {
                await cluster.Resume();
                var report = await cluster.Client.Run(new LoadRequest(LoadKind.Write, 1000, 0, WarmUp, run.Measured));
                rates[cluster].Add(report.PerSecond);
                cluster.Pause();
            }

            var (first, second, third) = (rates[fields][^1], rates[tables][^1], rates[throwing][^1]);
            run.Say($"round {round}: {first:0} writes/s with fields, {second:0} with a table, {third:0} if it throws");
        }

        return [Result("a table", tables, 0.85), Result("a table, every tenth command throws", throwing, 0.7)];

        async Task<RunningContender> Start(string machine)
        {
            var cluster = await RunningContender.Start(new RaftContender(settings: $"bench.machine = {machine}"),
                Path.Combine(run.Folder, machine));
            await cluster.WarmUp(FirstWarmUp);
            cluster.Pause();
            return cluster;
        }

        BarResult Result(string what, RunningContender cluster, double wanted)
        {
            double[] ratios = [.. rates[cluster].Zip(rates[fields], (own, other) => own / other)];
            return new BarResult($"writes, 1000 in flight: {what}", BarRun.Text($"at least {wanted} x fields"),
                $"{Spread.Of(ratios)!.Times} the rate with fields", Spread.MedianOf(ratios) >= wanted);
        }
    }
}
