using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>When a <c>Migration</c> runs, and what the nodes do before and after.</summary>
public sealed class MigrationOrderTests
{
    int _runs;

    Shop<Shops.Order> Counted() => Shops.InCents(() => _runs++);

    [Fact]
    public void A_canary_rehearses_once_and_stays_in_standby()
    {
        using var group = new Rollout();
        var canary = group.Follower;

        group.Start(Counted, canary);

        group.AwaitReady(canary).ShouldBeNull();
        group.Cluster.CrashLeader();
        group.Cluster.RunFor(60.Seconds());
        (_runs, group.Version, group.Send(new Describe(1))).ShouldBe((1, 3, "5 euros"));
        group.WhyNotReady(canary).ShouldBeNull();
        var status = group.Progress(canary).Status;
        status.Machine.Standby!.ShouldContain("Its rehearsal took");
        status.Machine.Trouble.ShouldBeNull();
        status.Upgrade!.HeldUp.ShouldContain(what => what.Contains("a majority of the voters"));
    }

    [Fact]
    public void A_new_command_fails_at_once_until_the_migration()
    {
        using var group = new Rollout();
        group.Start(Counted, group.Follower);
        group.Settle();
        var (leader, began) = (group.Leader, group.Cluster.Now);

        group.Try(new Gift(1)).Outcome.ShouldBe(OperationOutcome.NotDone);

        (group.Cluster.Now - began).ShouldBeLessThan(500.Milliseconds());
        group.Leader.ShouldBe(leader);
        // It waits for the migration, and not until all members have its handler.
        group.Progress(group.Follower).Status.Upgrade!.HeldUp.ShouldNotContain(what => what.Contains(nameof(Gift)));
    }

    [Fact]
    public void The_second_of_three_nodes_is_ready_only_after_the_migration_and_the_third_stands_by()
    {
        using var group = new Rollout();
        group.Lead(1);
        group.Start(Counted, 3);
        group.AwaitReady(3).ShouldBeNull();
        group.Send(new Place(2, "bob", 7));

        group.Start(Counted, 2);

        group.AwaitReady(2).ShouldBeNull();
        group.Version.ShouldBe(4);
        (group.Send(new Describe(1)), group.Send(new Describe(2))).ShouldBe(("500 cents", "700 cents"));
        group.Settle();
        (group.FitnessOf(1), group.WhyNotReady(1)).ShouldBe((FitnessKind.Outdated, null));
        // The old node's vote still counts.
        group.Cluster.CrashLeader();
        group.Send(new Gift(1)).ShouldBe(true);
    }

    [Fact]
    public void A_step_that_fails_only_after_its_rehearsal_leaves_the_old_node_in_the_lead()
    {
        using var group = new Rollout();
        var fails = false;
        group.Start(() => Shops.InCents(() =>
        {
            if (fails) throw new ArgumentException($"Attempt {++_runs}.");
        }), 3);
        group.AwaitReady(3).ShouldBeNull();
        fails = true;

        group.Cluster.Upgrade(2);
        group.Cluster.RunFor(60.Seconds());

        (_runs, group.Leader.Number, group.Send(new Describe(1))).ShouldBe((2, 1, "5 euros"));
        group.Cluster.Counters.FailedAfterRehearsal.ShouldBePositive();
        group.WhyNotReady(2)!.ShouldContain("Attempt");
        group.WhyNotReady(3)!.ShouldContain("Attempt");
        fails = false;
        group.Release(RaftHoldKind.Build);
        group.Send(new Describe(1)).ShouldBe("500 cents");
    }

    [Fact]
    public void A_rehearsal_that_is_queued_behind_a_hang_holds_up_no_migration()
    {
        using var group = new Rollout();
        group.Lead(1);
        group.Start(Counted, 3);
        group.RunUntil(() => group.Cluster.AllNodes[2].View.State is { Leader: not null } state
            && state.Applied == group.Leader.View.State!.Applied);
        group.Cluster.HangStateMachine(3);
        group.Cluster.RunFor(30.Seconds());
        _runs.ShouldBe(0);

        group.Cluster.Upgrade(2);

        group.AwaitReady(2).ShouldBeNull();
        group.Send(new Describe(1)).ShouldBe("500 cents");
    }

