namespace AkkaRaft.Tests.Node;

public sealed class SlicePacingTests
{
    static readonly TimeSpan Round = TimeSpan.FromMilliseconds(20);

    readonly SlicePacing _pacing = new();

    [Fact]
    public void A_command_beside_each_slice_costs_the_work_a_tenth_of_its_time()
    {
        var pauses = Enumerable.Range(0, 100).Select(_ => _pacing.OnSliceApplied(Round, commands: 1, mostRounds: 3));

        pauses.Sum(pause => pause.TotalMilliseconds).ShouldBe(10 * Round.TotalMilliseconds);
    }

    [Fact]
    public void One_caller_who_never_rests_gets_the_whole_pause()
    {
        var (pause, write) = (TimeSpan.Zero, TimeSpan.FromMilliseconds(1.5));

        for (var slice = 0; slice < 20; slice++)
            pause = _pacing.OnSliceApplied(Round, commands: 1 + (long)(pause / write), mostRounds: 3);

        pause.ShouldBe(3 * Round);
    }

    [Fact]
    public void Neither_overload_nor_an_outage_stops_the_work_or_delays_it_afterwards()
    {
        _pacing.OnSliceApplied(TimeSpan.FromMinutes(1), commands: 1_000_000, mostRounds: 1)
            .ShouldBe(TimeSpan.FromMilliseconds(100));

        _pacing.OnSliceApplied(Round, commands: 0, mostRounds: 1).ShouldBe(TimeSpan.Zero);
    }

    [Theory, InlineData(2, 5), InlineData(24, 12), InlineData(5000, 20)]
    public void A_slice_gets_half_of_the_last_round_within_limits(int round, int milliseconds)
    {
        _pacing.OnSliceApplied(TimeSpan.FromMilliseconds(round), commands: 0, mostRounds: 3);

        _pacing.SliceTime.ShouldBe(TimeSpan.FromMilliseconds(milliseconds));
    }
}
