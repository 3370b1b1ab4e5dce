namespace AkkaRaft.TestKit.Planning;

/// <summary>Plans file corruption on running and on crashed nodes, also where no other node has a good copy.</summary>
internal sealed class CorruptionPlanner(SimulationRandom random, int nodes, TimeSpan duration)
    : Planner(random, nodes, duration)
{
    static readonly NodeFile[] Files =
    [
        NodeFile.Log, NodeFile.Log, NodeFile.Log, NodeFile.Log, NodeFile.Snapshot, NodeFile.Snapshot,
        NodeFile.SnapshotDirectory, NodeFile.Vote, NodeFile.LogGroup,
    ];

    /// <summary>Plans the episodes of corruption. A quarter of the seeds has none.</summary>
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan(FaultKinds kinds)
    {
        if ((kinds & FaultKinds.Corruption) == 0 || Random.Chance(0.25)) yield break;
        foreach (var node in Enumerable.Range(1, Nodes).Where(_ => Random.Chance(0.3)))
            yield return [Of(TimeSpan.Zero, $"ShareLog({node})", cluster => cluster.ShareLog(node), node)];
        // Mostly one bad disk: with many, most runs would end without a majority.
        var usual = AnyNode();
        for (var at = Milliseconds(1500, 4000); at < Duration; at += Milliseconds(500, 6000))
        {
            var node = Random.Chance(0.7) ? usual : AnyNode();
            yield return Random.Between(0, 9) switch
            {
                < 3 => [Corrupt(at, node, Random.Pick(Files))],
                < 6 => WhileDown(at, node, Random.Pick(Files)),
                < 8 => WithoutGoodCopies(at, node),
                _ => WithFailedInstall(at, node),
            };
        }

        // Only after the last operation does the leader send the same snapshot twice.
        if (Random.Chance(0.2))
            yield return [.. WithFailedInstall(Duration, usual), Restart(Duration + 5.Seconds(), usual)];
    }

    IReadOnlyList<PlannedAction> WithFailedInstall(TimeSpan at, int node) =>
    [
        .. WhileDown(at, node, NodeFile.Snapshot),
        Of(at, $"FailInstall({node})", cluster => cluster.FailInstall(node), node),
    ];

    IReadOnlyList<PlannedAction> WhileDown(TimeSpan at, int node, NodeFile file) =>
        [Crash(at, node), Corrupt(at, node, file), Restart(at + Milliseconds(1, 1500), node)];

    // Another node lags, and the rest stay down: only the vote floor keeps these two from electing a stale leader.
    // (The corrupted node votes only for logs that reach the last entry that it may have lost.)
    IReadOnlyList<PlannedAction> WithoutGoodCopies(TimeSpan at, int node)
    {
        var (lagging, down) = (AnyNode(), at + Milliseconds(100, 800));
        var all = Enumerable.Range(1, Nodes).ToList();
        return
        [
            Crash(at, lagging), .. all.Select(each => Crash(down, each)), Corrupt(down, node, NodeFile.Log),
            .. all.Select(each => Restart(
                down + (each == node || each == lagging ? Milliseconds(1, 100) : Milliseconds(2000, 4000)), each)),
        ];
    }

    PlannedAction Corrupt(TimeSpan at, int node, NodeFile file)
    {
        var how = Random.Chance(0.4) ? Corruption.FlippedBit : Random.Pick(Enum.GetValues<Corruption>());
        var place = Random.Chance(0.5) ? Random.Between(0, 1) : Random.Between(0, 200);
        return Of(at, $"Corrupt({node}, NodeFile.{file}, Corruption.{how}, {place})",
            cluster => cluster.Corrupt(node, file, how, place), node);
    }
}
