namespace AkkaRaft.Tests.Node;

public sealed class RecoveryFenceTests(ITestOutputHelper output) : NodeTestKit(output)
{
    const ulong Mark = 0xfeed;

    /// <summary>They would truncate entries that were acknowledged since.</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void A_recovered_node_refuses_and_notifies_the_nodes_that_were_left_behind()
    {
        var settings = Settings(3);
        var node = Start(settings, Recovered());
        var append = FromPeer(2, new AppendEntries(Node(2), new Term(2_000_000_000), 1, EntryId.Zero, [],
            LogIndex.Zero), initialMembers: settings.ToFirstConfiguration().Fingerprint);
        Drain(2);

        EventFilter.Warning(contains: "was recovered or restored").ExpectOne(() =>
        {
            node.Tell(append);
            node.Tell(append);
        });

        TermOf(node).ShouldBe(new Term(4));
        var told = Peers[Address(2)].ExpectMsg<Handshake>();
        (told.IsReply, told.Header.RecoveryEpoch).ShouldBe((true, Mark));
        Peers[Address(2)].HasMessages.ShouldBeFalse("told now and then, not at each message");
    }

    [Fact]
    public void A_node_that_joins_a_recovered_group_is_accepted()
    {
        var node = Start(Settings(3), Recovered());
        Drain(2);

        node.Tell(new Handshake(HeaderOf(2) with { RecoveryEpoch = 0, InitialMembers = 0 }, IsReply: false));

        Peers[Address(2)].ExpectMsg<Handshake>().IsReply.ShouldBeTrue();
        StatusOf(node).Dropped.ShouldBeEmpty("who is told of the recovery gets a greeting too");
    }

    [Fact]
    public void A_node_that_joins_listens_to_a_recovered_group()
    {
        var settings = Settings(3).WithMembers().WithJoin(true);
        var node = StartNode(settings, address: Address(1));
        OpenChildren();
        Recover(settings);
        Group.ExpectMsg<NodeIsReady>();
        var append = FromPeer(2, new AppendEntries(Node(2), new Term(9), 1, EntryId.Zero, [], LogIndex.Zero));

        node.Tell(append with
            { Header = append.Header with { RecoveryEpoch = Mark, Configuration = new LogIndex(1) } });

        TermJournal.ExpectMsg<Write>().Effect.ShouldBe(new PersistTerm(new Term(9), null));
    }

    /// <summary>No configuration in the old part of the log names the recovery.</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void A_node_adopts_the_history_of_a_recovered_group_with_its_first_entry()
    {
        var node = StartJoining(new LogJournalRecovered(Storage, []));
        node.Tell(Feeds(Mark, new AppendEntries(Node(2), new Term(1), 1, EntryId.Zero, [OldEntry], LogIndex.Zero)));

        LogJournal.ExpectMsg<KeepHistory>().History.ShouldBe(Mark);
        ExpectAppend().Entries.ShouldBe([OldEntry]);
        EventFilter.Warning(contains: "different histories").ExpectOne(() => node.Tell(Feeds(0xbeef, Heartbeat)));
        StatusOf(node).Dropped.ShouldHaveSingleItem().Reason.ShouldStartWith("of node 2, ");
    }

    [Fact, Trait("RaftBug", "B71")]
    public void A_node_with_old_entries_of_a_recovered_group_still_belongs_to_it_after_a_restart()
    {
        var node = StartJoining(new LogJournalRecovered(Storage, [OldEntry]) { History = Mark });

        node.Tell(Feeds(Mark, Heartbeat));
        TermJournal.ExpectMsg<Write>().Effect.ShouldBe(new PersistTerm(Heartbeat.Term, null));
        node.Tell(Feeds(0, Heartbeat));
        StatusOf(node).Dropped.ShouldHaveSingleItem().Count.ShouldBe(1);
    }

    /// <summary>The previous release stored no history.</summary>
    [Theory, Trait("RaftBug", "B71"), InlineData(0ul), InlineData(null)]
    public void A_node_with_older_data_ignores_the_recovered_group_and_logs_why(ulong? kept)
    {
        var node = StartJoining(new LogJournalRecovered(Storage, [OldEntry]) { History = kept });

        EventFilter.Warning(contains: "This node must not continue with its data")
            .ExpectOne(() => node.Tell(Feeds(Mark, Heartbeat)));

        StatusOf(node).Dropped.ShouldHaveSingleItem().Reason.ShouldContain("another history");
        TermJournal.HasMessages.ShouldBeFalse();
        var told = Peers[Address(2)].ExpectMsg<Handshake>().Header;
        (told.RecoveryEpoch, told.HasData, told.IsNewcomer).ShouldBe((0ul, true, false));
    }

