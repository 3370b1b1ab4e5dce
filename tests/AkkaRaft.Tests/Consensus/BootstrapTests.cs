namespace AkkaRaft.Tests.Consensus;

/// <summary>A node that has heard of the existing cluster bootstraps no other.</summary>
public sealed class BootstrapTests
{
    [Fact]
    public void An_empty_node_that_has_heard_of_its_cluster_does_not_campaign()
    {
        var core = Core.Recovered().Receives(new ClusterHeard());

        core.Waits(5000).DidNothing();

        ElectionObstacles.Of(core.State, core.Now).ShouldBe(RaftElectionObstacle.ClusterExists);
    }

    [Fact]
    public void It_abandons_a_campaign_that_it_has_begun()
    {
        var core = Core.Candidate(term: 1);

        core.Receives(new ClusterHeard()).WinsVote();

        core.Role.ShouldBe(RaftRole.Follower);
    }

    [Theory, InlineData("0/0", false), InlineData("1/1", true)]
    public void It_votes_only_for_a_candidate_with_a_log(string last, bool isGranted)
    {
        var core = Core.Recovered().Receives(new ClusterHeard());

        core.Receives(Messages.PreVoteRequest(2, 0, last));

        core.Sent.ShouldHaveSingleItem().Message.ShouldBeOfType<VoteReply>().Granted.ShouldBe(isGranted);
    }

    [Fact]
    public void It_follows_a_leader_and_campaigns_once_it_has_a_log()
    {
        var core = Core.Recovered(term: 1).Receives(new ClusterHeard());

        core.Receives(new AppendEntries(Entries.Node(2), new Term(1), 0, EntryId.Zero, Entries.Log("1"), LogIndex.Zero))
            .LogDurable(1).TimesOut();

        core.Role.ShouldBe(RaftRole.PreCandidate);
    }
}
