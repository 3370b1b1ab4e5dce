using Akka.Event;
using Akka.Remote;

namespace AkkaRaft.Tests.Client;

public sealed class MembershipRequestTests(ITestOutputHelper output) : MembersTestKit(output)
{
    [Fact]
    public void A_completed_change_returns_the_leaders_configuration()
    {
        var client = NewClientOf(leader: 1, term: 7);
        Goes = Configuration(9, [1, 2, 3], learners: [4]);
        var change = Ask(() => client.ChangeMembers(new RaftMembershipChange(
            [Wanted(1), Wanted(2), Wanted(3), Wanted(4, RaftMemberRole.Learner) with { PromoteWhenCaughtUp = true }],
                new LogIndex(5)) { Joint = RaftJointUse.AlwaysAndStay, Force = true }));

        var asked = Node(1).ExpectMsg<MembershipRequest>();
        (asked.Cluster, asked.Group, asked.Expected, asked.Joint, asked.Force).ShouldBe(
            (new ClusterId("shop"), new GroupId("orders"), new LogIndex(5), JointUse.AlwaysAndStay, true));
        asked.Voters.ShouldBe([Member(1), Member(2), Member(3)]);
        asked.Learners.ShouldBe([Member(4) with { PromoteWhenCaughtUp = true }]);
        Answer(1, asked, MembershipOutcome.Changed, index: 9);

        ResultOf(Serve(change)).ShouldBe(Goes);
    }

