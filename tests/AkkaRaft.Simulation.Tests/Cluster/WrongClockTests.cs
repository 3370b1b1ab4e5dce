namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class WrongClockTests
{
    /// <summary>The client crashes every 3 s and leaves a session of 1 s, which must expire: there may be 5.</summary>
    [Theory, InlineData(0), InlineData(30)]
    public void Clients_that_start_again_are_served_after_a_clock_was_wrong_for_a_moment(int daysAhead)
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            Nodes = 3, Clients = 1, StateMachine = () => new Journaled(), Settings = settings =>
                settings.WithSessionTimeout(1.Seconds()).WithMaxSessions(5),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        var leader = cluster.Leader!.Value;
        cluster.SetClockSkew(leader, TimeSpan.FromDays(daysAhead));
        cluster.SendUntilDone(new AddLine("stamped"));
        cluster.SetClockSkew(leader, TimeSpan.Zero);

        var served = 0;
        for (var i = 0; i < 20; i++)
        {
            cluster.Partition([], [1, 2, 3]);
            cluster.RestartClient(1);
            cluster.RunFor(100.Milliseconds());
            cluster.Heal();
            cluster.RunFor(3.Seconds());
            var write = cluster.Propose(new AddLine($"{i}"), timeout: 2.Seconds());
            cluster.RunUntil(write.Ended);
            if (write.Result!.Outcome == OperationOutcome.Done) served++;
        }

        served.ShouldBe(20);
    }
}
