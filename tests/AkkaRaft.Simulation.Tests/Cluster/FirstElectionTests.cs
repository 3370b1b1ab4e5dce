namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Without auto-join too, a group begins only with all of its initial members.</summary>
public sealed class FirstElectionTests
{
    [Theory, InlineData(3), InlineData(5)]
    public void No_timeout_replaces_an_initial_member(int nodes)
    {
        using var cluster = Made(nodes);
        for (var node = 1; node < nodes; node++) cluster.Restart(node);

        cluster.RunFor(120.Seconds());
        cluster.Leader.ShouldBeNull();

        cluster.Restart(nodes);
        cluster.SendUntilDone(new AddLine("first"));
    }

    [Fact]
    public void A_majority_with_empty_disks_does_not_start_over()
    {
        using var cluster = Made(3);
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new AddLine("first"));
        cluster.RunUntil(Conditions.Converged);
        foreach (var node in (int[])[1, 2, 3]) cluster.Crash(node);

        // WipeDisk would refuse to lose a majority.
        foreach (var node in cluster.World.Nodes.Take(2))
        {
            var lost = node.View;
            node.Wipe();
            node.History.View.Replace(lost, node.View);
            cluster.Restart(node.Number);
        }

        cluster.RunFor(120.Seconds());
        cluster.Leader.ShouldBeNull();
    }

    static SimulatedCluster Made(int nodes) =>
        new(1, new ClusterOptions { Nodes = nodes, StateMachine = () => new Journaled() });
}
