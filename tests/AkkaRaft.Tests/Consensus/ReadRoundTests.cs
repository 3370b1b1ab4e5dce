using static AkkaRaft.Tests.Consensus.Messages;

namespace AkkaRaft.Tests.Consensus;

/// <summary>A round for reads asks no more peers than it needs.</summary>
public sealed class ReadRoundTests
{
    [Theory, InlineData(3, "3"), InlineData(5, "4 5")]
    public void A_read_asks_those_who_were_first_to_answer_the_last_heartbeat(int voters, string asked)
    {
        var leader = AnsweredInReverse(voters);

        leader.Receives(Read(1));

        Recipients(leader).ShouldBe(asked);
    }

    [Fact]
    public void A_read_that_is_unconfirmed_at_the_next_tick_asks_all()
    {
        var leader = AnsweredInReverse(voters: 3);
        leader.Receives(Read(1));

        leader.Receives(Tick.Instance);

        Recipients(leader).ShouldBe("2 3");
        Confirm(leader, peer: 2).Effects.OfType<ReadReady>().ShouldHaveSingleItem();
    }

    [Fact]
    public void The_peer_that_has_answered_in_place_of_another_is_asked_next()
    {
        var leader = AnsweredInReverse(voters: 3);
        leader.Receives(Read(1), Tick.Instance);
        Confirm(leader, peer: 2);

        leader.Receives(Read(2));

        Recipients(leader).ShouldBe("2");
    }

    [Fact]
    public void A_new_leader_does_not_wait_for_a_peer_that_has_never_answered()
    {
        var leader = Core.Leader(term: 3, log: "1 3").Receives(Accepted(3, 3, 2));

        leader.Receives(Read(1));

        Recipients(leader).ShouldBe("3");
    }

    [Fact]
    public void A_follower_that_wants_a_heartbeat_gets_one()
    {
        var leader = AnsweredInReverse(voters: 3);

        leader.Receives(new ReadIndexRequest(Entries.Node(2), new Term(3), 1, false));

        Recipients(leader).ShouldBe("2 3");
    }

    static Core AnsweredInReverse(int voters)
    {
        var leader = Core.Leader(term: 3, log: "1 3", commit: 2, voters: voters);
        leader.Receives(AnnounceCommit.Instance);
        for (var peer = voters; peer > 1; peer--) Confirm(leader.Waits(1), peer);
        return leader;
    }

    static Core Confirm(Core leader, int peer) =>
        leader.Receives(Accepted(peer, 3, 2, round: leader.State.Leadership!.Round));

    static string Recipients(Core leader) => string.Join(' ', leader.Sent.Select(sent => sent.To));
}
