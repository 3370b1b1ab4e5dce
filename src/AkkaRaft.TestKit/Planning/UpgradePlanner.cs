namespace AkkaRaft.TestKit.Planning;

/// <summary>Plans upgrades and rollbacks of one or all nodes, before or after the group uses the new release.</summary>
internal sealed class UpgradePlanner(SimulationRandom random, int nodes, TimeSpan duration)
    : Planner(random, nodes, duration)
{
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan()
    {
        // Some clusters begin with both releases.
        for (var at = Random.Chance(0.2) ? TimeSpan.Zero : Share(0.02, 0.3); at < Duration; at += Share(0.03, 0.3))
        {
            yield return Random.Between(0, 9) switch
            {
                < 4 => [.. Roll(at)],
                < 7 => [Upgrade(at, AnyNode())],
                < 9 => [RollBack(at, AnyNode())],
                _ => [.. RollAllBack(at)],
            };
        }
    }

    /// <summary>A rolling upgrade, which is sometimes abandoned with a rollback of the last node.</summary>
    IEnumerable<PlannedAction> Roll(TimeSpan at)
    {
        foreach (var node in Shuffled())
        {
            yield return Upgrade(at, node);
            at += Interval();
            if (!Random.Chance(0.1)) continue;
            yield return RollBack(at, node);
            break;
        }
    }

    IEnumerable<PlannedAction> RollAllBack(TimeSpan at)
    {
        foreach (var node in Shuffled())
        {
            yield return RollBack(at, node);
            at += Interval();
        }
    }

    static PlannedAction Upgrade(TimeSpan at, int node) =>
        Of(at, $"Upgrade({node})", cluster => cluster.Upgrade(node), node);

    static PlannedAction RollBack(TimeSpan at, int node) =>
        Of(at, $"RollBack({node})", cluster => cluster.RollBack(node), node);

    int[] Shuffled()
    {
        int[] all = [.. Enumerable.Range(1, Nodes)];
        Array.Sort([.. all.Select(_ => Random.Bits())], all);
        return all;
    }

    /// <summary>The time between two nodes: zero, or long enough for the first to take part again.</summary>
    TimeSpan Interval() => Random.Chance(0.2) ? TimeSpan.Zero : Random.Between(1.Milliseconds(), 1500.Milliseconds());
}
