using static AkkaRaft.Tests.Consensus.Story;

namespace AkkaRaft.Tests.Consensus.KnownBugs;

public sealed class ReadinessStories
{
    /// <summary>One of the two voters left would be dead.</summary>
    [Fact, Trait("RaftBug", "B69")]
    public void A_new_leader_does_not_take_a_long_dead_voter_for_one_that_is_reachable()
    {
        var cluster = Led(initialMembers: 3, storages: true);
        Committed(cluster, "all storages are known");
        cluster.Crash(cluster[3]);
        Passes(cluster, 30_000, () => false);
        cluster.Transfer(cluster[1], 2);
        Passes(cluster, 5_000, () => cluster[2].IsLeader && cluster[2].State.CommitIndex >= cluster[2].State.Leadership!.FirstIndex).ShouldBeTrue();

        Request(cluster, 2, [2, 3]).ShouldBe(MembershipOutcome.Busy, "it does not know yet who is there");
        Passes(cluster, 60_000, () => false);
        var outcome = Request(cluster, 2, [2, 3]);
        (outcome, cluster.Leader is not null).ShouldBe((MembershipOutcome.Refused, true));
    }

    [Fact, Trait("RaftBug", "B69")]
    public void After_the_leaders_crash_a_removal_does_not_leave_a_majority_that_is_dead()
    {
        var cluster = Led(initialMembers: 5, storages: true);
        Committed(cluster, "all storages are known");
        cluster.Crash(cluster[4]);
        Passes(cluster, 30_000, () => false);
        cluster.Crash(cluster[1]);
        Passes(cluster, 30_000, () => cluster.Leader is { } led && led.State.CommitIndex >= led.State.Leadership!.FirstIndex).ShouldBeTrue();
        var leader = cluster.Leader!;
        // This removes two living nodes and keeps both dead ones.
        Request(cluster, leader.Number, [1, 4, leader.Number]).ShouldBe(MembershipOutcome.Busy);
        Passes(cluster, 60_000, () => false);
        var outcome = Request(cluster, leader.Number, [1, 4, leader.Number]);
        (outcome, cluster.Leader is not null).ShouldBe((MembershipOutcome.Refused, true));
    }

    /// <summary>Nothing could be committed, and node 3's replies would keep the leader (docs/membership.md).</summary>
    [Fact, Trait("RaftBug", "B69")]
    public void A_voter_that_answers_and_stores_nothing_does_not_count_as_one_that_has_the_log()
    {
        var cluster = Led(initialMembers: 3, storages: true, options: new CoreOptions { MaxAppendEntries = 10 });
        Committed(cluster, "all storages are known");
        cluster[3].DiskHeld = true;
        for (var i = 0; i < 100; i++) Committed(cluster, $"c{i}");
        (cluster[1].State.Log.Last.Index - cluster[1].State.Leadership!.Peers[cluster[3].Id].Match).ShouldBeGreaterThan(90);

        var outcome = Request(cluster, 1, [1, 3]);
        cluster.Propose(cluster[1], (1000, "after"));
        Passes(cluster, 30_000, () => cluster.Oracles.Fates.GetValueOrDefault(1000L) == "done");
        (outcome, cluster.Oracles.Fates.GetValueOrDefault(1000L)).ShouldBe((MembershipOutcome.Refused, "done"));
    }

    /// <summary>It votes only for a log that names its storage, and no leader would ever hear it.</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void A_node_that_no_leader_has_heard_is_not_made_a_voter()
    {
        var cluster = Led(initialMembers: 3, spares: 1, storages: true);
        Committed(cluster, "kept");
        cluster.Crash(cluster[4]);

        Request(cluster, 1, [1, 2, 3, 4]).ShouldBe(MembershipOutcome.Refused);
        Change(cluster, [1, 2, 3], learners: [4]);
        Request(cluster, 1, [1, 2, 3, 4]).ShouldBe(MembershipOutcome.Refused);

        cluster.Start(cluster[4]);
        Passes(cluster, 5000, () => cluster[1].State.Configuration.Find(cluster[4].Id) is { Storage: not null }).ShouldBeTrue();
        Change(cluster, [1, 2, 3, 4]);
        cluster.Crash(cluster[1]);
        Passes(cluster, 60_000, () => cluster.Leader is not null).ShouldBeTrue("three of four are there: 2, 3 and 4");
    }
}
