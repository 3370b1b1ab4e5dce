namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class SnapshotTests
{
    [Fact, Trait("RaftBug", "B62")]
    public void A_node_that_was_away_until_the_log_was_compacted_gets_a_snapshot()
    {
        using var cluster = Elected(seed: 1);
        var away = Follower(cluster);
        cluster.Crash(away);
        WriteUntilCompacted(cluster);

        cluster.Restart(away);
        cluster.RunUntil(Conditions.Converged);

        cluster.Counters.SnapshotsInstalled.ShouldBeGreaterThan(0);
        cluster.StatusOf(away)!.BaseIndex.Value.ShouldBeGreaterThan(0);
    }

    /// <summary>The snapshot covers their places: none may be called surely not applied if it was.</summary>
    [Fact, Trait("RaftBug", "B52")]
    public void Writes_of_a_deposed_leader_that_gets_a_snapshot_all_end()
    {
        using var cluster = Elected(seed: 1);
        var old = cluster.Leader!.Value;
        var others = Enumerable.Range(1, 3).Where(node => node != old).ToArray();
        var pending = Enumerable.Range(0, 5).Select(i => cluster.Propose(new AddLine($"pending{i}"))).ToList();
        cluster.RunFor(3.Milliseconds());   // they are in the leader's log, or on their way to it
        cluster.PartitionNodes([old], others);
        cluster.RunUntil(Conditions.Converged);

        cluster.Leader.ShouldBe(leader);
        cluster.Counters.SnapshotsInstalled.ShouldBeGreaterThan(0);
    }

    static SimulatedCluster Elected(ulong seed, int format = Formats.Newest)
    {
        var cluster = new SimulatedCluster(seed, new ClusterOptions
        {
            Nodes = 3,
            StateMachine = () => new Journaled(),
            Fingerprint = machine => ((Journaled)machine).State,
            Settings = settings => settings.WithSnapshotEntries(10).WithSnapshotTrailingEntries(2).WithSnapshotChunkBytes(20).WithSnapshotWindowBytes(40).WithSnapshotStoreChunkBytes(50)
                .WithMaxFormat(format),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        return cluster;
    }

    static int Follower(SimulatedCluster cluster) => (cluster.Leader!.Value % 3) + 1;

    // Snapshots are stored beside the writes.
    static void WriteUntilCompacted(SimulatedCluster cluster)
    {
        Write(cluster, 60);
        cluster.RunUntil(new Condition("the leader's log is compacted", c => c.Leader is { } leader && c.StatusOf(leader)!.BaseIndex.Value > 40));
    }

    static void Write(SimulatedCluster cluster, int count)
    {
        for (var i = 0; i < count; i++) cluster.SendUntilDone(new AddLine($"line{i}"));
    }
}