    [Fact]
    public void A_busy_leader_is_asked_again_after_a_poll_interval()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));
        var first = Node(1).ExpectMsg<MembershipRequest>();

        Answer(1, first, MembershipOutcome.Busy, index: 5, "another change is in progress");
        ExpectNothingSent(1);
        Pass(Poll);
        var second = Node(1).ExpectMsg<MembershipRequest>();
        second.RequestId.ShouldBeGreaterThan(first.RequestId);
        Answer(1, first, MembershipOutcome.Conflict, index: 6, "late, and of an earlier copy");
        Answer(1, second, MembershipOutcome.Changed, index: 6);

        ResultOf(Serve(change));
    }

    [Fact]
    public void A_leader_that_stays_busy_until_the_timeout_has_definitely_changed_nothing()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));

        for (var passed = TimeSpan.Zero; passed < Timeout; passed += Poll)
        {
            Answer(1, Node(1).ExpectMsg<MembershipRequest>(), MembershipOutcome.Busy, index: 5,
                "another change is in progress");
            Pass(Poll);
        }

        var busy = FailureOf<MembershipChangeException>(Serve(change));
        busy.Failure.ShouldBe(MembershipChangeFailure.Busy);
        busy.Message.ShouldContain("another change is in progress. Nothing was changed. Retry when that has "
            + "finished.");
        busy.IsSurelyNotApplied.ShouldBeTrue();
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_change_without_an_answer_is_unknown(bool busyBefore)
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));
        var asked = Node(1).ExpectMsg<MembershipRequest>();
        if (busyBefore)
        {
            Answer(1, asked, MembershipOutcome.Busy, index: 5, "another change is in progress");
            Pass(Poll);
            Node(1).ExpectMsg<MembershipRequest>();
        }

        Pass(Timeout);

        FailureOf<OutcomeUnknownException>(Serve(change))
            .Message.ShouldContain("Any leader completes a change that has started. Read the members again.");
    }

    [Fact]
    public void Without_a_leader_in_time_nothing_was_asked()
    {
        var client = NewClient();
        var change = Ask(() => client.ChangeMembers(Change(5)));

        for (var passed = TimeSpan.Zero; passed <= Timeout; passed += Poll) Pass(Poll);

        FailureOf<NotLeaderException>(Settled(change)).IsSurelyNotApplied.ShouldBeTrue();
    }

    [Theory]
    [InlineData(MembershipOutcome.Conflict, MembershipChangeFailure.ConfigurationChanged,
        "Read the members again, and decide whether to retry")]
    [InlineData(MembershipOutcome.Refused, MembershipChangeFailure.Refused,
        "or force the change if you accept the risk")]
    internal void A_leader_that_refuses_gives_its_reason(MembershipOutcome outcome, MembershipChangeFailure failure,
        string advice)
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));

        Answer(1, Node(1).ExpectMsg<MembershipRequest>(), outcome, index: 6, "it is raining");

        var failed = FailureOf<MembershipChangeException>(Settled(change));
        failed.Failure.ShouldBe(failure);
        failed.Message.ShouldContain("the leader, node \"1\", refused: it is raining. Nothing was changed.");
        failed.Message.ShouldContain(advice);
        failed.IsSurelyNotApplied.ShouldBeTrue();
    }

    [Fact]
    public void A_node_that_does_not_lead_did_nothing_so_that_the_next_one_is_asked()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));

        Answer(1, Node(1).ExpectMsg<MembershipRequest>(), MembershipOutcome.NotLeader, index: 0, "node 1 does not lead",
            leader: 2, term: 8);
        var again = Node(2).ExpectMsg<MembershipRequest>();
        again.Expected.ShouldBe(new LogIndex(5));
        Answer(2, again, MembershipOutcome.Conflict, index: 6, "somebody was quicker", leader: 2, term: 8);

        FailureOf<MembershipChangeException>(Settled(change))
            .Failure.ShouldBe(MembershipChangeFailure.ConfigurationChanged, "this very change has surely done nothing");
    }

    /// <summary>The leader may have changed it again after the first copy.</summary>
    [Theory]
    [InlineData("a later leader", false)]
    [InlineData("a later leader", true)]
    [InlineData("a lost connection", false)]
    [InlineData("a lost connection", true)]
    [InlineData("an interruption", false)]
    [InlineData("an interruption", true)]
    public void A_change_that_was_sent_twice_ends_as_done_or_as_unknown_but_never_as_not_done(string between,
        bool changedSince)
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));
        var asked = Node(1).ExpectMsg<MembershipRequest>();

        if (between == "an interruption") Answer(1, asked, MembershipOutcome.Interrupted, index: 6,
            "the leader leads no more", leader: null, term: 8);
        if (between == "a lost connection") Publish(new DisassociatedEvent(RemoteAddress(9), RemoteAddress(1), false));
        Hint(from: 2, leader: 2, term: 8);
        var again = ExpectChange(2);
        again.Expected.ShouldBe(new LogIndex(5), "it is meant for what it was meant for");
        Answer(2, again, changedSince ? MembershipOutcome.Conflict : MembershipOutcome.Unchanged, index: 7, changedSince
            ? "the configuration in force is another one" : "", leader: 2, term: 8);

        (Leader, LeadersTerm) = (2, 8);
        if (!changedSince) ResultOf(Serve(change));
        else FailureOf<OutcomeUnknownException>(Settled(change))
            .Message.ShouldContain(
            "current configuration is that of index 7, not 5. It may result from this change or from another one. "
            + "Read the members again.");
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_denied_change_is_not_done_unless_an_earlier_leader_may_have_done_it(bool wasSentBefore)
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));
        Node(1).ExpectMsg<MembershipRequest>();
        var leader = wasSentBefore ? 2 : 1;
        if (wasSentBefore)
        {
            Hint(from: 2, leader: 2, term: 8);
            ExpectChange(2);
        }

        Tell(new RequestDenied(Id(leader), "TQ", "It is about another request."), leader);
        Tell(new RequestDenied(Id(3), "MQ", "It is from another node."), 3);
        Tell(new RequestDenied(Id(leader), "MQ", "It needs the role operator."), leader);

        RaftException error = wasSentBefore
            ? FailureOf<OutcomeUnknownException>(Settled(change))
            : FailureOf<AccessDeniedException>(Settled(change));
        error.Message.ShouldContain("It needs the role operator.");
    }

    [Fact]
    public void A_change_waits_idly_while_the_leader_is_silent()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var query = client.Query<long>(new Get());
        ExpectQueries(1);
        Pass(Silence);

        var change = Ask(() => client.ChangeMembers(Change(5)));
        ExpectIdle();

        Node(1).ExpectMsg<WhoLeadsRequest>();
        ExpectNothingSent(1);
        Hint(from: 1, leader: 1, term: 7);
        ExpectChange(1);
        (query.IsCompleted, change.IsCompleted).ShouldBe((false, false));
    }

    /// <summary>Akka returns messages that were surely not delivered.</summary>
    [Fact]
    public void A_change_that_was_definitely_not_delivered_did_nothing()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));
        var asked = Node(1).ExpectMsg<MembershipRequest>();

        Publish(new DeadLetter(asked, Node(2).Ref, Node(1).Ref));
        Answer(1, ExpectChange(1), MembershipOutcome.Conflict, index: 6, "somebody was quicker");

        FailureOf<MembershipChangeException>(Settled(change))
            .Failure.ShouldBe(MembershipChangeFailure.ConfigurationChanged);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_client_that_is_closed_says_what_is_known(bool sent)
    {
        var client = sent ? NewClientOf(leader: 1, term: 7) : NewClient();
        var change = Ask(() => client.ChangeMembers(Change(5)));
        if (sent) ExpectChange(1);

        WaitFor(client.DisposeAsync().AsTask());
        TakeTurns();

        if (sent) FailureOf<OutcomeUnknownException>(change)
            .Message.ShouldContain("The client was closed while the change was in progress");
        else FailureOf<ObjectDisposedException>(change).Message.ShouldContain("Nothing was sent");
    }

    [Theory]
    [InlineData("no voters", "without voters nothing would ever be committed again")]
    [InlineData("a name twice", "node 2 is named twice")]
    [InlineData("an address twice", "nodes 2 and 3 cannot both be at 10.0.0.2:4051")]
    [InlineData("no address", "\"nowhere\" is not an address of a member")]
    [InlineData("leaving", "node 2 can be wanted as a voter or as a learner")]
    [InlineData("too many", "65 members are more than the 64 that a group can have")]
    public void A_change_that_could_never_be_made_is_refused_here(string what, string why)
    {
        var client = NewClient();
        RaftWantedMember[] members = what switch
        {
            "no voters" => [Wanted(1, RaftMemberRole.Learner)],
            "a name twice" => [Wanted(1), Wanted(2), Wanted(2) with { Role = RaftMemberRole.Learner }],
            "an address twice" => [Wanted(1), Wanted(2),
                new RaftWantedMember(new RaftMember(Id(3), AddressOf(2)), RaftMemberRole.Voter)],
            "no address" => [Wanted(1), new RaftWantedMember(new RaftMember(Id(2), "nowhere"), RaftMemberRole.Voter)],
            "leaving" => [Wanted(1), Wanted(2, RaftMemberRole.Leaving)],
            _ => [.. Enumerable.Range(1, 65).Select(n => Wanted(n))],
        };

        var refused = FailureOf<ArgumentException>(
            client.ChangeMembers(new RaftMembershipChange(members, new LogIndex(5))));

        refused.Message.ShouldContain(why);
        refused.Message.ShouldContain("Nothing was changed.");
        ExpectNothingSent(1, 2, 3);
    }
}
