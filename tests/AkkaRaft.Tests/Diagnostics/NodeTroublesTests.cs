using static AkkaRaft.Tests.Diagnostics.Told;

namespace AkkaRaft.Tests.Diagnostics;

/// <summary>What a node knows of its leader, clock, memory, disk and build reaches the diagnosis.</summary>
public sealed class NodeTroublesTests
{
    const long Mega = 1_000_000;

    static readonly RaftExplanation Leader = ByLeader(commit: 9, stored: [9, 9, 9]);

    [Theory]
    [InlineData(100, 50_000, null, null)]
    [InlineData(0, 10_800, null, null)]
    [InlineData(650, 50_000, RaftCause.HeapHigh, "tables on disk")]
    [InlineData(950, 50_000, RaftCause.HeapFull, "its heap holds 950 MB, and its limit is 1000 MB")]
    [InlineData(100, 900, RaftCause.DiskSpaceLow, "900 MB of 200000 MB are free")]
    public void Memory_and_disk_space_are_reported_before_they_run_out(long heap, long free, RaftCause? cause,
        string? text)
    {
        var found = Findings(status => status with
            { Resources = new(heap * Mega, 1000 * Mega, free * Mega, 200_000 * Mega) });

        found.Select(finding => (RaftCause?)finding.Cause).SingleOrDefault().ShouldBe(cause);
        if (text is not null) found[0].ToString().ShouldContain(text);
    }

    [Theory]
    [InlineData(3600, "its clock is 60 min ahead of the majority's")]
    [InlineData(-90, "its clock is 90.0 s behind the majority's")]
    public void A_wrong_clock_is_reported_with_its_direction(int seconds, string fact) =>
        Findings(status => status with { Clock = new(TimeSpan.FromSeconds(seconds)) }).ShouldHaveSingleItem()
            .Evidence.ShouldHaveSingleItem().Fact.ShouldBe(fact);

    [Fact]
    public void A_node_that_reaches_no_peer_is_cut_off_if_the_caller_sees_a_leader() =>
        Findings(status => status with { Leader = null, Leaderless = new(Ms(9000)) }).ShouldHaveSingleItem().ToDo
            .ShouldBe("Check the network link between nodes 3 and 1, in both directions, and look for a refused "
                + "connection in their logs.");

    [Fact]
    public void Without_a_leader_no_node_is_cut_off() =>
        Diagnosis.Of(Enumerable.Range(1, 3).Select(node =>
            By(node).With(status => status with { Leaderless = new(Ms(9000)) })), Told.Nobody)
            .OddNodes.Findings.ShouldBeEmpty();

    [Theory, InlineData("b", 29, false), InlineData("b", 31, true), InlineData("a", 31, false)]
    [InlineData(null, 31, false)]
    public void Different_builds_are_reported_once_no_deployment_is_in_progress(string? build, int minutes,
        bool isReported)
    {
        var found = Diagnosis.Of([Runs(Leader, "a", 600), Runs(By(2).Follows(1), "a", 600),
            Runs(By(3).Follows(1), build, minutes)], Told.Nobody).OddNodes.Findings;

        found.Select(finding => (finding.Cause, finding.Evidence.Single().Fact)).ShouldBe(
            isReported ? [(RaftCause.BuildsDiffer, "runs build b, and the build of nodes 1, 2 is a")] : []);

        static RaftExplanation Runs(RaftExplanation node, string? build, int minutes) => node.With(status =>
            status with { Release = new("0.6.0", 7, 1) { Build = build }, Uptime = TimeSpan.FromMinutes(minutes) });
    }

    static IReadOnlyList<RaftFinding> Findings(Func<RaftStatus, RaftStatus> ofThird) =>
        Diagnosis.Of([Leader, By(2).Follows(1), By(3).Follows(1).With(ofThird)], Told.Nobody).OddNodes.Findings;
}
