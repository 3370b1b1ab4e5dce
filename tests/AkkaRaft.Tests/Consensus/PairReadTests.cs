using static AkkaRaft.Tests.Consensus.Messages;

namespace AkkaRaft.Tests.Consensus;

/// <summary>A follower's request for the read index counts as its answer to a round of heartbeats.</summary>
public sealed class PairReadTests
{
    static readonly ReadIndexRequest Request = new(Entries.Node(2), new Term(3), 7, ByLease: false) { Round = 1 };

    readonly Core _leader = Core.Leader(term: 3, log: "1 3", commit: 2);

    [Fact]
    public void Two_of_three_voters_need_no_round() =>
        _leader.Receives(Request).Sent.ShouldHaveSingleItem().Message
            .ShouldBe(new ReadIndexReply(Entries.Node(1), new Term(3), 7, new LogIndex(2)));

    [Theory, InlineData(4), InlineData(5)]
    public void Two_of_more_voters_need_one(int voters) =>
        IsAnswered(Core.Leader(term: 3, log: "1 3", commit: 2, voters: voters), Request).ShouldBeFalse();

    [Theory, InlineData(2, true), InlineData(3, false), InlineData(4, false)]
    public void In_a_joint_configuration_they_must_be_a_majority_of_both_sets(int asker, bool isAnswered)
    {
        var leader = Core.Leader(term: 3, log: "1 3", commit: 2, voters: 4)
            .Reconfigures(Entries.Voters([1, 2, 3]).Enter(Entries.Voters([1, 2, 4]), stay: true));

        IsAnswered(leader, Request with { From = Entries.Node(asker), Round = 9 }).ShouldBe(isAnswered);
    }

    [Fact]
    public void A_leader_must_have_committed_in_its_term() =>
        IsAnswered(Core.Leader(term: 3, log: "1 3", commit: 1), Request).ShouldBeFalse();

    [Fact]
    public void A_request_of_an_earlier_term_confirms_nothing() =>
        IsAnswered(_leader, Request with { Term = new Term(2) }).ShouldBeFalse();

    [Fact]
    public void A_former_node_of_the_voters_id_confirms_nothing()
    {
        _leader.State.Leadership!.Peers[Request.From].FirstRound = 2;

        IsAnswered(_leader, Request).ShouldBeFalse();
    }

    [Fact]
    public void Another_disk_under_the_voters_id_confirms_nothing()
    {
        _leader.State.Leadership!.MetStorages[Request.From] = new StorageId("known");

        IsAnswered(_leader, Request with { FromStorage = new StorageId("other") }).ShouldBeFalse();
    }

    [Fact]
    public void A_request_without_a_round_gets_heartbeats() =>
        _leader.Receives(Request with { Round = 0 }).Sent.Select(sent => (sent.To, sent.Message.GetType()))
            .ShouldContain((Request.From.Value, typeof(AppendEntries)));

    [Theory, InlineData(false, 5), InlineData(true, 0)]
    public void A_follower_names_its_round_unless_it_needs_heartbeats(bool isTooStale, long round)
    {
        var follower = Core.Follower(term: 3, log: "1 3", commit: 2).Waits(50);
        follower.State.LastRound = 5;

        follower.Receives(isTooStale
            ? new ReadLocal([new LocalRead(1, LogIndex.Zero, TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1))])
            : Read(1) with { Anywhere = true });

        follower.Sent.Single().Message.ShouldBeOfType<ReadIndexRequest>().Round.ShouldBe(round);
    }

    [Fact]
    public void Single_reads_at_the_leader_share_the_round_after_the_one_in_flight()
    {
        _leader.Receives(Read(1) with { Anywhere = true });
        _leader.Receives(Read(2) with { Anywhere = true }, Read(3) with { Anywhere = true }).Sent.ShouldBeEmpty();

        Confirm().ShouldBe([1]);
        Confirm().ShouldBe([2, 3]);

        IEnumerable<long> Confirm() => _leader.Receives(Accepted(2, 3, 2, round: _leader.State.Leadership!.Round))
            .Effects.OfType<ReadReady>().Select(ready => ready.ReadId);
    }

    static bool IsAnswered(Core leader, ReadIndexRequest request) =>
        leader.Receives(request).Sent.Any(sent => sent.Message is ReadIndexReply);
}
