using AkkaRaft.Simulation.Tests.Reads;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Node 1 has the highest priority.</summary>
public sealed class RebalancingTests
{
    [Fact, Slow]
    public void The_leadership_returns_to_the_preferred_node_and_stays_there()
    {
        using var cluster = Started();

        SecondsToReturnAfterCrash(cluster).ShouldBeInRange(30, 33);

        var term = cluster.StatusOf(1)!.Term;
        cluster.RunFor(700.Seconds());
        cluster.StatusOf(1)!.Term.ShouldBe(term);
    }

    [Fact, Slow]
    public void A_node_that_fails_whenever_it_leads_gets_its_turn_ever_more_rarely()
    {
        using var cluster = Started();

        var waits = Enumerable.Range(0, 5).Select(_ => SecondsToReturnAfterCrash(cluster)).ToList();

        waits.Max().ShouldBeGreaterThanOrEqualTo(120);
    }

    [Fact]
    public void A_node_that_keeps_restarting_does_not_lead()
    {
        using var cluster = Started();
        FailOver(cluster);

        for (var restart = 0; restart < 4; restart++)
        {
            cluster.Restart(1);
            cluster.RunFor(20.Seconds());
            cluster.Leader.ShouldNotBe(1);
            cluster.Crash(1);
        }
    }

    [Theory, InlineData(false, 600), InlineData(true, 30)]
    public void An_operators_transfer_holds_until_the_old_leader_restarts(bool restarts, int seconds)
    {
        using var cluster = Started();
        cluster.TransferLeadership(2);
        cluster.RunUntil(Leads(2));
        if (restarts)
        {
            cluster.Crash(1);
            cluster.Restart(1);
        }

        SecondsToReturn(cluster).ShouldBeInRange(seconds - 1, seconds + 3);
    }

    [Theory, InlineData("types"), InlineData("code"), InlineData("library")]
    public void It_moves_only_between_equal_builds(string difference)
    {
        using var cluster = Started(all => all with
        {
            NextStateMachine = () => difference == "code" ? new FixedBoard() : new Board(difference == "types"),
            UpgradesLibrary = difference == "library",
        });
        FailOver(cluster);
        cluster.Restart(1);

        cluster.Upgrade(1);
        cluster.RunFor(90.Seconds());

        cluster.Leader.ShouldNotBe(1);
        cluster.UpgradeAll();
        SecondsToReturn(cluster).ShouldBeLessThan(40);
    }

    [Fact]
    public void It_can_be_turned_off()
    {
        using var cluster = Started(all => all with { Settings = one => one.WithRebalance(false) });
        FailOver(cluster);

        cluster.Restart(1);
        cluster.RunFor(90.Seconds());

        cluster.Leader.ShouldNotBe(1);
    }

    static SimulatedCluster Started(Func<ClusterOptions, ClusterOptions>? change = null)
    {
        var options = new ClusterOptions { StateMachine = () => new Board() };
        var cluster = new SimulatedCluster(1, change?.Invoke(options) ?? options);
        cluster.SetElectionPriority(1, 90);
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.TransferLeadership(1);
        cluster.RunFor(2.Seconds());
        return cluster;
    }

    static void FailOver(SimulatedCluster cluster)
    {
        cluster.Crash(1);
        cluster.SendUntilDone(new Pin("without node 1"));
    }

    static double SecondsToReturnAfterCrash(SimulatedCluster cluster)
    {
        FailOver(cluster);
        cluster.Restart(1);
        return SecondsToReturn(cluster);
    }

    static double SecondsToReturn(SimulatedCluster cluster)
    {
        var began = cluster.Now;
        cluster.RunUntil(Leads(1), 1000.Seconds());
        return (cluster.Now - began).TotalSeconds;
    }
}
