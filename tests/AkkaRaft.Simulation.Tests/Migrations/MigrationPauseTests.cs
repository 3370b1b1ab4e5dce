using AkkaRaft.Simulator;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>Requests wait for a migration no longer than its rehearsal has announced.</summary>
public sealed class MigrationPauseTests
{
    const int BufferBytes = 125_000;

    [Fact]
    public void Commands_do_not_wait_for_the_flush_of_what_a_migration_has_written()
    {
        // The pieces of these small rows fit into one buffer, and the rows themselves need more than two.
        using var group = new Deployment(shelf => Write(shelf, rows: 5000), settings: OnDisk);
        group.DeployUntil(() => group.Runs == 1);
        foreach (var node in group.Cluster.AllNodes) SnapshotsOf(group, node.Number).FailProbability = 1;
        group.RunUntil(() => group.Versions.All(version => version == 2));
        group.Cluster.RunFor(10.Milliseconds());

        group.Cluster.AllNodes.ShouldAllBe(node => node.View.State != null && !node.View.State.Buffers.AreFull);
        group.Try(new Raise("a", 5)).Output.ShouldBe(6);
    }

    [Fact]
    public void A_rehearsal_also_applies_the_writes_and_keeps_none()
    {
        const int Rows = 100;
        Func<long> rowsRead = () => 0;
        var before = 0L;
        using var group = new Deployment(shelf =>
        {
            before = rowsRead();
            Write(shelf, Rows);
            shelf.Later(new Raise("a", 5));
        }, settings: OnDisk);
        for (var row = 0; row < Rows; row++) group.Send(new Put(KeyOf(row), -1));
        var node = group.Cluster.AllNodes[group.Follower - 1];
        group.Cluster.World.ClientAt(1).Run(client =>
            client.Backup(new MemoryStream(), new RaftBackupOptions { From = node.Id }));
        group.Settle();
        var folder = SnapshotsOf(group, node.Number);
        rowsRead = () => folder.List().Sum(name => folder.FindRows(name)?.RowsRead ?? 0);

        group.Cluster.Upgrade(node.Number);
        group.RunUntil(() => group.Runs == 1);

        // The rest of the trial reads each row twice. Applying a write looks up its row a third time.
        (rowsRead() - before).ShouldBeGreaterThan(Rows * 5 / 2);
        var tables = node.Machine!.Definition.Tables!;
        (tables.Bytes, node.Machine.Replicated.Version, Deployment.PiecesOf(node)).ShouldBe((0, 1, 0));
        group.Deploy();
        group.Send(new Get("a")).ShouldBe(6);
    }

    [Fact]
    public void A_leader_that_has_migrated_keeps_leading_although_a_rehearsed_follower_lags()
    {
        using var group = new Deployment(shelf => shelf.Values["a"]++);
        var late = group.Follower;
        group.Cluster.Upgrade(late);
        group.Settle();
        group.Cluster.Isolate(late);
        group.Cluster.World.StepsEvaluated = leader => leader.HangInSteps(3.Seconds());
        foreach (var node in Enumerable.Range(1, 3).Except([late])) group.Cluster.Upgrade(node);
        group.RunUntil(() => group.Runs == 2);
        var (leader, term) = (group.Leader, group.Leader.View.State!.Term);
        group.Cluster.Heal();
        group.Cluster.RunFor(2500.Milliseconds());

        group.Cluster.StallDisk(late, 1500.Milliseconds());
        group.Settle();

        group.Versions.ShouldBe([2, 2, 2]);
        (group.Leader, group.Leader.View.State!.Term).ShouldBe((leader, term));
    }

    static RaftSettings OnDisk(RaftSettings settings) =>
        settings.WithTableStore(RaftTableStore.Disk).WithSnapshotBytes(BufferBytes);

    static SimulatedFolder SnapshotsOf(Deployment group, int node) =>
        group.Cluster.AllNodes[node - 1].Disk.Data.Snapshots(group.Cluster.World.GroupId);

    static string KeyOf(int row) => $"k{row:0000}";

    static void Write(Shelf shelf, int rows)
    {
        for (var row = 0; row < rows; row++) shelf.Values[KeyOf(row)] = row;
    }
}
