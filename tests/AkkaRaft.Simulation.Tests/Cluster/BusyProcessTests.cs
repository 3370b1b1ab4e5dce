using AkkaRaft.Simulator;
using AkkaRaft.TestKit.Planning;
using AkkaRaft.TestKit.Reports;
using static AkkaRaft.TestKit.Conditions;
using Read = AkkaRaft.Simulator.Read;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>The simulation reaches the code that only busy processes run.</summary>
public sealed class BusyProcessTests
{
    const int Clients = 6;

    [Theory, InlineData(false, 0), InlineData(false, 0.5), InlineData(true, 0), InlineData(true, 0.5)]
    public void Only_busy_processes_send_bundles_and_each_command_is_applied_once(bool isBusy, double duplication)
    {
        using var cluster = NewCluster();
        var record = new RunRecorder(cluster, "").Record;
        Start(cluster);
        cluster.NetworkFaults = new NetworkFaults { Duplication = duplication };
        if (isBusy) cluster.KeepBusy(60.Seconds());

        for (var i = 0; i < 10 * Clients; i++) cluster.Propose(new Increase(1), client: 1 + (i % Clients));
        cluster.RunUntil(OperationsEnded);

        cluster.SendUntilDone(new Read()).Result!.Output.ShouldBe(10L * Clients);
        cluster.Now.ShouldBeLessThan(4.Seconds(), "no client had to wait for a retry");
        var bundles = record.Messages.ToArray().Where(row => row.Kind == nameof(MessageBundle)).ToList();
        foreach (var content in (string[])["Propose", "AppendEntries", "Replies"])
            bundles.Exists(row => row.Text.Contains(content, StringComparison.Ordinal)).ShouldBe(isBusy, content);
    }

    [Fact]
    public void A_busy_node_skips_ticks_and_keeps_its_leadership()
    {
        using var cluster = NewCluster();
        Start(cluster);
        var leader = cluster.AllNodes[cluster.Leader!.Value - 1].View.State!;
        TicksInOneSecond().ShouldBeInRange(99, 101);

        cluster.KeepBusy(1.Seconds());

        // One tick per half heartbeat interval, rounded up to the timer's next tick.
        TicksInOneSecond().ShouldBeInRange(16, 21);
        TicksInOneSecond().ShouldBeInRange(99, 101);
        cluster.Counters.Elections.ShouldBe(1);

        int TicksInOneSecond() => Enumerable.Range(0, 1000).Select(_ =>
        {
            cluster.RunFor(1.Milliseconds());
            return leader.LastTick;
        }).Distinct().Count();
    }

    [Fact]
    public void About_half_of_the_seeds_of_a_hunt_have_busy_periods()
    {
        var scenario = Simulate.Defined(Hunts.Of("counter", Hunts.Profiles[nameof(Faults.All)]));

        Enumerable.Range(1, 100).Count(seed => RunPlanner.Plan(scenario, (ulong)seed).Actions
            .Any(action => action.Code.Contains("KeepBusy", StringComparison.Ordinal))).ShouldBeInRange(35, 65);
    }

    static SimulatedCluster NewCluster() => new(1, new ClusterOptions
    {
        StateMachine = () => new CounterMachine(),
        Clients = Clients,
        Settings = settings => settings.WithTickInterval(10.Milliseconds()).WithRestAfter(TimeSpan.FromHours(1)),
    });

    /// <summary>Bundles need a format that the group adopts soon after its election.</summary>
    static void Start(SimulatedCluster cluster)
    {
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.RunFor(1.Seconds());
    }
}
