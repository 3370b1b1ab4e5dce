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
        var node = new RestoredMember();

        var led = node.CampaignUntilVoteOf("2a");

        node.Role.ShouldBe(RaftRole.Leader);
        led.OfType<AppendToLog>().SelectMany(append => append.Entries).OfType<ConfigurationEntry>()
            .ShouldHaveSingleItem().Configuration.Members.ShouldAllBe(member => member.Storage != null);
    }

    /// <summary>
    /// A restored log is not empty, so a majority elects. Node 2 was restored a second time, and has lost what it may
    /// have acknowledged to node 3.
    /// </summary>
    [Fact, Trait("RaftBug", "B71")]
    public void The_vote_of_an_initial_member_that_was_restored_again_does_not_count()
    {
        var node = new RestoredMember();

        node.CampaignUntilVoteOf("2b");

        node.Role.ShouldBe(RaftRole.Candidate);
    }

    [Theory, Trait("RaftBug", "B71")]
    [InlineData("2a", true)]
    [InlineData("2b", false)]
    public void An_initial_member_that_was_restored_again_gets_no_vote(string storage, bool isGranted)
    {
        var node = new RestoredMember();
        node.TimeOut();

        var effects = node.Step(Messages.VoteRequest(2, 2, "5/1") with { FromStorage = new StorageId(storage) });
        effects.AddRange(node.Step(Messages.TermDurable(2, isGranted ? 2 : null)));

        effects.OfType<Send>().Select(send => send.Message).OfType<VoteReply>().ShouldHaveSingleItem()
            .Refusal.ShouldBe(isGranted ? VoteRefusal.None : VoteRefusal.NotAdmitted);
    }

    /// <summary>Node 1 of three that were restored from one backup. It has met the storages "2a" and "3a".</summary>
    sealed class RestoredMember
    {
        readonly RaftCore _core;
        TimeSpan _now = TimeSpan.FromSeconds(10);

        public RestoredMember()
        {
            var last = new EntryId(new LogIndex(5), new Term(1));
            var initialMembers = new Configuration(Entries.Voters(3).Voters) { RecoveryEpoch = 7 };
            var recovered = new RecoveredState(new Term(1), null, initialMembers, [])
            {
                Base = last,
                Storage = new StorageId("1a"),
                Snapshot = new StoredSnapshot(new SnapshotMeta(last, initialMembers), 5, 5),
            };
            _core = new RaftCore(Entries.Node(1), new CoreOptions(), recovered, 1, Now);
            Step(new InitialMemberSeen(Entries.Node(2), new StorageId("2a")));
            Step(new InitialMemberSeen(Entries.Node(3), new StorageId("3a")));
        }

        public RaftRole Role => _core.State.Role;

        Instant Now => new(_now, Entries.Epoch + _now);

        public List<Effect> Step(Input input)
        {
            var effects = new Effects();
            _core.Step(Now, input, effects);
            return [.. effects.All];
        }

        public void TimeOut()
        {
            while (Role == RaftRole.Follower)
            {
                _now += CoreCluster.TickInterval;
                Step(Tick.Instance);
            }
        }

        /// <returns>The effects of the vote of node 2, which has that storage by then.</returns>
        public List<Effect> CampaignUntilVoteOf(string storage)
        {
            TimeOut();
            Step(Messages.VoteReply(2, 1, ElectionKind.PreVote, _core.State.CampaignRound));
            Step(Messages.TermDurable(2, 1));
            var vote = Messages.VoteReply(2, 2, ElectionKind.Vote, _core.State.CampaignRound);
            return Step(vote with { FromStorage = new StorageId(storage) });
        }
    }
}
