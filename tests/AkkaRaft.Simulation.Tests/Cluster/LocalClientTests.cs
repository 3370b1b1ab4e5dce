using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Clients in a node's own process.</summary>
public sealed class LocalClientTests
{
    /// <summary>The machine applies the first copy while the node handles the retry, in either order.</summary>
    [Fact]
    public void A_retry_that_overtakes_a_slow_state_machine_is_applied_once()
    {
        for (var seed = 1ul; seed <= 8; seed++)
        {
            using var cluster = WithClientAtLeader(seed);
            var leader = cluster.Leader!.Value;
            var before = cluster.StatusOf(leader)!.CommitIndex;
            cluster.StallStateMachine(leader, 1500.Milliseconds());

            var write = cluster.Propose(new AddLine("b"));
            cluster.RunFor(1600.Milliseconds());
            // Only a retry with a new request id, as after a lost connection, is admitted beside its first copy.
            var host = cluster.AllNodes[leader - 1].Host!;
            cluster.World.Kernel.RunAs(host, () => host.System!.EventStream.Publish(
                new Akka.Remote.DisassociatedEvent(host.Address, host.Address, inbound: false)));
            cluster.RunUntil(write.Ended);
            cluster.RunUntil(Converged);

            write.Result!.Output.ShouldBe(2);
            (cluster.StatusOf(leader)!.CommitIndex - before).ShouldBe(2, "the command and its retry");
            cluster.SendUntilDone(new ReadLines()).Result!.Output.ShouldBe("a b");
        }
    }

    [Fact]
    public void An_operation_dies_with_its_node_and_the_next_one_runs_in_the_clients_own_process()
    {
        using var cluster = WithClientAtLeader(1);
        var lost = cluster.Propose(new AddLine("b"));

        cluster.CrashLeader();
        cluster.RunUntil(lost.Ended);

        lost.Result!.Outcome.ShouldBe(OperationOutcome.Unknown);
        cluster.SendUntilDone(new ReadLines()).Result!.Output.ShouldBe("a");
        cluster.Counters.LocalOperations.ShouldBe(2);
    }

    static SimulatedCluster WithClientAtLeader(ulong seed)
    {
        var cluster = new SimulatedCluster(seed, new ClusterOptions { StateMachine = () => new Journaled() });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.RunFor(1.Seconds());
        cluster.MoveClientToLeader(1);
        cluster.SendUntilDone(new AddLine("a"));
        return cluster;
    }
}
