namespace AkkaRaft.Tests.Groups;

/// <summary>A group begins only with all of its initial members.</summary>
public sealed class FirstElectionTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact, Slow]
    public async Task A_majority_that_returns_with_empty_folders_does_not_start_over()
    {
        await using var cluster = new LocalCluster(3);
        await (await cluster.StartAll<Tally>()).Propose<long>(new Increase(1), Patience);
        foreach (var node in (int[])[1, 2, 3]) await cluster.Stop(node);

        foreach (var node in (int[])[1, 2])
        {
            cluster.DeleteFolderOf(node);
            cluster.Start(node);
        }

        var told = await Eventually.Holds("one has the other's vote", () => cluster.Groups[1].Diagnose(),
            diagnosis => diagnosis.Explanations.Any(node =>
                node.LastCampaign?.Answers.Any(voter => voter.Answer == RaftVoteAnswer.Granted) == true));

        told.Explanations.ShouldAllBe(node => node.Status.Term == Term.Zero);
        told.NoLeader.ToString().ShouldContain("needs all 3 initial members");
    }

    [Fact, Slow]
    public async Task A_member_whose_folder_is_emptied_before_the_first_election_still_takes_part()
    {
        await using var cluster = new LocalCluster(3);
        var first = cluster.Start(1);
        cluster.Start(2);
        await Eventually.Holds("they have met",
            async () => (await first.GetStatus(Patience)).Peers.Any(peer => peer.HeardAgo is not null));
        await cluster.Stop(2);
        cluster.DeleteFolderOf(2);

        cluster.Start(2);
        cluster.Start(3);

        (await first.Propose<long>(new Increase(1), Patience)).ShouldBe(1);
    }

    [Fact]
    public async Task A_node_that_joins_ignores_its_list_of_members()
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft.join = on");

        var group = cluster.Start(1);
        await group.WhenReady;

        var status = await group.GetStatus(Patience);
        (status.Bootstrap.Checksum, status.Configuration?.Members.Count ?? 0).ShouldBe((null, 0));
    }
}
