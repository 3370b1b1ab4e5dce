using AkkaRaft.Hosting.Health;
using AkkaRaft.Node;

namespace AkkaRaft.Hosting.Tests.Health;

public sealed class ReadinessTests
{
    static readonly TimeSpan TimeToBeHeard = TimeSpan.FromSeconds(3);

    static readonly RaftConfigurationMember Other = new(new NodeId("2"), "b:1", RaftMemberRole.Voter);

    [Theory]
    [InlineData(0.2, true)]
    [InlineData(11.0, false)]
    [InlineData(null, false)]   // it has just started, and has not caught up
    public void A_node_with_a_leader_is_ready_if_its_state_is_new(double? age, bool isReady) =>
        IsReady(StatusOf(RaftRole.Follower, "2"), age, silence: 0.1).ShouldBe(isReady);

    [Theory]
    [InlineData(RaftRole.Follower, null, 1.0, false)]    // it has just started: a leader may be there
    [InlineData(RaftRole.Follower, null, 3.0, true)]     // there is none
    [InlineData(RaftRole.Follower, 1.2, 1.0, true)]      // the leader has gone just now
    [InlineData(RaftRole.Follower, 60.0, 1.0, false)]    // so it has, and the node had not caught up
    [InlineData(RaftRole.Candidate, 60.0, 59.9, true)]
    public void A_node_without_a_leader_is_ready_unless_one_may_find_it_behind(
        RaftRole role, double? age, double silence, bool isReady) =>
        IsReady(StatusOf(role, null), age, silence).ShouldBe(isReady);

    [Theory]
    [InlineData(RaftRole.Leader, true)]
    [InlineData(RaftRole.Recovering, false)]
    [InlineData(RaftRole.Stopping, false)]
    public void A_leader_is_ready_and_a_node_that_takes_no_part_is_not(RaftRole role, bool isReady) =>
        IsReady(StatusOf(role, role == RaftRole.Leader ? "1" : null), null, null).ShouldBe(isReady);

    [Theory, InlineData(null, true), InlineData("2", false)]
    public void A_node_without_a_leader_is_not_ready_if_a_peer_has_one(string? ofPeer, bool isReady) =>
        IsReady(StatusOf(RaftRole.PreCandidate, null) with
        {
            Leaderless = new(TimeSpan.FromSeconds(9)) { CutOffFrom = ofPeer is null ? null : new NodeId(ofPeer) },
        }, age: 9.1, silence: 9).ShouldBe(isReady);

    [Fact]
    public void A_node_that_repairs_its_log_does_not_quote_the_fault()
    {
        var status = StatusOf(RaftRole.Follower, "2") with
        {
            Repair = new RaftRepairStatus { FloorTerm = new Term(1), Faults = 1, LastFault = "an error's text" },
        };

        var why = Readiness.WhyNot(new NodeProgress(status, null, null), TimeToBeHeard).ShouldNotBeNull();

        why.ShouldContain("is repairing its log");
        why.ShouldNotContain("an error's text");
    }

    [Fact]
    public void A_node_that_is_not_a_member_is_not_ready()
    {
        var status = StatusOf(RaftRole.Follower, null);

        IsReady(status with { IsRemoved = true }, null, silence: 60).ShouldBeFalse();
        IsReady(status with { Configuration = new RaftConfiguration(new LogIndex(7), true, [Other]) }, null,
            silence: 60).ShouldBeFalse();
    }

    [Fact]
    public void A_node_that_waits_to_join_or_to_vote_is_not_ready()
    {
        var status = StatusOf(RaftRole.Follower, "2");
        var learner = new RaftConfigurationMember(status.Node, "a:1", RaftMemberRole.Learner);

        IsReady(status with { Bootstrap = new() { Waiting = "its log names the old storage" } }, 0.1, 0.1)
            .ShouldBeFalse();
        IsReady(With(learner with { PromoteWhenCaughtUp = true }), 0.1, 0.1).ShouldBeFalse();
        IsReady(With(learner), 0.1, 0.1).ShouldBeTrue();

        RaftStatus With(RaftConfigurationMember self) =>
            status with { Configuration = new RaftConfiguration(new LogIndex(7), true, [self, Other]) };
    }

    [Fact]
    public void A_node_whose_storage_fails_is_not_ready_between_retries() => IsReady(
        StatusOf(RaftRole.Leader, "1") with { Journal = RaftJournalStatus.None with { Trouble = "full" } }, null, null)
        .ShouldBeFalse();

    [Fact]
    public void A_node_is_not_ready_while_it_repairs_its_log()
    {
        var status = StatusOf(RaftRole.Follower, null);

        IsReady(status with { Repair = new() { FloorTerm = new Term(3) } }, null, silence: 60).ShouldBeFalse();
        IsReady(status with { Repair = new() { IsReplacingSnapshot = true, Faults = 1 } }, null, 60).ShouldBeTrue();
    }

    [Fact]
    public void A_node_that_detects_another_cluster_of_its_name_is_not_ready()
    {
        var other = RaftMember.Parse("4=d:1");

        IsReady(StatusOf(RaftRole.Leader, "1") with { Bootstrap = new() { OtherCluster = other } }, null, null)
            .ShouldBeFalse();
        IsReady(StatusOf(RaftRole.Follower, null) with { Bootstrap = new() { PreventedBy = other } }, null, 60)
            .ShouldBeFalse();
    }

    [Theory, InlineData(RaftRole.Leader, "1"), InlineData(RaftRole.Follower, "2"), InlineData(RaftRole.Follower, null)]
    public void A_node_whose_build_does_not_fit_is_not_ready_whoever_leads(RaftRole role, string? leader) =>
        Readiness.WhyNot(new NodeProgress(StatusOf(role, leader), TimeSpan.Zero, TimeSpan.Zero)
        {
            WhyNotFit = "is in standby.",
        }, TimeToBeHeard).ShouldBe("Node 1 is in standby.");

    static RaftStatus StatusOf(RaftRole role, string? leader) => new(new NodeId("1"), role, new Term(3),
        leader is null ? null : new NodeId(leader), EntryId.Zero, LogIndex.Zero, LogIndex.Zero, LogIndex.Zero);

    static bool IsReady(RaftStatus status, double? age, double? silence) =>
        Readiness.WhyNot(new NodeProgress(status, Seconds(age), Seconds(silence)), TimeToBeHeard) is null;

    static TimeSpan? Seconds(double? count) => count is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
}
