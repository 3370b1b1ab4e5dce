namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>As processes on busy hosts do.</summary>
public sealed class StallingNodesTests
{
    /// <summary>Once in 550 ms, mostly for more than half of election-timeout-min (600 ms).</summary>
    [Theory, Trait("RaftBug", "B91")]
    [InlineData(1ul, 350), InlineData(2ul, 350), InlineData(3ul, 350), InlineData(1ul, 250), InlineData(2ul, 500)]
    public void Two_nodes_that_pause_now_and_then_replace_a_dead_leader(ulong seed, int still)
    {
        using var cluster = Started(seed, nodes: 3);
        var dead = cluster.Leader!.Value;
        cluster.Crash(dead);
        int[] left = [.. new[] { 1, 2, 3 }.Where(node => node != dead)];
        var begun = cluster.Now;

        while (cluster.Leader is null && cluster.Now - begun < 60.Seconds())
        {
            foreach (var node in left) cluster.Pause(node);
            cluster.RunFor(still.Milliseconds());
            foreach (var node in left) cluster.Resume(node);
            cluster.RunFor((550 - still).Milliseconds());
        }

        cluster.Leader.ShouldNotBeNull($"two of three are there; {(cluster.Now - begun).TotalSeconds} s have passed");
    }

    /// <summary>At most election-timeout-min less two heartbeat intervals.</summary>
    [Theory, InlineData(1ul, 3), InlineData(2ul, 3), InlineData(3ul, 5), InlineData(4ul, 5)]
    [Trait("RaftBug", "B91"), Slow]
    public void Short_pauses_bring_no_election(ulong seed, int nodes)
    {
        using var cluster = Started(seed, nodes);
        var (leader, elections) = (cluster.Leader!.Value, cluster.Counters.Elections);
        var random = new Random((int)seed);
        var until = new TimeSpan[nodes + 1];
        var works = Enumerable.Repeat(true, nodes + 1).ToArray();

        for (var end = cluster.Now + 30.Seconds(); cluster.Now < end; cluster.RunFor(10.Milliseconds()))
        {
            for (var node = 1; node <= nodes; node++)
            {
                if (cluster.Now < until[node]) continue;
                works[node] = !works[node];
                if (works[node]) cluster.Resume(node);
                else cluster.Pause(node);
                until[node] = cluster.Now + (works[node] ? random.Next(20, 400) : random.Next(100, 400)).Milliseconds();
            }
        }

        cluster.Counters.Elections.ShouldBe(elections);
        cluster.Leader.ShouldBe(leader);
    }

    static SimulatedCluster Started(ulong seed, int nodes)
    {
        var options = new ClusterOptions { Nodes = nodes, StateMachine = () => new Journaled() };
        var cluster = new SimulatedCluster(seed, options);
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new AddLine("a"));
        return cluster;
    }
}
