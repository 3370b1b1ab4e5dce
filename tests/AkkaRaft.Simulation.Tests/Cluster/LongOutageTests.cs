using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>After 20 s of silence a node reconnects to its peer; after 10 minutes sessions expire.</summary>
public sealed class LongOutageTests
{
    [Theory]
    [InlineData("crash"), InlineData("pause"), InlineData("isolate"), InlineData("links"), InlineData("disk")]
    [InlineData("state machine")]
    public void A_node_catches_up_after_any_kind_of_long_outage(string kind)
    {
        using var cluster = Serving();
        var (node, time) = (cluster.Leader!.Value, 70.Seconds());
        Action begin = kind switch
        {
            "crash" => () => cluster.Crash(node),
            "pause" => () => cluster.Pause(node),
            "isolate" => () => cluster.Isolate(node),
            "links" => () => cluster.StallLinks(node, time),
            "disk" => () => cluster.StallDisk(node, time),
            _ => () => cluster.StallStateMachine(node, time),
        };

        begin();
        cluster.Propose(new AddLine("b"));
        cluster.RunFor(time);

        ShouldServeAgain(cluster);
    }

    [Fact]
    public void A_cluster_that_is_down_for_a_day_costs_no_steps_and_serves_again()
    {
        using var cluster = Serving();
        for (var node = 1; node <= 3; node++) cluster.Crash(node);
        var messages = cluster.Counters.Messages;

        cluster.RunFor(TimeSpan.FromDays(1));

        (cluster.Counters.Messages - messages).ShouldBeLessThan(1000);
        ShouldServeAgain(cluster);
    }

    /// <summary>Heartbeats are not durable, and the client keeps its session alive only every 200 s.</summary>
    [Fact]
    public void While_a_session_is_open_a_restart_of_all_nodes_loses_at_most_a_minute_of_the_group_clock()
    {
        using var cluster = Serving();
        cluster.RunFor(90.Seconds());

        for (var node = 1; node <= 3; node++) cluster.Crash(node);
        cluster.Start();
        cluster.RunUntil(Converged);

        cluster.AllNodes[0].View.State!.LastMoment.Clock.ShouldBeInRange(60.Seconds(), 90.Seconds());
    }

    static SimulatedCluster Serving()
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = () => new Journaled() });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new AddLine("a"));
        return cluster;
    }

    static void ShouldServeAgain(SimulatedCluster cluster)
    {
        cluster.EndFaults();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new AddLine("c"));
        cluster.SendUntilDone(new ReadLines()).Result!.Output.ShouldBeOneOf("a c", "a b c");
        cluster.RunUntil(Converged);
    }
}
