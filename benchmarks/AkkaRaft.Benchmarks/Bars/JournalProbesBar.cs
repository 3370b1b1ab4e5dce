using System.Diagnostics;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Persisting;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Persistence;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>The part of <see cref="PersistenceBar"/> that needs no peer. It ends by killing the leader.</summary>
internal sealed class JournalProbesBar(BarRun run, List<WorkerProcess> nodes)
{
    const int Writers = 100;

    public async Task<IReadOnlyList<BarResult>> Measure() => [await Query(), .. await Backup(), await FailOver()];

    static long In(TimeSpan time) => Environment.TickCount64 + (long)time.TotalMilliseconds;

    async Task<BarResult> Query()
    {
        List<double> rounds = [];
        // The first is the warm-up. Of two nodes, at least one is a follower.
        for (var round = 0; round <= run.Rounds; round++)
        {
            var load = Write(run.Measured);
            var p99 = await Task.WhenAll(nodes.Skip(1)
                .Select(node => Probe(node, PersistWork.Query, In(run.Measured))));
            await load;
            if (round > 0) rounds.Add(p99.Max() / 1000d);
        }

        var median = Spread.MedianOf(rounds);
        return new BarResult($"p99 from a confirmation to a live query, while {Writers} actors write",
            "at most 20 ms", BarRun.Text($"{median:0.0} ms"), median <= 20);
    }

    async Task<BarResult[]> Backup()
    {
        var (alone, began) = (await Write(run.Measured), Stopwatch.GetTimestamp());
        var backup = Probe(nodes[1], PersistWork.Backup);
        List<double> rates = [];
        do rates.Add(await Write(TimeSpan.FromSeconds(1)));
        while (!backup.IsCompleted);
        var (megabytes, share) = (await backup / 1e6, rates.Average() / alone);
        var rate = megabytes / Stopwatch.GetElapsedTime(began).TotalSeconds;
        return
        [
            new(BarRun.Text($"backup of {megabytes:0} MB, while {Writers} actors write"), "at least 100 MB/s",
                BarRun.Text($"{rate:0} MB/s"), rate >= 100),
            new("events/s of these actors during the backup", "at least 0.5 x",
                BarRun.Text($"{share:0.00} x the rate before it"), share >= 0.5),
        ];
    }

    async Task<BarResult> FailOver()
    {
        var leader = nodes[(int)await Probe(nodes[0], PersistWork.FindLeader) - 1];
        var pauses = Task.WhenAll(
            nodes.Except([leader]).Select(node => Probe(node, PersistWork.Pause, In(TimeSpan.FromSeconds(6)))));
        await Task.Delay(TimeSpan.FromSeconds(2));
        leader.Kill();
        var longest = (await pauses).Max() / 1e6;
        return new BarResult("longest write on the other nodes when the leader is killed",
            "at most 1.5 s, and no actor stops", BarRun.Text($"{longest:0.00} s"), longest <= 1.5);
    }

    /// <returns>Events per second.</returns>
    async Task<double> Write(TimeSpan time) => await nodes[0].Run(
        new PersistOrder(RaftPersistence.JournalPluginId, "writer", Writers, PersistWork.Write, In(time)))
        / time.TotalSeconds;

    static Task<long> Probe(WorkerProcess node, PersistWork work, long limit = 0) =>
        node.Run(new PersistOrder(RaftPersistence.JournalPluginId, $"probe-{Guid.NewGuid()}", 1, work, limit));
}
