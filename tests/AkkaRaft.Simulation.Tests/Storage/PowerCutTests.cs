using AkkaRaft.Simulator;

namespace AkkaRaft.Simulation.Tests.Storage;

/// <summary><c>./build.sh simulate --power-cuts 1000000</c> cuts more often.</summary>
public sealed class PowerCutTests(ITestOutputHelper output)
{
    [Fact]
    public void The_log_loses_nothing_that_was_acknowledged_wherever_the_power_is_cut()
    {
        var (cuts, events) = PowerCuts.Run(firstSeed: 1, cuts: 2000, threads: 1, output.WriteLine);
        var (fresh, _) = PowerCuts.Run(CommitSeeds.First(output), cuts: 2000, threads: 1, output.WriteLine);

        (cuts + fresh).ShouldBeGreaterThanOrEqualTo(4000);
        events.ShouldBeGreaterThan(10_000, "the logs were not empty");
    }
}
