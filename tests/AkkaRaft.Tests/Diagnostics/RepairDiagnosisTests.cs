using AkkaRaft.Diagnostics;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Consensus;
using AkkaRaft.Tool;
using static AkkaRaft.Tests.Diagnostics.Told;

namespace AkkaRaft.Tests.Diagnostics;

public sealed class RepairDiagnosisTests
{
    [Theory, InlineData(5L), InlineData(null)]
    public void A_node_below_its_floor_says_so_and_release_0_2_can_read_it(long? index)
    {
        var core = Core.Recovered(term: 4, log: "1 2");
        var floor = index is null ? VoteFloor.Open(new Term(4)) : new VoteFloor(Entries.Id($"{index}/4"));
        core.State.Repair = new RepairState(floor, 1);

        var told = ExplanationReport.Of(StatusReport.Of(core.Role, core.State, core.Now, _ => null), core.State,
            new Instant(core.Now, Entries.Epoch));

        (told.Obstacle, told.Status.Repair.FloorTerm?.Value, told.Status.Repair.FloorIndex?.Value)
            .ShouldBe((RaftElectionObstacle.Repairing, 4, index));
        told.Status.Repair.Floor.ShouldBe(floor);
        ExplanationFormat.Write(new ExplainReply(told)).ToString().ShouldNotBeNull()
            .ShouldContain("ELECTION_OBSTACLE_NOT_A_VOTER");
    }

    [Fact]
    public void A_repair_beside_a_leader_makes_only_that_node_unhealthy()
    {
        var leader = ByLeader(commit: 9, stored: [9, 9, 4]).WithPeer(3, peer => peer with { IsRepairing = true });

        var told = Diagnosis.Of([leader, By(2).Follows(1), Repairing(3).Follows(1)], Told.Nobody);

        told.IsWell.ShouldBeTrue();
        told.OddNodes.Findings.ShouldHaveSingleItem().Cause.ShouldBe(RaftCause.NodeRepairing);
        StatusText.Status(told).ShouldContain("node 3 is repairing its log: it may have acknowledged entry 9/6, and "
            + "waits for a leader that has it; has found corrupt data once: a flipped bit");
        var nodes = StatusJson.Status(told)["nodes"]!;
        ((long?)nodes[2]!["repair"]!["floor_index"], (bool?)nodes[0]!["peers"]![1]!["repairing"]).ShouldBe((9, true));
    }

    [Fact]
    public void A_group_that_waits_for_the_only_intact_copy_names_its_node()
    {
        var lagging = By(2, last: 5).Asked((3, RaftVoteAnswer.LogBehind));

        var findings = Diagnosis.Of([lagging, Repairing(3)], [Silent(1)]).NoLeader.Findings;

        var finding = findings.ShouldHaveSingleItem();
        finding.Cause.ShouldBe(RaftCause.NoCompleteLog);
        finding.What.ShouldContain("nothing is lost");
        finding.ToDo.ShouldBe("Bring back node 1, which may have those entries. If that is impossible, restore a "
            + "backup, or run akkaraft recover on the node with the latest log (of those that answer, node 2): that "
            + "accepts the loss of all that this log lacks.");
    }

    [Fact]
    public void Floors_that_a_voter_reaches_prevent_no_election() =>
        Diagnosis.Of([By(1), Repairing(2), Repairing(3)], Told.Nobody).NoLeader.Findings.ShouldHaveSingleItem().Cause
            .ShouldBe(RaftCause.ElectionUnderWay);

    [Fact]
    public void Corruption_on_all_voters_needs_an_operator()
    {
        var finding = Diagnosis.Of([Repairing(1), Repairing(2), Repairing(3)], Told.Nobody).NoLeader.Findings[0];

        finding.What.ShouldStartWith("All voters have corrupt data");
        finding.ToDo.ShouldStartWith("Waiting will not end this.");
    }

    [Fact]
    public void No_node_that_comes_back_helps_a_majority_that_does_not_know_its_end() =>
        Diagnosis.Of([Repairing(2, floor: null), Repairing(3, floor: null)], [Silent(1)]).NoLeader.Findings[0].ToDo
            .ShouldStartWith("Waiting will not end this.");

    [Fact]
    public void A_commit_that_waits_for_a_repair_says_so()
    {
        var leader = ByLeader(stored: [9, 8, 4]).WithPeer(3, peer => peer with { IsRepairing = true });

        Diagnosis.Of([leader, Repairing(3).Follows(1)], [Silent(2)]).CommitStuck.Findings
            .ShouldContain(finding => finding.Cause == RaftCause.NodeRepairing);
    }

    [Fact]
    public void A_recovery_of_an_only_voter_does_not_claim_that_nothing_is_lost()
    {
        var members = new RaftConfiguration(new LogIndex(2), true, [new(Id(1), "h:1", RaftMemberRole.Voter)]);
        var report = new RaftOfflineReport(new("c"), new("g"), Id(1), new("aa"), "here")
        {
            Term = new Term(6), Base = EntryId.Zero, LastEntry = Entries.Id("4/6"), Configuration = members,
            Corruption = "a flipped bit", MayHaveAcknowledged = "entry 9/6",
        };

        OfflineText.Of(report).ShouldContain("corrupt: a flipped bit");
        OfflineText.Plan(report, members).ShouldSatisfyAllConditions(
            plan => plan.ShouldContain("up to entry 9/6"), plan => plan.ShouldNotContain("lost: nothing"));
    }

    static RaftExplanation Repairing(int node, long? floor = 9) => By(node, last: 4).With(status => status with
    {
        Repair = new RaftRepairStatus
        {
            FloorTerm = new Term(6), FloorIndex = floor is { } index ? new LogIndex(index) : null, Faults = 1,
            LastFault = "a flipped bit",
        },
    }) with { Obstacle = RaftElectionObstacle.Repairing };
}
