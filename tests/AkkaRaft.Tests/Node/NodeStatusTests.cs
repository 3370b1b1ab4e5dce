using AkkaRaft.Events;
using LeaderChanged = AkkaRaft.Events.LeaderChanged;
using RoleChanged = AkkaRaft.Events.RoleChanged;

namespace AkkaRaft.Tests.Node;

public sealed class NodeStatusTests : NodeTestKit
{
    readonly TestProbe _events;

    public NodeStatusTests(ITestOutputHelper output) : base(output)
    {
        _events = CreateTestProbe("events");
        Sys.EventStream.Subscribe(_events, typeof(RaftEvent));
    }

    [Fact]
    public void Status_has_what_only_the_shell_knows()
    {
        var settings = Settings(3);
        var node = StartLeader(settings);
        var noop = ExpectAppend();
        Advance(40);
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, noop.Entries[^1].Id)));
        node.Tell(FromPeer(2, AppendEntriesReply.Accepted(Node(2), new Term(5), 0, new LogIndex(1), new LogIndex(1))));
        node.Tell(FromPeer(3, AppendEntriesReply.StaleTerm(Node(3), new Term(1)), cluster: "other"));
        Advance(15);

        var status = StatusOf(node);

        (status.Cluster, status.Group, status.Address).ShouldBe((Cluster, GroupName, Address(1)));
        status.Uptime.ShouldNotBeNull().ShouldBeGreaterThan(TimeSpan.FromMilliseconds(600));   // an election has passed
        (status.StartedAt!.Value + status.Uptime.Value).ShouldBe(Sys.Scheduler.Now, TimeSpan.FromMilliseconds(1));
        status.Journal.Writes.ShouldBe(1);
        status.Journal.Mean.ShouldBe(TimeSpan.FromMilliseconds(40));
        status.Journal.Max.ShouldBe(TimeSpan.FromMilliseconds(40));
        status.Journal.WritingFor.ShouldBeNull();
        status.Dropped.ShouldBe([new RaftDroppedMessages("of another cluster", 1)]);
        status.Peers[0].HeardAgo.ShouldBe(TimeSpan.FromMilliseconds(15));
        status.Peers[0].Match.ShouldBe(new LogIndex(1));
        status.CommitIndex.ShouldBe(new LogIndex(1));
    }

    [Fact]
    public void An_unconfirmed_write_is_reported_with_its_age()
    {
        var node = StartLeader(Settings(1));
        ExpectAppend();
        Advance(300);

        var told = Explain(node);

        told.Status.Journal.WritingFor.ShouldNotBeNull().ShouldBeGreaterThanOrEqualTo(TimeSpan.FromMilliseconds(300));
        told.Obstacle.ShouldBe(RaftElectionObstacle.Leads);
        told.Commit.ShouldNotBeNull().FirstUncommitted.ShouldBe(new EntryId(new LogIndex(1), new Term(5)));
    }

    [Fact]
    public void A_recovering_node_reports_that_it_takes_no_part()
    {
        var node = StartNode(Settings(3));
        OpenChildren();

        var told = Explain(node);

        told.Obstacle.ShouldBe(RaftElectionObstacle.TakesNoPart);
        told.Status.Role.ShouldBe(RaftRole.Recovering);
        told.Voters.ShouldBeEmpty();
        told.ElectionTimeoutMin.ShouldBe(TimeSpan.FromMilliseconds(600));
    }

    [Fact]
    public void A_request_for_another_cluster_reveals_nothing()
    {
        var node = StartNode(Settings(3));
        Client.Send(node, new ExplainRequest(new ClusterId("other"), GroupName));
        Client.Send(node, new ExplainRequest(Cluster, GroupName));

        Client.ExpectMsg<ExplainReply>();
        Client.HasMessages.ShouldBeFalse();
    }

    [Fact]
    public void Events_report_each_change_in_order_and_name_their_node()
    {
        var node = StartLeader(Settings(3));

        Next<RoleChanged>().ShouldSatisfyAllConditions(
            e => (e.From, e.To, e.Term).ShouldBe((RaftRole.Recovering, RaftRole.Follower, new Term(4))),
            e => (e.Cluster, e.Group, e.Node).ShouldBe((Cluster, GroupName, Node(1))),
            e => e.At.ShouldBeGreaterThan(DateTimeOffset.UnixEpoch));
        Next<NodeReady>()
            .ShouldSatisfyAllConditions(e => e.Address.ShouldBe(Address(1)), e => e.Term.ShouldBe(new Term(4)));
        Next<RoleChanged>().To.ShouldBe(RaftRole.PreCandidate);
        Next<RoleChanged>().To.ShouldBe(RaftRole.Candidate);
        Next<RoleChanged>().ShouldSatisfyAllConditions(e => e.To.ShouldBe(RaftRole.Leader), e =>
            e.Reason.ShouldContain("a majority voted for it"));
        var led = Next<LeaderChanged>();
        (led.Leader, led.Term, led.Address).ShouldBe((Node(1), new Term(5), Address(1)));
        Next<ConfigurationChanged>().Configuration.Members.ShouldAllBe(member => member.Storage != null);

        node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(9), 0, EntryId.Zero, [], LogIndex.Zero)));
        Next<RoleChanged>().To.ShouldBe(RaftRole.Follower);
        Next<LeaderChanged>().Leader.ShouldBeNull();
        var persist = TermJournal.ExpectMsg<Write>().Effect.ShouldBeOfType<PersistTerm>();
        TermJournal.Send(Child("term-journal"), new Written(new TermPersisted(persist.Term, persist.VotedFor)));
        var follows = Next<LeaderChanged>();
        (follows.Leader, follows.Term, follows.Address).ShouldBe((Node(2), new Term(9), Address(2)));
    }

    [Fact]
    public void A_peer_is_reported_lost_and_found_once_per_outage()
    {
        var node = StartLeader(Settings(3));
        Of<PeerReachable>().Select(e => e.Peer).ShouldBe([Node(2), Node(3)], ignoreOrder: true);
        var noop = LogJournal.ExpectMsg<Write>().Effect.ShouldBeOfType<AppendToLog>();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, noop.Entries[^1].Id)));

        for (var i = 0; i < 16; i++)   // node 3 is silent; node 2 keeps the leader leading
        {
            Advance(100);
            node.Tell(FromPeer(2, AppendEntriesReply.Accepted(Node(2), new Term(5), 0, LogIndex.Zero, LogIndex.Zero)));
        }

        var lost = Of<PeerUnreachable>().ShouldHaveSingleItem();
        lost.Peer.ShouldBe(Node(3));
        lost.Address.ShouldBe(Address(3));
        lost.Silence.ShouldBeGreaterThan(TimeSpan.FromMilliseconds(1200));
        node.Tell(FromPeer(3, AppendEntriesReply.Accepted(Node(3), new Term(5), 0, LogIndex.Zero, LogIndex.Zero)));
        Of<PeerReachable>().ShouldHaveSingleItem().Peer.ShouldBe(Node(3));
    }

    /// <summary>Akka.Remote tries to connect for each message.</summary>
    [Fact]
    public void A_leader_backs_off_from_a_silent_peer_and_resumes_when_it_answers()
    {
        var node = StartLeader(Settings(3));
        var noop = LogJournal.ExpectMsg<Write>().Effect.ShouldBeOfType<AppendToLog>();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, noop.Entries[^1].Id)));

        HeartbeatsTo3In(seconds: 10).ShouldBeInRange(12, 25);   // every 100 ms until it counts as lost
        HeartbeatsTo3In(seconds: 20).ShouldBeInRange(2, 6);
        HeartbeatsTo3In(seconds: 60).ShouldBe(6, "a learner behind a mended network is found within ten seconds");

        node.Tell(FromPeer(3, AppendEntriesReply.Accepted(Node(3), new Term(5), 0, LogIndex.Zero, LogIndex.Zero)));
        HeartbeatsTo3In(seconds: 1).ShouldBeGreaterThanOrEqualTo(10);

        int HeartbeatsTo3In(int seconds)
        {
            var peer = Peers[Address(3)];
            var heartbeats = 0;
            while (peer.HasMessages) peer.ReceiveOne(TimeSpan.Zero);
            for (var i = 0; i < seconds * 10; i++)
            {
                Advance(100);
                node.Tell(FromPeer(2,
                    AppendEntriesReply.Accepted(Node(2), new Term(5), 0, LogIndex.Zero, LogIndex.Zero)));
            }

            while (peer.HasMessages)
            {
                if (peer.ReceiveOne(TimeSpan.Zero) is PeerMessage { Message: AppendEntries }) heartbeats++;
            }

            return heartbeats;
        }
    }

    [Fact]
    public void A_peer_that_was_never_heard_is_reported_once()
    {
        StartNode(Settings(3));
        OpenChildren();
        Recover(Settings(3));
        Group.ExpectMsg<NodeIsReady>();

        for (var i = 0; i < 130; i++) Advance(100);

        Of<PeerUnreachable>().Select(e => e.Peer).ShouldBe([Node(2), Node(3)]);
    }

    [Fact]
    public void A_journal_failure_is_published_with_its_cause_and_consequence()
    {
        var settings = Settings(1);
        StartLeader(settings);
        Of<RaftEvent>();
        var full = new IOException("disk full");

        LogJournal.Send(Child("log-journal"), new AkkaRaft.Storage.StorageFailed(JournalKind.Log, "writing", full));

        var failed = Next<AkkaRaft.Events.JournalFailed>();
        failed.What.ShouldContain("writing");
        failed.Cause.ShouldBe(full);
        (failed.Attempt, failed.MaxAttempts).ShouldBe((1, 2));
        var role = Next<RoleChanged>();
        (role.From, role.To).ShouldBe((RaftRole.Leader, RaftRole.Recovering));
    }

    [Fact]
    public void A_node_publishes_that_it_stops()
    {
        var node = StartLeader(Settings(1));
        Of<RaftEvent>();

        node.Tell(StopNode.Instance);

        var role = Next<RoleChanged>();
        (role.From, role.To, role.Reason).ShouldBe((RaftRole.Leader, RaftRole.Stopping, "it was asked to stop"));
    }

    RaftStatus StatusOf(IActorRef node)
    {
        Client.Send(node, new StatusRequest(Cluster, GroupName));
        return Client.ExpectMsg<StatusReply>().Status;
    }

    RaftExplanation Explain(IActorRef node)
    {
        Client.Send(node, new ExplainRequest(Cluster, GroupName));
        return Client.ExpectMsg<ExplainReply>().Explanation;
    }

    /// <summary>Skips found peers, whose order is not fixed.</summary>
    T Next<T>() where T : RaftEvent
    {
        while (true)
        {
            var next = _events.ExpectMsg<RaftEvent>();
            if (next is not PeerReachable || typeof(T) == typeof(PeerReachable)) return next.ShouldBeOfType<T>();
        }
    }

    List<T> Of<T>() where T : RaftEvent
    {
        var all = new List<T>();
        while (_events.HasMessages)
        {
            if (_events.ExpectMsg<RaftEvent>() is T wanted) all.Add(wanted);
        }

        return all;
    }
}
