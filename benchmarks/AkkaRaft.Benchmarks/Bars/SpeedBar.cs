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
    Rows,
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
        if (parts.Contains(SpeedPart.Clients)) results.AddRange(await WithManyClients(run, other));
        if (parts.Contains(SpeedPart.Rows) && other is not null) results.AddRange(await OfJsonRows(run, other));
        return results;
    }

    static async Task<IReadOnlyList<BarResult>> BesidePeers(BarRun run, FileInfo? other)
    {
        List<IContender> contenders =
            [new RaftContender("this", Machine), new DotNextContender(followersFlush: true), new KommanderContender()];
        if (other is not null) contenders.Add(Other(other, "other", Machine));
        await using var all = new SideBySide(run, [.. contenders]);
        return await all.Compare(
            new("writes/s, 1000 in flight", LoadKind.Write, 1000) { GoalBesideBest = 2 },
            new("writes/s, 100 in flight", LoadKind.Write, 100) { GoalBesideBest = 1.4 },
            new("linearizable reads/s, 1000 in flight", LoadKind.Read, 1000) { GoalBesideBest = 1 },
            new("linearizable reads/s, 100 in flight", LoadKind.Read, 100));
    }

    static async Task<IReadOnlyList<BarResult>> WithManyClients(BarRun run, FileInfo? other)
    {
        var many = $"bench.clients = {Clients}";
        List<IContender> contenders =
        [
            new RaftContender("many", Machine) { ClientSettings = many },
            new RaftContender("one", Machine) { Title = "one client" },
        ];
        if (other is not null) contenders.Add(Other(other, "other-many", Machine, many));
        await using var all = new SideBySide(run, [.. contenders]) { Pauses = false };
        return await all.Compare(
            new SideBySide.Row($"writes/s of {Clients} clients with one call each", LoadKind.Write, Clients));
    }

    static async Task<IReadOnlyList<BarResult>> OfJsonRows(BarRun run, FileInfo other)
    {
        const string machine = $"bench.machine = {TransactionalLedger.Name}";
        IContender[] builds = [new RaftContender("rows", machine), Other(other, "other-rows", machine)];
        await using var both = new SideBySide(run, builds) { Pauses = false };
        return await both.Compare(
            new SideBySide.Row("writes/s of JSON rows with results, 1000 in flight", LoadKind.Write, 1000));
    }

    // Its name is that of its data folder.
    static RaftContender Other(FileInfo build, string name, string machine, string client = "") =>
        new(name, machine) { Build = build.FullName, Title = "the other build", ClientSettings = client };
}
