using static AkkaRaft.Node.PlacementReason;

namespace AkkaRaft.Tests.Node;

public sealed class TransferBackoffTests
{
    static readonly Term First = new(1);

    readonly TransferBackoff _backoff = new(TimeSpan.FromSeconds(3));

    [Fact]
    public void A_leader_that_cannot_serve_tries_again_after_the_same_pause()
    {
        Transfer(Stall, times: 5);

        SecondsUntil(Stall).ShouldBe(3);
    }

    [Theory, InlineData(1, 3), InlineData(2, 6), InlineData(3, 12), InlineData(40, 600)]
    public void The_pause_for_a_wrong_clock_doubles_up_to_ten_minutes(int transfers, int seconds)
    {
        Transfer(WrongClock, transfers);

        SecondsUntil(WrongClock).ShouldBe(seconds);
    }

    [Fact]
    public void A_more_urgent_reason_does_not_wait_and_a_lesser_one_does()
    {
        Transfer(WrongClock, times: 3);

        (SecondsUntil(SuspectState), SecondsUntil(Priority)).ShouldBe((0, 3));
    }

    [Fact]
    public void Deferred_work_waits_only_after_a_transfer_that_has_failed()
    {
        Transfer(NeededBuild, times: 1);

        (SecondsUntil(NeededBuild), SecondsUntil(NeededBuild, First.Next)).ShouldBe((3, 0));
    }

    [Fact]
    public void Priority_and_load_double_one_factor_until_that_reason_is_forgotten()
    {
        Transfer(Priority, times: 1);
        Transfer(Load, times: 1);
        _backoff.Forget(WrongClock);
        _backoff.FactorOf(Priority).ShouldBe(4);

        _backoff.Forget(Priority);

        _backoff.FactorOf(Load).ShouldBe(1);
    }

    [Fact]
    public void A_transfer_that_has_failed_does_not_count_as_having_left()
    {
        Transfer(WrongClock, times: 1);

        (_backoff.HasLeftFor(WrongClock, First), _backoff.HasLeftFor(WrongClock, First.Next)).ShouldBe((false, true));
    }

    void Transfer(PlacementReason reason, int times)
    {
        for (var i = 0; i < times; i++) _backoff.OnTransfer(reason, First, TimeSpan.Zero);
    }

    int SecondsUntil(PlacementReason reason, Term? term = null) => Enumerable.Range(0, 1000)
        .First(seconds => _backoff.Allows(reason, term ?? First, TimeSpan.FromSeconds(seconds)));
}
