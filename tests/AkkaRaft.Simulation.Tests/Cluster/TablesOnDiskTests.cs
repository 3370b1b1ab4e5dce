using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Tables on disk in whole clusters on virtual time.</summary>
public sealed class TablesOnDiskTests
{
    const int BufferBytes = 20_000;
    const int RowBytes = 1000;

    [Fact]
    public void A_full_disk_stops_the_feed_at_two_buffers_and_loses_nothing()
    {
        using var cluster = Started(nodes: 1);
        var (node, folder) = (cluster.AllNodes[0], SnapshotsOf(cluster, 1));
        folder.FailProbability = 1;

        for (var key = 0; key < 50; key++)
        {
            cluster.Send(new Store(key));
            cluster.RunFor(5.Milliseconds());
        }

        cluster.RunFor(3.Seconds());
        ((Shelf)node.Machine!).Items.Count.ShouldBeInRange(30, 2 * BufferBytes / RowBytes);
        folder.FailProbability = 0;
        cluster.RunUntil(Conditions.OperationsEnded);
        cluster.RunUntil(Conditions.Converged);
        cluster.Crash(1);
        cluster.Restart(1);
        cluster.RunUntil(Conditions.Converged);
        ((Shelf)node.Machine!).Items.Keys.ShouldBe(Enumerable.Range(0, 50));
    }

    [Fact]
    public void A_corrupt_row_is_repaired_even_if_the_handler_catches_the_error()
    {
        using var cluster = Started(nodes: 3);
        for (var key = 0; key < 100; key++) cluster.SendUntilDone(new Store(key));
        cluster.RunUntil(Conditions.Converged);
        var corrupt = cluster.AllNodes[cluster.Leader!.Value - 1];
        corrupt.Corruption.TryTables(Corruption.FlippedBit, position: 10).ShouldNotBeNull();

        cluster.SendUntilDone(new CountAll()).Result!.Output.ShouldBe(100);

        cluster.RunUntil(Conditions.Converged);
        cluster.Counters.Repairs.ShouldBe(1);
        ((Shelf)corrupt.Machine!).Items.Values.Count().ShouldBe(100);
    }

    [Fact, Slow]
    public void A_leader_that_cannot_flush_transfers_leadership_and_keeps_a_bounded_log()
    {
        using var cluster = Started(nodes: 3);
        var failing = cluster.Leader!.Value;
        SnapshotsOf(cluster, failing).FailProbability = 1;

        for (var key = 0; key < 600; key++) cluster.SendUntilDone(new Store(key));

        cluster.Leader.ShouldNotBe(failing);
        cluster.AllNodes[failing - 1].View.Disk.Last.Index.Value.ShouldBeLessThan(400);
        SnapshotsOf(cluster, failing).FailProbability = 0;
        cluster.RunUntil(Conditions.Converged);
        ((Shelf)cluster.AllNodes[failing - 1].Machine!).Items.Count.ShouldBe(600);
    }

    [Fact]
    public void A_snapshot_stays_readable_while_a_peer_gets_it_and_later_flushes_replace_its_rows()
    {
        using var cluster = Started(nodes: 3, keepsLog: false, chunkBytes: RowBytes);
        var away = (cluster.Leader!.Value % 3) + 1;
        cluster.Crash(away);
        for (var key = 0; key < 100; key++) cluster.SendUntilDone(new Store(key));
        cluster.RunFor(5.Seconds());
        cluster.Restart(away);
        cluster.RunUntil(new Condition("the transfer has begun", now => now.Counters.SnapshotChunks > 0));
        var flushes = cluster.Counters.SnapshotsTaken;

        cluster.StallLinks(away, 500.Milliseconds());
        for (var key = 50; key < 100; key++) cluster.Send(new Store(key));
        cluster.RunFor(500.Milliseconds());

        cluster.Counters.SnapshotsTaken.ShouldBeGreaterThan(flushes);
        cluster.Counters.SnapshotsInstalled.ShouldBe(0);
        cluster.RunUntil(Conditions.Converged);
        cluster.Counters.Repairs.ShouldBe(0);
        ((Shelf)cluster.AllNodes[away - 1].Machine!).Items.Count.ShouldBe(100);
    }

    [Fact]
    public void A_read_error_counts_as_corruption_only_when_it_lasts()
    {
        var now = TimeSpan.Zero;
        var corruption = new TableCorruption(new Clock(() => now));

        foreach (var wait in new[] { 0, 1, 1, 600_000, 600_000, 1000 }) Fail(wait).ShouldBeNull();

        Fail(1000).ShouldNotBeNull();

        Exception? Fail(int after)
        {
            now += after.Milliseconds();
            corruption.Record(1, new ReadErrorException("EIO"));
            return corruption.Of(1);
        }
    }

