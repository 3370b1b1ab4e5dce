namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>One configuration for every node.</summary>
public sealed class AutoJoinTests
{
    [Theory, InlineData(1), InlineData(3)]
    public void No_timeout_replaces_an_initial_member(int late)
    {
        using var cluster = Made(spares: 2);
        foreach (var node in Enumerable.Range(1, 5).Where(node => node != late)) cluster.Restart(node);

        cluster.RunFor(120.Seconds());
        cluster.Leader.ShouldBeNull();
        Diagnose(cluster, 2).NoLeader.ToString().ShouldContain($"waits for node {late}");

        cluster.Restart(late);
        cluster.RunUntilJoined().ShouldBeTrue();
        Voters(cluster).Count().ShouldBe(5);
    }

    [Theory, InlineData(1), InlineData(2), Slow]
    public void A_lost_disk_is_replaced_after_long_quiescence_and_not_before_its_time(int node)
    {
        using var cluster = Serving();
        cluster.RunFor(3600.Seconds());

        cluster.WipeDisk(node);
        cluster.Restart(node);
        cluster.RunFor(9.Seconds());
        cluster.StatusOf(node)!.LastEntry.ShouldBe(EntryId.Zero);

        cluster.RunUntilJoined().ShouldBeTrue();
        cluster.RunUntil(Conditions.Converged);
        cluster.Counters.Bootstraps.ShouldBe(1);
    }

    [Fact]
    public void Two_lost_disks_of_five_are_replaced_one_at_a_time()
    {
        using var cluster = Serving(spares: 2);
        foreach (var node in (int[])[1, 2]) cluster.WipeDisk(node);
        cluster.Start();

        var (fewest, before) = (5, Voters(cluster).Select(voter => voter.Storage).ToList());
        cluster.RunUntil(new Condition("both vote again", now =>
        {
            if (now.Leader is null) return false;
            fewest = Math.Min(fewest, Voters(now).Count());
            return Voters(now).Count(voter => !before.Contains(voter.Storage)) == 2;
        }));

        fewest.ShouldBe(4);
    }

    [Fact]
    public void A_lost_disk_is_replaced_when_only_further_nodes_know_the_leader()
    {
        using var cluster = Serving(spares: 2);
        cluster.ChangeMembers([1, 4, 5]);
        cluster.RunUntil(new Condition("2 and 3 are removed",
            now => Members(now) is { IsCommitted: true, Members.Count: 3 }));
        var before = Voters(cluster).Select(voter => voter.Storage).ToList();
        foreach (var node in (int[])[2, 3]) cluster.Crash(node);

        cluster.WipeDisk(1);
        cluster.Restart(1);

        cluster.RunUntil(new Condition("1 votes again",
            now => Members(now)?.Voters.Any(voter => !before.Contains(voter.Storage)) == true));
        cluster.Counters.Bootstraps.ShouldBe(1);
    }

    [Fact]
    public void A_learner_by_choice_is_a_learner_again_after_the_loss_of_its_disk()
    {
        using var cluster = Serving(spares: 1);
        cluster.ChangeMembers([1, 2, 3], learners: [4]);
        cluster.RunFor(5.Seconds());
        var before = Members(cluster)!.Learners.ShouldHaveSingleItem();

        cluster.WipeDisk(4);
        cluster.Restart(4);
        cluster.RunFor(30.Seconds());

        Members(cluster)!.Learners.ShouldHaveSingleItem().Storage.ShouldNotBe(before.Storage);
    }

    [Fact]
    public void A_storage_that_was_removed_stays_out_until_its_folder_is_emptied()
    {
        using var cluster = Serving(spares: 1);
        cluster.TransferLeadership(to: 1);
        cluster.RunFor(3.Seconds());
        // It never learns of its removal from the log, and receives only the leader's replies to its requests.
        cluster.Crash(4);
        cluster.RemoveMember(4);
        cluster.RunFor(10.Seconds());
        cluster.Restart(4);

        cluster.RunFor(120.Seconds());
        Voters(cluster).Count().ShouldBe(3);

        cluster.WipeDisk(4);
        cluster.Restart(4);
        cluster.RunUntilJoined().ShouldBeTrue();
        Voters(cluster).Count().ShouldBe(4);
    }

