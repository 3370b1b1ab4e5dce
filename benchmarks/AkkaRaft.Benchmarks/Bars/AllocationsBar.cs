using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Floors;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Compares the leader's allocations per write with those of stock Akka.Remote and Akka.Persistence.Sql for the same
/// bytes (<see cref="AllocationFloor"/>), at the average batch size of the leader's journal.
/// </summary>
internal static class AllocationsBar
{
    const double Wanted = 1.5;

    // Larger messages exceed Akka.Remote's frame and are silently dropped.
    const int MostValues = 400;
    static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(25);

    /// <summary>The goal applies to the first of <paramref name="inFlight"/>; the others are only printed.</summary>
    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, IReadOnlyList<int> inFlight)
    {
        var contender = new RaftContender();
        await using var cluster = await RaftCluster.Start(contender, run.Folder, 3, "");
        await using var client = await WorkerProcess.Start(Path.Combine(run.Folder, "client.log"),
            ["client", contender.Name, cluster.Endpoints]);
        await client.Run(new LoadRequest(LoadKind.Write, inFlight[0], 0, s_warmUp, TimeSpan.Zero));

        var results = new List<BarResult>();
        foreach (var count in inFlight)
        {
            var ratios = new List<Compared>();
            for (var round = 1; round <= run.Rounds; round++)
            {
                var ours = await Ours(run, cluster, client, count);
                var values = (int)Math.Clamp(Math.Round(ours.PerEvent), 1, MostValues);
                var floor = await AllocationFloor.ForEach(values, run.Folder,
                    new FloorTime(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(3)));
                ratios.Add(new Compared(ours.Bytes, ours.PerEvent, floor));
                run.Say($"{count} in flight, round {round} of {run.Rounds}: {ours.Bytes:0} bytes for each write at the leader, {ours.PerEvent:0.0} entries in an event; stock with {values}: {floor:0} bytes");
            }

            results.Add(Result(count, ratios));
        }

        return results;
    }

    static BarResult Result(int inFlight, List<Compared> rounds)
    {
        var ratio = Spread.MedianOf(rounds.Select(round => round.Ours / round.Floor));
        var batch = Spread.MedianOf(rounds.Select(round => round.PerEvent));
        var ours = Spread.MedianOf(rounds.Select(round => round.Ours));
        var floor = Spread.MedianOf(rounds.Select(round => round.Floor));
        return new BarResult($"allocations per write on the leader, {inFlight} in flight (batch size {batch:0})",
            BarRun.Text($"at most {Wanted:0.0} x stock Akka.Remote and Akka.Persistence.Sql"),
            BarRun.Text($"{ours:#,0} B; {ratio:0.00} x stock Akka.Remote and Akka.Persistence.Sql ({floor:#,0} B)"),
            ratio <= Wanted);
    }

    static async Task<(double Bytes, double PerEvent)> Ours(BarRun run, RaftCluster cluster, WorkerProcess client,
        int inFlight)
    {
        var leader = await cluster.Leader();
        await client.Run(new LoadRequest(LoadKind.Write, inFlight, 0, TimeSpan.FromSeconds(1), TimeSpan.Zero));
        var (entries, events, cost) = (await Entries(cluster, leader), Events(cluster, leader),
            await cluster.Nodes[leader].Cost());
        await client.Run(new LoadRequest(LoadKind.Write, inFlight, 0, TimeSpan.Zero, run.Measured));
        var used = (await cluster.Nodes[leader].Cost()).Since(cost);
        var (entriesAfter, eventsAfter) = (await Entries(cluster, leader), Events(cluster, leader));
        if (await cluster.Leader() != leader)
            throw new InvalidOperationException("The leader has changed meanwhile: what its writes cost is not known.");
        var writes = (double)(entriesAfter - entries);
        return (used.AllocatedBytes / writes, writes / (eventsAfter - events));
    }

    static async Task<long> Entries(RaftCluster cluster, int leader) =>
        (await cluster.Client.GetStatus(NodeId.Parse(BarRun.Text($"{leader + 1}")), TimeSpan.FromSeconds(20)))
            .LastEntry.Index.Value;

    static long Events(RaftCluster cluster, int leader) => JournalUse.Of(cluster.DataFolder(leader)).Events;

    sealed record Compared(double Ours, double PerEvent, double Floor);
}
