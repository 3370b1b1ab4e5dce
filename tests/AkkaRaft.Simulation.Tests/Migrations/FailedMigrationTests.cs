using AkkaRaft.Simulator;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>Steps that throw or hang.</summary>
public sealed class FailedMigrationTests
{
    int _attempts;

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

    [Theory, InlineData(false), InlineData(true), Slow]
    public void A_step_that_hangs_blocks_only_one_member(bool isDeposed)
    {
        using var group = new Deployment(_ => { }, settings: settings => settings.WithMigrationTimeout(20.Seconds()));
        var old = UpgradeFollowers(group, hang: 3600.Seconds());
        group.RunUntil(() => _attempts == 1);
        var hung = group.Leader;

        if (isDeposed) group.Cluster.TransferLeadership(old);
        group.Cluster.RunFor(25.Seconds());

        group.Try(new Put("b", 2)).Outcome.ShouldBe(OperationOutcome.Done);
        group.Cluster.RunFor(70.Seconds());
        _attempts.ShouldBe(1);
        hung.Group!.Liveness.WhyHung!.ShouldContain("the steps or the trial of a migration");
    }

    [Fact]
    public void A_step_that_returns_too_late_is_withheld_after_two_leaders()
    {
        using var group = new Deployment(_ => { }, settings: settings => settings.WithMigrationTimeout(10.Seconds()));

        var old = UpgradeFollowers(group, hang: 14.Seconds());
        group.Cluster.RunFor(70.Seconds());

        (_attempts, group.Leader.Number).ShouldBe((2, old));
        group.Versions.ShouldBe([1, 1, 1]);
        group.Cluster.World.StepsEvaluated = null;
        group.Retry();
        group.Versions.ShouldBe([2, 2, 2]);
    }

    /// <returns>The node that keeps the old build.</returns>
    int UpgradeFollowers(Deployment group, TimeSpan hang)
    {
        var old = group.Leader.Number;
        group.Cluster.World.StepsEvaluated = leader =>
        {
            _attempts++;
            leader.HangInSteps(hang);
        };
        foreach (var node in Enumerable.Range(1, 3).Except([old])) group.Cluster.Upgrade(node);
        return old;
    }
}
