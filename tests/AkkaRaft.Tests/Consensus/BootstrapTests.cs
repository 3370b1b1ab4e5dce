namespace AkkaRaft.Tests.Consensus;

/// <summary>Empty nodes bootstrap no cluster beside the existing one.</summary>
public sealed class BootstrapTests
{
    [Theory, InlineData(3), InlineData(5)]
    public void The_first_election_needs_every_initial_member(int members)
    {
        var cluster = new CoreCluster(members, storages: true);
        Story.Isolate(cluster, members);

        Story.Passes(cluster, 10_000, () => cluster.Leader is not null).ShouldBeFalse();

        cluster.Heal();
        Story.Passes(cluster, 10_000, () => cluster.Leader is not null).ShouldBeTrue();
    }

    /// <summary>Up to release 0.6 a majority could begin a group, whose log then lacks a member's storage id.</summary>
    [Fact]
    public void A_group_with_a_log_elects_without_an_initial_member_that_has_never_started()
    {
        var recovered = new RecoveredState(new Term(1), null, Entries.Voters(3), Entries.Log("1"))
            { Storage = new StorageId("1a") };
        var core = new RaftCore(Entries.Node(1), new CoreOptions(), recovered, 1, default);
        var now = new Instant(TimeSpan.FromSeconds(10), Entries.Epoch);

        core.Step(now, Campaign.Instance, new Effects());
        core.Step(now, Messages.VoteReply(2, 1, ElectionKind.PreVote, core.State.CampaignRound), new Effects());
        core.Step(now, Messages.TermDurable(2, 1), new Effects());
        core.Step(now, Messages.VoteReply(2, 2, ElectionKind.Vote, core.State.CampaignRound), new Effects());

        core.State.Role.ShouldBe(RaftRole.Leader);
    }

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
