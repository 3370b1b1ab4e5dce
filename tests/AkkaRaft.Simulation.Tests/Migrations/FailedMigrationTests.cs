using AkkaRaft.Simulator;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>Steps that throw or hang.</summary>
public sealed class FailedMigrationTests
{
    [Fact]
    public void A_later_step_that_throws_undoes_the_earlier_one_and_the_old_build_starts_again()
    {
        using var group = new Deployment(shelf =>
        {
            shelf.Drop("values");
            shelf.Later(new Put("a", 9));
        }, _ => throw new ArgumentException("A duplicate."));

        group.Deploy();

        group.Versions.ShouldBe([1, 1, 1]);
        var machine = group.Status().Machine;
        machine.Condition.ShouldBe(RaftMachineCondition.Healthy);
        machine.Trouble!.ShouldContain("the step of version 3 has failed with ArgumentException: A duplicate.");
        foreach (var node in group.Cluster.AllNodes) group.Cluster.RollBack(node.Number);
        group.Settle();
        group.Send(new Get("a")).ShouldBe(1);
        group.Status().Machine.Trouble.ShouldBeNull();
    }

    [Fact]
    public void The_step_is_repeated_on_the_order_of_a_client_of_release_0_6()
    {
        using var group = new Deployment(shelf => shelf.Values.Add("a", 2));
        group.Cluster.Upgrade(group.Follower);
        group.Cluster.RunFor(60.Seconds());
        group.Send(new Delete("a"));
        group.Runs.ShouldBe(1);

        group.Cluster.World.Clients[0].Run(client => client.ResumeTimers(ActionOrder.RetryMigration.Selection));
        group.Settle();

        group.Runs.ShouldBe(2);
        group.Cluster.AllNodes[group.Follower - 1].Fitness.ShouldBe(FitnessKind.Rehearsed);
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

        group.Leader.ShouldNotBe(hung);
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
}
