using Microsoft.Extensions.Time.Testing;
using static AkkaRaft.Tests.Consensus.Messages;

namespace AkkaRaft.Tests.Node;

/// <summary>The node has recovered term 5, no vote and two entries.</summary>
public sealed class NodeLossesTests(ITestOutputHelper output) : NodeTestKit(output)
{
    ulong _start;

    public static TheoryData<string, string> Lost => new()
    {
        { "a term", "term 6; term 5 is what it started with" },
        { "a vote", "its vote of term 5" },
        { "entries", "entry 3; its log ended at entry 2" },
    };

    [Theory]
    [MemberData(nameof(Lost))]
    public void A_node_that_lost_acknowledged_data_records_that_and_refuses_to_start(string what, string told)
    {
        var settings = Settings(3);
        var node = Started(settings);

        node.Tell(Reply(what switch
        {
            "a term" => new Confirmed(new Term(6)),
            "a vote" => new Confirmed(new Term(5)) { IsVote = true },
            _ => new Confirmed(new Term(5)) { Stored = new LogIndex(3) },
        }));

        StatusOf(node).Journal.Trouble.ShouldNotBeNull().ShouldContain(told);
        foreach (var journal in new[] { TermJournal, LogJournal }) journal.ExpectMsg<FinishJournal>();
        Advance(1000);
        OpenChildren();
        Recover(settings, 5, Entries);
        var loss = TermJournal.ExpectMsg<StoreLoss>().Lost;
        TermJournal.Send(Child("term-journal"), new LossStored(loss));
        Group.FishForMessage(message => message is NodeFailed failed
            && failed.Cause.Message.Contains("has lost data that the node had confirmed", StringComparison.Ordinal));
    }

    public static TheoryData<long, bool, long> Kept => new()
    {
        { 5, false, 2 },   // all that there is
        { 4, true, 9 },    // a vote that is over, and entries that a later leader truncated
    };

    [Theory]
    [MemberData(nameof(Kept))]
    public void A_node_continues_if_its_acknowledged_data_is_present_or_may_be_truncated(long term, bool vote,
        long stored)
    {
        var node = Started(Settings(3));

        node.Tell(Reply(new Confirmed(new Term(term)) { IsVote = vote, Stored = new LogIndex(stored) }));
        node.Tell(Reply(null));

        StatusOf(node).Role.ShouldBe(RaftRole.Follower);
        TermJournal.HasMessages.ShouldBeFalse();
    }

    /// <summary>Another process may have started on the same database.</summary>
    [Fact]
    public void A_node_whose_journal_claim_has_expired_sends_nothing()
    {
        var time = new FakeTimeProvider();
        Claim = new JournalClaim(7, TimeSpan.FromMilliseconds(600), time) { IsWatched = true };
        foreach (var kind in new[] { JournalKind.Term, JournalKind.Log }) Claim.Begin(kind, Claim.Now, isEmpty: false);
        var node = Started(Settings(3));
        var leads = FromPeer(2, new AppendEntries(Node(2), new Term(5), 1, Entries[^1].Id, [], LogIndex.Zero));
        node.Tell(leads);
        Peers[Address(2)].FishForMessage(message => message is PeerMessage { Message: AppendEntriesReply });

        time.Advance(TimeSpan.FromMilliseconds(601));
        node.Tell(leads);

        StatusOf(node).Role.ShouldBe(RaftRole.Follower);
        Peers[Address(2)].HasMessages.ShouldBeFalse();
        foreach (var kind in new[] { JournalKind.Term, JournalKind.Log }) Claim.Saw(kind, Claim.Now);
        node.Tell(leads);
        Peers[Address(2)].ExpectMsg<PeerMessage>().Message.ShouldBeOfType<AppendEntriesReply>();
    }

    static LogEntry[] Entries => [.. TestSupport.Entries.Log("1 5")];

    IActorRef Started(RaftSettings settings)
    {
        var node = StartNode(settings);
        OpenChildren();
        Recover(settings, 5, Entries);
        Group.ExpectMsg<NodeIsReady>();
        _start = Peers[Address(2)].ExpectMsg<Handshake>().Header.Incarnation;
        return node;
    }

    RaftStatus StatusOf(IActorRef node)
    {
        Client.Send(node, new StatusRequest(Cluster, GroupName));
        return Client.ExpectMsg<StatusReply>().Status;
    }

    Handshake Reply(Confirmed? confirmed) => new(FromPeer(2, Accepted(from: 2, term: 5, upTo: 0)).Header, IsReply: true)
    {
        Confirmed = confirmed is null ? null : confirmed with { Incarnation = _start },
    };
}
