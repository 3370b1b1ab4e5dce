using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Groups;

public sealed class GroupSnapshotTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    static RaftSettings Often(RaftSettings settings) =>
        settings.WithSnapshotEntries(50).WithSnapshotTrailingEntries(10).WithSnapshotStoreChunkBytes(7)
            .WithSnapshotChunkBytes(5).WithSnapshotWindowBytes(15);

    [Fact, Slow]
    public async Task A_node_starts_from_its_snapshot_and_the_log_after_it()
    {
        await using var cluster = new LocalCluster(1);
        using var database = new SqliteDatabase(cluster.FolderOf(1));
        cluster.Configure(database.Hocon);
        for (var round = 1; round <= 3; round++)
        {
            var group = cluster.Start(1, Often);
            for (var i = 1; i <= 200; i++)
                (await group.Propose<long>(new Increase(1), Patience)).ShouldBe(((round - 1) * 200) + i);

            // The node deletes in the background.
            await Eventually.Holds("the log is deleted", () =>
                Rows(database.JournalPath, "journal", "persistence_id like '%/log'") < 100, Patience);
            await Eventually.Holds("old snapshots are deleted",
                () => Rows(database.SnapshotPath, "snapshot", "persistence_id like '%/snapshots'") < 4,
                Patience);
            await cluster.Stop(1);
        }
    }

    [Fact]
    [Trait("RaftBug", "B62"), Slow]
    public async Task A_node_that_was_away_while_the_others_compacted_gets_a_snapshot()
    {
        await using var cluster = new LocalCluster(3);
        foreach (var node in new[] { 1, 2, 3 }) cluster.Start(node, Often);
        await cluster.UsesNewestFormat(3);
        await cluster.Stop(3);
        for (var i = 1; i <= 300; i++) await cluster.Groups[1].Propose<long>(new Increase(1), Patience);

        var late = cluster.Start(3, Often);
        await CaughtUp(late, cluster.Groups[1]);

        await cluster.Stop(3);
        for (var i = 1; i <= 300; i++) await cluster.Groups[1].Propose<long>(new Increase(1), Patience);
        var back = cluster.Start(3, Often);
        await CaughtUp(back, cluster.Groups[1]);

        // The new node must serve with either of the others alone.
        await cluster.Stop(1);
        (await back.Propose<long>(new Increase(1), Patience)).ShouldBe(601);
    }

    [Fact, Slow]
    public async Task An_unreadable_snapshot_stops_the_node_with_an_error_that_names_the_store_and_the_remedies()
    {
        await using var cluster = new LocalCluster(1);
        using var database = new SqliteDatabase(cluster.FolderOf(1));
        cluster.Configure(database.Hocon);
        var group = cluster.Start(1, Often);
        for (var i = 1; i <= 200; i++) await group.Propose<long>(new Increase(1), Patience);
        await cluster.Stop(1);
        SqliteDatabase.Run(database.SnapshotPath, "update snapshot set snapshot = x'0801100122020304' "
            + "where persistence_id like '%/snapshots/%' and sequence_number = 2");

        var broken = cluster.Start(1, Often);

        var cause = (await broken.WhenStopped.WaitAsync(Patience)).Cause.ShouldNotBeNull();
        cause.Message.ShouldContain(SqliteDatabase.SnapshotPluginId);
        cause.Message.ShouldContain("restore a backup");
    }

    static async Task CaughtUp(RaftGroup late, RaftGroup other)
    {
        await late.WhenReady.WaitAsync(Patience);
        var last = (await other.GetStatus(Patience)).CommitIndex;
        await Eventually.Holds($"node {late.Settings.NodeId} catches up",
            async () => (await late.GetStatus(Patience)).AppliedIndex >= last, Patience);
    }

    static long Rows(string file, string table, string where) =>
        (long)SqliteDatabase.Run(file, $"select count(*) from {table} where {where}")!;
}
