using System.Diagnostics;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Floors;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// An empty learner joins three nodes under steady load. Measures the time until its snapshot is durable and until it
/// serves, against a plain Akka.Remote stream, and the write latency before and during the transfer. The learner's
/// process starts some seconds before it is added, like a spare node.
/// </summary>
internal static class SnapshotBar
{
    const double WantedShare = 0.4;
    const double WantedServing = 1.5;
    const double WantedSlowdown = 3;
    const int BlockBytes = 1_000_000;
    const int InFlight = 1000;

    const string Settings = RaftHocon.NoRehearsal + "bench.machine = bulk\n";
    static readonly TimeSpan s_window = TimeSpan.FromSeconds(1);
    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    /// <summary><paramref name="rate"/> is per second, <paramref name="more"/> is HOCON over the defaults.</summary>
    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, int megabytes, double rate, string more)
    {
        var settings = Settings + more;
        var contender = new RaftContender(settings: settings);
        await using var cluster = await RaftCluster.Start(contender, run.Folder, 3, settings);
        await using var client = await WorkerProcess.Start(Path.Combine(run.Folder, "client.log"),
            ["client", contender.Name, cluster.Endpoints]);
        run.Say($"fills the state with {megabytes} MB, and waits for the snapshots of it");
        await Prepare(cluster, client, megabytes);

        var installs = new List<Install>();
        for (var round = 1; round <= run.Rounds; round++)
        {
            await using var learner = await Learner.Start(run, cluster, round, settings);
            var before = await Writes(client, rate, Task.Delay(run.Measured));
            var stream = (await RemoteFloor.Measure(run.Folder,
                new FloorTime(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(3)))).MegabytesPerSecond;
            installs.Add(await Installed(cluster, client, learner, rate) with
                { WritesBefore = before, StreamMegabytesPerSecond = stream });
            var one = installs[^1];
            run.Say($"round {round} of {run.Rounds}: {one.Bytes / 1e6:0} MB begin to come after {one.FirstSeconds:0.00} s, are durable after {one.DurableSeconds:0.00} s, {one.MegabytesPerSecond:0.0} MB/s, and serve after {one.ServingSeconds:0.00} s, {one.Leader!.CpuSeconds:0.00} s of CPU at the leader and {one.Learner!.CpuSeconds:0.00} s at the learner, {one.Learner!.JitSeconds:0.00} s of it its JIT's; Akka.Remote's stream {stream:0} MB/s; writes {one.WritesBefore}, meanwhile {one.WritesMeanwhile}{(one.TookSnapshot ? "; the leader took a snapshot meanwhile" : "")}");
        }

        var share = Spread.MedianOf(installs.Select(one => one.MegabytesPerSecond / one.StreamMegabytesPerSecond));
        var serving = Spread.MedianOf(installs.Select(one => one.ServingSeconds / one.DurableSeconds));
        var slowdown = Spread.MedianOf(installs.Select(one => one.WritesMeanwhile.P99 / one.WritesBefore.P99));
        var (speed, raw) = (Median(one => one.MegabytesPerSecond), Median(one => one.StreamMegabytesPerSecond));
        var (durable, serves) = (Median(one => one.DurableSeconds), Median(one => one.ServingSeconds));
        var (usual, during) = (Median(one => one.WritesBefore.P99), Median(one => one.WritesMeanwhile.P99));
        return
        [
            new BarResult($"snapshot transfer of {megabytes} MB, until durable on a new node",
                BarRun.Text($"at least {WantedShare:0%} of Akka.Remote's stream"),
                BarRun.Text($"{durable:0.00} s, {speed:0} MB/s; {share:0%} of an Akka.Remote stream ({raw:0} MB/s)"),
                share >= WantedShare),
            new BarResult("the same, until the new node serves", BarRun.Text($"within {WantedServing:0.0} x that time"),
                BarRun.Text($"{serves:0.00} s; {serving:0.00} x the transfer time"), serving <= WantedServing),
            new BarResult(BarRun.Text($"p99 of writes at {rate:0}/s during the transfer"),
                BarRun.Text($"p99 at most {WantedSlowdown:0} x what it was before"),
                BarRun.Text($"{during:0.0} ms; {slowdown:0.0} x the p99 before it ({usual:0.0} ms)"),
                slowdown <= WantedSlowdown),
        ];

        double Median(Func<Install, double> figure) => Spread.MedianOf(installs.Select(figure));
    }

    static async Task Prepare(RaftCluster cluster, WorkerProcess client, int megabytes)
    {
        for (var block = 0; block < megabytes; block++)
            await cluster.Client.Propose(new AddBulk(block, BlockBytes), s_patience);
        // Few writes: the next snapshots must not fall into the measurement.
        var begun = Stopwatch.GetTimestamp();
        while (!await OfAll(cluster, snapshot => snapshot.Last is not null || snapshot.Taking is not null))
        {
            if (Stopwatch.GetElapsedTime(begun) > s_patience)
                throw new TimeoutException($"The nodes have not begun to take snapshots within {s_patience}.");
            await client.Run(new LoadRequest(LoadKind.Write, InFlight, 0, TimeSpan.Zero, s_window));
        }

        await Until(() => OfAll(cluster, snapshot => snapshot is { Taking: null, Last: not null }
            && snapshot.Bytes >= (long)megabytes * BlockBytes), TimeSpan.FromMilliseconds(500));
    }

    static async Task<bool> OfAll(RaftCluster cluster, Predicate<RaftSnapshotStatus> isSo) =>
        (await Task.WhenAll(Enumerable.Range(1, 3).Select(node =>
            Status(cluster, NodeId.Parse(BarRun.Text($"{node}")))))).All(status => isSo(status.Snapshot));

    static async Task<Install> Installed(RaftCluster cluster, WorkerProcess client, Learner learner, double rate)
    {
        var place = await cluster.Leader();
        var leader = NodeId.Parse(BarRun.Text($"{place + 1}"));
        var before = (Status: await Status(cluster, leader), Leader: await cluster.Nodes[place].Cost(),
            Learner: await learner.Process.Cost());
        var install = Follow(cluster, learner.Member);
        var writes = await Writes(client, rate, install);
        var after = (await Status(cluster, leader)).Snapshot;
        var costs = (Leader: (await cluster.Nodes[place].Cost()).Since(before.Leader),
            Learner: (await learner.Process.Cost()).Since(before.Learner));
        await cluster.Client.RemoveMember(learner.Member.Id, force: false, s_patience);
        return await install with
        {
            WritesMeanwhile = writes,
            TookSnapshot = before.Status.Snapshot.Last != after.Last || after.Taking is not null,
            Leader = costs.Leader,
            Learner = costs.Learner,
        };
    }

    static async Task<Install> Follow(RaftCluster cluster, RaftMember member)
    {
        var begun = Stopwatch.GetTimestamp();
        await cluster.Client.AddMember(member, learner: true, s_patience);
        var (first, durable, snapshot) = (0d, 0d, RaftSnapshotStatus.None);
        await Until(async () =>
        {
            snapshot = (await Status(cluster, member.Id)).Snapshot;
            if (first == 0 && snapshot is not { Receiving: null, Last: null })
                first = Stopwatch.GetElapsedTime(begun).TotalSeconds;
            if (snapshot.Last is not null && durable == 0) durable = Stopwatch.GetElapsedTime(begun).TotalSeconds;
            return snapshot is { Last: not null, IsRestoring: false };
        }, TimeSpan.FromMilliseconds(10));
        return new Install(snapshot.Bytes, first, durable, Stopwatch.GetElapsedTime(begun).TotalSeconds);
    }

    static Task<RaftStatus> Status(RaftCluster cluster, NodeId node) => cluster.Client.GetStatus(node, s_patience);

    static async Task Until(Func<Task<bool>> isSo, TimeSpan interval)
    {
        for (var begun = Stopwatch.GetTimestamp(); !await isSo(); await Task.Delay(interval))
            if (Stopwatch.GetElapsedTime(begun) > s_patience)
                throw new TimeoutException($"What was waited for has not come within {s_patience}.");
    }

    static async Task<Latencies> Writes(WorkerProcess client, double rate, Task until)
    {
        var (all, missed) = (Histograms.New(), 0L);
        do
        {
            var report = await client.Run(new LoadRequest(LoadKind.Write, InFlight, rate, TimeSpan.Zero, s_window));
            all.Add(Histograms.Decode(report.Histogram));
            missed += report.Failed + report.Shed;
        }
        while (!until.IsCompleted);
        await until;
        return new Latencies(all.Percentile(50), all.Percentile(99), all.Percentile(100), missed);
    }

    sealed record Learner(RaftMember Member, WorkerProcess Process) : IAsyncDisposable
    {
        public static async Task<Learner> Start(BarRun run, RaftCluster cluster, int round, string settings)
        {
            var member = RaftMember.Parse(BarRun.Text($"{round + 10}=127.0.0.1:{FreePorts.InARow(1)}"));
            var folder = Path.Combine(run.Folder, $"learner-{member.Id}");
            return new Learner(member, await WorkerProcess.Start(folder + ".log",
                ["node", member.Id.Value, $"{cluster.Endpoints},{member}", folder,
                $"{settings}\nakka.raft.join = on"]));
        }

        public ValueTask DisposeAsync() => Process.DisposeAsync();
    }

    sealed record Latencies(double P50, double P99, double Longest, long Missed)
    {
        public override string ToString() => BarRun.Text($"p50 {P50:0.0} ms, p99 {P99:0.0} ms, longest {Longest:0} ms{(Missed > 0 ? BarRun.Text($", {Missed} failed or shed") : "")}");
    }

    sealed record Install(long Bytes, double FirstSeconds, double DurableSeconds, double ServingSeconds)
    {
        public Latencies WritesBefore { get; init; } = new(0, 0, 0, 0);

        public Latencies WritesMeanwhile { get; init; } = new(0, 0, 0, 0);

        public double StreamMegabytesPerSecond { get; init; }

        public bool TookSnapshot { get; init; }

        public ProcessCost? Leader { get; init; }

        public ProcessCost? Learner { get; init; }

        public double MegabytesPerSecond => Bytes / 1e6 / DurableSeconds;
    }
}
