namespace AkkaRaft.TestKit.Planning;

/// <summary>For auto-join: late starts, lost disks at any time, and removals by an operator.</summary>
internal sealed class JoinPlanner(SimulationRandom random, int initial, int nodes, TimeSpan duration)
{
    /// <summary>Short times, so that several bootstraps and replacements fit into a run.</summary>
    public static IEnumerable<PlannedSetting> Settings(ulong seed)
    {
        var random = new SimulationRandom(seed, "join settings");
        var (probe, replace) = (random.Pick(100, 100, 300, 1000), random.Pick(1, 500, 2000, 10_000));
        yield return new PlannedSetting($"WithGreetingInterval({probe}.Milliseconds())",
            settings => settings.WithGreetingInterval(probe.Milliseconds()));
        yield return new PlannedSetting($"WithReplaceAfter({replace}.Milliseconds())",
            settings => settings.WithReplaceAfter(replace.Milliseconds()));
    }

    public IEnumerable<PlannedAction> Plan(FaultKinds kinds)
    {
        for (var node = 1; node <= nodes; node++)
        {
            if (!random.Chance(node <= initial ? 0.3 : 0.7)) continue;
            yield return Of(TimeSpan.Zero, "Crash", node, (cluster, it) => cluster.Crash(it));
            yield return Restart(duration * random.Fraction() * (node <= initial ? 0.3 : 1), node);
        }

        for (var wipes = kinds.HasFlag(FaultKinds.WipedDisk) ? random.Between(0, 4) : 0; wipes > 0; wipes--)
        {
            // The first member's disk matters most while the cluster forms.
            var node = random.Chance(0.3) ? 1 : random.Between(1, nodes);
            var at = duration * random.Fraction();
            yield return random.Chance(0.4)
                ? WipeInBootstrap(node) : Of(at, "WipeDisk", node, (cluster, it) => cluster.WipeDisk(it));
            yield return Restart(at + random.Between(1.Milliseconds(), 1.Seconds()), node);
        }

        for (var removals = kinds.HasFlag(FaultKinds.Membership) ? random.Between(0, 2) : 0; removals > 0; removals--)
            yield return Of(duration * random.Fraction(), "RemoveMember", random.Between(1, nodes),
                (cluster, it) => cluster.RemoveMember(it));
    }

    PlannedAction WipeInBootstrap(int node)
    {
        var after = random.Pick(0, 1, 2, 5, 10, 20, 50, 200).Milliseconds();
        return new PlannedAction(TimeSpan.Zero, $"cluster.WipeDiskInBootstrap({node}, {CodeText.Of(after)});",
            cluster => cluster.WipeDiskInBootstrap(node, after)) { Nodes = [node] };
    }

    static PlannedAction Restart(TimeSpan at, int node) =>
        Of(at, "Restart", node, (cluster, it) => cluster.Restart(it));

    static PlannedAction Of(TimeSpan at, string call, int node, Action<SimulatedCluster, int> run) =>
        new(at, $"cluster.{call}({node});", cluster => run(cluster, node)) { Nodes = [node] };
}
