using static AkkaRaft.Tests.Consensus.Messages;
using static AkkaRaft.Tests.Consensus.Story;

namespace AkkaRaft.Tests.Consensus.KnownBugs;

/// <summary>Messages that waited for a paused process (B91) or a slow disk are old.</summary>
public sealed class PauseBugs
{
    /// <summary>Every 550 ms it pauses for over half of the minimum election timeout.</summary>
    [Fact, Trait("RaftBug", "B91")]
    public void A_node_that_pauses_now_and_then_still_campaigns()
    {
        var node = Core.Recovered(term: 3, log: "1 3");
        var begun = node.Now;

        for (var i = 0; i < 100 && node.Role == RaftRole.Follower; i++) node.StandsStill(350).Waits(200);

        node.Role.ShouldBe(RaftRole.PreCandidate, $"no leader was heard for {(node.Now - begun).TotalSeconds} s");
        (node.Now - begun).ShouldBeLessThan(TimeSpan.FromSeconds(5));
    }

    [Fact, Trait("RaftBug", "B91")]
    public void Two_nodes_that_pause_now_and_then_elect_one_of_them()
    {
        var cluster = Led(initialMembers: 3);
        cluster.Crash(cluster[1]);
        for (var i = 0; i < 100 && cluster.Leader is null; i++)
        {
            foreach (var node in new[] { cluster[2], cluster[3] })
            {
                node.Clock += TimeSpan.FromMilliseconds(350);
                cluster.Step(node, Tick.Instance);
            }

            for (var tick = 0; tick < 4; tick++)
            {
                cluster.Stabilize(cluster.Nodes);
                foreach (var node in new[] { cluster[2], cluster[3] }) cluster.Tick(node, CoreCluster.TickInterval);
            }
        }

        cluster.Leader.ShouldNotBeNull("both are there, and nothing is lost between them");
    }

    [Fact, Trait("RaftBug", "B91")]
    public void A_pause_moves_the_end_of_the_wait_by_its_length()
    {
        var follower = Core.Follower(term: 3, log: "1 3").Waits(100);
        var deadline = follower.State.ElectionDeadline;

        follower.StandsStill(5000).DidNothing();

        follower.State.ElectionDeadline.ShouldBe(deadline + TimeSpan.FromSeconds(5));
        follower.Waits((deadline + TimeSpan.FromSeconds(5) - follower.Now).TotalMilliseconds - 1).DidNothing();
        follower.Waits(1).Role.ShouldBe(RaftRole.PreCandidate);
    }

    /// <summary>The leader's messages were handled before the late tick.</summary>
    [Fact, Trait("RaftBug", "B91")]
    public void A_pause_does_not_lengthen_the_wait_that_began_after_it()
    {
        var follower = Core.Follower(term: 3, log: "1 3").Waits(100);
        follower.Later(5000).Receives(Append(from: 2, term: 3, after: "2/3"));
        var deadline = follower.State.ElectionDeadline;

        follower.Receives(Tick.Instance).DidNothing();

        follower.State.ElectionDeadline.ShouldBe(deadline);
    }

    /// <summary>The late tick is handled before the earlier heartbeat.</summary>
    [Fact, Trait("RaftBug", "B91")]
    public void A_late_tick_does_not_overtake_the_heartbeat_that_waits_behind_it()
    {
        var follower = Core.Follower(term: 3, log: "1 3");
        for (var i = 0; i < 20; i++)
        {
            follower.StandsStill(400).DidNothing();
            follower.StandsStill(400).DidNothing();
            follower.Receives(Append(from: 2, term: 3, after: "2/3"));
        }
    }

    /// <summary>The leader's message waits in the node until its term is durable.</summary>
    [Fact]
    public void A_node_is_not_fresh_because_its_disk_was_slow()
    {
        var node = Core.Follower(term: 3, log: "1 3", commit: 2);
        node.Receives(
            Append(from: 3, term: 4, after: "2/3", entries: "3/4", commit: 2),
            Append(from: 3, term: 4, after: "3/4", commit: 3, round: 1));
        node.Waits(3000);
        node.Receives(TermDurable(4));
        node.LogDurable(3);
        node.CommitIndex.ShouldBe(3);

        node.Receives(Local(1, staleness: 2999)).Did("read r1 refused: TooStale");
        node.Receives(Local(2, staleness: 3000)).Did("read r2 ready at 3");
    }

    /// <summary>Votes and the election timer count from the message's arrival.</summary>
    [Fact]
    public void A_leader_is_not_counted_as_heard_because_the_disk_was_slow()
    {
        var node = Core.Follower(term: 3, log: "1 3", commit: 2);
        var heard = node.Now;
        node.Receives(Append(from: 3, term: 4, after: "2/3", commit: 2)).Waits(3000).Receives(TermDurable(4));

        node.KnownLeader.ShouldBe("3");
        node.State.LeaderContact.ShouldBe(heard);
        node.Receives(PreVoteRequest(from: 2, term: 4, last: "2/3")).Did("-> 2 term 4 pre-vote granted");
        node.Waits(50).Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Fact]
    public void A_leader_that_went_on_to_speak_while_the_disk_was_slow_is_alive()
    {
        var node = Core.Follower(term: 3, log: "1 3", commit: 2);
        for (var round = 1; round <= 30; round++)
            node.Receives(Append(from: 3, term: 4, after: "2/3", commit: 2, round: round)).Waits(100);
        node.Receives(TermDurable(4));

        node.Receives(PreVoteRequest(from: 2, term: 4, last: "2/3")).Did("-> 2 term 4 pre-vote refused: LeaderAlive");
        node.Waits(450).DidNothing();
    }

    /// <summary>Another node may lead by now.</summary>
    [Fact, Trait("RaftBug", "B91")]
    public void Answers_that_waited_for_a_leader_that_was_paused_make_it_no_fresher()
    {
        var leader = Core.Leader(term: 3, log: "1 3", commit: 2).Receives(Accepted(2, 3, 2)).Waits(50);

        leader.Later(1000).Receives(Accepted(2, 3, 2), Accepted(3, 3, 2));

        leader.Role.ShouldBe(RaftRole.Leader);
        leader.Receives(Local(1, staleness: 999)).Did("read r1 refused: TooStale");
        leader.Receives(Local(2, staleness: 1050)).Did("read r2 ready at 2");
    }

    [Fact, Trait("RaftBug", "B91")]
    public void A_node_that_pauses_now_and_then_is_no_older_than_its_last_pauses()
    {
        var follower = Core.Follower(term: 3, log: "1 3", commit: 2).Waits(50);
        var heartbeat = Append(from: 2, term: 3, after: "2/3", commit: 2);
        for (var i = 0; i < 20; i++) follower.StandsStill(350).Receives(heartbeat).Waits(200);

        follower.Receives(heartbeat, Local(1, staleness: 1200));

        follower.Effects.Select(Trace.Of).ShouldContain("read r1 ready at 2");
    }

    static ReadLocal Local(long id, int staleness) =>
        new([new LocalRead(id, LogIndex.Zero, TimeSpan.FromMilliseconds(staleness), TimeSpan.Zero)]);
}
