using AkkaRaft.Simulator;
using Read = AkkaRaft.Simulator.Read;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>Steps that throw or hang, and those that format 6 cannot run.</summary>
public sealed class FailedMigrationTests
{
    [Theory, InlineData(6), InlineData(7)]
    public void A_later_step_that_throws_undoes_the_earlier_one_and_the_old_build_starts_again(int format)
    {
        using var group = new Deployment(shelf =>
        {
            shelf.Drop("values");
            shelf.Later(new Put("a", 9));
        }, _ => throw new ArgumentException("A duplicate."), settings => settings.WithMaxFormat(format));

        group.Deploy();

        group.Versions.ShouldBe([1, 1, 1]);
        var machine = group.Status().Machine;
        machine.Condition.ShouldBe(RaftMachineCondition.Healthy);
        machine.Trouble!.ShouldContain("the step of version 3 has failed with ArgumentException: A duplicate.");
        group.Send(new Put("b", 2));
        foreach (var node in group.Cluster.AllNodes) group.Cluster.RollBack(node.Number);
        group.Settle();
        (group.Send(new Get("a")), group.Send(new Get("b"))).ShouldBe((1, 2));
        group.Status().Machine.Trouble.ShouldBeNull();
    }

    [Fact]
    public void The_new_build_serves_in_the_old_version()
    {
        using var group = new Deployment(shelf => shelf.Values.Add("a", 2));

        group.Deploy();

        group.Leader.Machine!.Replicated.Agreed!.Commands.ShouldContain(name => name.Contains(nameof(Raise)));
        group.Send(new WhichVersion()).ShouldBe("old handler in 1");
        group.Try(new Read()).Error!.ShouldContain("needs version 2");
        var refused = group.Try(new Raise("a", 1));
        (refused.Outcome, refused.FailedAt).ShouldBe((OperationOutcome.NotDone, null));
        refused.Error!.ShouldContain("already has the key");
    }

    [Fact]
    public void Each_leader_tries_once_and_again_on_request()
    {
        using var group = new Deployment(shelf => shelf.Values.Add("a", 2));
        group.Deploy();
        group.Cluster.RunFor(60.Seconds());
        group.Runs.ShouldBe(1);
        group.Lead(group.Follower);
        group.Settle();
        group.Send(new Delete("a"));
        group.Runs.ShouldBe(2);

        group.Retry();

        (group.Runs, group.Send(new Get("a"))).ShouldBe((3, 2));
        group.Status().Machine.Trouble.ShouldBeNull();
    }

    [Fact]
    public void A_leader_that_stops_for_a_rollback_does_not_start_the_migration_on_its_successor()
    {
        using var group = new Deployment(shelf => shelf.Values.Add("a", 2));
        group.Deploy();
        group.Send(new Delete("a"));
        var stopping = group.Leader;

        // As a host does, some time before it stops the node.
        group.Cluster.World.Kernel.RunAs(stopping.Host!, () => stopping.Group!.TransferBeforeStop());
        group.Cluster.RunFor(3.Seconds());

        group.Leader.ShouldNotBe(stopping);
        group.Versions.ShouldBe([1, 1, 1]);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_step_that_hangs_blocks_only_one_member(bool isDeposed)
    {
        using var group = new Deployment(_ => { }, settings: settings => settings.WithMigrationTimeout(20.Seconds()));
        group.Cluster.World.StepsEvaluated = leader => leader.HangInSteps(3600.Seconds());
        group.DeployUntil(() => group.Runs == 1);
        var hung = group.Leader;

        if (isDeposed) group.Cluster.TransferLeadership(group.Follower);
        group.Cluster.RunFor(25.Seconds());

        group.Try(new Put("b", 2)).Outcome.ShouldBe(OperationOutcome.Done);
        group.Cluster.RunFor(70.Seconds());
        group.Runs.ShouldBe(1);
        hung.Group!.Liveness.WhyHung!.ShouldContain("the steps or the trial of a migration");
    }

    [Fact]
    public void A_step_that_returns_too_late_is_withheld_after_two_leaders()
    {
        using var group = new Deployment(_ => { }, settings: settings => settings.WithMigrationTimeout(10.Seconds()));
        group.Cluster.World.StepsEvaluated = leader => leader.HangInSteps(14.Seconds());

        group.Cluster.UpgradeAll();
        group.Cluster.RunFor(70.Seconds());

        group.Runs.ShouldBe(2);
        group.Status().Machine.Trouble!.ShouldContain("migration-timeout");
        // A deployment restarts the nodes that have reported those runs.
        foreach (var node in Enumerable.Range(1, 3).Except([group.Leader.Number]))
        {
            group.Cluster.Crash(node);
            group.Cluster.Restart(node);
            group.Settle();
        }

        group.Runs.ShouldBe(2);
        group.Cluster.World.StepsEvaluated = null;
        group.Retry();
        group.Versions.ShouldBe([2, 2, 2]);
    }

    [Fact]
    public void In_format_6_the_leader_tries_the_steps_twice_before_each_node_runs_them()
    {
        var runs = 0;
        using var group = new Deployment(shelf =>
        {
            // The trial for renames has no rows.
            if (shelf.Values.Count > 0) (shelf.Values["a"], runs) = (shelf.Values["a"] + 1, runs + 1);
        }, settings: Format6);

        group.Deploy();

        (runs, group.Send(new Get("a"))).ShouldBe((2 + 3, 2));
    }

    [Fact]
    public void In_format_6_a_step_that_is_not_deterministic_fails()
    {
        using var group = new Deployment(shelf => shelf.Texts[1] = $"{Guid.NewGuid()}", settings: Format6);

        group.Deploy();

        group.Versions.ShouldBe([1, 1, 1]);
        group.Status().Machine.Trouble!.ShouldContain("Steps must be deterministic until");
    }

    [Fact]
    public void In_format_6_the_steps_of_a_machine_with_tracked_tables_wait()
    {
        using var group = new Deployment(_ => { }, settings: Format6, isTracked: true);

        group.Deploy();

        group.Status().Upgrade!.HeldUp.ShouldContain("version 2 of the state machine waits for format 7");
    }

    static RaftSettings Format6(RaftSettings settings) => settings.WithMaxFormat(6);
}
