namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class SnapshotTests
{
    /// <summary>
    /// The short last chunk must not overtake the long one: each gap would make the leader read both again.
    /// </summary>
    [Fact]
    public void Chunks_that_span_many_rows_are_sent_in_order()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new Journaled(),
            OwnLog = false,
            Settings = settings => settings.WithSnapshotEntries(4).WithSnapshotTrailingEntries(0)
                .WithSnapshotChunkBytes(2000).WithSnapshotStoreChunkBytes(64),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        var away = (cluster.Leader!.Value % 3) + 1;
        cluster.Crash(away);
        cluster.SendUntilDone(new AddLine(new string('x', 2100)));
        for (var line = 0; line < 10; line++) cluster.SendUntilDone(new AddLine("y"));
        cluster.RunFor(5.Seconds());

        cluster.Restart(away);
        cluster.RunUntil(Conditions.Converged);

        cluster.Counters.SnapshotsInstalled.ShouldBe(1);
        cluster.Counters.SnapshotGaps.ShouldBe(0);
    }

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

    /// <summary>
    /// The snapshot covers their indexes, so none that was applied may be reported as definitely not applied.
    /// </summary>
    [Fact, Trait("RaftBug", "B52")]
    public void Writes_of_a_deposed_leader_that_gets_a_snapshot_all_end()
    {
        using var cluster = Elected(seed: 1);
        var old = cluster.Leader!.Value;
        var others = Enumerable.Range(1, 3).Where(node => node != old).ToArray();
        var pending = Enumerable.Range(0, 5).Select(i => cluster.Propose(new AddLine($"pending{i}"))).ToList();
        cluster.RunFor(3.Milliseconds());   // they are in the leader's log, or on their way to it
        cluster.PartitionNodes([old], others);
        cluster.RunUntil(new Condition("another node leads", c => c.Leader is { } now && now != old));
        Write(cluster, 60);
        pending.ShouldAllBe(write => write.Result != null,
            "whoever waits is answered when the leader steps down, not when the snapshot comes");
        var installed = cluster.Counters.SnapshotsInstalled;

        cluster.Heal();
        cluster.RunUntil(Conditions.Converged);

        cluster.Counters.SnapshotsInstalled.ShouldBeGreaterThan(installed);
        var read = cluster.Query(new ReadLines());
        cluster.RunUntil(read.Ended);
        var lines = ((string)read.Result!.Output!).Split(' ');
        foreach (var write in pending)
        {
            if (write.Result!.Outcome == OperationOutcome.NotDone)
                lines.ShouldNotContain(((AddLine)write.Result.Input).Text);
            if (write.Result.Outcome == OperationOutcome.Done)
                lines.Count(line => line == ((AddLine)write.Result.Input).Text).ShouldBe(1);
        }
    }

    /// <summary>It starts with its old state.</summary>
    [Fact, Trait("RaftBug", "B60")]
    [Trait("Category", "Properties"), Slow]
    public void A_node_that_dies_in_the_middle_of_an_install_gets_the_snapshot_again()
    {
        var (begunAgain, step) = (0, PropertyHunt.IsLong ? 8 : 32);
        for (var messages = 1; messages <= 321; messages += step)
        {
            using var cluster = Elected(seed: 1);
            var away = Follower(cluster);
            cluster.Crash(away);
            WriteUntilCompacted(cluster);
            cluster.CrashInInstall(away, messages);
            cluster.Restart(away);
            cluster.RunUntil(new Condition($"node {away} has died again", c => c.Counters.Crashes == 2));
            if (cluster.Counters.SnapshotsInstalled == 0) begunAgain++;

            cluster.Restart(away);
            cluster.RunUntil(Conditions.Converged);

            // With all of it on disk, it starts from there.
            (cluster.Counters.SnapshotsInstalled + cluster.Counters.SnapshotStarts).ShouldBeGreaterThan(0);
        }

        begunAgain.ShouldBeInRange(5, 320 / step, "it died before the end of some installs, and behind that of others");
    }

    /// <summary>It must not begin with an empty state.</summary>
    [Fact, Trait("RaftBug", "B60")]
    public void A_node_whose_snapshot_cannot_be_read_gets_the_state_from_the_others()
    {
        using var cluster = Elected(seed: 1);
        Write(cluster, 60);
        cluster.RunUntil(Conditions.Converged);
        var corrupt = Follower(cluster);
        cluster.Crash(corrupt);
        cluster.DamageSnapshot(corrupt);

        cluster.Restart(corrupt);
        Write(cluster, 20);
        cluster.RunUntil(Conditions.Converged);

        var read = cluster.Query(new ReadLines(), read: new(ReadConsistency.Linearizable, corrupt));
        cluster.RunUntil(read.Ended);
        ((string)read.Result!.Output!).Split(' ').Length.ShouldBe(80);
    }

    [Fact, Trait("RaftBug", "B60")]
    public void A_leader_that_cannot_read_the_snapshot_that_a_follower_needs_takes_a_new_one()
    {
        using var cluster = Elected(seed: 1);
        var away = Follower(cluster);
        cluster.Crash(away);
        WriteUntilCompacted(cluster);
        // what became due meanwhile is taken too: no newer snapshot will exist beside the corrupt one
        cluster.RunFor(1.Seconds());
        var leader = cluster.Leader!.Value;
        cluster.DamageSnapshot(leader);

        cluster.Restart(away);
        cluster.RunUntil(Conditions.Converged);

        cluster.Leader.ShouldBe(leader);
        cluster.Counters.SnapshotsInstalled.ShouldBeGreaterThan(0);
    }

    static SimulatedCluster Elected(ulong seed)
    {
        var cluster = new SimulatedCluster(seed, new ClusterOptions
        {
            Nodes = 3,
            StateMachine = () => new Journaled(),
            Fingerprint = machine => ((Journaled)machine).State,
            Settings = settings => settings.WithSnapshotEntries(10).WithSnapshotTrailingEntries(2)
                .WithSnapshotChunkBytes(20).WithSnapshotWindowBytes(40).WithSnapshotStoreChunkBytes(50),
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
        cluster.RunUntil(new Condition("the leader's log is compacted", c => c.Leader is { } leader
            && c.StatusOf(leader)!.BaseIndex.Value > 40));
    }

    static void Write(SimulatedCluster cluster, int count)
    {
        for (var i = 0; i < count; i++) cluster.SendUntilDone(new AddLine($"line{i}"));
    }
}
