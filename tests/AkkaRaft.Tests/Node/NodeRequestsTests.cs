using AkkaRaft.Metrics;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Node;

public sealed class NodeRequestsTests(ITestOutputHelper output) : NodeTestKit(output)
{
    [Fact]
    public void A_write_goes_from_client_to_journal_to_machine_and_back()
    {
        var node = StartLeader(Settings(1));
        CommitNoOp();
        Client.Send(node, Proposals((17, "a")));
        var write = ExpectAppend();
        var entry = write.Entries.ShouldHaveSingleItem().ShouldBeOfType<CommandEntry>();
        Machine.HasMessages.ShouldBeFalse();   // nothing is committed before the journal says so

        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(write.WriteId, entry.Id)));
        (Machine.ExpectMsg<ApplyEntries>().Entries.ShouldHaveSingleItem() with { Timed = null })
            .ShouldBe(new CommittedEntry(entry, WantsResult: true) { Decoded = "a" });
        Client.HasMessages.ShouldBeFalse();
        Machine.Send(Child("machine"),
            new EntriesApplied(entry.Index, [new EntryResult(entry.Id, TextCodec.Of("done"), null)]));

        var reply = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
        reply.ShouldBe(new ClientReply(17, ClientOutcome.Ok, entry.Index, TextCodec.Of("done"), null));
    }

    /// <summary>The entries before it may have a format in which no group runs any more.</summary>
    [Fact]
    public void A_write_waits_until_the_leaders_first_entry_is_applied()
    {
        var node = StartLeader(Settings(1));
        var noop = ExpectAppend();
        Client.Send(node, Proposals((17, "a")));
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, noop.Entries[^1].Id)));
        Machine.ExpectMsg<ApplyEntries>();
        LogJournal.HasMessages.ShouldBeFalse();

        Machine.Send(Child("machine"), new EntriesApplied(noop.Entries[^1].Index, []));

        ExpectAppend().Entries.ShouldHaveSingleItem().Moment.Format.ShouldBe(Formats.Oldest);
    }

    /// <summary>A client in the node's own process retries with the same payload instance.</summary>
    [Fact]
    public void Each_copy_of_a_command_is_decoded_to_an_object_of_its_own()
    {
        var node = StartLeader(Settings(1));
        CommitNoOp();
        var request = Proposals((1, "again")).Requests[0];

        Client.Send(node, new ProposeBatch(Cluster, GroupName, [request, request]));
        var write = ExpectAppend();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(write.WriteId, write.Entries[^1].Id)));

        var copies = Machine.ExpectMsg<ApplyEntries>().Entries.Where(entry => entry.WantsResult).ToList();
        copies.Select(copy => copy.Decoded).ShouldBe(["again", "again"]);
        copies[0].Decoded.ShouldNotBeSameAs(copies[1].Decoded);
    }

    [Fact]
    public async Task Proposals_that_wait_in_the_mailbox_become_one_batch()
    {
        // The node is blocked in a send to a peer while the proposals arrive.
        using var blocked = new ManualResetEventSlim();
        using var release = new ManualResetEventSlim();
        var armed = false;
        var node = StartLeader(Settings(3), address => new Gate(Peers[address].Ref, () =>
        {
            if (!Volatile.Read(ref armed)) return;
            Volatile.Write(ref armed, false);
            blocked.Set();
            release.Wait(TimeSpan.FromSeconds(10)).ShouldBeTrue();
        }));
        CommitNoOpWithPeer(node);
        Volatile.Write(ref armed, true);
        var first = Task.Run(() => Client.Send(node, Proposals((1, "a"))));
        blocked.Wait(TimeSpan.FromSeconds(10)).ShouldBeTrue();
        ExpectAppend().Entries.Count.ShouldBe(1);

        for (var i = 2; i <= 11; i++) Client.Send(node, Proposals((i, $"b{i}"), (100 + i, $"c{i}")));
        release.Set();
        await first;

        ExpectAppend().Entries.Count.ShouldBe(20);
    }

    [Fact]
    public void A_command_that_cannot_be_read_or_has_no_handler_or_is_too_large_is_refused_before_it_is_appended()
    {
        var node = StartLeader(Settings(1));
        ExpectAppend();

        Client.Send(node, Proposals((1, "unreadable"), (2, new string('x', 70_000))));

        var replies = Client.ExpectMsg<ClientReplyBatch>().Replies;
        replies.ShouldAllBe(reply => reply.Outcome == ClientOutcome.Rejected);
        replies[0].Error.ShouldNotBeNull().ShouldContain("cannot be read");
        replies[1].Error.ShouldNotBeNull().ShouldContain("max-command-size");
        LogJournal.HasMessages.ShouldBeFalse();
    }

    /// <summary>It would answer another question.</summary>
    [Fact]
    public void A_query_of_a_newer_client_is_refused_if_this_node_would_leave_something_out()
    {
        var node = StartLeader(Settings(1));
        var query = TextCodec.Of("newer");

        Client.Send(node, new QueryBatch(Cluster, GroupName, [new ClientRequest(5, query)]));

        var reply = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
        reply.Outcome.ShouldBe(ClientOutcome.NotAgreed);
        reply.Error.ShouldNotBeNull().ShouldContain(
            "\"AlsoSold\" of Shop.Find, Shop has a value that node 1 would drop");
    }

    [Fact]
    public void A_result_that_exceeds_the_limit_is_reported_instead_of_lost()
    {
        var node = StartLeader(Settings(1));
        var noop = CommitNoOp();
        Client.Send(node, Proposals((1, "a")));
        var write = ExpectAppend();
        var entry = write.Entries[0].Id;
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(write.WriteId, entry)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.Send(Child("machine"),
            new EntriesApplied(entry.Index, [new EntryResult(entry, TextCodec.Of(new string('x', 3 << 20)), null)]));

        var reply = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
        reply.Outcome.ShouldBe(ClientOutcome.ResultUnavailable);
        reply.Index.ShouldBe(entry.Index);
        noop.Entries.Count.ShouldBe(2, "the no-op, and the storage of the only member");
    }

    [Fact]
    [Trait("RaftBug", "B75")]
    [Trait("RaftBug", "B77")]
    public void A_query_runs_once_the_no_op_is_committed_and_applied()
    {
        var node = StartLeader(Settings(1));
        var noop = ExpectAppend();
        Client.Send(node, new QueryBatch(Cluster, GroupName, [new ClientRequest(5, TextCodec.Of("how"))]));
        Machine.HasMessages.ShouldBeFalse();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, noop.Entries[^1].Id)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.HasMessages.ShouldBeFalse();

        Machine.Send(Child("machine"), new EntriesApplied(noop.Entries[^1].Index, []));
        var run = Machine.ExpectMsg<RunQueries>().Queries.Single();
        Machine.Send(Child("machine"),
            new QueriesAnswered([new QueryAnswered(run.ReadId, noop.Entries[^1].Index, TextCodec.Of("well"), null)]));

        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem()
            .ShouldBe(new ClientReply(5, ClientOutcome.Ok, noop.Entries[^1].Index, TextCodec.Of("well"), null));
    }

    /// <summary>This saves messages to the state machine and over the network.</summary>
    [Fact]
    public void Queries_that_one_round_confirms_run_together_and_are_answered_together()
    {
        var node = StartLeader(Settings(1));
        var noop = CommitNoOp().Entries[^1].Index;
        Client.Send(node, new QueryBatch(Cluster, GroupName,
            [new ClientRequest(5, TextCodec.Of("how")), new ClientRequest(6, TextCodec.Of("who"))]));

        var queries = Machine.ExpectMsg<RunQueries>().Queries;
        queries.Select(query => query.Query).ShouldBe(["how", "who"]);
        Machine.Send(Child("machine"), new QueriesAnswered([
            new QueryAnswered(queries[0].ReadId, noop, TextCodec.Of("well"), null),
                new QueryAnswered(queries[1].ReadId, noop, null, "nobody")]));

        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldBe([
            new ClientReply(5, ClientOutcome.Ok, noop, TextCodec.Of("well"), null),
                new ClientReply(6, ClientOutcome.QueryFailed, LogIndex.Zero, null, "nobody")]);
    }

    /// <summary>A client must not see a later state under an earlier index.</summary>
    [Fact]
    public void A_query_is_answered_with_the_index_of_the_state_that_answered_it()
    {
        var node = StartLeader(Settings(1));
        var noop = CommitNoOp();
        Client.Send(node, new QueryBatch(Cluster, GroupName, [new ClientRequest(5, TextCodec.Of("how"))]));
        var run = Machine.ExpectMsg<RunQueries>().Queries.Single();
        var later = noop.Entries[^1].Index.Next;

        Machine.Send(Child("machine"),
            new QueriesAnswered([new QueryAnswered(run.ReadId, later, TextCodec.Of("well"), null)]));

        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem().Index.ShouldBe(later);
    }

    [Fact]
    [Trait("RaftBug", "B50")]
    public void A_deposed_leader_ends_writes_as_unknown_and_redirects_reads()
    {
        var node = StartLeader(Settings(3));
        CommitNoOpWithPeer(node);
        Client.Send(node, Proposals((1, "a")));
        Client.Send(node, new QueryBatch(Cluster, GroupName, [new ClientRequest(2, TextCodec.Of("how"))]));

        node.Tell(FromPeer(2, AppendEntriesReply.StaleTerm(Node(2), new Term(9))));

        var replies = Client.ExpectMsg<ClientReplyBatch>().Replies;
        replies.Single(reply => reply.RequestId == 1).Outcome.ShouldBe(ClientOutcome.Unknown);
        replies.Single(reply => reply.RequestId == 2).Outcome.ShouldBe(ClientOutcome.NotLeader);
    }

    [Fact]
    [Trait("RaftBug", "B92")]
    public void A_peer_is_answered_where_it_was_heard_last()
    {
        var node = StartNode(Settings(3));
        OpenChildren();
        Recover(Settings(3), term: 4);
        foreach (var peer in Peers.Values) peer.ExpectMsg<Handshake>();
        var heartbeat = FromPeer(2, new AppendEntries(Node(2), new Term(4), 1, EntryId.Zero, [], LogIndex.Zero));

        node.Tell(heartbeat);
        Peers[Address(2)].ExpectMsg<PeerMessage>().Header.To.ShouldBe(Node(2));
        node.Tell(heartbeat with { Header = heartbeat.Header with { FromAddress = Address(3) } });   // it has moved

        Peers[Address(3)].ExpectMsg<PeerMessage>().Header.To.ShouldBe(Node(2));
    }

    /// <summary>Thesis 4.1.</summary>
    [Fact]
    [Trait("RaftBug", "B22")]
    [Trait("RaftBug", "B23")]
    public void A_node_outside_the_configuration_is_answered()
    {
        var stranger = CreateTestProbe("stranger");
        var node = StartNode(Settings(3), address => address == Address(4) ? stranger.Ref : Peers[address].Ref);
        OpenChildren();
        Recover(Settings(3), term: 4);
        Advance(600);   // any lease from before the restart has expired

        node.Tell(FromPeer(4, new VoteRequest(Node(4), new Term(4), ElectionKind.PreVote, 1, EntryId.Zero)));

        stranger.ExpectMsg<PeerMessage>().Message.ShouldBeOfType<VoteReply>().Granted.ShouldBeTrue();
    }

    [Fact]
    [Trait("RaftBug", "B74")]
    public void Messages_of_another_cluster_are_dropped_and_logged_once()
    {
        var node = StartNode(Settings(3));
        OpenChildren();
        Recover(Settings(3), term: 4);
        Group.ExpectMsg<NodeIsReady>();
        foreach (var peer in Peers.Values) peer.ExpectMsg<Handshake>();

        EventFilter.Warning(contains: "of cluster \"other\"").ExpectOne(() =>
        {
            for (var i = 0; i < 3; i++)
                node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(9), 1, EntryId.Zero, [], LogIndex.Zero),
                    cluster: "other"));
        });

        Client.Send(node, new StatusRequest(Cluster, GroupName));
        Client.ExpectMsg<StatusReply>().Status.Term.ShouldBe(new Term(4));
        Peers[Address(2)].HasMessages.ShouldBeFalse();
    }

    /// <summary>Each cluster may have acknowledged entries that the other never had.</summary>
    [Fact]
    public void Nodes_that_were_started_with_different_lists_of_members_do_not_mix()
    {
        var settings = Settings(3);
        var node = StartNode(settings);
        OpenChildren();
        Recover(settings, term: 4);
        Group.ExpectMsg<NodeIsReady>();
        var ours = Peers[Address(2)].ExpectMsg<Handshake>().Header.InitialMembers;
        ours.ShouldBe(settings.ToFirstConfiguration().Fingerprint);
        Settings(1).ToFirstConfiguration().Fingerprint.ShouldNotBe(ours);
        var append = new AppendEntries(Node(2), new Term(9), 1, EntryId.Zero, [], LogIndex.Zero);

        EventFilter.Warning(contains: "bootstrapped with a different list of members")
            .ExpectOne(() => node.Tell(FromPeer(2, append, initialMembers: ours + 1)));
        Client.Send(node, new StatusRequest(Cluster, GroupName));
        Client.ExpectMsg<StatusReply>().Status.Term.ShouldBe(new Term(4));

        node.Tell(FromPeer(2, append, initialMembers: ours));
        TermJournal.ExpectMsg<Write>().Effect.ShouldBe(new PersistTerm(new Term(9), null));
    }

    [Fact]
    public void Unreadable_messages_are_logged_once_per_kind()
    {
        var node = StartNode(Settings(3));
        OpenChildren();
        Recover(Settings(3), term: 4);
        Group.ExpectMsg<NodeIsReady>();

        EventFilter.Warning(contains: "could not be read").ExpectOne(() =>
        {
            for (var i = 0; i < 3; i++) node.Tell(new UnreadableMessage("AE", "truncated"));
        });
    }

    [Fact]
    public void A_silent_peer_is_logged_as_lost_and_found_with_likely_causes_after_ten_seconds()
    {
        var settings = Settings(3);
        var node = StartLeader(settings);
        var log = ExpectAppend();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(log.WriteId, log.Entries[^1].Id)));
        void PeerAnswers(int id) =>
            node.Tell(FromPeer(id,
                AppendEntriesReply.Accepted(Node(id), new Term(5), 0, LogIndex.Zero, LogIndex.Zero)));
        PeerAnswers(2);
        PeerAnswers(3);

        EventFilter.Info(contains: "peer 3 lost").ExpectOne(() =>
        {
            for (var i = 0; i < 60; i++)
            {
                Advance(25);
                PeerAnswers(2);
            }
        });
        EventFilter.Warning(contains: "cannot reach node 3 at 127.0.0.1:4003").ExpectOne(() =>
        {
            for (var i = 0; i < 400; i++)
            {
                Advance(25);
                PeerAnswers(2);
            }
        });
        EventFilter.Info(contains: "peer 3 found").ExpectOne(() => PeerAnswers(3));
        log.Entries.Count.ShouldBe(2, "the no-op, and the storages of the members: nothing has changed since");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("RaftBug", "B74")]
    public void A_client_of_another_cluster_learns_nothing_of_this_one(bool leads)
    {
        var other = new ClusterId("other");
        var node = leads ? StartLeader(Settings(1)) : StartNode(Settings(3));
        if (!leads)
        {
            OpenChildren();
            Recover(Settings(3), term: 4);
            Group.ExpectMsg<NodeIsReady>();
        }

        Client.Send(node, new WhoLeadsRequest(other, GroupName));
        Client.Send(node, new StatusRequest(other, GroupName));
        Client.Send(node, new ProposeBatch(other, GroupName, [new ClientRequest(1, TextCodec.Of("a"))]));
        Client.Send(node, new QueryBatch(other, GroupName, [new ClientRequest(2, TextCodec.Of("how"))]));

        var stranger = Client.ExpectMsg<LeaderReply>();
        (stranger.IsOtherCluster, stranger.Leader, stranger.Members.Count).ShouldBe((true, LeaderHint.Nobody(), 0));
        for (var id = 1; id <= 2; id++)
        {
            // A leader hint with this cluster's term would hide the client's true leader.
            var refused = Client.ExpectMsg<ClientReplyBatch>();
            refused.Leader.ShouldBe(new LeaderHint(Term.Zero, null, null));
            refused.Replies.ShouldHaveSingleItem().Outcome.ShouldBe(ClientOutcome.Rejected);
            refused.Replies[0].Error.ShouldNotBeNull().ShouldContain("cluster \"other\"");
        }

        Client.HasMessages.ShouldBeFalse();
    }

    [Fact]
    public void An_error_text_that_exceeds_a_frame_is_truncated()
    {
        var node = StartLeader(Settings(1));
        CommitNoOp();
        Client.Send(node, new QueryBatch(Cluster, GroupName, [new ClientRequest(5, TextCodec.Of("how"))]));

        Machine.Send(Child("machine"), new QueriesAnswered([new QueryAnswered(Machine.ExpectMsg<RunQueries>()
            .Queries.Single().ReadId, LogIndex.Zero, null, new string('\u00e9', 500_000))]));

        BytesOf(Client.ExpectMsg<ClientReplyBatch>()).ShouldBeLessThan(96 * 1024);
    }

    [Fact]
    public void The_refusals_of_a_large_batch_fit_into_a_frame()
    {
        var group = Sys.ActorOf(
            StoppedNode.Props(Settings(1), new InvalidOperationException(new string('x', 600)), new NodeActivity()));

        Client.Send(group, Proposals([.. Enumerable.Range(0, 1000).Select(i => ((long)i, "a"))]));

        var refused = Client.ExpectMsg<ClientReplyBatch>();
        refused.Replies.Count.ShouldBe(1000);
        refused.Replies[0].Error.ShouldNotBeNull().ShouldContain("xxx");
        BytesOf(refused).ShouldBeLessThan(96 * 1024);
    }

    [Fact]
    public void A_stopped_node_answers_a_status_request_at_once()
    {
        var group = Sys.ActorOf(StoppedNode.Props(Settings(1), null, new NodeActivity()));

        Client.Send(group, new StatusRequest(Cluster, GroupName));

        Client.ExpectMsg<StatusReply>().Status.Role.ShouldBe(RaftRole.Stopping);
    }

    [Fact]
    public void Queries_that_wait_for_a_slow_machine_are_bounded()
    {
        var node = StartLeader(Settings(1).WithMaxPendingReads(3));
        CommitNoOp();

        for (var id = 1; id <= 4; id++) Client.Send(node,
            new QueryBatch(Cluster, GroupName, [new ClientRequest(id, TextCodec.Of("how"))]));

        Machine.ExpectMsg<RunQueries>();
        var refused = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
        refused.RequestId.ShouldBe(4);
        refused.Outcome.ShouldBe(ClientOutcome.Overloaded);
        refused.Error.ShouldNotBeNull().ShouldContain("as max-pending-reads allows");
    }

    [Fact]
    public void Commands_that_wait_for_a_slow_machine_are_bounded()
    {
        var node = StartLeader(Settings(1).WithMaxPendingProposals(3));
        CommitNoOp();
        for (var id = 1; id <= 3; id++)
        {
            Client.Send(node, Proposals((id, "a")));
            var write = ExpectAppend();
            LogJournal.Send(Child("log-journal"),
                new Written(new EntriesPersisted(write.WriteId, write.Entries[^1].Id)));
        }

        Client.Send(node, Proposals((4, "a")));   // all are committed, none is applied

        var refused = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
        refused.RequestId.ShouldBe(4);
        refused.Outcome.ShouldBe(ClientOutcome.Overloaded);
        refused.Error.ShouldNotBeNull().ShouldContain("as max-pending-proposals allows");
    }

    [Fact]
    public void A_malformed_peer_address_neither_throws_nor_breaks_remoting()
    {
        using var sender = InMemorySystem(port: 1);
        using var peer = InMemorySystem(port: 2);
        string[] malformed = ["a:b:80", "%%:80", "[::1:80", "host:0", "a\\b:80", "[]:80", "..:80", "<>\"{}|^`:80"];

        foreach (var address in malformed)
            Should.NotThrow(() => Send(address, new WhoLeadsRequest(Cluster, GroupName), ActorRefs.NoSender), address);

        var answers = CreateTestProbe(sender);
        Send("localhost:2", new Identify("after"), answers);
        answers.ExpectMsg<ActorIdentity>(TimeSpan.FromSeconds(20)).MessageId.ShouldBe("after");

        void Send(string address, object message, IActorRef? from) =>
            NodePath.Resolve((ExtendedActorSystem)sender, address, GroupName).Tell(message, from);

        // Akka's test transport opens no socket, so the malformed names are never looked up.
        static ActorSystem InMemorySystem(int port) => ActorSystem.Create("other", $$"""
            akka.stdout-loglevel = OFF
            akka.actor.provider = remote
            akka.remote.enabled-transports = ["akka.remote.test"]
            akka.remote.test {
                transport-class = "Akka.Remote.Transport.TestTransport, Akka.Remote"
                applied-adapters = []
                registry-key = malformed-addresses
                scheme-identifier = test
                local-address = "test://other@localhost:{{port}}"
                maximum-payload-bytes = 128000b
            }
            """);
    }

    [Fact]
    [Trait("RaftBug", "B50")]
    public void A_node_that_throws_answers_its_pending_requests()
    {
        var node = StartLeader(Settings(1));
        CommitNoOp();
        Client.Send(node, Proposals((1, "a")));
        ExpectAppend();

        // a second leader of this term
        node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(5), 1, EntryId.Zero, [], LogIndex.Zero)));

        Group.ExpectMsg<Ended>().Thrown.ShouldBeOfType<RaftInvariantException>();
        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem().Outcome.ShouldBe(ClientOutcome.Unknown);
    }

    int BytesOf(ClientReplyBatch batch) =>
        new AkkaRaft.Serialization.RaftWireSerializer((ExtendedActorSystem)Sys).ToBinary(batch).Length;

    sealed class Gate(IActorRef peer, Action onTell) : ICanTell
    {
        public void Tell(object message, IActorRef sender)
        {
            onTell();
            peer.Tell(message, sender);
        }
    }
}
