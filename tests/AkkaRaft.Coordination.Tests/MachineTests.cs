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
    public void Keys_end_with_their_lease_unless_they_were_overwritten()
    {
        var lease = Grant();
        var bound = new[] { "gone", "kept" }.Select(key => KeyOperation.Put(key, "1").BoundTo(lease));
        _machine.Apply(new Transact([], [.. bound, KeyOperation.Put("kept", "2")], []));

        _machine.AdvanceTime(Duration);

        _machine.Query(new GetKeys("", "", null, 10)).Entries.Select(entry => entry.Key).ShouldBe(["kept"]);
        _machine.Query(new GetQuota()).UsedBytes.ShouldBe(128 + 4 + 1);
    }

    long Grant() => _machine.Apply(new GrantLease(Duration));

    ClaimResult Claim(long lease, long request) =>
        _machine.Apply(new ClaimLock(lease, request, "a", "me", Waits: true));
}
