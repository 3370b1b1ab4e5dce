namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>What waits for a person after a restore or recovery, and how one kind of it is released.</summary>
public sealed class HoldTests
{
    static Shop<Shops.Order> Expiring() => Shops.Deployed(shop =>
    {
        shop.Remind();
        shop.Orders.ExpireAt(order => order.Id == 1 ? order.At.AddSeconds(1) : default(DateTimeOffset?));
    });

    [Theory]
    [InlineData(RaftHoldKind.Timers, 1, "1 euros"), InlineData(RaftHoldKind.Expiry, 0, "none")]
    [InlineData(RaftHoldKind.Handlers, 1, "none"), InlineData(RaftHoldKind.Build, 1, "none")]
    [InlineData(RaftHoldKind.Outbox, 1, "none")]
    internal void Each_kind_is_released_by_itself(RaftHoldKind kind, long expiring, string ofTimer)
    {
        using var group = new Rollout(Expiring);
        group.Send(new Gift(2));
        group.Cluster.RecoverFrom(group.Leader.Number);
        group.Cluster.MendRecoveries();
        group.Settle();
        RaftHoldKind[] held = [RaftHoldKind.Timers, RaftHoldKind.Expiry];
        group.Status().Holds.Select(hold => hold.Kind).ShouldBe(held);

        group.Release(kind);

        group.Status().Indexes.Single(index => index.Kind == RaftIndexKind.Expiry).Entries.ShouldBe(expiring);
        group.Send(new Describe(2)).ShouldBe(ofTimer);
        group.Status().Holds.Select(hold => hold.Kind).ShouldBe(held.Except([kind]));
    }

    [Fact]
    public void A_declared_wait_is_shown_by_each_leader_after_a_recovery_until_its_time_has_passed()
    {
        using var group = new Rollout(() => Shops.Deployed(shop => shop.WithholdGifts(60.Seconds())));
        group.Status().Holds.ShouldBeEmpty("the group was never restored");
        group.Cluster.RecoverFrom(group.Leader.Number);
        group.Cluster.MendRecoveries();
        group.Settle();
        var first = group.Status().Actions.RestoreWait.ShouldNotBeNull().Left;

        group.Cluster.RunFor(20.Seconds());
        (first - group.Status().Actions.RestoreWait!.Left).TotalSeconds.ShouldBe(20, tolerance: 1);
        group.Cluster.Crash(group.Leader.Number);
        group.Send(new Place(2, "bob", 1));

        var status = group.Status();
        status.Holds.ShouldHaveSingleItem().ToString().ShouldStartWith("wait: all gifts. They may have been sent.");
        status.Actions.Findings().ShouldHaveSingleItem().Cause.ShouldBe(RaftCause.WaitAfterRestore);
        status.Actions.RestoreWait!.Left.ShouldBeLessThan(first - 19.Seconds());
        group.Cluster.RunFor(status.Actions.RestoreWait.Left);
        group.Status().Holds.ShouldBeEmpty();
    }

    [Fact]
    public void A_restore_holds_expiry_even_if_the_backup_has_none()
    {
        using var old = new MachineTester<Shop<Shops.Order>>(() => Shops.Deployed());
        old.Apply(new Place(1, "ann", 5));
        using var next = new MachineTester<Shop<Shops.Order>>(Expiring);

        next.RestoreBackup(old.Snapshot());
        next.AdvanceTime(60.Seconds());

        next.Indexes().ShouldAllBe(index => index.Entries == 1);
        next.ResumeTimers();
        next.AdvanceTime(TimeSpan.Zero);
        next.Indexes().ShouldAllBe(index => index.Entries == 0);
    }
}