    [Theory, InlineData(1, 0), InlineData(3, 1)]
    public void An_unreadable_row_is_repaired_from_a_peer_or_else_retried(int nodes, int repairs)
    {
        using var cluster = Started(nodes, keepsLog: false);
        for (var key = 0; key < 100; key++) cluster.SendUntilDone(new Store(key));
        cluster.RunUntil(Conditions.Converged);
        cluster.AllNodes[0].Corruption.TryTables(Corruption.ReadError, position: 10).ShouldNotBeNull();

        cluster.Send(new CountAll());
        cluster.RunFor(60.Seconds());
        var folder = SnapshotsOf(cluster, 1);
        foreach (var name in folder.List()) folder.FindRows(name)?.Heal();

        cluster.AllNodes[0].Host.ShouldNotBeNull("the node still runs");
        cluster.SendUntilDone(new CountAll()).Result!.Output.ShouldBe(100);
        cluster.Counters.Repairs.ShouldBe(repairs);
    }

    [Fact]
    public void A_node_that_switches_to_disk_does_not_read_its_snapshot_into_memory()
    {
        using var cluster = Switching();

        cluster.Restart(1);
        cluster.RunUntil(Conditions.Converged);

        var machine = (Shelf)cluster.AllNodes[0].Machine!;
        machine.Definition.Tables!.Disk!.BufferedBytes.ShouldBeLessThan(2 * BufferBytes);
        machine.Items.Keys.ShouldBe(Enumerable.Range(0, 100));
        AkkaRaft.Storage.SnapshotNames.SlotsIn(SnapshotsOf(cluster, 1)).ShouldBeEmpty();
    }

    [Theory, InlineData(0.0), InlineData(0.2), Slow]
    public void A_switch_to_disk_survives_crashes_and_failed_writes(double failures)
    {
        using var cluster = Switching();
        SnapshotsOf(cluster, 1).FailProbability = failures;

        for (var life = 1; life <= 40; life++)
        {
            cluster.Restart(1);
            cluster.RunFor((3 * life).Milliseconds());
            cluster.Crash(1);
        }

        SnapshotsOf(cluster, 1).FailProbability = 0;
        cluster.Restart(1);
        cluster.SendUntilDone(new CountAll()).Result!.Output.ShouldBe(100);
        cluster.RunFor(5.Seconds());
        AkkaRaft.Storage.SnapshotNames.TablesIn(SnapshotsOf(cluster, 1)).Count().ShouldBe(1);
    }

    /// <summary>A node with a snapshot of many pieces, which has crashed and will start with tables on disk.</summary>
    static SimulatedCluster Switching()
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            Nodes = 1,
            StateMachine = () => new Shelf(),
            Settings = settings => settings.WithSnapshotEntries(15).WithSnapshotStoreChunkBytes(4096),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        for (var key = 0; key < 100; key++) cluster.SendUntilDone(new Store(key));
        cluster.RunFor(5.Seconds());
        cluster.Crash(1);
        cluster.AllNodes[0].OwnSettings.Add(
            settings => settings.WithTableStore(RaftTableStore.Disk).WithSnapshotEntries(1000));
        return cluster;
    }

    static SimulatedFolder SnapshotsOf(SimulatedCluster cluster, int node) =>
        cluster.AllNodes[node - 1].Disk.Data.Snapshots(cluster.World.GroupId);

    static SimulatedCluster Started(int nodes, bool keepsLog = true, int? chunkBytes = null)
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            Nodes = nodes,
            StateMachine = () => new Shelf(),
            Settings = settings => settings.WithTableStore(RaftTableStore.Disk).WithSnapshotBytes(BufferBytes)
                .WithSnapshotTrailingEntries(keepsLog ? settings.SnapshotTrailingEntries : 0)
                .WithSnapshotChunkBytes(chunkBytes ?? settings.SnapshotChunkBytes),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        return cluster;
    }

    sealed class Clock(Func<TimeSpan> now) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => now().Ticks;
    }

    /// <summary>A small command that writes a large row.</summary>
    public sealed record Store(int Key);

    public sealed record CountAll;

    public sealed class Shelf : TableStateMachine
    {
        public Shelf()
        {
            Items = Table<int, byte[]>("items");
            Command<Store>(store => { Items[store.Key] = new byte[RowBytes]; });
            Command<CountAll>(_ =>
            {
                try
                {
                    return Items.Values.Count();
                }
                catch (InvalidDataException)
                {
                    return -1;
                }
            });
        }

        public Table<int, byte[]> Items { get; }
    }
}
