using static AkkaRaft.Tests.Consensus.Messages;

namespace AkkaRaft.Tests.Consensus;

/// <summary>A read in an idle group takes a round trip, and does not wait for the next heartbeat.</summary>
public sealed class PromptReadTests
{
    readonly Core _follower = Core.Follower(term: 3, log: "1 3 3", commit: 2);

    [Fact]
    public void A_follower_asks_for_the_commit_of_the_readers_own_write()
    {
        _follower.Receives(Local(1, minIndex: 3));

        _follower.Receives(Reply(Request(), index: 3)).Effects.OfType<ReadReady>().ShouldHaveSingleItem();
    }

    [Fact]
    public void A_lease_read_at_a_follower_needs_only_the_leaders_reply()
    {
        _follower.Receives(Read(1) with { Anywhere = true, ByLease = true });

        _follower.Receives(Reply(Request(), index: 3)).Effects.OfType<ReadReady>().ShouldHaveSingleItem();
    }

    [Fact]
    public void A_reply_commits_no_entry_that_may_differ_from_the_leaders()
    {
        var follower = Core.Follower(term: 3, log: "1 1 2", commit: 1, verified: 2);
        follower.Receives(Read(1) with { Anywhere = true });

        follower.Receives(Reply((ReadIndexRequest)follower.Sent.Single().Message, index: 3)).CommitIndex.ShouldBe(2);
    }

    [Fact]
    public void Reads_share_a_request_and_an_index_that_never_comes_is_asked_for_once()
    {
        _follower.Receives(Local(1, minIndex: 3));
        var first = Request();
        _follower.Receives(Local(2, minIndex: 99), Local(3, minIndex: 99)).Sent.ShouldBeEmpty();

        _follower.Receives(Reply(first, index: 3));

        _follower.Receives(Reply(Request(), index: 3)).Sent.ShouldBeEmpty();
    }

    [Fact]
    public void A_lost_request_does_not_hold_back_later_ones()
    {
        _follower.Receives(Local(1, minIndex: 3));
        var lost = Request();

        _follower.Waits(250).Receives(Local(2, minIndex: 3));

        Request().Request.ShouldBeGreaterThan(lost.Request);
    }

    [Fact]
    public void A_follower_that_is_too_stale_asks_for_a_round_of_heartbeats()
    {
        _follower.Waits(50).Receives(Local(1, maxStaleness: TimeSpan.FromMilliseconds(20)));

        Request().ByLease.ShouldBeFalse();
    }

    [Fact]
    public void A_leader_that_is_too_stale_begins_a_round_of_heartbeats()
    {
        var leader = Core.Leader(term: 3, log: "1 3", commit: 2).Waits(50);

        leader.Receives(Local(1, maxStaleness: TimeSpan.FromMilliseconds(20))).Sent.ShouldNotBeEmpty();

        leader.Receives(Accepted(2, 3, 2, round: leader.State.Leadership!.Round))
            .Effects.OfType<ReadReady>().ShouldHaveSingleItem();
    }

    ReadIndexRequest Request() => _follower.Sent.ShouldHaveSingleItem().Message.ShouldBeOfType<ReadIndexRequest>();

    static ReadIndexReply Reply(ReadIndexRequest request, long index) =>
        new(Entries.Node(2), request.Term, request.Request, new LogIndex(index));

    static ReadLocal Local(long id, long minIndex = 0, TimeSpan? maxStaleness = null) =>
        new([new LocalRead(id, new LogIndex(minIndex), maxStaleness, TimeSpan.FromSeconds(1))]);
}