    [Fact]
    public void A_recovered_node_logs_which_node_has_older_data()
    {
        var node = Start(Settings(3), Recovered());

        EventFilter.Warning(contains: "Node \"2\" must not continue with its data").ExpectOne(() =>
            node.Tell(new Handshake(HeaderOf(2) with { HasData = true }, IsReply: true)));

        StatusOf(node).Dropped.ShouldHaveSingleItem()
            .Reason.ShouldBe("of node 2, whose data is of another history since a recovery");
    }

    /// <summary>It had joined a recovered group, and is now a survivor itself.</summary>
    [Fact]
    public void A_nodes_own_recovery_replaces_the_history_that_it_had_adopted()
    {
        var configuration = new Configuration(
            [new Member(Node(1), Address(1)) { Storage = Storage }], [new Member(Node(2), Address(2))])
        {
            RecoveryEpoch = 0xbeef,
        };
        var first = new EntryId(new LogIndex(1), new Term(1));
        var recovered = new ConfigurationEntry(first, DateTimeOffset.UnixEpoch, configuration);

        StartJoining(new LogJournalRecovered(Storage, [recovered]) { History = Mark });

        LogJournal.ExpectMsg<KeepHistory>().History.ShouldBe(0xbeeful);
    }

    /// <summary>The lost node knows its old storage and has more of the old log.</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void A_node_of_a_recovered_group_does_not_stop_because_a_lost_one_knows_its_name_for_another_storage()
    {
        var node = StartJoining(new LogJournalRecovered(Storage, [OldEntry]) { History = Mark });
        var lost = HeaderOf(2) with
            { ToStorage = Storage, InitialMembers = Settings(3).ToFirstConfiguration().Fingerprint };

        node.Tell(new IdentityRefused(lost, new StorageId("ee"), new LogIndex(45)));

        StatusOf(node).Role.ShouldBe(RaftRole.Follower);
        Group.HasMessages.ShouldBeFalse("it did not fail");
    }

    /// <summary>A crash in between would leave data without a history.</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void A_snapshot_waits_until_its_history_is_durable()
    {
        var node = StartJoining(new LogJournalRecovered(Storage, []));
        var snapshot = new StoredSnapshot(
            new SnapshotMeta(new EntryId(new LogIndex(9), new Term(1)), Configuration.Empty), 3, 0);
        var piece = Feeds(Mark,
            new InstallSnapshot(Node(2), new Term(1), new TransferId(new Term(1), 1), snapshot, 0, new byte[] { 1 }));

        node.Tell(piece);
        Peers[Address(2)].HasMessages.ShouldBeFalse();
        LogJournal.ExpectMsg<KeepHistory>();
        LogJournal.Send(Child("log-journal"), new HistoryKept(Mark));
        node.Tell(piece);

        StatusOf(node).Snapshot.Receiving.ShouldNotBeNull();
    }

    [Fact, Trait("RaftBug", "B71")]
    public void A_leaderless_recovered_node_survives_the_handshake_of_a_lost_one()
    {
        var settings = Settings(3);
        var node = Start(settings, Recovered());
        // no leader was heard for so long that one without a part in it would stop
        for (var i = 0; i < 200; i++) Advance(25);

        node.Tell(new Handshake(HeaderOf(2) with { InitialMembers = settings.ToFirstConfiguration().Fingerprint },
            IsReply: false));

        TermOf(node).ShouldBe(new Term(4));
        LogJournal.HasMessages.ShouldBeFalse("its journals are not closed");
        Group.HasMessages.ShouldBeFalse();
    }

    [Fact]
    public void A_node_that_was_left_behind_stops_when_it_hears_no_leader()
    {
        var settings = Settings(3);
        var node = Start(settings, null);
        // in which an earlier leader would have been heard, elections and all
        for (var i = 0; i < 200; i++) Advance(25);

        node.Tell(new Handshake(HeaderOf(2) with
            { RecoveryEpoch = Mark, InitialMembers = settings.ToFirstConfiguration().Fingerprint }, IsReply: true));

        var why = Group.FishForMessage<NodeFailed>(_ => true).Cause.ShouldBeOfType<RaftNodeException>().Message;
        why.ShouldContain("was recovered without it");
        why.ShouldContain("empty this group's folder, start the node with akka.raft.join = on, and add it again");
    }

