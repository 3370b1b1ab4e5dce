namespace AkkaRaft.Tests.Node;

/// <summary>Thesis 3.10.</summary>
public sealed class NodeTransferTests(ITestOutputHelper output) : NodeTestKit(output)
{
    [Fact]
    [Trait("RaftBug", "B81")]
    public void Requests_during_a_transfer_are_redirected_to_the_new_leader()
    {
        var node = StartCommittedLeader();
        Client.Send(node, new TransferRequest(Cluster, GroupName, 7, Node(2)));
        ExpectCall(2);

        Client.Send(node, Proposals((1, "a")));
        Client.Send(node, new QueryBatch(Cluster, GroupName, [new ClientRequest(2, TextCodec.Of("how"))]));
        Client.HasMessages.ShouldBeFalse("they wait");
        LogJournal.HasMessages.ShouldBeFalse("and nothing is appended");
        TakeOver(node, 2);
        Client.ExpectMsg<TransferReply>()
            .ShouldBe(new TransferReply(Node(1), LeaderHint.Nobody(new Term(5)), 7, TransferOutcome.Transferred, ""));
        Client.Send(node, Proposals((3, "b")));
        Client.HasMessages.ShouldBeFalse("nobody knows yet who leads");
        TermJournal.Send(Child("term-journal"), new Written(new TermPersisted(new Term(6), Node(2))));
        node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(6), 1, First, [], First.Index)));

        var replies = Client.ExpectMsg<ClientReplyBatch>();
        replies.Leader.ShouldBe(new LeaderHint(new Term(6), Node(2), Address(2)));
        replies.Replies.Select(reply => (reply.RequestId, reply.Outcome)).ShouldBe(
            [(1, ClientOutcome.NotLeader), (3, ClientOutcome.NotLeader), (2, ClientOutcome.NotLeader)],
                ignoreOrder: true);
        LogJournal.HasMessages.ShouldBeFalse();
    }

    [Fact]
    [Trait("RaftBug", "B82")]
    public void Held_requests_resume_after_a_failed_transfer()
    {
        var node = StartCommittedLeader();
        Client.Send(node, new TransferRequest(Cluster, GroupName, 7, Node(2)));
        Client.Send(node, Proposals((1, "a")));

        for (var passed = 0; passed <= 1200; passed += 25)
        {
            Advance(25);
            node.Tell(FromPeer(3,
                AppendEntriesReply.Accepted(Node(3), new Term(5), 0, new LogIndex(1), new LogIndex(1))));
        }

        var reply = Client.ExpectMsg<TransferReply>();
        reply.Outcome.ShouldBe(TransferOutcome.TimedOut);
        reply.Leader.Leader.ShouldBe(Node(1));
        ExpectAppend().Entries.ShouldHaveSingleItem().ShouldBeOfType<CommandEntry>();
    }

    [Fact]
    public void A_stopping_leader_transfers_first()
    {
        var node = StartCommittedLeader();

        node.Tell(StopNode.Instance);
        ExpectCall(2);
        Group.HasMessages.ShouldBeFalse();
        TakeOver(node, 2);
        Group.HasMessages.ShouldBeFalse("the next leader is not known yet");
        TermJournal.Send(Child("term-journal"), new Written(new TermPersisted(new Term(6), Node(2))));
        node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(6), 1, First, [], First.Index)));

        Group.ExpectMsg<Ended>().Thrown.ShouldBeNull();
    }

    [Fact]
    public void A_leader_that_nobody_replaces_stops_all_the_same()
    {
        var node = StartCommittedLeader();

        node.Tell(StopNode.Instance);
        Client.Send(node, Proposals((1, "a")));
        for (var passed = 0; passed <= 2400; passed += 25)
        {
            Advance(25);
            if (Group.HasMessages) break;
            node.Tell(FromPeer(3,
                AppendEntriesReply.Accepted(Node(3), new Term(5), 0, new LogIndex(1), new LogIndex(1))));
        }

        Group.ExpectMsg<Ended>().Thrown.ShouldBeNull();
        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem()
            .Outcome.ShouldBe(ClientOutcome.NotLeader, "it was never appended");
    }

    [Fact]
    public void A_node_stops_at_once_if_a_transfer_is_needless()
    {
        var node = StartLeader(Settings(1));
        CommitNoOp();

        node.Tell(StopNode.Instance);

        Group.ExpectMsg<Ended>().Thrown.ShouldBeNull();
    }

    /// <summary>In the first phase of CoordinatedShutdown.</summary>
    [Fact]
    public void A_transfer_before_shutdown_completes_when_the_next_leader_is_known()
    {
        var node = StartCommittedLeader();
        var done = new TaskCompletionSource();
        node.Tell(new TransferBeforeStop(done));
        ExpectCall(2);
        TakeOver(node, 2);
        done.Task.IsCompleted.ShouldBeFalse();
        TermJournal.Send(Child("term-journal"), new Written(new TermPersisted(new Term(6), Node(2))));
        node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(6), 1, First, [], First.Index)));

        done.Task.IsCompleted.ShouldBeTrue();
        Group.HasMessages.ShouldBeFalse("it was not told to stop");
        var follower = new TaskCompletionSource();
        node.Tell(new TransferBeforeStop(follower));
        follower.Task.IsCompleted.ShouldBeTrue("a follower has nothing to hand over");
    }

    [Fact]
    public void A_node_that_does_not_lead_says_so()
    {
        var settings = Settings(3);
        var node = StartNode(settings);
        OpenChildren();
        Client.Send(node, new TransferRequest(Cluster, GroupName, 1, null));
        Client.ExpectMsg<TransferReply>().Outcome.ShouldBe(TransferOutcome.NotLeader);
        Recover(settings, term: 4);
        Group.ExpectMsg<NodeIsReady>();

        Client.Send(node, new TransferRequest(Cluster, GroupName, 2, null));

        Client.ExpectMsg<TransferReply>().Outcome.ShouldBe(TransferOutcome.NotLeader);
    }

    [Fact]
    [Trait("RaftBug", "B91")]
    public void A_leader_that_was_paused_does_not_claim_to_lead()
    {
        var node = StartCommittedLeader();
        Client.Send(node, new WhoLeadsRequest(Cluster, GroupName));
        Client.ExpectMsg<LeaderReply>().Leader.Leader.ShouldBe(Node(1));

        // No tick comes before the client's question.
        StandsStill(1300);
        Client.Send(node, new WhoLeadsRequest(Cluster, GroupName));

        Client.ExpectMsg<LeaderReply>().Leader.Leader.ShouldBeNull();
    }

    /// <summary>The time until half of the queue is done.</summary>
    [Fact]
    public void An_overloaded_leader_says_when_to_try_again()
    {
        var node = StartLeader(Settings(1).WithMaxPendingProposals(4));
        CommitNoOp();
        for (var round = 0; round < 3; round++)
        {
            for (var id = 1; id <= 4; id++) Client.Send(node, Proposals((id, "a")));
            var writes = Enumerable.Range(0, 4).Select(_ => ExpectAppend()).ToList();
            foreach (var write in writes) LogJournal.Send(Child("log-journal"),
                new Written(new EntriesPersisted(write.WriteId, write.Entries[^1].Id)));
            Client.Send(node, Proposals((5, "too many")));
            var refused = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
            refused.Outcome.ShouldBe(ClientOutcome.Overloaded);
            if (round == 0) refused.RetryAfter.ShouldBeNull("nothing is known of its pace yet");
            if (round == 2) refused.RetryAfter.ShouldNotBeNull().TotalMilliseconds.ShouldBeInRange(100, 400);

            for (var i = 0; i < 4; i++) Machine.ExpectMsg<ApplyEntries>();
            Advance(400);
            foreach (var entry in writes.Select(write => write.Entries[0].Id))
                Machine.Send(Child("machine"), new EntriesApplied(entry.Index, [new EntryResult(entry, null, null)]));
            for (var i = 0; i < 4; i++) Client.ExpectMsg<ClientReplyBatch>();
        }
    }

    /// <summary>Node 2 has the whole log and is the fastest.</summary>
    IActorRef StartCommittedLeader()
    {
        var node = StartLeader(Settings(3));
        var noop = ExpectAppend();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, noop.Entries[^1].Id)));
        node.Tell(FromPeer(2, AppendEntriesReply.Accepted(Node(2), new Term(5), 0, First.Index, First.Index)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.Send(Child("machine"), new EntriesApplied(First.Index, []));
        foreach (var probe in Peers.Values)
        {
            while (probe.HasMessages) probe.ReceiveOne();
        }

        return node;
    }

    /// <summary>The no-op and the storages of known members.</summary>
    static readonly EntryId First = new(new LogIndex(2), new Term(5));

    void ExpectCall(int peer) =>
        Peers[Address(peer)].FishForMessage(message =>
            message is PeerMessage { Message: TimeoutNow { Term.Value: 5 } call } && call.Last == First);

    static void TakeOver(IActorRef node, int peer) => node.Tell(FromPeer(peer,
        new VoteRequest(Node(peer), new Term(6), ElectionKind.Vote, 1, First) { IsTransfer = true }));
}
