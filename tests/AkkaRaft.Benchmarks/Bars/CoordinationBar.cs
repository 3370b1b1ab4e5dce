using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Etcd;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Coordination;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>AkkaRaft.Coordination and etcd, three nodes each, measured alternately.</summary>
internal static class CoordinationBar
{
    const int Clients = 20;
    const int LeasesPerClient = 50;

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

        List<BarResult> results = [.. await Compare(run, ours, etcd, Rows), .. await Compare(run, ours, etcd, Watched)];
        await ours.Resume();
        ours.Client.Kill();
        return [.. results, .. await HeldLeases(run, ours)];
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
        return rows.Select((row, place) =>
        {
            var ratio = Spread.Of([.. rounds.Select(one => one.Ours[place] / one.Etcd[place])])!;
            return new BarResult(row.Name,
                BarRun.Text($"at {(row.IsLatency ? "most" : "least")} {row.Goal} x {etcd.Contender.Title}"),
                BarRun.Text($"{ratio.Times}: {Spread.MedianOf(rounds.Select(one => one.Ours[place])):0.#} and ")
                + BarRun.Text($"{Spread.MedianOf(rounds.Select(one => one.Etcd[place])):0.#}"),
                row.IsLatency ? ratio.Median <= row.Goal : ratio.Median >= row.Goal);
        });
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

    /// <summary>Each client has its own ActorSystem, and so its own connections.</summary>
    static async Task<BarResult[]> HeldLeases(BarRun run, RunningContender ours)
    {
        List<RaftStoreClient> clients = [];
        try
        {
            while (clients.Count < Clients)
                clients.Add((RaftStoreClient)await ours.Contender.Connect(ours.Cluster.Endpoints));
            return
            [
                await LeaderCost(run, ours, "locks or Akka.NET leases", clients, TakeLocks),
                await LeaderCost(run, ours, "leases of keys", clients, GrantKeyLeases),
            ];
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        }
    }

    [SuppressMessage("Reliability", "CA2000", Justification = "Its lease ends after the last release.")]
    static async Task<(IAsyncDisposable, CancellationToken)[]> TakeLocks(RaftClient client)
    {
        var locks = new RaftLocks(client);
        var held = await Task.WhenAll(
            Enumerable.Range(0, LeasesPerClient).Select(_ => locks.Acquire($"{Guid.NewGuid()}")));
        return [.. held.Select(one => (one, one.Lost))];
    }

    static async Task<(IAsyncDisposable, CancellationToken)[]> GrantKeyLeases(RaftClient client)
    {
        var store = new KeyValueStore(client);
        var held = await Task.WhenAll(
            Enumerable.Range(0, LeasesPerClient).Select(_ => store.GrantLease(TimeSpan.FromSeconds(10))));
        return [.. held.Select(one => (one, one.Lost))];
    }

    static async Task<BarResult> LeaderCost(BarRun run, RunningContender ours, string what,
        List<RaftStoreClient> clients, Func<RaftClient, Task<(IAsyncDisposable Lease, CancellationToken Lost)[]>> take)
    {
        List<(IAsyncDisposable Lease, CancellationToken Lost)> held = [];
        foreach (var client in clients) held.AddRange(await take(client.Raft));
        // Until the JIT has ended, which takes long at so few calls.
        await Task.Delay(run.Measured * 5);
        var leader = ((RaftCluster)ours.Cluster).Nodes[await ours.Cluster.Leader()];
        var (before, time) = (await leader.Cost(), run.Measured * run.Rounds);
        await Task.Delay(time);
        var share = (await leader.Cost()).Since(before).CpuSeconds / time.TotalSeconds;
        var lost = held.Count(one => one.Lost.IsCancellationRequested);
        await Task.WhenAll(held.Select(one => one.Lease.DisposeAsync().AsTask()));
        return new BarResult($"the leader's CPU while {Clients} clients hold {held.Count} {what}",
            "under 5 % of a core", BarRun.Text($"{share * 100:0.0} %; {lost} lost"), share < 0.05 && lost == 0);
    }

    sealed record Row(string Name, LoadKind Kind, int InFlight, double Goal, double Rate = 0)
    {
        public bool IsLatency => Kind == LoadKind.Notify;
    }
}
