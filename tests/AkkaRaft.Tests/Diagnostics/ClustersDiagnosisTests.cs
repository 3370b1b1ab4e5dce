using static AkkaRaft.Tests.Diagnostics.Told;

namespace AkkaRaft.Tests.Diagnostics;

public sealed class ClustersDiagnosisTests
{
    [Theory]
    [InlineData(8, "aa", 0, false)]   // they answered before and after an election
    [InlineData(7, "aa", 0, true)]
    [InlineData(8, "bb", 0, true)]    // wiped initial members have bootstrapped again
    [InlineData(8, "aa", 5, true)]    // a node was recovered beside a living majority
    public void Two_leaders_are_two_clusters_unless_one_may_have_followed_the_other(
        long term, string storage, ulong recovery, bool areTwo)
    {
        var told = Diagnosis.Of([Leader(1, 7, "aa", 0), Leader(2, term, storage, recovery)], Told.Nobody);

        told.NoLeader.Findings.Select(finding => finding.Cause).ShouldBe(areTwo ? [RaftCause.TwoClusters] : []);
    }

    [Theory, InlineData(1u, true), InlineData(null, true), InlineData(2u, false)]
    public void Nodes_that_did_not_join_must_have_the_same_initial_members(uint? checksum, bool isWell) =>
        Diagnosis.Of([Of(ByLeader(commit: 9, stored: [9, 9, 9]), 1), Of(By(2), checksum)], Told.Nobody).IsWell
            .ShouldBe(isWell);

    [Fact]
    public void A_cluster_that_is_not_asked_is_reported_by_those_who_hear_it()
    {
        var leader = ByLeader(commit: 9, stored: [9, 9, 9])
            .With(status => status with { Bootstrap = new() { OtherCluster = RaftMember.Parse("4=h:4") } });

        var told = Diagnosis.Of([leader], Told.Nobody).NoLeader;

        told.Verdict.ShouldBe("There are two clusters of this name.");
        told.Findings[0].Evidence[0].Fact.ShouldEndWith("it refuses node 4 at h:4");
    }

    static RaftExplanation Of(RaftExplanation node, uint? checksum) =>
        node.With(status => status with { Bootstrap = new() { Checksum = checksum } });

    static RaftExplanation Leader(int node, long term, string storage, ulong recovery) =>
        ByLeader(node, commit: 9, stored: [9, 9, 9]).With(status => status with
        {
            Term = new Term(term),
            Configuration = new RaftConfiguration(new LogIndex(2), true,
                [new(Id(3), "h:3", RaftMemberRole.Voter) { Storage = new StorageId(storage) }])
                { RecoveryMark = recovery },
        });
}
