using AkkaRaft.Simulator;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Folds of logs that only a sequence of faults produces.</summary>
public sealed class ArchiveTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void A_failure_that_a_stalled_group_never_recorded_can_be_folded(bool leaderHangs)
    {
        using var cluster = new SimulatedCluster(1,
            new ClusterOptions { StateMachine = () => new Ledger(), HasArchive = true });
        var archive = cluster.World.Archive!;
        archive.Store.HasFaults = false;
        archive.Plan = new(archive.Plan.Store, _ => DateTimeOffset.MaxValue, Keep: 1) { ArchiveBytes = 1 << 20 };
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new Put("ann", 1));
        cluster.World.RunUntil("a complete archive", () => archive.IsComplete);

        // No follower can confirm a failure or take over, but entries still commit.
        var leader = cluster.Leader!.Value;
        foreach (var node in Enumerable.Range(1, 3).Where(node => leaderHangs || node != leader))
            cluster.HangStateMachine(node);
        cluster.Propose(new Halve("ann"));
        for (var i = 0; i < 60; i++)
        {
            cluster.Propose(new Put("bob", i));
            cluster.RunFor(200.Milliseconds());
        }

        for (var node = 1; node <= 3; node++) cluster.Crash(node);
        for (var node = 1; node <= 3; node++) cluster.Restart(node);
        cluster.SendUntilDone(new Get("ann")).Result!.Output.ShouldBe(1);
        cluster.RunUntil(Converged);

        archive.Verify(isHealed: true);
        cluster.Counters.FailedCommands.ShouldBe(0);
        cluster.Counters.Folds.ShouldBePositive();
    }
}
