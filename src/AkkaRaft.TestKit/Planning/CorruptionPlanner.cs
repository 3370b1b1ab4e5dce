namespace AkkaRaft.TestKit.Planning;

/// <summary>Files become corrupt on running and on crashed nodes, also where no other node has a good copy.</summary>
internal sealed class CorruptionPlanner(SimulationRandom random, int nodes, TimeSpan duration)
{
    static readonly NodeFile[] Files =
    [
        NodeFile.Log, NodeFile.Log, NodeFile.Log, NodeFile.Log, NodeFile.Snapshot, NodeFile.Snapshot,
        NodeFile.SnapshotDirectory, NodeFile.Vote, NodeFile.LogGroup,
    ];

    /// <summary>Each list is an episode. A quarter of the seeds has none.</summary>
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan(FaultKinds kinds)
    {
        if ((kinds & FaultKinds.Corruption) == 0 || random.Chance(0.25)) yield break;
        foreach (var node in Enumerable.Range(1, nodes).Where(_ => random.Chance(0.3)))
            yield return [Of(TimeSpan.Zero, $"ShareLog({node})", cluster => cluster.ShareLog(node), node)];
        // Mostly one bad disk: with many, most runs would end without a majority.
        var usual = AnyNode();
        for (var at = Some(1500, 4000); at < duration; at += Some(500, 6000))
        {
            var node = random.Chance(0.7) ? usual : AnyNode();
            yield return random.Between(0, 9) switch
            {
                < 3 => [Corrupt(at, node, random.Pick(Files))],
                < 6 => WhileDown(at, node, random.Pick(Files)),
                < 8 => WithoutGoodCopies(at, node),
                _ => WithFailedInstall(at, node),
            };
        }

        // Only after the last operation does the leader send the same snapshot twice.
        if (random.Chance(0.2))
            yield return [.. WithFailedInstall(duration, usual), Restart(duration + 5.Seconds(), usual)];
    }

    IReadOnlyList<PlannedAction> WithFailedInstall(TimeSpan at, int node) =>
    [
        .. WhileDown(at, node, NodeFile.Snapshot),
        Of(at, $"FailInstall({node})", cluster => cluster.FailInstall(node), node),
    ];

    IReadOnlyList<PlannedAction> WhileDown(TimeSpan at, int node, NodeFile file) =>
        [Crash(at, node), Corrupt(at, node, file), Restart(at + Some(1, 1500), node)];

    // Another node lags, and the rest stay down: only the floor keeps these two from electing a leader without data.
    IReadOnlyList<PlannedAction> WithoutGoodCopies(TimeSpan at, int node)
    {
        var (lagging, down) = (AnyNode(), at + Some(100, 800));
        var all = Enumerable.Range(1, nodes).ToList();
        return
        [
            Crash(at, lagging), .. all.Select(each => Crash(down, each)), Corrupt(down, node, NodeFile.Log),
            .. all.Select(each => Restart(down + (each == node || each == lagging ? Some(1, 100) : Some(2000, 4000)),
                each)),
        ];
    }

    PlannedAction Corrupt(TimeSpan at, int node, NodeFile file)
    {
        var how = random.Chance(0.4) ? Corruption.FlippedBit : random.Pick(Enum.GetValues<Corruption>());
        var place = random.Chance(0.5) ? random.Between(0, 1) : random.Between(0, 200);
        return Of(at, $"Corrupt({node}, NodeFile.{file}, Corruption.{how}, {place})",
            cluster => cluster.Corrupt(node, file, how, place), node);
    }

    static PlannedAction Crash(TimeSpan at, int node) => Of(at, $"Crash({node})", cluster => cluster.Crash(node), node);

    static PlannedAction Restart(TimeSpan at, int node) =>
        Of(at, $"Restart({node})", cluster => cluster.Restart(node), node);

    static PlannedAction Of(TimeSpan at, string call, Action<SimulatedCluster> run, int node) =>
        new(at, $"cluster.{call};", run) { Nodes = [node] };

    int AnyNode() => random.Between(1, nodes);

    TimeSpan Some(int min, int max) => random.Between(min, max).Milliseconds();
}
