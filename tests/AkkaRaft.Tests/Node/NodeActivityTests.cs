using System.Text;
using AkkaRaft.Events;
using AkkaRaft.Metrics;
using RoleChanged = AkkaRaft.Events.RoleChanged;

namespace AkkaRaft.Tests.Node;

public sealed class NodeActivityTests(ITestOutputHelper output) : NodeTestKit(output)
{
    static readonly DateTimeOffset s_start = DateTimeOffset.UnixEpoch;

    readonly NodeActivity _activity = new();

    [Fact]
    public void A_leader_reports_its_election_and_its_commits()
    {
        var leader = StartLeader(Settings(1));
        CommitNoOp();

        var told = ActivityOf(leader);

        told.Node.ShouldBe(Node(1));
        told.Uptime.ShouldBeGreaterThan(TimeSpan.Zero);
        var election = told.Happenings.Single(happening => happening.Text == "Node 1 leads in term 5.");
        (election.Leader, election.Term, election.MembersSince).ShouldBe((Node(1), new Term(5), null));
        told.Traffic.Committed.ShouldBe(0);   // a no-op is no command
    }

    [Fact]
    public void A_node_that_recovers_or_has_stopped_answers_too()
    {
        var node = StartNode(Settings(3));
        OpenChildren();
        ActivityOf(node).Happenings.ShouldBeEmpty();

        _activity.Note(Event(new NodeStopped(new IOException("the disk is gone"))));
        var stopped = Sys.ActorOf(StoppedNode.Props(Settings(3), null, _activity)
            .WithDispatcher(CallingThreadDispatcher.Id));

        ActivityOf(stopped).Happenings.ShouldHaveSingleItem().Text.ShouldBe("Node 1 has stopped: the disk is gone.");
    }

    [Fact]
    public void Commands_that_are_refused_in_one_second_are_one_event()
    {
        _activity.Ended(ClientOutcome.Overloaded, 3);
        _activity.FlushOutcomes(s_start);
        _activity.Ended(ClientOutcome.Overloaded, 4);
        _activity.Ended(ClientOutcome.Unknown, 1);
        _activity.FlushOutcomes(s_start.AddMilliseconds(900));
        _activity.Ended(ClientOutcome.Overloaded, 5);

        var told = Report(s_start.AddMilliseconds(1100));

        told.Happenings.Select(happening => (happening.Number, happening.Text)).ShouldBe(
        [
            (1, "7 commands were refused: too many waited."),
            (2, "1 command was pending when the node lost leadership: outcome unknown."),
            (3, "5 commands were refused: too many waited."),
        ]);
        (told.Traffic.Refused, told.Traffic.Unknown).ShouldBe((12, 1));
    }

    [Fact]
    public void A_flood_of_one_kind_leaves_the_few_others()
    {
        _activity.Note(Event(new RoleChanged(RaftRole.Leader, RaftRole.Follower, new Term(7), "node 2 is in term 8")));

        for (var i = 1; i <= 1000; i++) _activity.Note(
            Event(new SnapshotTaken(new EntryId(new LogIndex(i), new Term(7)), 100, TimeSpan.FromMilliseconds(3))));

        var told = Report(s_start).Happenings;
        told.Count.ShouldBe(100);
        told[0].Text.ShouldBe("Node 1 does not lead any more: node 2 is in term 8.");
        told[^1].Text.ShouldBe("Node 1 took a snapshot of 100 bytes, up to index 1000, in 3 ms.");
    }

    [Fact]
    public void A_change_of_members_names_its_entry()
    {
        _activity.Note(Event(new ConfigurationChanged(new RaftConfiguration(new LogIndex(12), true, []))));

        Report(s_start).Happenings.ShouldHaveSingleItem().MembersSince.ShouldBe(new LogIndex(12));
    }

    /// <summary>A node that is cut off from a majority asks for votes for hours.</summary>
    [Fact]
    public void Repeated_events_are_merged()
    {
        _activity.Note(Event(new NodeReady("a:1", new Term(4), new EntryId(new LogIndex(9), new Term(4)))));
        for (var second = 0; second < 300; second++)
        {
            _activity.Note(Event(new RoleChanged(RaftRole.Follower, RaftRole.PreCandidate, new Term(4),
                "no leader was heard in term 4")) with { At = s_start.AddSeconds(second) });
            _activity.Note(Event(new RoleChanged(RaftRole.PreCandidate, RaftRole.Follower, new Term(4),
                "a majority would not vote for it")));
        }

        Report(s_start).Happenings.Select(happening =>
            (happening.Number, (happening.At - s_start).TotalSeconds, happening.Text)).ShouldBe(
        [
            (1, 0, "Node 1 has read its journals, up to index 9 and term 4."),
            (2, 299, "Node 1 asks for votes: no leader was heard in term 4. "
                + "This has happened 300 times since 00:00:00 UTC."),
        ]);
    }

    [Fact]
    public void Long_errors_never_make_a_reply_exceed_a_frame()
    {
        for (var i = 0; i < 100; i++) _activity.Note(
            Event(new JournalFailed($"log journal {i}", new IOException(new string('é', 5000)), i, 100)));

        var told = Report(s_start);

        told.Happenings.Count.ShouldBeInRange(10, 30);
        new ActivityReply(told).Activity.Happenings.Sum(happening => Encoding.UTF8.GetByteCount(happening.Text))
            .ShouldBeLessThanOrEqualTo(16 * 1024);
    }

    [Fact]
    public void Commit_times_are_counted_in_steps_of_a_fifth()
    {
        foreach (var (milliseconds, commands) in new[] { (0.01, 1), (2.0, 50), (2.1, 50), (9.0, 1), (1_000_000, 1) })
            _activity.Committed(commands, TimeSpan.FromMilliseconds(milliseconds));

        var told = Report(s_start).Traffic;

        told.Committed.ShouldBe(103);
        told.CommitTimes.Sum(step => step.Count).ShouldBe(103);
        told.CommitTimes[0].ShouldBe(new RaftTimeCount(TimeSpan.FromMilliseconds(0.1), 1));
        var median = told.CommitTimes.Single(step => step.Count == 100).UpTo;
        median.ShouldBeInRange(TimeSpan.FromMilliseconds(2.1), TimeSpan.FromMilliseconds(2.1 * 1.2));
    }

    RaftActivity Report(DateTimeOffset now) => _activity.Report(Node(1), new Instant(TimeSpan.Zero, now));

    RaftActivity ActivityOf(IActorRef node)
    {
        Client.Send(node, new ActivityRequest(Cluster, GroupName));
        return Client.ExpectMsg<ActivityReply>().Activity;
    }

    static RaftEvent Event(RaftEvent happened) => happened with { Node = Node(1), At = s_start };
}
