using static AkkaRaft.Tests.Diagnostics.Told;

namespace AkkaRaft.Tests.Diagnostics;

/// <summary>A group does without a minority of its voters, and hides what is wrong with them.</summary>
public sealed class UnhealthyNodesTests
{
    static readonly RaftExplanation s_leader = ByLeader(commit: 9, stored: [9, 9, 9]);

    [Fact]
    public void Healthy_nodes_are_not_reported()
    {
        var told = Diagnosis.Of([s_leader, By(2).Follows(1), By(3).Follows(1)], Told.Nobody).OddNodes;

        (told.Verdict, told.Findings.Count).ShouldBe(("No node is unhealthy.", 0));
    }

    [Fact]
    public void A_silent_follower_is_unhealthy_though_the_group_works()
    {
        var told = Diagnosis.Of([s_leader, By(2).Follows(1)], [Silent(3)]);

        told.IsWell.ShouldBeTrue();
        told.OddNodes.Verdict.ShouldBe("One node is unhealthy.");
        var finding = told.OddNodes.Findings.ShouldHaveSingleItem();
        (finding.Cause, finding.What, finding.ToDo).ShouldBe(
            (RaftCause.NodeSilent, "Node 3 does not answer.",
                "Restart the node, or check the network connection to it. If it is lost, "
                + "replace it. It was just heard: if it runs at another address, correct that, or use members move."));
        finding.Verdict.ShouldBe($"{finding.What} {finding.ToDo}");
        finding.Evidence.ShouldHaveSingleItem().Fact.ShouldStartWith("does not answer at h:3; node 1 heard it last, ");
    }

    [Fact]
    public void A_node_that_was_removed_need_not_answer()
    {
        var members = new RaftConfiguration(new LogIndex(5), true, [.. new[] { 1, 2 }.Select(node => new RaftConfigurationMember(Id(node), $"h:{node}", RaftMemberRole.Voter))]);

        Diagnosis.Of([s_leader.With(status => status with { Configuration = members }), By(2).Follows(1)], [Silent(3)]).OddNodes.Findings.ShouldBeEmpty();
    }

    public static TheoryData<RaftCause, string> Odd => new()
    {
        { RaftCause.NodeStopped, "Node 3 has stopped. Fix the cause and restart the node. (node 3: its disk is gone)" },
        { RaftCause.StorageFails, "Node 3 cannot use its storage. Fix the storage; the node then resumes without a "
            + "restart. (node 3: its journals have failed for 9.0 s, 4 times in a row; last failure: disk full)" },
        { RaftCause.NodeRecovering, "Node 3 takes no part yet. Wait until it has read its journals. (node 3: reads its journals, up for 2.0 s)" },
        { RaftCause.DiskPending, "Node 3 waits for its disk. See whether the disk is slow, full or hangs. (node 3: "
            + "its oldest write has been in flight for 7.0 s)" },
        { RaftCause.SnapshotFails, "Node 3 could not take its last snapshot, so that its log grows. Fix the cause; "
            + "the node retries automatically. (node 3: no room)" },
        { RaftCause.NodeWasRemoved, "Node 3 is no longer a member, and still runs. Stop it; its data folder is no longer needed. (node 3: was removed from the group)" },
    };

    [Theory, MemberData(nameof(Odd))]
    public void Each_problem_is_reported_with_a_remedy(RaftCause cause, string text)
    {
        var well = By(3).Follows(1);
        var odd = cause switch
        {
            RaftCause.NodeStopped => well with { WhyStopped = "its disk is gone" },
            RaftCause.StorageFails => well.With(status => status with
            {
                Role = RaftRole.Recovering, Journal = new RaftJournalStatus { Trouble = "disk full", Failures = 4, FailingFor = Ms(9000) },
            }),
            RaftCause.NodeRecovering => well.With(status => status with { Role = RaftRole.Recovering, Uptime = Ms(2000) }),
            RaftCause.DiskPending => well.With(status => status with { Journal = new RaftJournalStatus { WritingFor = Ms(7000) } }),
            RaftCause.SnapshotFails => well.With(status => status with { Snapshot = new RaftSnapshotStatus { Trouble = "no room" } }),
            _ => well.With(status => status with { IsRemoved = true }),
        };

        var finding = Diagnosis.Of([s_leader, By(2).Follows(1), odd], Told.Nobody).OddNodes.Findings.ShouldHaveSingleItem();

        (finding.Cause, finding.ToString()).ShouldBe((cause, text));
    }

    [Fact]
    public void What_the_missing_leader_is_explained_by_is_not_reported_twice()
    {
        var told = Diagnosis.Of([By(1)], [Silent(2), Silent(3)]);

        told.NoLeader.Findings.ShouldHaveSingleItem().Evidence.Count.ShouldBe(2);
        (told.OddNodes.Verdict, told.OddNodes.Findings.Count).ShouldBe(("No other node is unhealthy.", 0));
    }
}
