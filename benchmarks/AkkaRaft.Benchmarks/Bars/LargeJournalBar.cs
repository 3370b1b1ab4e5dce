using System.Diagnostics;
using AkkaRaft.Benchmarks.Persisting;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Persistence;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>One node of AkkaRaft.Persistence with more events than its memory holds, killed while it writes.</summary>
internal static class LargeJournalBar
{
    public const int Millions = 30;

    const int Actors = 1000;
    const int MemoryGoal = 600;

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, int millions)
    {
        int[] ports = [FreePorts.InARow(1)];
        var (node, emptyStart) = await Start(run, ports);
        double[] rates = new double[millions];
        long peak;
        await using (node)
        {
            for (var million = 0; million < millions; million++)
            {
                var began = Stopwatch.GetTimestamp();
                var events = await node.Run(Order($"filled-{million}", PersistWork.Fill, 1_000_000 / Actors));
                rates[million] = events / Stopwatch.GetElapsedTime(began).TotalSeconds;
                await node.Run(Order($"filled-{million}", PersistWork.Stop));
                run.Say($"{million + 1} million events: {rates[million]:0}/s");
            }

            var writing = node.Run(Order("last", PersistWork.Write, Environment.TickCount64 + 60_000));
            await Task.Delay(TimeSpan.FromSeconds(5));
            peak = PeakOf(node);
            node.Kill();
            await Task.WhenAny(writing);
        }

        var bytes = FileSizes.Under(run.Folder);
        var (restarted, fullStart) = await Start(run, ports);
        await using (restarted)
        {
            if (await restarted.Run(Order("filled-0", PersistWork.Recover)) != 1_000_000)
                throw new InvalidOperationException("The first million events were not all replayed.");
            peak = Math.Max(peak, PeakOf(restarted));
        }

        // The first million has the JIT's warm-up.
        var (first, last) = (rates.Skip(1).Take(3).DefaultIfEmpty(rates[0]).Average(), rates.TakeLast(3).Average());
        return
        [
            new(BarRun.Text($"peak memory with {millions} million events, {bytes / 1e9:0.0} GB on disk"),
                BarRun.Text($"at most {MemoryGoal} MB"), BarRun.Text($"{peak / 1e6:0} MB"), peak / 1e6 <= MemoryGoal),
            new("events/s at the end of the fill", "at least 0.7 x those at the start",
                BarRun.Text($"{last:0}; {last / first:0.00} x the rate at its start ({first:0})"),
                last >= 0.7 * first),
            new("first recovery of an actor after kill -9", "at most 3 s later than with an empty journal",
                BarRun.Text($"{fullStart:0.0} s; {emptyStart:0.0} s with an empty journal"),
                fullStart - emptyStart <= 3),
        ];
    }

    static PersistOrder Order(string name, PersistWork work, long limit = 0) =>
        new(RaftPersistence.JournalPluginId, name, Actors, work, limit);

    static long PeakOf(WorkerProcess node)
    {
        using var process = Process.GetProcessById(node.Id);
        return process.PeakWorkingSet64;
    }

    static async Task<(WorkerProcess Node, double Seconds)> Start(BarRun run, int[] ports)
    {
        var began = Stopwatch.GetTimestamp();
        // As in a container with that limit. The garbage collector would otherwise leave garbage in the free memory.
        var node = await PersistingNode.Start(run, ports, 0, "",
            ("DOTNET_GCTotalPhysicalMemory", $"{MemoryGoal * 1_000_000:x}"));
        await node.Run(Order("first", PersistWork.Recover) with { Actors = 1 });
        return (node, Stopwatch.GetElapsedTime(began).TotalSeconds);
    }
}
