using System.Diagnostics;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.Bars;

internal enum IndexesPart
{
    Cost,
    Build,
    Expiry,
    LongQuery,
    LongQueryOnDisk,
}

/// <summary>Indexes, expiry and long queries on three processes. A wrong answer ends the benchmark.</summary>
internal static class IndexesBar
{
    const int Million = 1_000_000;
    const int Small = 10_000;
    const int Callers = 32;

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, IndexesPart[] parts)
    {
        List<BarResult> results = [];
        foreach (var part in parts is [] ? Enum.GetValues<IndexesPart>() : parts)
        {
            results.AddRange(await (part switch
            {
                IndexesPart.Cost => Cost(run),
                IndexesPart.Build => Build(run),
                IndexesPart.Expiry => Expiry(run),
                _ => LongQuery(run, part == IndexesPart.LongQuery ? "memory" : "disk"),
            }));
        }

        return results;
    }

    static async Task<BarResult[]> Cost(BarRun run)
    {
        await using RaftCluster declared = await Start(run, Indexing.Declared, Small),
            handmade = await Start(run, Indexing.Handmade, Small), none = await Start(run, Indexing.None, Small);
        var number = Small;
        return
        [
            await Compare("no index key", none, 1.15, () => new Pay(Random.Shared.Next(Small))),
            await Compare("both index keys", handmade, 1.25,
                () => new MoveCustomer(Random.Shared.Next(Small), Interlocked.Increment(ref number))),
            await Compare("a new row", handmade, 1.25, () => new AddCustomers(Interlocked.Increment(ref number), 1)),
        ];

        // Both clusters are loaded at once, so that they see the same noise. Round 0 is for the JIT.
        async Task<BarResult> Compare(string written, RaftCluster other, double goal, Func<object> next)
        {
            await using SteadyCommands ours = new(declared.Client, 1000, next), theirs = new(other.Client, 1000, next);
            List<(double, double)> rounds = [];
            for (var round = 0; round <= run.Rounds; round++)
            {
                var time = round == 0 ? 12 * run.Measured : run.Measured;
                var both = await Task.WhenAll(CpuOfWrite(declared, ours, time), CpuOfWrite(other, theirs, time));
                run.Say($"{written}, round {round}: {both[0]:0.0} us and {both[1]:0.0} us");
                if (round > 0) rounds.Add((both[0], both[1]));
            }

            return BarResult.Beside(other == none ? "no indexes" : "handmade indexes",
                $"CPU microseconds of all nodes to write {written}", goal, rounds, isLatency: true);
        }
    }

    static async Task<BarResult[]> Build(BarRun run)
    {
        await using var cluster = await Start(run, Indexing.None, Million);
        await Sum(cluster, Million);
        var idleScan = await Sum(cluster, Million);
        await using var load = new SteadyCommands(cluster.Client, Callers, () => Payment(Million));
        await Task.Delay(3 * run.Measured);
        var (before, scan) = (await load.During(() => Task.Delay(3 * run.Measured)), await Sum(cluster, Million));

        var build = await Deploy(cluster, load, Indexing.Unique,
            percent => Until(async () => (await Status(cluster)).Indexes is [var index] && index.Percent >= percent));
        Require(await cluster.Client.Query(new CountIndexed(), timeout: Patience) == Million, "the index lacks rows");

        // Restarts cost the writes much by themselves, so the same deployment is repeated without an index.
        var control = await Deploy(cluster, load, Indexing.None, _ => Task.Delay((int)(build.Seconds * 500)));
        run.Say($"before: {before}; during the build: {build}; during the other deployment: {control}");
        return
        [
            BarResult.Beside("a scan under that load", "seconds to index a million rows", 30, [(build.Seconds, scan)],
                isLatency: true),
            BarResult.Beside("a scan without load", "the same", null, [(build.Seconds, idleScan)]),
            BarResult.Beside("those before", "writes per second meanwhile", 0.5, [(build.Rate, before.Rate)]),
            BarResult.Beside("a deployment without an index", "the same", null, [(build.Rate, control.Rate)]),
        ];
    }

    /// <summary>Restarts each node, the leader last, and kills the next leader when half of the work is done.</summary>
    /// <returns>The time from the old leader's handover to the end of the work.</returns>
    static async Task<LoadInterval> Deploy(RaftCluster cluster, SteadyCommands load, Indexing indexing,
        Func<int, Task> reachPercent)
    {
        var last = await cluster.Leader();
        for (var step = 1; step <= 2; step++)
        {
            await cluster.Deploy((last + step) % 3, SettingOf(indexing));

            // A small lag proves nothing by itself: the leader still has the node's last answer before its restart.
            var committed = (await Status(cluster)).CommitIndex;
            await Until(async () => await Status(cluster) is var leader
                && leader.Peers.All(peer => peer.Match > committed && leader.CommitIndex - peer.Match < 1000));
        }

        var restarted = Task.CompletedTask;
        var interval = await load.During(async () =>
        {
            await cluster.Client.TransferLeadership(timeout: Patience);
            await Task.WhenAll(cluster.Deploy(last, SettingOf(indexing)), reachPercent(50));
            var leader = await cluster.Leader();
            cluster.Kill(leader);
            restarted = cluster.Restart(leader);
            await reachPercent(100);
        });
        await restarted;
        return interval;
    }

    static async Task<BarResult[]> Expiry(BarRun run)
    {
        await using var cluster = await Start(run, Indexing.Expiry, Small);
        var until = TimeProvider.System.GetUtcNow().AddSeconds(60);
        await Fill(cluster, Small, Million, until);
        await using var load = new SteadyCommands(cluster.Client, Callers, () => Payment(Small));
        Require(await Count() == Small + Million, "rows have expired before all were loaded");
        var before = await load.During(() => Until(() => Task.FromResult(TimeProvider.System.GetUtcNow() >= until)));
        var (resident, peak) = (ResidentMegabytes(cluster), 0.0);
        var during = await load.During(() => Until(async () =>
        {
            peak = Math.Max(peak, ResidentMegabytes(cluster));
            return await Count() == Small;
        }));
        await Sum(cluster, Small);
        return
        [
            new("a million rows expire at once", "none", $"{during}; before: {before}", null),
            BarResult.Beside("that before", "peak resident MB of a node meanwhile", null, [(peak, resident)]),
        ];

        Task<int> Count() => cluster.Client.Query(new CountCustomers(), timeout: Patience);
    }

    static async Task<BarResult[]> LongQuery(BarRun run, string store)
    {
        const int Rows = 10 * Million;
        await using var cluster = await Start(run, Indexing.None, Rows, $"akka.raft.table-store = {store}");
        await using var load = new SteadyCommands(cluster.Client, Callers, () => Payment(Rows));
        await Task.Delay(3 * run.Measured);
        var before = await load.During(() => Task.Delay(3 * run.Measured));
        var term = (await Status(cluster)).Term;
        var hurried = cluster.Client.Query(new SumBalances(), timeout: TimeSpan.FromSeconds(1));
        var during = await load.During(() => Sum(cluster, Rows));
        Require(hurried.IsFaulted, "a query has outlived its deadline");
        run.Say($"a second query, with a timeout of 1 s: {hurried.Exception!.InnerException!.Message}");
        return [new($"an exact sum over ten million rows, table-store = {store}", "the leader stays",
            $"{during}; before: {before}", (await Status(cluster)).Term == term)];
    }

    static string SettingOf(Indexing indexing) => $"bench.machine = {Customers.Name}{indexing}";

    static Pay Payment(int rows) => new(Random.Shared.Next(rows), Random.Shared.Next(rows));

    static async Task<RaftCluster> Start(BarRun run, Indexing indexing, int rows, string settings = "")
    {
        var folder = Directory.CreateDirectory(Path.Combine(run.Folder, $"{Guid.NewGuid():n}")).FullName;
        var cluster = (RaftCluster)await new RaftContender(settings: $"{SettingOf(indexing)}\n{settings}")
            .Start(folder, 3);
        await Fill(cluster, 0, rows, until: null);
        return cluster;
    }

    // Each command fits into one entry.
    static Task Fill(RaftCluster cluster, int first, int rows, DateTimeOffset? until) =>
        Parallel.ForAsync(0, rows / 200, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (part, end) =>
            await cluster.Client.Propose(new AddCustomers(first + (200 * part), 200, until), Patience, end));

    /// <returns>The seconds that it took.</returns>
    static async Task<double> Sum(RaftCluster cluster, int rows)
    {
        var began = Stopwatch.GetTimestamp();
        Require(await cluster.Client.Query(new SumBalances(), timeout: Patience) == 100L * rows, "a sum is wrong");
        return Stopwatch.GetElapsedTime(began).TotalSeconds;
    }

    static async Task<double> CpuOfWrite(RaftCluster cluster, SteadyCommands load, TimeSpan time)
    {
        var before = await cluster.CpuSeconds();
        var done = (await load.During(() => Task.Delay(time))).Done;
        return (await cluster.CpuSeconds() - before) * 1e6 / done;
    }

    static async Task<RaftStatus> Status(RaftCluster cluster) =>
        await cluster.Client.GetStatus((await cluster.Client.FindLeader(Patience)).Node, Patience);

    static double ResidentMegabytes(RaftCluster cluster) => cluster.ResidentBytes.Max() / 1e6;

    static async Task Until(Func<Task<bool>> holds)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!await holds()) await Task.Delay(200, patience.Token);
    }

    static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new InvalidOperationException($"The benchmark has failed: {otherwise}.");
    }
}
