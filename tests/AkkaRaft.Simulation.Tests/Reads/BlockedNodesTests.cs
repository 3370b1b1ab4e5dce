using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Reads;

public sealed class BlockedNodesTests
{
    [Theory, InlineData(3), InlineData(5)]
    public void Writes_resume_after_a_query_has_hung_on_every_node(int nodes)
    {
        using var group = new BoardCluster(all => all with { Nodes = nodes });

        for (var node = 1; node <= nodes; node++) group.Cluster.HangStateMachine(node);
        group.Cluster.RunFor(20.Seconds());

        group.Ask(2).Value.ShouldBe("old");
        group.Cluster.SendUntilDone(new Pin("new"));
        group.Ask(3).Value.ShouldBe("new");
        group.Status().Machine.Trouble!.ShouldContain("serves with a new state machine");
    }

    [Fact]
    public void The_query_that_has_hung_fails_on_the_new_machine()
    {
        using var group = new BoardCluster();
        foreach (var node in group.Cluster.AllNodes)
            node.Machine!.Replica.Entries.Activity.Begin(MachineWork.Query, 0, typeof(Look));

        for (var node = 1; node <= 3; node++) group.Cluster.HangStateMachine(node);
        group.Cluster.RunFor(20.Seconds());

        group.Cluster.SendUntilDone(new Pin("new"));
        for (var node = 1; node <= 3; node++)
            Should.Throw<QueryFailedException>(() => group.Ask(node)).Message.ShouldContain("has blocked all nodes");
    }

    [Theory, InlineData(1), InlineData(3)]
    public void A_hung_leader_keeps_its_machine_unless_its_followers_hang_too(int nodes)
    {
        using var group = new BoardCluster(all => all with { Nodes = nodes });

        group.Cluster.HangStateMachine(1);
        group.Cluster.RunFor(30.Seconds());

        group.Cluster.AllNodes[0].View.Machines.ShouldBe(1);
    }

    [Fact]
    public void A_report_that_is_only_slow_costs_each_node_at_most_one_machine()
    {
        using var group = new BoardCluster();

        for (var report = 0; report < 6; report++)
        {
            var running = group.Cluster.AllNodes.Select(node => node.Machine!.Replica.Entries.Activity).ToList();
            for (var node = 1; node <= 3; node++) group.Cluster.StallStateMachine(node, 13.Seconds());
            running.ForEach(activity => activity.Begin(MachineWork.Query, 0, typeof(Look)));
            group.Cluster.RunFor(14.Seconds());
            running.ForEach(activity => activity.End());
            group.Settle();
        }

        group.Cluster.AllNodes.Max(node => node.View.Machines).ShouldBe(2);
    }

    [Fact]
    public void A_node_whose_second_machine_cannot_start_tells_its_host()
    {
        var starts = true;
        using var group = new BoardCluster(all => all with
            { StateMachine = () => starts ? new Board() : throw new InvalidOperationException("no memory") });
        var liveness = group.Leader.Group!.Liveness;
        starts = false;

        for (var node = 1; node <= 3; node++) group.Cluster.HangStateMachine(node);
        group.RunUntil(() => liveness.WhenGivenUp.IsCompleted);

        liveness.WhyHung!.ShouldContain("no memory");
    }
}
