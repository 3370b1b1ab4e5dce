using AkkaRaft.Simulator;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class UpgradeTests
{
    [Fact]
    public void The_group_switches_to_the_next_version_when_all_nodes_have_it()
    {
        using var cluster = Started();
        cluster.SendUntilDone(new Put("a", 5));
        cluster.Upgrade(1);
        cluster.Upgrade(2);
        cluster.RunFor(2.Seconds());
        cluster.SendUntilDone(new Put("b", 5));
        Refused(cluster, new Raise("b", 1));
        Value(cluster, "b").ShouldBe(5);

        cluster.Upgrade(3);
        cluster.RunUntil(Upgraded);

        Value(cluster, "a").ShouldBe(500);
        cluster.SendUntilDone(new Raise("b", 1)).Result!.Output.ShouldBe(501);
        cluster.RunUntil(Converged);
        var counters = cluster.Counters;
        (counters.Upgrades, counters.VersionsRaised, counters.TooOld).ShouldBe((3, 1, 0));
    }

    [Fact]
    public void A_node_serves_with_the_older_release_again_until_the_group_has_switched()
    {
        using var cluster = Started();
        cluster.Upgrade(1);
        cluster.RollBack(1);
        cluster.SendUntilDone(new Put("a", 5));
        cluster.RunUntil(Converged);
        cluster.UpgradeAll();
        cluster.RunUntil(Upgraded);

        cluster.RollBack(1);
        cluster.RunUntil(new Condition("node 1 has stopped", _ => cluster.Counters.TooOld == 1));
        cluster.RunFor(5.Seconds());
        cluster.StatusOf(1).ShouldBeNull("nobody looks after the nodes");

        cluster.Upgrade(1);
        cluster.RunUntil(Converged);
        cluster.Counters.Rollbacks.ShouldBe(2);
    }

    [Fact]
    public void An_operator_gives_a_node_that_is_too_old_the_next_release()
    {
        using var cluster = Started(restartStoppedNodes: true);
        cluster.UpgradeAll();
        cluster.RunUntil(Upgraded);

        cluster.RollBack(1);
        cluster.RunUntil(new Condition("node 1 has stopped", _ => cluster.Counters.TooOld == 1));

        cluster.RunUntil(Converged);
    }

    /// <summary>Handshakes carry a node's capabilities.</summary>
    [Fact]
    public void What_a_member_is_known_to_lack_is_refused()
    {
        using var cluster = Started();
        foreach (var node in new[] { 1, 2 }) cluster.Upgrade(node);
        cluster.RunFor(2.Seconds());
        if (cluster.Leader == 3) cluster.TransferLeadership(to: 1);
        cluster.RunUntil(new Condition("a node of the next release leads", _ => cluster.Leader is 1 or 2));

        Refused(cluster, new Take("a")).ShouldContain("node 3 has no handler for it");

        cluster.SendUntilDone(new Put("a", 5));
        cluster.RunUntil(Converged);
    }

    /// <summary>Its later messages do not carry its capabilities.</summary>
    [Fact]
    public void A_member_whose_handshake_was_lost_is_asked_for_its_release()
    {
        using var cluster = Started();
        const int last = 3;
        foreach (var node in new[] { 1, 2, 3 }.Where(node => node != last)) cluster.Upgrade(node);
        cluster.RunFor(3.Seconds());
        cluster.TransferLeadership(to: 1);
        cluster.RunUntil(Leads(1));
        cluster.RunFor(2.Seconds());
        cluster.CutOneWay(last, 1);
        cluster.Upgrade(last);
        cluster.RunFor(300.Milliseconds());
        cluster.Heal();
        cluster.Leader.ShouldBe(1);

        cluster.RunUntil(Upgraded);
    }

    /// <summary>
    /// The leader keeps them during a leadership transfer; meanwhile a member may have been rolled back.
    /// </summary>
    [Fact]
    public void What_waited_at_the_leader_is_refused_if_a_member_lacks_it_by_then()
    {
        using var cluster = Started();
        cluster.RunFor(3.Seconds());
        cluster.Upgrade(1);
        cluster.Upgrade(2);
        cluster.RunFor(2.Seconds());
        cluster.TransferLeadership(to: 1);
        cluster.RunUntil(Leads(1));
        cluster.SendUntilDone(new Put("a", 5));

        cluster.Pause(2);
        cluster.TransferLeadership(to: 2);
        cluster.RunFor(20.Milliseconds());
        cluster.Upgrade(3);
        cluster.RunFor(100.Milliseconds());
        var raise = cluster.Propose(new Raise("a", 1));
        cluster.RunFor(20.Milliseconds());
        raise.Result.ShouldBeNull();
        cluster.RollBack(3);

        cluster.RunUntil(raise.Ended);
        raise.Result!.Outcome.ShouldBe(OperationOutcome.NotDone);
        raise.Result.Error!.ShouldContain("node 3 has no handler for it");
        cluster.Resume(2);
        cluster.RunUntil(Converged);
    }

    [Fact]
    public void A_cluster_without_a_next_release_cannot_be_upgraded()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = () => new MapMachine() });
        Should.Throw<InvalidOperationException>(() => cluster.Upgrade(1)).Message.ShouldContain("NextStateMachine");
        Should.Throw<InvalidOperationException>(() => Simulate.Seed(1, scenario => scenario
            .StateMachine(() => new MapMachine()).Clients(1, _ => new Get("a")).Faults(Faults.Upgrades)))
            .Message.ShouldContain(".NextStateMachine(");
    }

    static SimulatedCluster Started(Func<RaftSettings, RaftSettings>? settings = null, bool restartStoppedNodes = false)
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new MapMachine(),
            NextStateMachine = () => new MapInCents(),
            Fingerprint = machine => ((MapMachine)machine).State,
            Settings = settings ?? (all => all),
            RestartStoppedNodes = restartStoppedNodes,
        });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        return cluster;
    }

    static string Refused(SimulatedCluster cluster, object command)
    {
        var operation = cluster.Propose(command);
        cluster.RunUntil(operation.Ended);
        operation.Result!.Outcome.ShouldBe(OperationOutcome.NotDone);
        return operation.Result.Error!;
    }

    static object? Value(SimulatedCluster cluster, string key) => cluster.SendUntilDone(new Get(key)).Result!.Output;
}
