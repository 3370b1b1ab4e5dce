using static AkkaRaft.Tests.Consensus.Story;

namespace AkkaRaft.Tests.Consensus.KnownBugs;

public sealed class WhoIsWhoStories
{
    /// <summary>Only node 1 still has the acknowledged write, and it is dead.</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void An_initial_member_that_met_another_storage_of_that_name_bootstraps_nothing_with_a_wiped_one()
    {
        var cluster = new CoreCluster(3, storages: true);
        foreach (var node in cluster.Nodes)
            foreach (var other in cluster.Nodes)
                if (other != node) cluster.Step(node, new InitialMemberSeen(other.Id, other.Storage!.Value));
        ElectedWithoutReaching(cluster, 3);
        Committed(cluster, "kept");
        cluster[3].Disk.Last.ShouldBe(EntryId.Zero);

        var founded = cluster[2].FirstConfiguration;
        cluster.Wipe(cluster[2]);
        typeof(ClusterNode).GetProperty(nameof(ClusterNode.FirstConfiguration))!.SetValue(cluster[2], founded);
        cluster.Start(cluster[2]);
        cluster.Crash(cluster[1]);
        cluster.Heal();
        Passes(cluster, 10_000, () => cluster.Leader is not null).ShouldBeFalse("what 1 and 2 acknowledged is on the disk of node 1 only");
    }

    /// <summary>The log that it gets has its own removal in the middle (docs/troubleshooting.md).</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void A_newcomer_whose_leader_falls_silent_in_the_middle_of_the_log_was_not_removed()
    {
        var options = new CoreOptions { MaxAppendEntries = 1 };
        var cluster = Led(initialMembers: 1, spares: 1, options: options, storages: true);
        Change(cluster, [1], learners: [2]);
        Passes(cluster, 1000, () => cluster[2].State.Configuration.Find(cluster[2].Id) is { Storage: not null }).ShouldBeTrue();
        cluster.Wipe(cluster[2]);
        Change(cluster, [1]);
        var removal = cluster[1].State.Configurations.EffectiveIndex;
        foreach (var command in "abcdef") Committed(cluster, command.ToString());
        Change(cluster, [1], learners: [2]);

        cluster.Start(cluster[2]);
        for (var i = 0; i < 10_000 && cluster[2].State.CommitIndex <= removal; i++)
        {
            if (cluster.InFlight.Count == 0) cluster.Tick(cluster[1], CoreCluster.TickInterval);
            foreach (var node in cluster.Nodes)
            {
                if (cluster[2].State.CommitIndex > removal) break;
                if (cluster.InFlight.Find(e => e.To == node.Number) is { } next) cluster.Deliver(next);
                cluster.PersistTerm(node);
                cluster.PersistLog(node);
            }
        }

        cluster[2].State.CommitIndex.ShouldBe(removal.Next);
        cluster.Crash(cluster[1]);
        cluster.InFlight.Clear();
        Passes(cluster, 5000, () => cluster[2].State.IsRemoved).ShouldBeFalse("it is a member, and its leader will be back");
    }

    /// <summary>Its extra entries are proposals made while it was partitioned.</summary>
    [Fact, Trait("RaftBug", "B23")]
    public void A_removed_node_with_a_longer_log_of_an_older_term_learns_that_it_was_removed()
    {
        var cluster = Led(initialMembers: 3, storages: true);
        Committed(cluster, "before");
        Isolate(cluster, 1);
        for (var i = 0; i < 30; i++) cluster.Propose(cluster[1], (100 + i, "never committed"));
        Passes(cluster, 10_000, () => !cluster[1].IsLeader && cluster.Leader is { } led && led.State.CommitIndex == led.State.Log.Last.Index).ShouldBeTrue();
        Change(cluster, [2, 3]);
        Passes(cluster, 10_000, () => false);
        cluster.Heal();

        Passes(cluster, 60_000, () => cluster[1].State.IsRemoved).ShouldBeTrue("it is told");
    }

    /// <summary>Also where the first configuration comes after the snapshot.</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void Restored_initial_members_are_bound_before_anything_is_committed()
    {
        var node = RestoredCandidateWithVoteOf("2a");

        node.Role.ShouldBe(RaftRole.Leader);
        node.Effects.OfType<AppendToLog>().SelectMany(append => append.Entries).OfType<ConfigurationEntry>()
            .ShouldHaveSingleItem().Configuration.Members.ShouldAllBe(member => member.Storage != null);
    }

    /// <summary>
    /// A restored log is not empty, so a majority elects. Node 2 was restored a second time, and has lost what it may
    /// have acknowledged to node 3.
    /// </summary>
    [Fact, Trait("RaftBug", "B71")]
    public void The_vote_of_an_initial_member_that_was_restored_again_does_not_count()
    {
        RestoredCandidateWithVoteOf("2b").Role.ShouldBe(RaftRole.Candidate);
    }

    [Theory, Trait("RaftBug", "B71")]
    [InlineData("2a", true)]
    [InlineData("2b", false)]
    public void An_initial_member_that_was_restored_again_gets_no_vote(string storage, bool isGranted)
    {
        var node = Core.Restored().TimesOut();

        node.Receives(
            Messages.VoteRequest(2, 2, "5/1") with { FromStorage = new StorageId(storage) },
            Messages.TermDurable(2, isGranted ? 2 : null));

        node.Sent.Select(sent => sent.Message).OfType<VoteReply>().ShouldHaveSingleItem()
            .Refusal.ShouldBe(isGranted ? VoteRefusal.None : VoteRefusal.NotAdmitted);
    }

    /// <summary>The vote comes from node 2, which has that storage by then.</summary>
    static Core RestoredCandidateWithVoteOf(string storage)
    {
        var node = Core.Restored().TimesOut().WinsPreVote().Receives(Messages.TermDurable(2, 1));
        var vote = Messages.VoteReply(2, 2, ElectionKind.Vote, node.State.CampaignRound);
        return node.Receives(vote with { FromStorage = new StorageId(storage) });
    }
}