    [Fact]
    public void Without_a_node_that_can_serve_a_failed_step_is_retried()
    {
        using var group = new Rollout();
        var isServiceDown = true;

        group.Start(() => Shops.InCents(() =>
        {
            _runs++;
            if (isServiceDown) throw new IOException("The service is down.");
        }), 1, 2, 3);
        group.Cluster.RunFor(60.Seconds());

        group.Try(new Place(2, "bob", 7)).Error!.ShouldContain("The service is down");
        _runs.ShouldBeInRange(4, 7);
        isServiceDown = false;
        group.Cluster.RunFor(90.Seconds());
        group.Send(new Describe(1)).ShouldBe("500 cents");
    }

    [Fact]
    public void A_hung_leader_whose_peers_all_have_a_finding_needs_its_restart()
    {
        using var group = new Rollout();
        var isServiceDown = true;
        group.Start(() => Shops.InCents(() =>
        {
            if (isServiceDown) throw new IOException("The service is down.");
        }), 1, 2, 3);
        group.Cluster.RunFor(20.Seconds());
        var leader = group.Leader.Number;
        group.Cluster.HangStateMachine(leader);
        isServiceDown = false;
        group.Cluster.RunFor(30.Seconds());
        (group.Leader.Number, group.Version).ShouldBe((leader, 3));

        group.Cluster.EndFaults();

        group.Send(new Describe(1)).ShouldBe("500 cents");
    }

    [Fact]
    public void A_corrected_build_replaces_a_broken_one_of_the_same_version()
    {
        using var group = new Rollout();
        group.Start(() => Shops.InCents(() => throw new ArgumentException("Broken.")), 2, 3);
        group.Cluster.RunFor(20.Seconds());
        group.Cluster.Crash(1);

        group.Start(Counted, 3);

        group.Send(new Describe(1)).ShouldBe("500 cents");
    }

    [Fact]
    public void A_version_without_a_step_begins_at_a_majority_and_not_before()
    {
        using var group = new Rollout();
        group.Lead(1);
        group.Start(() => Shops.Deployed(shop => shop.NoStep(4)), 3);
        group.AwaitReady(3).ShouldBeNull();
        (group.Version, group.FitnessOf(3)).ShouldBe((3, FitnessKind.Rehearsed));

        group.Cluster.Upgrade(2);

        group.AwaitReady(2).ShouldBeNull();
        group.Settle();
        (group.Version, group.FitnessOf(1)).ShouldBe((4, FitnessKind.Outdated));
    }

    [Fact]
    public void An_old_node_that_gets_the_migration_in_a_snapshot_stands_by()
    {
        using var group = new Rollout();
        group.Cluster.Isolate(1);
        group.Start(Counted, 2, 3);
        group.Send(new Describe(1)).ShouldBe("500 cents");
        for (var id = 2; id < 40; id++) group.Send(new Place(id, $"{id}", 1));

        group.Cluster.Heal();
        group.Settle();

        (group.FitnessOf(1), group.WhyNotReady(1)).ShouldBe((FitnessKind.Outdated, null));
    }

    [Fact]
    public void An_old_build_that_starts_after_the_migration_is_not_ready()
    {
        using var group = new Rollout();
        group.Cluster.Crash(1);
        group.Start(Counted, 2, 3);
        group.Send(new Describe(1)).ShouldBe("500 cents");

        group.Cluster.Restart(1);

        group.AwaitReady(1)!.ShouldContain("Deploy the new build");
    }

