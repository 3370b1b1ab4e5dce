using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Measures timers and feeds with three clusters: one with neither, one with a million timers, and one with a feed.
/// </summary>
internal static class ActionsBar
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        await using var plain = await Start(run, "plain", _ => Task.CompletedTask);
        await using var timers = await Start(run, "timers", async client =>
        {
            for (var first = 0; first < 1_000_000; first += 2000)
                await client.Propose(new SetTimers(first, 2000, TimeSpan.FromDays(1), TimeSpan.FromMilliseconds(1)),
                    Patience);
        });
        await using var feed = await Start(run, "feed", client => client.Propose(new PublishWrites(true), Patience));

        var pending = await CpuComparison.Measure(run, timers, plain);
        List<(double Plain, double Published, double Read, long Behind)> rounds = [];
        for (var round = 1; round <= run.Rounds; round++)
        {
            var (without, published) = (await Rate(run, plain), await Rate(run, feed));
            var (read, behind) = await RateWithReader(run, feed);
            rounds.Add((without, published, read, behind));
            run.Say($"round {round}, writes/s: {without:0}; feed {published:0}; read {read:0}");
        }

        var (stalledBytes, unread) = await StalledReader(run, feed);
        var late = await Lateness(plain);
        return
        [
            Ratio("per CPU second, with a million pending timers", "without", pending, 0.9),
            Ratio("each published to a feed", "without", rounds.Select(one => one.Published / one.Plain), null),
            Ratio("with a reader of that feed", "without a reader", rounds.Select(one => one.Read / one.Published),
                0.85),
            new BarResult("the reader's lag when the load ends", "under a second of writes",
                BarRun.Text($"at most {rounds.Max(one => one.Behind)} entries"),
                rounds.All(one => one.Behind < one.Read)),
            new BarResult("live memory that a stalled reader adds to its process", "under 4 MB",
                BarRun.Text($"{stalledBytes / 1e6:0.0} MB, while {unread:0} changes were published"),
                stalledBytes < 4e6),
            new BarResult("from a timer's time to its handler, 200 timers/s", "p99 at most 50 ms",
                BarRun.Text($"p50 {late[late.Length / 2]:0} ms, p99 {late[late.Length * 99 / 100]:0} ms"),
                late[late.Length * 99 / 100] <= 50),
        ];
    }

    static RaftClient ClientOf(RunningContender running) => ((RaftCluster)running.Cluster).Client;

    static async Task<RunningContender> Start(BarRun run, string name, Func<RaftClient, Task> prepare)
    {
        var cluster = await RunningContender.Start(
            new RaftContender(settings: $"bench.machine = {ActingMachine.Name}"), Path.Combine(run.Folder, name));
        await prepare(ClientOf(cluster));
        await cluster.WarmUp(TimeSpan.FromSeconds(10));
        cluster.Pause();
        return cluster;
    }

    static async Task<double> Load(BarRun run, RunningContender cluster) => (await cluster.Client.Run(
        new LoadRequest(LoadKind.Write, 1000, 0, TimeSpan.FromSeconds(1), run.Measured))).PerSecond;

    static async Task<double> Rate(BarRun run, RunningContender cluster)
    {
        await cluster.Resume();
        var rate = await Load(run, cluster);
        cluster.Pause();
        return rate;
    }

    static async Task<(double Rate, long Behind)> RateWithReader(BarRun run, RunningContender cluster)
    {
        await cluster.Resume();
        var client = ClientOf(cluster);
        using var end = new CancellationTokenSource();
        var read = 0L;
        var start = await client.Query(new GetPosition(), timeout: Patience);
        var reading = Task.Run(async () =>
        {
            await foreach (var change in client.Changes<PutValue>("writes", start, end.Token))
                Volatile.Write(ref read, change.Position.Index);
        });
        var rate = await Load(run, cluster);
        var reached = Volatile.Read(ref read);
        var behind = (await client.Query(new GetPosition(), timeout: Patience)).Index - reached;
        await end.CancelAsync();
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cluster.Pause();
        return (rate, reading.IsFaulted ? long.MaxValue : behind);
    }

    static async Task<(long Bytes, double Unread)> StalledReader(BarRun run, RunningContender cluster)
    {
        await cluster.Resume();
        var client = ClientOf(cluster);
        var start = await client.Query(new GetPosition(), timeout: Patience);
        // A backlog, so that the reader's batches are full.
        await cluster.Client.Run(new LoadRequest(LoadKind.Write, 100, 0, TimeSpan.Zero, TimeSpan.FromSeconds(0.5)));
        var before = GC.GetTotalMemory(forceFullCollection: true);
        await using var reader = client.Changes<PutValue>("writes", start).GetAsyncEnumerator();
        await reader.MoveNextAsync();
        var rate = await Load(run, cluster);
        cluster.Pause();
        return (GC.GetTotalMemory(forceFullCollection: true) - before, rate * run.Measured.TotalSeconds);
    }

    static async Task<double[]> Lateness(RunningContender cluster)
    {
        await cluster.Resume();
        var client = ClientOf(cluster);
        await client.Propose(new SetTimers(0, 2000, TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(5)), Patience);
        await Task.Delay(TimeSpan.FromSeconds(13));
        return [.. (await client.Query(new GetLateness(), timeout: Patience)).Order()];
    }

    static BarResult Ratio(string what, string other, IEnumerable<double> ratios, double? wanted)
    {
        double[] all = [.. ratios];
        return new BarResult($"writes, 1000 in flight, {what}", wanted is null
            ? "none" : BarRun.Text($"at least {wanted} x"),
            $"{Spread.Of(all)!.Times} the rate {other}", wanted is null ? null : Spread.MedianOf(all) >= wanted);
    }
}