    /// <summary>A recovery by mistake must not stop the living majority.</summary>
    [Fact]
    public void A_node_that_follows_a_leader_from_before_the_recovery_continues()
    {
        var settings = Settings(3);
        var initialMembers = settings.ToFirstConfiguration().Fingerprint;
        var node = Start(settings, null);
        node.Tell(FromPeer(3, new AppendEntries(Node(3), new Term(4), 1, EntryId.Zero, [], LogIndex.Zero),
            initialMembers: initialMembers));

        EventFilter.Warning(contains: "was recovered or restored").ExpectOne(() =>
            node.Tell(new Handshake(HeaderOf(2) with { RecoveryEpoch = Mark, InitialMembers = initialMembers },
                IsReply: true)));

        TermOf(node).ShouldBe(new Term(4));
    }

    /// <summary>docs/troubleshooting.md: the handshake arrives just when the live majority has no leader.</summary>
    [Fact]
    public void A_recovery_by_mistake_does_not_stop_a_node_in_the_middle_of_an_ordinary_election()
    {
        var settings = Settings(3);
        var initialMembers = settings.ToFirstConfiguration().Fingerprint;
        var node = StartNode(settings);
        OpenChildren();
        Recover(settings, term: 4);
        Group.ExpectMsg<NodeIsReady>();
        node.Tell(FromPeer(3, new AppendEntries(Node(3), new Term(4), 1, EntryId.Zero, [], LogIndex.Zero),
            initialMembers: initialMembers));
        for (var i = 0; i < 100 && RoleOf(node) == RaftRole.Follower; i++) Advance(25);
        RoleOf(node).ShouldBe(RaftRole.PreCandidate);

        var header = FromPeer(2, new TimeoutNow(Node(2), new Term(1), EntryId.Zero)).Header;
        node.Tell(new Handshake(header with { RecoveryEpoch = 0xfeed, InitialMembers = initialMembers },
            IsReply: false));

        Group.HasMessages.ShouldBeFalse("it did not fail: the next leader is on its way");
    }

    static readonly StorageId Storage = new("00000000000000aa00000000000000bb");

    static readonly LogEntry OldEntry =
        new NoOpEntry(new EntryId(new LogIndex(1), new Term(1)), DateTimeOffset.UnixEpoch);

    static readonly AppendEntries Heartbeat = new(Node(2), new Term(9), 1, EntryId.Zero, [], LogIndex.Zero);

    static PeerMessage Feeds(ulong history, RaftMessage message)
    {
        var sent = FromPeer(2, message);
        return sent with
            { Header = sent.Header with { RecoveryEpoch = history, Configuration = new LogIndex(1), HasData = true } };
    }

    IActorRef StartJoining(LogJournalRecovered log)
    {
        var settings = Settings(3).WithMembers().WithJoin(true);
        var node = StartNode(settings, address: Address(1));
        OpenChildren();
        TermJournal.Send(Child("term-journal"), new TermJournalRecovered(Identity(settings), new Term(1), null));
        LogJournal.Send(Child("log-journal"), log);
        MachineStarts();
        Group.ExpectMsg<NodeIsReady>();
        return node;
    }

    IActorRef Start(RaftSettings settings, ConfigurationEntry? recovered)
    {
        var node = StartNode(settings);
        OpenChildren();
        Recover(settings, term: 4, recovered is null ? [] : [recovered]);
        Group.ExpectMsg<NodeIsReady>();
        return node;
    }

    /// <summary>Not the only voter, so that it does not lead by itself.</summary>
    static ConfigurationEntry Recovered() =>
        new(new EntryId(new LogIndex(1), new Term(4)), DateTimeOffset.UnixEpoch, new Configuration(
        [new Member(Node(1), Address(1)) { Storage = new StorageId("00000000000000aa00000000000000bb") },
            new Member(Node(2), Address(2))]) { RecoveryEpoch = Mark });

    static PeerHeader HeaderOf(int peer) =>
        FromPeer(peer, new TimeoutNow(Node(peer), new Term(1), EntryId.Zero)).Header;

    Term TermOf(IActorRef node) => StatusOf(node).Term;

    RaftStatus StatusOf(IActorRef node)
    {
        Client.Send(node, new StatusRequest(Cluster, GroupName));
        return Client.ExpectMsg<StatusReply>().Status;
    }

    RaftRole RoleOf(IActorRef node)
    {
        Client.Send(node, new StatusRequest(Cluster, GroupName));
        return Client.ExpectMsg<StatusReply>().Status.Role;
    }

    void Drain(int peer)
    {
        while (Peers[Address(peer)].HasMessages) Peers[Address(peer)].ReceiveOne();
    }
}