    [Fact]
    public void A_learner_that_was_removed_before_it_got_an_entry_stays_out()
    {
        using var cluster = Made(spares: 1);
        foreach (var node in (int[])[1, 2, 3]) cluster.Restart(node);
        cluster.SendUntilDone(Started(cluster));
        foreach (var node in (int[])[1, 2, 3]) cluster.CutOneWay(node, 4);
        cluster.Restart(4);
        cluster.RunUntil(new Condition("4 is added", now => Members(now) is { IsCommitted: true, Members.Count: 4 }));

        cluster.RemoveMember(4);
        cluster.RunFor(10.Seconds());
        cluster.Heal();
        cluster.RunFor(60.Seconds());

        Members(cluster)!.Members.Count.ShouldBe(3);
        Diagnose(cluster, 4).OddNodes.ToString().ShouldContain("its storage was removed from the group");
    }

    [Fact]
    public void Without_a_majority_all_wait_and_after_a_recovery_the_empty_nodes_join()
    {
        using var cluster = Serving();
        foreach (var node in (int[])[1, 2]) cluster.WipeDisk(node);

        cluster.Start();
        cluster.RunUntilJoined().ShouldBeFalse();
        Diagnose(cluster, 1).NoLeader.Findings.ShouldHaveSingleItem().Cause.ShouldBe(RaftCause.MajorityLost);

        cluster.RecoverFrom(3);
        foreach (var node in (int[])[1, 2]) cluster.StartAnew(node);
        cluster.RunUntilJoined().ShouldBeTrue();
        cluster.SendUntilDone(new ReadLines()).Result!.Output.ShouldBe("first");
    }

    /// <summary>The only initial member that keeps its disk has accepted the bootstrap, and got no entry.</summary>
    [Fact]
    public void An_empty_initial_member_prevents_a_second_cluster()
    {
        using var cluster = Made();
        cluster.Start();
        cluster.RunUntil(new Condition("1 campaigns", now => now.StatusOf(1)?.Configuration?.Members.Count == 3));
        cluster.Crash(3);
        cluster.SendUntilDone(Started(cluster));
        foreach (var node in (int[])[1, 2]) cluster.WipeDisk(node);

        cluster.Start();

        cluster.RunUntilJoined().ShouldBeFalse();
        cluster.StatusOf(3)!.LastEntry.ShouldBe(EntryId.Zero);
    }

    static SimulatedCluster Made(int spares = 0) =>
        new(1, new ClusterOptions { AutoJoin = true, Spares = spares, StateMachine = () => new Journaled() });

    static SimulatedCluster Serving(int spares = 0)
    {
        var cluster = Made(spares);
        cluster.Start();
        cluster.RunUntilJoined().ShouldBeTrue();
        cluster.SendUntilDone(new AddLine("first"));
        cluster.RunUntil(Conditions.Converged);
        return cluster;
    }

    static AddLine Started(SimulatedCluster cluster)
    {
        cluster.RunUntil(Conditions.LeaderElected);
        return new AddLine("first");
    }

    static RaftConfiguration? Members(SimulatedCluster cluster) =>
        cluster.Leader is { } leader ? cluster.StatusOf(leader)!.Configuration : null;

    static IEnumerable<RaftConfigurationMember> Voters(SimulatedCluster cluster)
    {
        if (cluster.Leader is null) cluster.RunUntil(Conditions.LeaderElected);
        return Members(cluster)!.Voters;
    }

    static RaftDiagnosis Diagnose(SimulatedCluster cluster, int node) =>
        TestKit.Cluster.JoinOutcome.Diagnose(cluster.World, node);
}
