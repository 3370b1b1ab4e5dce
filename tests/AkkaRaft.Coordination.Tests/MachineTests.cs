using AkkaRaft.Coordination.Machine;
using AkkaRaft.TestKit;

namespace AkkaRaft.Coordination.Tests;

public sealed class MachineTests : IDisposable
{
    static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);

    readonly MachineTester<CoordinationMachine> _machine = new();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Waiters_are_served_in_order_and_those_of_an_expired_lease_are_skipped()
    {
        var (dying, living) = (Grant(), Grant());
        foreach (var (lease, request) in new[] { (dying, 1), (dying, 2), (living, 4), (living, 3) })
            Claim(lease, request);
        _machine.Restore(_machine.Snapshot());
        _machine.AdvanceTime(Duration / 2);
        _machine.Apply(new RenewLease(living)).ShouldBeTrue();

        _machine.AdvanceTime(Duration / 2);
        _machine.Apply(new WithdrawClaim(living, 4, MayBeInFlight: false));

        _machine.Changes<LockChanged>(CoordinationMachine.LockFeed).Select(change => change.Request)
            .ShouldBe([1, 4, 3]);
        _machine.Apply(new RenewLease(dying)).ShouldBeFalse();
        Claim(dying, 5).State.ShouldBe(ClaimState.LeaseEnded);
    }

    [Fact]
    public void A_repeated_claim_has_the_same_result_and_a_withdrawn_one_that_arrives_late_takes_nothing()
    {
        var lease = Grant();
        _machine.Apply(new WithdrawClaim(lease, 1, MayBeInFlight: true));

        Claim(lease, 1).State.ShouldBe(ClaimState.Busy);

        var granted = Claim(lease, 2);
        granted.State.ShouldBe(ClaimState.Granted);
        Claim(lease, 2).ShouldBe(granted);
    }

    [Fact]
    public void Only_grants_after_a_wait_are_listed_for_a_lease()
    {
        var lease = Grant();
        _machine.Apply(new ClaimLock(lease, 1, "other", "me", Waits: true));
        Claim(lease, 2);
        Claim(lease, 3);
        Claim(lease, 4);

        _machine.Apply(new WithdrawClaim(lease, 2, MayBeInFlight: false));

        _machine.Query(new GetGrants(lease)).Held.ShouldHaveSingleItem().Request.ShouldBe(3);
    }

    [Fact]
    public void Keys_end_with_their_lease_unless_they_were_overwritten()
    {
        var lease = Grant();
        var bound = new[] { "gone", "kept" }.Select(key => new KeyOperation(KeyOperationKind.Put, key, [1], lease));
        _machine.Apply(new Transact([], [.. bound, KeyOperation.Put("kept", "2")], []));
        _machine.Apply(new Transact([], [new KeyOperation(KeyOperationKind.Put, "late", [1], lease)], []));
        _machine.Apply(new Transact([], [KeyOperation.Put("late", "2")], []));

        _machine.AdvanceTime(Duration);

        _machine.Query(new GetKeys("", "", null, 10)).Entries.Select(entry => entry.Key).ShouldBe(["kept", "late"]);
        _machine.Query(new GetQuota()).UsedBytes.ShouldBe(2 * (128 + 4 + 1));
    }

    [Fact]
    public void After_a_restore_old_leases_end_and_no_lock_is_granted_for_a_minute()
    {
        var old = Grant();
        var backup = _machine.Snapshot();
        var lost = Claim(old, 1).Token;

        _machine.RestoreBackup(backup);

        (_machine.Apply(new RenewLease(old)), Claim(old, 2).State).ShouldBe((false, ClaimState.LeaseEnded));
        _machine.Query(new GetWatchStart(old)).Position.ShouldBeNull();
        _machine.AdvanceTime(TimeSpan.FromSeconds(59));
        var lease = Grant();
        Claim(lease, 1).State.ShouldBe(ClaimState.Queued);
        _machine.AdvanceTime(TimeSpan.FromSeconds(1));
        _machine.Query(new GetGrants(lease)).Held.ShouldHaveSingleItem().Token.ShouldBeGreaterThan(lost);
    }

    long Grant() => _machine.Apply(new GrantLease(Duration));

    ClaimResult Claim(long lease, long request) =>
        _machine.Apply(new ClaimLock(lease, request, "a", "me", Waits: true));
}
