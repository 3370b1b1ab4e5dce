using AkkaRaft.Dashboard.Watching;
using AkkaRaft.Tests.Diagnostics;

namespace AkkaRaft.Dashboard.Tests.Watching;

public sealed class GroupReportTests
{
    [Fact]
    public void Clients_write_where_a_leader_commits()
    {
        var data = Of([Told.ByLeader(commit: 9, stored: [9, 9, 9]), Told.By(2).Follows(1), Told.By(3).Follows(1)]);

        (data.Leader, data.CanWrite).ShouldBe(("1", true));
    }

    /// <summary>The disks of its followers hang, for example.</summary>
    [Fact]
    public void A_leader_that_commits_nothing_is_of_no_use_to_clients()
    {
        var data = Of([Told.ByLeader(commit: 8, stored: [9, 8, 8]), Told.By(2).Follows(1), Told.By(3).Follows(1)]);

        (data.Leader, data.CanWrite).ShouldBe(("1", false));
        data.Verdict.ShouldContain("Entry 9 of term 7 has waited 5.0 s to be committed");
    }

    [Theory]
    [InlineData(RaftPeerState.Probe, 0, null)]      // the former leader has never answered this one
    [InlineData(RaftPeerState.Probe, 7, 2L)]
    [InlineData(RaftPeerState.Snapshot, 0, 9L)]
    internal void A_lag_is_shown_only_if_the_leader_knows_it(RaftPeerState state, long match, long? lag)
    {
        var leader = Told.ByLeader(commit: 9, stored: [9, 9, match])
            .WithPeer(3, peer => peer with { State = state, Match = new LogIndex(match) });

        Of([leader, Told.By(2).Follows(1)], 3).Nodes[2].Lag.ShouldBe(lag);
    }

    /// <summary>The page shows the first sentence as its headline.</summary>
    [Fact]
    public void The_headline_names_what_is_wrong()
    {
        RaftExplanation[] two = [Told.ByLeader(commit: 9, stored: [9, 9, 0]), Told.By(2).Follows(1)];

        Of(two, 3).Verdict.ShouldBe("Node 3 is unreachable; node 1 leads term 7.");
        Of([.. two, Told.By(3) with { WhyStopped = "its disk failed" }]).Verdict
            .ShouldBe("Node 3 has stopped; node 1 leads term 7.");
        Of([Told.ByLeader(commit: 8, stored: [9, 8, 8]), Told.By(2).Follows(1), Told.By(3).Follows(1)]).Verdict
            .ShouldStartWith("Entry 9 of term 7 has waited");
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Divergence_comes_before_any_outage(bool hasLeader)
    {
        var data = GroupReport.Of(new ClusterId("orders"), new GroupId("main"), Told.Diverged(hasLeader));

        (data.HasDiverged, data.CanWrite).ShouldBe((true, hasLeader));
        data.Verdict.ShouldStartWith("The replicas have diverged. ");
        data.Findings[0].What.ShouldContain("node 1 against node 2 against node 3");
    }

    [Fact]
    public void Without_a_leader_clients_cannot_write() =>
        Of([Told.By(1), Told.By(2), Told.By(3)]).ShouldSatisfyAllConditions(
            data => data.Leader.ShouldBeNull(), data => data.CanWrite.ShouldBe(false));

    [Fact]
    public void A_leader_that_only_the_page_cannot_reach_is_not_reported_as_failed()
    {
        var data = Of([Told.By(2).Follows(1), Told.By(3).Follows(1)], 1);

        (data.Leader, data.CanWrite).ShouldBe(("1", null));
    }

    [Fact]
    public void When_nobody_answers_nothing_is_known_of_clients()
    {
        var data = Of([], 1, 2, 3);

        (data.IsWell, data.Leader, data.Term, data.CanWrite).ShouldBe((false, null, null, null));
        data.Verdict.ShouldBe("The dashboard cannot reach any node. The group's state is unknown.");
        data.Findings.ShouldHaveSingleItem().Evidence.Count.ShouldBe(3);
        data.Nodes.Select(node => (node.Node, node.Answers)).ShouldBe([("1", false), ("2", false), ("3", false)]);
    }

    [Fact]
    public void A_repair_shows_at_its_node_and_as_a_finding()
    {
        var repairing = Told.By(2).Follows(1)
            .With(status => status with { Repair = new() { IsReplacingSnapshot = true } });

        var data = Of([Told.ByLeader(commit: 9, stored: [9, 9, 9]), repairing]);

        (data.IsWell, data.CanWrite).ShouldBe((false, true));
        data.Nodes.Select(node => node.Repair)
            .ShouldBe([null, new RepairData(true, "is replacing a corrupt snapshot from memory")]);
    }

    [Fact]
    public void With_two_clusters_write_availability_is_unknown()
    {
        var data = Of([Told.ByLeader(1, commit: 9, stored: [9, 9, 9]), Told.ByLeader(2, commit: 9, stored: [9, 9, 9])]);

        (data.IsWell, data.CanWrite, data.Verdict).ShouldBe((false, null, "There are two clusters of this name."));
    }

    [Fact]
    public void Indexes_have_a_table_if_there_are_any()
    {
        var leader = Told.ByLeader(commit: 9, stored: [9, 9, 9]);
        var index = new RaftIndexStatus("users", "mail", RaftIndexKind.Unique)
            { Percent = 40, Entries = 7, Bytes = 500, Duplicates = 2 };

        Of([leader]).Tables.ShouldBeEmpty();
        Of([leader.With(status => status with { Indexes = [index] })]).Tables.ShouldHaveSingleItem().Rows
            .ShouldHaveSingleItem().ShouldBe(["users", "mail", "unique", "building, 40%", "7", "500 B", "2", "0"]);
    }

    static GroupData Of(RaftExplanation[] answers, params int[] silent) =>
        GroupReport.Of(new ClusterId("orders"), new GroupId("main"), Diagnosis.Of(answers, silent.Select(Told.Silent)));
}
