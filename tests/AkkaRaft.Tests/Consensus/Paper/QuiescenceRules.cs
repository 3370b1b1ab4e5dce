using static AkkaRaft.Tests.Consensus.Story;

namespace AkkaRaft.Tests.Consensus.Paper;

/// <summary>A group without work sends nothing, and must behave as if it did.</summary>
public sealed class QuiescenceRules
{
    static readonly CoreOptions Options = new() { QuiesceAfter = TimeSpan.FromMilliseconds(500) };

    [Fact]
    public void A_group_without_work_sends_nothing()
    {
        var cluster = Quiescent(3);
        var sent = Sent(cluster);

        Passes(cluster, 10_000, () => false);

        sent.ShouldBeEmpty();
        cluster.Leader!.Number.ShouldBe(1);
        cluster.Nodes.ShouldAllBe(node => node.State.Quiescence.IsQuiescent);
    }

    [Fact]
    public void A_write_wakes_the_group_at_once_and_afterwards_it_is_quiescent_again()
    {
        var cluster = Quiescent(3);

        Committed(cluster, "a");

        cluster.Nodes.ShouldAllBe(node => !node.State.Quiescence.IsQuiescent);
        Passes(cluster, 2000, () => cluster.Nodes.All(node => node.State.Quiescence.IsQuiescent)).ShouldBeTrue();
        cluster.Nodes.ShouldAllBe(node => node.State.CommitIndex == cluster.Leader!.State.Log.Last.Index);
    }

    [Fact]
    public void Linearizable_reads_still_ask_a_majority()
    {
        var cluster = Quiescent(3);
        cluster.Cut(2, 1);
        cluster.Cut(3, 1);

        cluster.Read(cluster[1], 1);
        cluster.Stabilize(cluster.Nodes);

        cluster[1].WaitingReads.ShouldNotBeEmpty("nobody has confirmed that it still leads");
    }

    [Theory, InlineData(3), InlineData(5)]
    public void When_a_quiescent_leader_dies_another_one_leads_as_soon_as_ever(int nodes)
    {
        var times = new List<double>();
        for (var seed = 0; seed < 20; seed++)
        {
            var cluster = Quiescent(nodes);
            Passes(cluster, 50 * seed, () => false);
            var died = cluster[2].Clock;
            cluster.Crash(cluster[1]);
            Passes(cluster, 5000, () => cluster.Leader is not null).ShouldBeTrue();
            times.Add((cluster[2].Clock - died).TotalMilliseconds);
        }

        times.ShouldAllBe(time => time >= Options.ElectionTimeoutMin.TotalMilliseconds - 150);
        times.Count(time => time > Options.ElectionTimeoutMax.TotalMilliseconds + 50)
            .ShouldBeLessThan(4, "only a split vote takes longer");
    }

    [Fact]
    public void A_quiescent_leader_that_is_partitioned_steps_down()
    {
        var cluster = Quiescent(3);
        Isolate(cluster, 1);

        Passes(cluster, 1400, () => !cluster[1].IsLeader).ShouldBeTrue();
        Passes(cluster, 2000, () => cluster.Leader is not null).ShouldBeTrue();
    }

    [Fact]
    public void A_leader_that_leads_no_more_keeps_nobody_quiet()
    {
        var cluster = Quiescent(3);
        cluster.Crash(cluster[1]);
        cluster.Start(cluster[1]);

        // Its process works again at once, and does not list a node that is not quiescent.
        Passes(cluster, 2000, () => cluster.Leader is not null).ShouldBeTrue();
    }

    [Fact]
    public void A_leader_whose_process_was_paused_wakes_before_it_announces_quiescence()
    {
        var cluster = Quiescent(3);
        cluster[1].Clock += TimeSpan.FromSeconds(5);

        cluster.Read(cluster[1], 1);

        cluster[1].IsLeader.ShouldBeFalse("another node may lead");
    }

    [Fact]
    public void A_member_that_is_unreachable_does_not_keep_the_others_awake_and_is_served_when_it_is_back()
    {
        var cluster = Led(3, options: Options);
        cluster.Crash(cluster[3]);
        Committed(cluster, "a");
        Passes(cluster, 5000, () => cluster[1].State.Quiescence.IsQuiescent && cluster[2].State.Quiescence.IsQuiescent).ShouldBeTrue();

        cluster.Start(cluster[3]);
        cluster.Step(cluster[1], new PeerActive(cluster[3].Id));

        Passes(cluster, 300, () => cluster[3].State.CommitIndex == cluster[1].State.CommitIndex).ShouldBeTrue();
        cluster[1].IsLeader.ShouldBeTrue();
    }

