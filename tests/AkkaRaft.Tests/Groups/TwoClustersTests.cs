namespace AkkaRaft.Tests.Groups;

/// <summary>Node 1 was bootstrapped alone. Nodes 2 and 3 have another list of initial members.</summary>
public sealed class TwoClustersTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Nodes_that_have_heard_of_the_existing_cluster_bootstrap_no_other()
    {
        await using var cluster = new LocalCluster(3);
        await StartAlone(cluster).Propose<long>(new Increase(1), Patience);

        foreach (var node in new[] { 2, 3 })
        {
            var group = cluster.Start(node);
            await Eventually.Holds("it has heard of node 1",
                async () => (await group.GetStatus(Patience)).Bootstrap.PreventedBy?.Id.Value == "1");
        }

        var told = await cluster.Groups[2].Diagnose(Patience);
        told.Explanations.Skip(1).Select(node => (node.Obstacle, node.Status.LastEntry))
            .ShouldBe([.. Enumerable.Repeat((RaftElectionObstacle.ClusterExists, EntryId.Zero), 2)]);
        told.NoLeader.Findings.ShouldHaveSingleItem().Cause.ShouldBe(RaftCause.TwoClusters);
        told.OddNodes.Findings.Count(finding => finding.Cause == RaftCause.BootstrapRefused).ShouldBe(2);
        (await cluster.Groups[1].GetStatus(Patience)).Bootstrap.OtherCluster.ShouldBeNull("they have no data");
    }

    [Fact, Slow]
    public async Task A_second_cluster_that_formed_in_isolation_is_reported_by_both()
    {
        await using var cluster = new LocalCluster(3);
        await StartAlone(cluster).Propose<long>(new Increase(1), Patience);
        await cluster.Stop(1);
        cluster.Configure($"akka.raft.members = [\"2={cluster.AddressOf(2)}\", \"3={cluster.AddressOf(3)}\"]");
        cluster.Start(2);
        await cluster.Start(3).Propose<long>(new Increase(2), Patience);

        StartAlone(cluster);
        await cluster.Groups[2].Client.AddMember(RaftMember.Parse($"1={cluster.AddressOf(1)}"), timeout: Patience);

        foreach (var group in cluster.Groups.Values)
        {
            await Eventually.Holds("it has heard of the other cluster",
                async () => (await group.GetStatus(Patience)).Bootstrap.OtherCluster is not null);
        }

        var told = await cluster.Groups[2].Diagnose(Patience);
        (told.IsWell, told.NoLeader.Verdict).ShouldBe((false, "There are two clusters of this name."));
    }

    static RaftGroup StartAlone(LocalCluster cluster) =>
        cluster.Start(1, settings => settings.WithMembers(RaftMember.Parse($"1={cluster.AddressOf(1)}")));
}
