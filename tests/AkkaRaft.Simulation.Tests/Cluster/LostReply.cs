namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Loses the reply to a command, and then its leader, so that only the session can answer the retry.</summary>
internal static class LostReply
{
    /// <param name="cluster">Has three nodes and two clients.</param>
    /// <param name="command">The command whose reply is lost.</param>
    /// <param name="filler">Any other command. It opens the session, and fills the log.</param>
    /// <param name="fromSnapshot">Whether all nodes restart, from snapshots that the settings must cause.</param>
    public static SimulatedOperation Propose(SimulatedCluster cluster, object command, object filler, bool fromSnapshot)
    {
        cluster.RunUntil(cluster.Propose(filler).Ended);
        var world = cluster.World;
        foreach (var node in world.Nodes) world.Network.SetCut(node.Host!.Name, world.Clients[0].Host.Name, true);
        var operation = cluster.Propose(command, timeout: 60.Seconds());
        cluster.RunFor(1.Seconds());
        cluster.MoveClientToLeader(2);
        for (var i = 0; i < 50; i++) cluster.RunUntil(cluster.Propose(filler, client: 2).Ended);
        cluster.RunFor(1.Seconds());
        operation.Result.ShouldBeNull();

        if (fromSnapshot)
        {
            for (var node = 1; node <= 3; node++) cluster.Crash(node);
            for (var node = 1; node <= 3; node++) cluster.Restart(node);
        }
        else cluster.CrashLeader();

        cluster.Heal();
        cluster.RunUntil(operation.Ended);
        var index = operation.Refusal?.Index ?? operation.Result!.Index;
        if (fromSnapshot)
            world.NodeAt(cluster.Leader!.Value).View.State!.Snapshot!.Last.Index.ShouldBeGreaterThan(index);
        return operation;
    }
}
