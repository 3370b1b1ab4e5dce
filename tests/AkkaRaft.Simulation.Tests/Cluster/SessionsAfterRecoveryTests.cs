namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>A recovered log uses indexes again, so a session's name must not be an index.</summary>
public sealed class SessionsAfterRecoveryTests
{
    [Fact]
    public void After_a_recovery_no_client_is_in_the_session_of_another()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            Nodes = 3,
            Clients = 3,
            StateMachine = () => new Journaled(),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new AddLine("founded"), client: 1);
        cluster.RunUntil(Conditions.Converged);
        cluster.RunFor(2.Seconds());
        cluster.RunUntil(Conditions.Converged);

        // The survivor misses client 2's session.
        var leader = cluster.Leader!.Value;
        var survivor = new[] { 1, 2, 3 }.First(node => node != leader);
        int[] lost = [.. new[] { 1, 2, 3 }.Where(node => node != survivor)];
        cluster.Partition(lost, [survivor]);
        for (var i = 0; i < 8; i++) cluster.SendUntilDone(new AddLine($"lost{i}"), client: 1);
        var session = cluster.SendUntilDone(new AddLine("x1"), client: 2).Result!.Index.Value - 1;

        for (var node = 1; node <= 3; node++) cluster.Crash(node);
        cluster.Heal();
        cluster.Recover(survivor, survivor);
        cluster.Restart(survivor);
        cluster.RunUntil(Conditions.LeaderElected);

        // Until client 3's session is where client 2's was.
        var last = cluster.SendUntilDone(new AddLine("alone"), client: 1).Result!.Index.Value;
        while (last < session - 1) last = cluster.SendUntilDone(new AddLine("more"), client: 1).Result!.Index.Value;
        cluster.SendUntilDone(new AddLine("z1"), client: 3);
        cluster.SendUntilDone(new AddLine("x2"), client: 2);
        cluster.SendUntilDone(new AddLine("z2"), client: 3);

        var lines = (string)cluster.SendUntilDone(new ReadLines(), client: 1).Result!.Output!;
        lines.ShouldContain("x2");
        lines.ShouldContain("z2");
    }
}
