namespace AkkaRaft.TestKit.Planning;

/// <summary>
/// Keeps one node at a time down or isolated until it needs a snapshot. Only in a cluster of two does that cost the
/// majority.
/// </summary>
internal sealed class AbsencePlanner(SimulationRandom random, int nodes, TimeSpan duration)
    : Planner(random, nodes, duration)
{
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan()
    {
        if (Nodes == 1) yield break;
        var at = TimeSpan.Zero;
        if (Random.Chance(0.4))
        {
            at = Share(0.1, 0.5);
            // A crash before the node's actors run makes it start later. The first election must wait for it.
            var late = AnyNode();
            yield return [Crash(TimeSpan.Zero, late), Restart(at, late)];
        }

        for (at += Share(0.02, 0.3); at < Duration; at += Share(0.02, 0.3))
        {
            var back = at + Share(0.1, 0.5);
            var (kind, node) = (Random.Between(0, 3), AnyNode());
            yield return kind switch
            {
                0 => [Isolate(at, node), Heal(back)],
                1 => [Crash(at, node), Restart(back, node)],
                _ => CrashInInstall(at, back, node),
            };
            at = back;
        }
    }

    /// <summary>The node returns, and crashes again during or soon after its snapshot transfer.</summary>
    IReadOnlyList<PlannedAction> CrashInInstall(TimeSpan at, TimeSpan back, int node)
    {
        var messages = Random.Between(1, 80);
        return
        [
            Crash(at, node),
            Of(back, $"CrashInInstall({node}, messages: {messages})",
                cluster => cluster.CrashInInstall(node, messages), node),
            Restart(back, node),
            Restart(back + Random.Between(300.Milliseconds(), 2.Seconds()), node),
        ];
    }
}
