namespace AkkaRaft.Tests.Node;

public sealed class PeerMemoryTests
{
    static readonly NodeId Peer = new("2");
    static readonly StorageId Storage = new("00112233445566778899aabbccddeeff");

    readonly PeerMemory _memory = new();

    [Fact]
    public void An_incarnation_learns_what_earlier_ones_acknowledged()
    {
        _memory.Hear(Start(1), Stored(term: 3, upTo: 20));

        var before = _memory.BeforeStartOf(Start(2));

        before.ShouldBe(new Confirmed(new Term(3)) { Stored = new LogIndex(20), Incarnation = 2 });
        _memory.BeforeStartOf(Start(1)).ShouldBeNull();
    }

    [Fact]
    public void A_late_message_of_an_earlier_incarnation_does_not_reset_the_later_one()
    {
        _memory.Hear(Start(1), Stored(term: 3, upTo: 20));
        _memory.Hear(Start(2), Stored(term: 5, upTo: 30));
        _memory.Hear(Start(1), Stored(term: 3, upTo: 19));

        var before = _memory.BeforeStartOf(Start(2));

        before!.Term.ShouldBe(new Term(3));
        before.Stored.ShouldBe(new LogIndex(20));
    }

    [Fact]
    public void A_vote_is_remembered_and_a_pre_vote_is_not()
    {
        _memory.Hear(Start(1), Grant(ElectionKind.PreVote));
        _memory.BeforeStartOf(Start(2)).ShouldBeNull();

        _memory.Hear(Start(2), Grant(ElectionKind.Vote));

        _memory.BeforeStartOf(Start(3)).ShouldBe(new Confirmed(new Term(4)) { IsVote = true, Incarnation = 3 });
    }

    /// <summary>A later leader may have truncated it.</summary>
    [Fact]
    public void What_was_stored_in_an_earlier_term_is_forgotten_with_it()
    {
        _memory.Hear(Start(1), Stored(term: 3, upTo: 20));
        _memory.Hear(Start(1), Stored(term: 5, upTo: 2));
        _memory.Hear(Start(1), Stored(term: 3, upTo: 21));

        _memory.BeforeStartOf(Start(2))
            .ShouldBe(new Confirmed(new Term(5)) { Stored = new LogIndex(2), Incarnation = 2 });
    }

    [Fact]
    public void A_node_that_was_emptied_owes_nothing()
    {
        _memory.Hear(Start(1), Stored(term: 3, upTo: 20));

        _memory.BeforeStartOf(Start(2) with { FromStorage = new StorageId("dd") }).ShouldBeNull();
    }

    static VoteReply Grant(ElectionKind kind) => new(Peer, new Term(4), kind, 1, VoteRefusal.None);

    static AppendEntriesReply Stored(long term, long upTo) => new(
        Peer, new Term(term), AppendOutcome.Accepted, 1, new LogIndex(upTo), new LogIndex(upTo), EntryId.Zero,
            EntryId.Zero);

    static PeerHeader Start(ulong incarnation) => new(
        ClusterId.Parse("test"), GroupId.Parse("default"), new NodeId("1"), Peer, Storage, "127.0.0.1:4051",
            incarnation, 7);
}