    [Fact]
    public void The_group_takes_a_version_only_when_a_majority_has_exactly_that_one()
    {
        using var group = new Rollout();
        group.Start(Counted, 3);
        group.AwaitReady(3).ShouldBeNull();

        group.Start(() => Shops.Deployed(shop => shop.Step(5, () => { })), 2);
        group.Cluster.RunFor(30.Seconds());

        (group.Version, group.FitnessOf(2), group.FitnessOf(3))
            .ShouldBe((3, FitnessKind.Rehearsed, FitnessKind.Rehearsed));
    }

    [Theory, InlineData(1), InlineData(3)]
    public void After_a_restart_of_all_nodes_only_the_leader_runs_the_step(int nodes)
    {
        using var group = new Rollout(nodes: nodes);

        group.Start(Counted, [.. Enumerable.Range(1, nodes)]);

        group.Send(new Describe(1)).ShouldBe("500 cents");
        _runs.ShouldBe(1);
    }

    [Fact]
    public void A_node_that_is_down_blocks_no_migration()
    {
        using var group = new Rollout();
        group.Cluster.Crash(1);

        group.Start(Counted, 2, 3);

        group.Send(new Describe(1)).ShouldBe("500 cents");
        group.Start(Counted, 1);
        group.AwaitReady(1).ShouldBeNull();
        group.FitnessOf(1).ShouldBe(FitnessKind.Serves);
    }

    [Fact, Slow]
    public void A_node_with_an_empty_disk_finds_its_schema_recorded()
    {
        using var group = new Rollout(Counted, spares: 1);
        var runs = _runs;

        group.Cluster.WipeDisk(group.Follower);
        group.Cluster.MendWipedDisks();
        group.Cluster.AddMember(4);
        group.Settle();

        group.Cluster.Counters.DisksWiped.ShouldBe(1);
        var members = group.Status().Configuration!.Members.Select(member => int.Parse(member.Id.Value)).ToList();
        members.Select(group.FitnessOf).ShouldBe([FitnessKind.Serves, FitnessKind.Serves, FitnessKind.Serves]);
        _runs.ShouldBe(runs);
    }

    [Fact]
    public void A_learner_rehearses_and_does_not_count()
    {
        using var group = new Rollout(spares: 1);
        group.Cluster.AddMember(4, learner: true);
        group.Settle();

        group.Start(Counted, 3, 4);
        group.Cluster.RunFor(20.Seconds());

        (group.Version, _runs, group.FitnessOf(4)).ShouldBe((3, 2, FitnessKind.Rehearsed));
    }

    [Fact]
    public void A_new_group_migrates_without_a_member_that_has_failed_after_the_first_election()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = Counted });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.Crash((cluster.Leader!.Value % 3) + 1);
        cluster.RunFor(2.Seconds());

        cluster.SendUntilDone(new Place(1, "ann", 5));

        cluster.SendUntilDone(new Describe(1)).Result!.Output.ShouldBe("500 cents");
    }

    [Fact]
    public void A_step_that_needs_a_new_index_builds_it()
    {
        using var group = new Rollout();

        group.Deploy(() => Shops.Deployed(shop =>
        {
            var byPrice = shop.Orders.Index("price", order => order.Euros);
            shop.Step(4, () => shop.Orders[2] = byPrice.Values.Single() with { Id = 2, Mail = "copy" });
        })).ShouldBeNull();

        group.Send(new Describe(2)).ShouldBe("5 euros");
    }

    [Fact]
    public void The_tester_runs_no_handler_before_a_Migration()
    {
        using var old = new MachineTester<Shop<Shops.Order>>(() => Shops.Deployed());
        old.Apply(new Place(1, "ann", 5));
        using var next = new MachineTester<Shop<Shops.Order>>(Counted);
        next.Restore(old.Snapshot());

        Should.Throw<InvalidOperationException>(() => next.Query(new Describe(1))).Message.ShouldContain("Upgrade");
        next.Upgrade();

        next.Query(new Describe(1)).ShouldBe("500 cents");
    }
}