    [Fact]
    public void A_leader_is_quiescent_when_all_have_confirmed_everything()
    {
        var cluster = Led(3, options: Options);
        cluster[3].DiskHeld = true;
        Committed(cluster, "a");

        Passes(cluster, 1100, () => cluster[1].State.Quiescence.IsAnnounced).ShouldBeFalse("node 3 has not stored it");
        cluster[3].DiskHeld = false;

        Passes(cluster, 1000, () => cluster[1].State.Quiescence.IsAnnounced).ShouldBeTrue();
    }

    [Fact]
    public void A_leader_sends_heartbeats_until_all_followers_are_quiescent()
    {
        var cluster = Led(3, options: Options);
        cluster.LosesCoalesced = (from, _) => from == 3;
        Passes(cluster, 2000, () => false);
        cluster[1].State.Quiescence.IsAnnounced.ShouldBeTrue();
        cluster[3].State.Quiescence.IsQuiescent.ShouldBeTrue("it has nothing to do");
        cluster[1].State.Quiescence.IsQuiescent.ShouldBeFalse();

        cluster.LosesCoalesced = (_, _) => false;
        Passes(cluster, 200, () => cluster[1].State.Quiescence.IsQuiescent).ShouldBeTrue();
    }

    [Fact]
    public void An_idle_hour_is_not_lost_when_another_node_leads()
    {
        var cluster = Quiescent(3, Options);
        var (clock, since) = cluster[1].State.Leadership!.Clock;
        clock.ShouldBe(TimeSpan.Zero);
        Passes(cluster, 60_000, () => false);
        cluster.Crash(cluster[1]);
        var led = cluster[1].Clock - since;

        Passes(cluster, 3000, () => cluster.Leader is not null).ShouldBeTrue();

        cluster.Leader!.State.Leadership!.Clock.Clock.ShouldBeInRange(led - TimeSpan.FromMilliseconds(150), led);
    }

    /// <summary>A coalesced heartbeat carries no commit index, so node 3 would never apply the entry.</summary>
    [Fact]
    public void A_leader_stays_awake_until_all_followers_know_its_commit_index()
    {
        var cluster = Led(3, options: Options);
        cluster[1].DiskHeld = cluster[2].DiskHeld = true;
        cluster.Propose(cluster[1], (1, "a"));
        cluster.Stabilize(cluster.Nodes);
        cluster.Cut(1, 3);
        cluster[1].DiskHeld = cluster[2].DiskHeld = false;

        Passes(cluster, 1000, () => cluster[1].State.Quiescence.IsAnnounced).ShouldBeFalse();

        cluster[3].State.Log.Durable.ShouldBe(cluster[1].State.CommitIndex);
        cluster[3].State.CommitIndex.ShouldBeLessThan(cluster[1].State.CommitIndex);
    }

    [Fact]
    public void A_leader_whose_majority_is_unreachable_is_not_quiescent()
    {
        var cluster = Quiescent(3);
        cluster[1].Clock += Options.ElectionTimeoutMax * 2;

        cluster.Step(cluster[1], new HeartbeatsHeard(cluster[1].Clock, []));

        cluster[1].State.Quiescence.IsQuiescent.ShouldBeFalse("it needs its ticks to step down");
    }

    [Fact]
    public void A_follower_wakes_when_its_leaders_last_coalesced_heartbeat_is_too_old()
    {
        var cluster = Quiescent(3);
        var last = cluster[2].State.Quiescence.Heartbeats;
        cluster[2].Clock += Options.CoalescedTimeout + TimeSpan.FromMilliseconds(1);

        cluster.Step(cluster[2], new HeartbeatsHeard(cluster[2].Clock, last));

        cluster[2].State.Quiescence.IsQuiescent.ShouldBeFalse("its election timer needs ticks");
    }

    [Fact]
    public void A_coalesced_heartbeat_that_waited_for_a_paused_follower_is_as_old_as_the_pause()
    {
        var cluster = Quiescent(3);
        var (last, paused) = (cluster[2].State.Quiescence.Heartbeats.Single(), cluster[2].Clock);
        cluster[2].Clock += TimeSpan.FromSeconds(5);

        cluster.Step(cluster[2], new HeartbeatsHeard(paused, [last with { Arrival = new(paused, cluster[2].Clock) }]));

        LocalReads.FreshAt(cluster[2].State).ShouldBe(paused);
    }

    static CoreCluster Quiescent(int nodes, CoreOptions? options = null)
    {
        var cluster = Led(nodes, options: options ?? Options);
        Passes(cluster, 3000, () => cluster.Nodes.All(node => node.State.Quiescence.IsQuiescent))
            .ShouldBeTrue("the group has nothing to do");
        return cluster;
    }

    static List<Effect> Sent(CoreCluster cluster)
    {
        var sent = new List<Effect>();
        cluster.OnEffect = (_, effect) =>
        {
            if (effect is Send) sent.Add(effect);
        };
        return sent;
    }
}
