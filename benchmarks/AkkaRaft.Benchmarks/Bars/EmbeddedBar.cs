using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.DotNext;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Linearizable reads that begin in a node's own process, beside dotNext's or another build's.</summary>
internal static class EmbeddedBar
{
    static readonly Row[] Rows =
    [
        new("reads/s on a follower, 100 in flight"),
        new("reads/s on the leader, 100 in flight") { IsAtLeader = true },
        new("p50 microseconds of one read on a follower") { InFlight = 1 },
        new("reads/s of 16 KiB on a follower, 100 in flight") { Bytes = 16 * 1024 },
    ];

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, FileInfo? other, bool areMutable)
    {
        var settings = $"bench.machine = {(areMutable ? Articles.Mutable : Articles.Immutable)}";
        IContender peer = other is null ? new DotNextContender(followersFlush: true)
            : new RaftContender("other", settings) { Build = other.FullName, Title = "the other build" };
        await using RunningContender ours = await Start(new RaftContender("this", settings)),
            theirs = await Start(peer);
        List<BarResult> results = [];
        foreach (var row in Rows)
        {
            await Task.WhenAll(Prepare(ours, row, 10 * run.Measured), Prepare(theirs, row, 10 * run.Measured));
            List<(double, double)> rounds = [];
            while (rounds.Count < run.Rounds)
                rounds.Add((await Read(ours, row, run.Measured), await Read(theirs, row, run.Measured)));
            results.Add(BarResult.Beside(peer.Title, row.Work, goal: null, rounds));
        }

        return results;

        Task<RunningContender> Start(IContender contender) =>
            RunningContender.Start(contender, Path.Combine(run.Folder, contender.Name));
    }

    static async Task Prepare(RunningContender running, Row row, TimeSpan warmUp)
    {
        await using (var client = await running.Contender.Connect(running.Cluster.Endpoints))
        {
            foreach (var keys in Enumerable.Range(0, LoadRequest.Keys).Chunk(50))
                await Task.WhenAll(keys.Select(key => client.Write(key, new byte[row.Bytes])));
        }

        await Read(running, row, warmUp);
    }

    static async Task<double> Read(RunningContender running, Row row, TimeSpan time)
    {
        var cluster = (ProcessCluster<WorkerProcess>)running.Cluster;
        var node = cluster.Nodes[(await cluster.Leader() + (row.IsAtLeader ? 0 : 1)) % cluster.Nodes.Count];
        var report = await node.Run(new LoadRequest(LoadKind.Read, row.InFlight, 0, TimeSpan.Zero, time));
        if (report.Failed > 0) throw new InvalidOperationException($"A read has failed: {report.FirstFailure}");
        return row.InFlight == 1 ? Histograms.Decode(report.Histogram).GetValueAtPercentile(50) : report.PerSecond;
    }

    sealed record Row(string Work)
    {
        public bool IsAtLeader { get; init; }

        public int InFlight { get; init; } = 100;

        public int Bytes { get; init; } = LoadRequest.ValueBytes;
    }
}
