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
