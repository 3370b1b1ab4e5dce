namespace AkkaRaft.TestKit.Planning;

/// <summary>
/// Plans the faults of auto-join, where empty nodes form and join the cluster by themselves: late starts, lost disks at
/// any time, and removals by an operator.
/// </summary>
internal sealed class JoinPlanner(SimulationRandom random, int initial, int nodes, TimeSpan duration)
    : Planner(random, nodes, duration)
{
    /// <summary>Short times, so that several bootstraps and replacements fit into a run.</summary>
    public static IEnumerable<PlannedSetting> Settings(ulong seed)
    {
        var random = new SimulationRandom(seed, "join settings");
        var (probe, replace) = (random.Pick(100, 100, 300, 1000), random.Pick(1, 500, 2000, 10_000));
        yield return new PlannedSetting($"WithHandshakeInterval({probe}.Milliseconds())",
            settings => settings.WithHandshakeInterval(probe.Milliseconds()));
        yield return PlannedSetting.Of($"replace-after = {replace}ms");
    }

    public IEnumerable<PlannedAction> Plan(FaultKinds kinds)
    {
        for (var node = 1; node <= Nodes; node++)
        {
            if (!Random.Chance(node <= initial ? 0.3 : 0.7)) continue;
            yield return Crash(TimeSpan.Zero, node);
            yield return Restart(Duration * Random.Fraction() * (node <= initial ? 0.3 : 1), node);
        }

        for (var wipes = kinds.HasFlag(FaultKinds.WipedDisk) ? Random.Between(0, 4) : 0; wipes > 0; wipes--)
        {
            // The first member's disk matters most while the cluster forms.
            var node = Random.Chance(0.3) ? 1 : AnyNode();
            var at = Duration * Random.Fraction();
            yield return Random.Chance(0.4)
                ? WipeInBootstrap(node) : Of(at, $"WipeDisk({node})", cluster => cluster.WipeDisk(node), node);
            yield return Restart(at + Random.Between(1.Milliseconds(), 1.Seconds()), node);
        }

        for (var removals = kinds.HasFlag(FaultKinds.Membership) ? Random.Between(0, 2) : 0; removals > 0; removals--)
        {
            var (at, node) = (Duration * Random.Fraction(), AnyNode());
            yield return Of(at, $"RemoveMember({node})", cluster => cluster.RemoveMember(node), node);
        }
    }

    PlannedAction WipeInBootstrap(int node)
    {
        var after = Random.Pick(0, 1, 2, 5, 10, 20, 50, 200).Milliseconds();
        return Of(TimeSpan.Zero, $"WipeDiskInBootstrap({node}, {CodeText.Of(after)})",
            cluster => cluster.WipeDiskInBootstrap(node, after), node);
    }
}
