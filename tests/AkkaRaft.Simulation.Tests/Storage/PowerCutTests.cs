using AkkaRaft.Simulator;

namespace AkkaRaft.Simulation.Tests.Storage;

/// <summary><c>./build.sh simulate --power-cuts 1000000</c> cuts more often.</summary>
public sealed class PowerCutTests(ITestOutputHelper output)
{
    [Fact, Slow]
    public void The_log_loses_nothing_that_was_acknowledged_wherever_the_power_is_cut()
    {
        var (cuts, events) = PowerCuts.Run(firstSeed: 1, cuts: 2000, threads: 1, output.WriteLine);
        var (fresh, _) = PowerCuts.Run(HuntSeeds.First(output), cuts: 2000, threads: 1, output.WriteLine);

        (cuts + fresh).ShouldBeGreaterThanOrEqualTo(4000);
        events.ShouldBeGreaterThan(10_000, "the logs were not empty");
    }

    /// <summary>One cut of this seed would lose only a sector with a single bit set, like a flipped bit.</summary>
    [Fact]
    public void A_cut_that_no_log_could_tell_from_corruption_does_not_fail_the_run() =>
        PowerCuts.Run(seed: 23015399000008).Events.ShouldBePositive();
}
