using AkkaRaft.Tests.Journals;
using AkkaRaft.Tests.Storage;
using StorageFailed = AkkaRaft.Storage.StorageFailed;

namespace AkkaRaft.Tests.Node;

public sealed class JournalFailureTests(ITestOutputHelper output) : NodeTestKit(output)
{
    static readonly EntryId s_last = new(new LogIndex(2), new Term(5));

    [Fact]
    public void A_leader_whose_journal_fails_lets_another_node_lead_first()
    {
        var node = StartCommittedLeader();

        Fails("log-journal", LogJournal, JournalKind.Log);

        Peers[Address(2)].FishForMessage(message =>
            message is PeerMessage { Message: TimeoutNow call } && call.Last == s_last);
        StatusOf(node).Role.ShouldBe(RaftRole.Leader);
        var asks = new VoteRequest(Node(2), new Term(6), ElectionKind.Vote, 1, s_last) { IsTransfer = true };
        node.Tell(FromPeer(2, asks));
        TermJournal.ExpectMsg<Write>();
        TermJournal.Send(Child("term-journal"), new Written(new TermPersisted(new Term(6), Node(2))));
        TermJournal.HasMessages.ShouldBeFalse("the next leader is not known yet");
        node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(6), 1, s_last, [], s_last.Index)));

        TermJournal.ExpectMsg<FinishJournal>();
        StatusOf(node).Role.ShouldBe(RaftRole.Recovering);
    }

    /// <summary>All nodes may share the failed server.</summary>
    [Fact]
    public void A_leader_whose_journal_fails_leaves_when_nobody_can_take_over()
    {
        var node = StartCommittedLeader();
        Client.Send(node, Proposals((1, "a")));
        ExpectAppend();

        Fails("log-journal", LogJournal, JournalKind.Log);
        Fails("term-journal", TermJournal, JournalKind.Term);
        for (var passed = 0; passed <= 1200; passed += 25) Advance(25);

        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem().Outcome.ShouldBe(ClientOutcome.Unknown);
        StatusOf(node).Role.ShouldBe(RaftRole.Recovering);
    }

    [Fact]
    public void A_node_keeps_retrying_and_its_status_names_the_failure()
    {
        var settings = Settings(3).WithJournalMaxRestarts(int.MaxValue);
        var node = StartNode(settings);
        for (var failure = 1; failure <= 40; failure++)
        {
            OpenChildren();
            Machine.ExpectMsg<StartMachine>();
            Fails("term-journal", TermJournal, JournalKind.Term);
            TermJournal.ExpectMsg<FinishJournal>();
            LogJournal.ExpectMsg<FinishJournal>();

            var journal = StatusOf(node).Journal;
            journal.Failures.ShouldBe(failure);
            journal.Trouble.ShouldNotBeNull().ShouldContain("disk full");
            journal.RetryIn.ShouldNotBeNull()
                .ShouldBeInRange(TimeSpan.FromMilliseconds(1), settings.JournalRestartBackoffMax);
            Advance(1000);
        }

        StatusOf(node).Journal.FailingFor.ShouldBe(TimeSpan.FromSeconds(40));
        OpenChildren();
        Recover(settings, term: 5);
        Group.ExpectMsg<NodeIsReady>();
        StatusOf(node).Journal.Trouble.ShouldNotBeNull("they have not worked for long enough");
        EventFilter.Info(contains: "its journals work again; they had failed for 40.0 s").ExpectOne(() =>
        {
            for (var passed = 0; passed <= 1000; passed += 25) Advance(25);
        });
        StatusOf(node).Journal.Trouble.ShouldBeNull();
    }

    [Fact]
    public void A_permanent_failure_stops_the_node_at_once_with_a_remedy()
    {
        StartNode(Settings(1).WithJournalMaxRestarts(int.MaxValue));
        OpenChildren();

        var refused = new ServerError("42501", "permission denied for table journal");
        LogJournal.Send(Child("log-journal"), new StorageFailed(JournalKind.Log, "the replay", refused));

        var told = Group.ExpectMsg<NodeFailed>().Cause.Message;
        told.ShouldContain("permission denied for table journal");
        told.ShouldContain("It needs SELECT, INSERT, UPDATE and DELETE");
        Group.ExpectMsg<Ended>();
    }

    void Fails(string child, Akka.TestKit.TestProbe probe, JournalKind kind) =>
        probe.Send(Child(child), new StorageFailed(kind, "a write", new IOException("disk full")));

    RaftStatus StatusOf(IActorRef node)
    {
        Client.Send(node, new StatusRequest(Cluster, GroupName));
        return Client.ExpectMsg<StatusReply>().Status;
    }

    IActorRef StartCommittedLeader()
    {
        var node = StartLeader(Settings(3));
        var noop = ExpectAppend();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, noop.Entries[^1].Id)));
        node.Tell(FromPeer(2, AppendEntriesReply.Accepted(Node(2), new Term(5), 0, s_last.Index, s_last.Index)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.Send(Child("machine"), new EntriesApplied(s_last.Index, []));
        return node;
    }
}
