using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Etcd;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>AkkaRaft.Coordination and etcd, three nodes each, measured alternately.</summary>
internal static class CoordinationBar
{
    static readonly Row[] Rows =
    [
        new("puts/s, 1000 in flight", LoadKind.Write, 1000, 4),
        new("puts/s, 100 in flight", LoadKind.Write, 100, 4),
        new("gets/s, 1000 in flight", LoadKind.Read, 1000, 8),
        new("gets/s, 100 in flight", LoadKind.Read, 100, 8),
        new("lock hand-overs/s, 10 owners", LoadKind.HandOver, 10, 2),
    ];

    // Measured last, since from then on the watchers would read each put of the other rows.
    static readonly Row[] Watched =
    [
        new("p99 ms from a put to the last of 100 watchers, one put at a time", LoadKind.Notify, 1, 0.5),
        new("p99 ms from a put to the last of 100 watchers, 1000 puts/s", LoadKind.Notify, 1000, 0.5, Rate: 1000),
    ];

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        var peer = new EtcdContender();
        if (await peer.WhyMissing() is { } why) return [new BarResult("coordination beside etcd", "", why, null)];
        await using var etcd = await Start(run, peer);
        await using var ours = await Start(run, AllContenders.Coordination);

        return [.. await Compare(run, ours, etcd, Rows), .. await Compare(run, ours, etcd, Watched)];
    }

    static async Task<RunningContender> Start(BarRun run, IContender contender)
    {
        var running = await RunningContender.Start(contender, Path.Combine(run.Folder, contender.Name));
        await running.WarmUp(run.Measured * 5);
        running.Pause();
        return running;
    }

    static async Task<IEnumerable<BarResult>> Compare(BarRun run, RunningContender ours, RunningContender etcd,
        Row[] rows)
    {
        List<(double[] Ours, double[] Etcd)> rounds = [];
        for (var round = 1; round <= run.Rounds; round++)
            rounds.Add((await Round(run, ours, rows, round), await Round(run, etcd, rows, round)));
        return rows.Select((row, place) => BarResult.Beside(etcd.Contender.Title, row.Name, row.Goal,
            [.. rounds.Select(one => (one.Ours[place], one.Etcd[place]))], row.IsLatency));
    }

    static async Task<double[]> Round(BarRun run, RunningContender running, Row[] rows, int round)
    {
        await running.Resume();
        var figures = new double[rows.Length];
        foreach (var (place, row) in rows.Index())
        {
            var warmUp = round == 1 ? run.Measured * 2 : run.Measured / 4;
            var report = await running.Client.Run(
                new LoadRequest(row.Kind, row.InFlight, row.Rate, warmUp, run.Measured));
            if (report.Failed > 0 || report.Done == 0)
                throw new InvalidOperationException($"{running.Contender.Title} failed: {report.FirstFailure}");
            figures[place] = row.IsLatency ? Histograms.Decode(report.Histogram).Percentile(99) : report.PerSecond;
            run.Say($"round {round}, {running.Contender.Title}, {row.Name}: {figures[place]:0.#}");
        }

        running.Pause();
        return figures;
    }

    sealed record Row(string Name, LoadKind Kind, int InFlight, double Goal, double Rate = 0)
    {
        public bool IsLatency => Kind == LoadKind.Notify;
    }
}
