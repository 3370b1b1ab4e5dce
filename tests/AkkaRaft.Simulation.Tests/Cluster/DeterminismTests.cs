using System.Diagnostics;
using System.Diagnostics.Metrics;
using AkkaRaft.Simulator;
using AkkaRaft.TestKit.Scenarios;

namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class DeterminismTests
{
    [Fact]
    public void The_same_script_with_the_same_seed_does_the_same()
    {
        RunScript(7).ShouldBe(RunScript(7));
        RunScript(8).ShouldNotBe(RunScript(7));
    }

    /// <summary>Seed 16 shares no compiled code between hosts.</summary>
    public static TheoryData<ulong> Seeds => PropertyHunt.IsLong ? [1, 2, 3, 5, 16] : [1, 16];

    /// <summary>Another process has other string hash codes.</summary>
    [Theory, MemberData(nameof(Seeds)), Trait("Category", "Properties"), Slow]
    public void Another_process_does_the_same_with_the_same_seed(ulong seed)
    {
        var scenario = Simulate.Defined(Hunts.Of("map", Hunts.Profiles[nameof(Faults.All)]));
        var here = new SeedRunner(scenario, "") { Threads = 1 }.RunOne(seed);
        RunInAnotherProcess(seed).ShouldContain(string.Create(CultureInfo.InvariantCulture,
            $"seed {seed}: trace hash {here.TraceHash:x16}"));
    }

    [Fact]
    public void A_run_whose_metrics_are_collected_is_the_same_run()
    {
        var alone = RunScript(7);
        var measured = 0;
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, all) =>
            {
                if (instrument.Meter.Name == "AkkaRaft") all.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>((_, _, _, _) => Interlocked.Increment(ref measured));
        listener.SetMeasurementEventCallback<long>((_, _, _, _) => Interlocked.Increment(ref measured));
        listener.Start();

        RunScript(7).ShouldBe(alone);

        measured.ShouldBeGreaterThan(0);
    }

    static string RunInAnotherProcess(ulong seed)
    {
        var start = new ProcessStartInfo("dotnet", [typeof(Hunt).Assembly.Location, "--machine", "map", "--faults",
            "All", "--seed", $"{seed}"])
        {
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return output;
    }

    static (ulong, RunCounters) RunScript(ulong seed)
    {
        using var cluster = new SimulatedCluster(seed, new ClusterOptions
            { StateMachine = () => new Journaled(), Clients = 3 });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        for (var i = 0; i < 30; i++)
        {
            cluster.Propose(new AddLine($"{i}"), client: 1 + i % 3);
            if (i == 10) cluster.Crash(cluster.Leader!.Value);
            if (i == 20) cluster.Start();
            cluster.RunFor(100.Milliseconds());
        }

        cluster.RunUntil(Conditions.OperationsEnded);
        cluster.RunUntil(Conditions.Converged);
        return (cluster.TraceHash, cluster.Counters);
    }
}
