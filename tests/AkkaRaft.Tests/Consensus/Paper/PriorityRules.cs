namespace AkkaRaft.Tests.Consensus.Paper;

/// <summary>A priority decides when a node stands, never whether it may.</summary>
public sealed class PriorityRules
{
    static readonly CoreOptions Options = new();

    /// <summary>Raft 5.2: leaders and leases rely on the minimum.</summary>
    [Theory, InlineData(50, 600, 1200), InlineData(100, 600, 900), InlineData(75, 600, 1050), InlineData(0, 1200, 1800), InlineData(25, 900, 1500)]
    public void A_priority_moves_the_wait_and_never_below_the_minimum(int priority, int from, int to)
    {
        var random = new ElectionRandom(7);
        var waits = Enumerable.Range(0, 2000).Select(_ => ElectionPriority.Wait(Options with { ElectionPriority = priority }, random, 0).TotalMilliseconds).ToList();

        waits.Min().ShouldBeInRange(from, from + 20);
        waits.Max().ShouldBeInRange(to - ((to - from) / 4), to);
    }

    /// <summary>Clients wait for the first campaign; the later ones have to end a split vote.</summary>
    [Theory, InlineData(0, 695), InlineData(1, 900)]
    public void Only_the_first_wait_is_more_often_short_than_long(int failedCampaigns, int median)
    {
        var random = new ElectionRandom(7);

        var waits = Enumerable.Range(0, 10_000).Select(_ => ElectionPriority.Wait(Options, random, failedCampaigns).TotalMilliseconds);

        waits.Order().ElementAt(5000).ShouldBe(median, tolerance: 10);
    }

    [Theory, InlineData(0), InlineData(100)]
    public void A_priority_counts_half_as_much_after_each_fruitless_campaign(int priority)
    {
        var options = Options with { ElectionPriority = priority };
        double Longest(int failedCampaigns)
        {
            var random = new ElectionRandom(7);
            return Enumerable.Range(0, 2000).Max(_ => ElectionPriority.Wait(options, random, failedCampaigns).TotalMilliseconds);
        }

        var expected = priority == 0 ? new[] { 1500, 1350, 1275, 1200 } : [1050, 1125, 1162, 1200];
        foreach (var (failedCampaigns, longest) in new[] { 1, 2, 3, 60 }.Zip(expected)) Longest(failedCampaigns).ShouldBeInRange(longest - 15, longest + 1);
    }

    [Fact]
    public void Campaigns_are_counted_until_a_leader_is_heard()
    {
        var node = Core.Recovered(term: 3, log: "1");
        node.TimesOut().TimesOut();
        node.State.FailedCampaigns.ShouldBe(2);

        node.Receives(Messages.Append(from: 2, term: 3, after: "1/1"));

        node.State.FailedCampaigns.ShouldBe(0);
    }

    [Theory]
    [InlineData(RaftMachineCondition.Healthy, 1), InlineData(RaftMachineCondition.Diverged, 3)]
    [InlineData(RaftMachineCondition.Stalled, 5), InlineData(RaftMachineCondition.InDoubt, 5)]
    public void The_less_a_state_machine_can_do_the_later_its_node_campaigns(RaftMachineCondition machine, int timeouts)
    {
        var node = Core.Recovered(term: 3, log: "1");
        node.State.Machine = machine;

        while (node.State.Role == RaftRole.Follower) node.TimesOut();

        ((node.State.Now.Monotonic - node.State.LeaderContact) / Options.ElectionTimeoutMax)
            .ShouldBe(timeouts + 0.25, 0.75);
    }

    [Fact]
    public void A_follower_tells_its_leader_its_priority()
    {
        var follower = Core.Follower(term: 3, log: "1 3", options: Options with { ElectionPriority = 80 });
        follower.Receives(Messages.Append(from: 2, term: 3, after: "2/3"), Messages.Append(from: 2, term: 3, after: "9/3"));
        follower.Sent.Select(s => ((AppendEntriesReply)s.Message).Priority).ShouldBe([80, 80]);

        var leader = Core.Leader(term: 3, log: "1 3");
        leader.Receives(Messages.Accepted(from: 2, term: 3, upTo: 2) with { Priority = 80 });
        leader.State.Leadership!.Peers[Entries.Node(2)].Priority.ShouldBe(80);
    }

    [Theory, InlineData(false), InlineData(true), Trait("RaftBug", "B24")]
    public void A_preferred_node_leads_when_it_lives_and_is_not_missed_when_it_is_dead(bool dead)
    {
        var preferred = 0;
        for (var run = 0; run < 20; run++)
        {
            var cluster = new CoreCluster(3, priority: node => node == 1 ? 100 : 0);
            foreach (var node in cluster.Nodes) node.Clock += TimeSpan.FromMilliseconds(run);
            if (dead) cluster.Crash(cluster[1]);
            for (var passed = 0; passed < 6000 && cluster.Leader is null; passed += 50)
            {
                foreach (var node in cluster.Nodes) cluster.Tick(node, node.IsRunning ? CoreCluster.TickInterval : TimeSpan.Zero);
                cluster.Stabilize(cluster.Nodes);
            }

            if (cluster.Leader.ShouldNotBeNull("a leader within 6 s").Number == 1) preferred++;
        }

        preferred.ShouldBe(dead ? 0 : 20);
    }
}
