using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.DotNext;
using AkkaRaft.Benchmarks.Contenders.Kommander;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

internal enum SpeedPart
{
    Peers,
    Clients,
}

/// <summary>A transactional machine beside the fastest peers, and with many clients in place of one.</summary>
internal static class SpeedBar
{
    const int Clients = 1000;
    const string Machine = $"bench.machine = {TransactionalValues.Name}";

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, FileInfo? other, SpeedPart[] parts)
    {
        List<BarResult> results = [];
        if (parts.Contains(SpeedPart.Peers)) results.AddRange(await BesidePeers(run, other));
        if (parts.Contains(SpeedPart.Clients)) results.AddRange(await WithManyClients(run));
        return results;
    }

    static async Task<IReadOnlyList<BarResult>> BesidePeers(BarRun run, FileInfo? other)
    {
        List<IContender> contenders =
            [new RaftContender("this", Machine), new DotNextContender(followersFlush: true), new KommanderContender()];
        if (other is not null)
            contenders.Add(new RaftContender("other", Machine) { Build = other.FullName, Title = "the other build" });
        await using var all = new SideBySide(run, [.. contenders]);
        return await all.Compare(
            new("writes/s, 1000 in flight", LoadKind.Write, 1000) { GoalBesideBest = 2 },
            new("writes/s, 100 in flight", LoadKind.Write, 100) { GoalBesideBest = 1.4 },
            new("linearizable reads/s, 1000 in flight", LoadKind.Read, 1000) { GoalBesideBest = 1 },
            new("linearizable reads/s, 100 in flight", LoadKind.Read, 100));
    }

    static async Task<IReadOnlyList<BarResult>> WithManyClients(BarRun run)
    {
        await using var both = new SideBySide(run,
            new RaftContender("many", Machine) { ClientSettings = $"bench.clients = {Clients}" },
            new RaftContender("one", Machine) { Title = "one client" }) { Pauses = false };
        return await both.Compare(
            new SideBySide.Row($"writes/s of {Clients} clients with one call each", LoadKind.Write, Clients));
    }
}
