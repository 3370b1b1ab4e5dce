using System.Diagnostics;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Persisting;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Persistence;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Sharded persistent actors in three processes, alternately on AkkaRaft.Persistence and on Akka.Persistence.Sql with
/// replicated PostgreSQL.
/// </summary>
internal sealed class PersistenceBar(BarRun run, List<WorkerProcess> nodes)
{
    const string Ours = RaftPersistence.JournalPluginId;
    const int ReplayedEvents = 1000;
    const int MostWarmUpTurns = 8;
    const double CpuGoal = 45;

    static readonly Row[] Rows =
    [
        new("events/s, 1000 actors", PersistWork.Write, 1000, 2.5),
        new("events/s, 100 actors", PersistWork.Write, 100, 2.5),
        new("events/s, 100 actors, tagged", PersistWork.WriteTagged, 100, 6),
        new("events/s, 1 actor", PersistWork.Write, 1, 1.5),
        new("replayed events/s, 100 actors", PersistWork.Recover, 100, 4),
    ];

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        if (ReplicatedPostgres.Find() is not { } binaries)
            return [new BarResult("persistence beside PostgreSQL", "", "initdb was not found", null)];
        await using var postgres = new ReplicatedPostgres(binaries, Path.Combine(run.Folder, "postgres"));
        await postgres.Start();
        int[] ports = [.. Enumerable.Range(FreePorts.InARow(3), 3)];
        Task<WorkerProcess>[] starts =
            [.. Enumerable.Range(0, 3)
                .Select(node => PersistingNode.Start(run, ports, node, postgres.ConnectionString))];
        try
        {
            return await new PersistenceBar(run, [.. await Task.WhenAll(starts)]).Compare(postgres.Title);
        }
        finally
        {
            foreach (var start in starts.Where(start => start.IsCompletedSuccessfully))
                await (await start).DisposeAsync();
        }
    }

    async Task<IReadOnlyList<BarResult>> Compare(string peer)
    {
        foreach (var journal in new[] { PersistingNode.SqlJournal, Ours }) await WarmUp(journal);
        List<(Figure[] Ours, Figure[] Sql)> rounds = [];
        for (var round = 1; round <= run.Rounds; round++)
            rounds.Add((await Round(Ours, round), await Round(PersistingNode.SqlJournal, round)));
        var cpu = Spread.MedianOf(rounds.Select(one => one.Ours[0].CpuMicroseconds));
        return
        [
            .. Rows.Select((row, place) => BarResult.Beside(peer, row.Name, row.Goal,
                [.. rounds.Select(one => (one.Ours[place].Rate, one.Sql[place].Rate))])),
            new BarResult("CPU of all nodes for an event, 1000 actors", BarRun.Text($"at most {CpuGoal} µs"),
                BarRun.Text($"{cpu:0} µs"), cpu <= CpuGoal),
            .. await new JournalProbesBar(run, nodes).Measure(),
        ];
    }

    async Task WarmUp(string journal)
    {
        // One node after the other creates the SQL journal's tables, since concurrent attempts collide.
        for (var actor = 0; actor < 12; actor++) await Order(journal, $"first-{actor}", 1, PersistWork.Recover);
        await Order(journal, "replayed", 100, PersistWork.Fill, ReplayedEvents);
        foreach (var row in Rows)
        {
            // On two cores the JIT of three processes needs several such turns.
            var (turns, jit) = (0, 0d);
            do
            {
                jit = -await Sum(cost => cost.JitSeconds);
                await Measure(journal, row, 0, run.Measured);
                jit += await Sum(cost => cost.JitSeconds);
            }
            while (jit > run.Measured.TotalSeconds / 10 && ++turns < MostWarmUpTurns);
        }
    }

    async Task<Figure[]> Round(string journal, int round)
    {
        var figures = new Figure[Rows.Length];
        foreach (var (place, row) in Rows.Index())
        {
            var (rate, cpu) = figures[place] = await Measure(journal, row, round, run.Measured);
            run.Say($"round {round}, {journal}, {row.Name}: {rate:0}; {cpu:0} µs of the nodes' CPU");
        }

        return figures;
    }

    async Task<Figure> Measure(string journal, Row row, int round, TimeSpan time)
    {
        var isReplay = row.Work == PersistWork.Recover;
        // A single actor is another one in each round, since its node may or may not be the leader.
        var name = isReplay ? "replayed" : row.Actors == 1 ? $"single-{round}" : "writer";
        var (events, cpu, spent) = (0L, 0d, TimeSpan.Zero);
        // A replay ends sooner, so it is repeated.
        while (spent < time / 2)
        {
            await Order(journal, name, row.Actors, isReplay ? PersistWork.Stop : PersistWork.Recover);
            var (before, began) = (await Sum(cost => cost.CpuSeconds), Stopwatch.GetTimestamp());
            var done = await Order(journal, name, row.Actors, row.Work,
                Environment.TickCount64 + (long)time.TotalMilliseconds);
            if (isReplay && done != row.Actors * ReplayedEvents)
                throw new InvalidOperationException($"{journal} has replayed {done} events.");
            (events, spent) = (events + done, spent + Stopwatch.GetElapsedTime(began));
            cpu += await Sum(cost => cost.CpuSeconds) - before;
        }

        return new Figure(events / spent.TotalSeconds, cpu * 1e6 / events);
    }

    Task<long> Order(string journal, string name, int actors, PersistWork work, long limit = 0) =>
        nodes[0].Run(new PersistOrder(journal, name, actors, work, limit));

    async Task<double> Sum(Func<ProcessCost, double> part) =>
        (await Task.WhenAll(nodes.Select(node => node.Cost()))).Sum(part);

    sealed record Row(string Name, PersistWork Work, int Actors, double Goal);

    readonly record struct Figure(double Rate, double CpuMicroseconds);
}
