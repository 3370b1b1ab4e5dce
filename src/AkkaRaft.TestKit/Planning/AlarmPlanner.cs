namespace AkkaRaft.TestKit.Planning;

/// <summary>Plans false signs that a leader's process has ended. Every crash of a leader gives true ones.</summary>
internal sealed class AlarmPlanner(SimulationRandom random, int nodes, TimeSpan duration)
    : Planner(random, nodes, duration)
{
    const string Leader = "cluster.Leader ?? 1";

    public IEnumerable<PlannedAction> Plan()
    {
        // What matters is the leader's setting, so the followers' must sometimes differ.
        for (var changes = Random.Pick(0, 0, 1, Nodes); changes > 0; changes--)
        {
            var node = AnyNode();
            yield return Of(Share(0, 0.3), $"DisableLeaseReads({node})", of => of.DisableLeaseReads(node), node);
        }

        var longestPause = Random.Pick(100, 2000, 5000);
        for (var at = Milliseconds(0, 3000); at < Duration; at += Milliseconds(20, longestPause))
        {
            var refuseFor = Random.Chance(0.2) ? TimeSpan.Zero : Milliseconds(10, 700);
            yield return Of(at, $"CloseConnections({Leader}, {CodeText.Of(refuseFor)})",
                cluster => cluster.CloseConnections(cluster.Leader ?? 1, refuseFor));
            // A leader that is heard again is trusted again. One that stays silent still has clients, and any lease.
            if (longestPause < 1000 || Random.Chance(0.4)) continue;
            var silence = Milliseconds(100, 1000);
            yield return Of(at, $"StallLeaderLinks({CodeText.Of(silence)})", of => of.StallLeaderLinks(silence));
        }
    }
}
