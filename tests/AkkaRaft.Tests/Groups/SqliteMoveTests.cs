using Microsoft.Data.Sqlite;

namespace AkkaRaft.Tests.Groups;

/// <summary>The SQLite data of earlier releases migrates to the WAL.</summary>
public sealed class SqliteMoveTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Journals_migrate_to_the_WAL_after_the_switch_and_earlier_releases_refuse_the_file()
    {
        await using var cluster = new LocalCluster(1);
        var old = cluster.Start(1, settings => Small(settings).WithMaxFormat(3));
        for (var i = 1; i <= 30; i++) (await old.Propose<long>(new Increase(1), Patience)).ShouldBe(i);
        await cluster.Stop(1);
        IsInTheLog(cluster).ShouldBeFalse("format 3 can be read by release 0.2");

        // The group switches while it runs; its data can migrate at its next start.
        var switching = cluster.Start(1, Small);
        await cluster.UsesNewestFormat(1);
        (await switching.Propose<long>(new Increase(1), Patience)).ShouldBe(31);
        await cluster.Stop(1);
        IsInTheLog(cluster).ShouldBeFalse();

        for (var start = 0; start < 2; start++)
        {
            (await cluster.Start(1, Small).Propose<long>(new Increase(1), Patience)).ShouldBe(32 + start);
            await cluster.Stop(1);
            IsInTheLog(cluster).ShouldBeTrue();
        }

        // What a released version does with the folder.
        var file = new SqliteJournalFile(Path.Combine(cluster.FolderOf(1), "journal.db"));
        Should.Throw<RaftStorageException>(() =>
            file.Prepare(new ClusterId("test"), new GroupId("default"), NodeId.Parse("1")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_interrupted_migration_restarts(bool isGivenUp)
    {
        await using var cluster = await ReadyToMove();
        if (isGivenUp)
        {
            // Only the final commit was missing.
            (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(6);
            await cluster.Stop(1);
        }

        var files = new DiskFolder(cluster.FolderOf(1));
        var mark = isGivenUp ? WalMarker.Read(files)! : new WalMarker("test/default/1", 7, WalMarkerState.New);
        (mark with { State = WalMarkerState.Moving }).Store(files);

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(isGivenUp ? 7 : 6);
        IsInTheLog(cluster).ShouldBeTrue();
    }

    /// <summary>Its node says what to do.</summary>
    [Fact]
    public async Task Corrupt_data_does_not_migrate()
    {
        await using var cluster = new LocalCluster(1);
        await cluster.Start(1, settings => settings.WithJournalStore(RaftJournalStore.Sqlite))
            .Propose<long>(new Increase(5), Patience);
        await cluster.Stop(1);
        Change(cluster, "journal.db", "UPDATE journal SET message = x'ffffffff' WHERE manifest = 'EA'")
            .ShouldBeGreaterThan(0);

        var refused = await Should.ThrowAsync<RaftNodeException>(() => cluster.Start(1).WhenReady.WaitAsync(Patience));

        refused.Message.ShouldContain("restore a copy");
        IsInTheLog(cluster).ShouldBeFalse();
    }

    /// <summary>An earlier release finds no journal of its own there, and must not start as an empty node.</summary>
    [Fact]
    public async Task A_group_that_began_in_the_log_is_refused_by_earlier_releases()
    {
        await using var cluster = new LocalCluster(1);
        await cluster.Start(1).Propose<long>(new Increase(1), Patience);
        await cluster.Stop(1);

        using var connection = new SqliteConnection(
            $"Data Source={Path.Combine(cluster.FolderOf(1), "journal.db")};Pooling=false");
        connection.Open();
        using var owner = connection.CreateCommand();
        owner.CommandText = "SELECT owner FROM raft_owner";
        owner.ExecuteScalar().ShouldBe(MovedFile.Owner);
    }

    /// <summary>An earlier release may have acknowledged writes in the file that was put back.</summary>
    [Fact]
    public async Task A_node_with_data_in_the_log_and_in_a_file_that_was_put_back_does_not_choose()
    {
        await using var cluster = await ReadyToMove();
        await cluster.Start(1).WhenReady.WaitAsync(Patience);
        await cluster.Stop(1);
        Change(cluster, "journal.db", "UPDATE raft_owner SET owner = 'test/default/1'");

        Should.Throw<RaftStorageException>(() => cluster.Start(1)).Message.ShouldContain("two places");

        await cluster.Stop(1);
        File.Delete(Path.Combine(cluster.FolderOf(1), WalMarker.FileName));
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(6);
    }

    /// <summary>As that of a node with a snapshot store of its own.</summary>
    [Fact]
    public async Task An_unused_snapshot_file_does_not_block_the_migration()
    {
        await using var cluster = await ReadyToMove();
        Change(cluster, "snapshots.db", "DROP TABLE snapshot");

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(6);

        IsInTheLog(cluster).ShouldBeTrue();
    }

    [Fact]
    public async Task A_failed_migration_frees_its_space_and_the_node_continues()
    {
        await using var cluster = await ReadyToMove();
        var old = cluster.Start(1,
            settings => settings.WithJournalStore(RaftJournalStore.Sqlite).WithSnapshotEntries(2));
        await Eventually.Holds("a snapshot", async () => (await old.GetStatus(Patience)).Snapshot.Last is not null,
            Patience);
        await cluster.Stop(1);
        // This blocks the migration only after the journals have been copied.
        Directory.CreateDirectory(Path.Combine(cluster.FolderOf(1), "snapshots", SnapshotNames.OfSlot(1)));

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(6);

        IsInTheLog(cluster).ShouldBeFalse();
        Directory.EnumerateFiles(WalStorage.FolderIn(cluster.Groups[1].Settings.DataDir), "*.log").ShouldBeEmpty();
        await cluster.Stop(1);
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(7);
        IsInTheLog(cluster).ShouldBeTrue();
    }

    [Fact, Slow]
    public async Task Thousands_of_small_events_migrate()
    {
        await using var cluster = await ReadyToMove(writes: 2100);

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(2101);

        IsInTheLog(cluster).ShouldBeTrue();
    }

    static async Task<LocalCluster> ReadyToMove(int writes = 5)
    {
        var cluster = new LocalCluster(1);
        var group = cluster.Start(1, settings => settings.WithJournalStore(RaftJournalStore.Sqlite));
        await cluster.UsesNewestFormat(1);
        for (var i = 1; i <= writes; i++) (await group.Propose<long>(new Increase(1), Patience)).ShouldBe(i);
        await cluster.Stop(1);
        return cluster;
    }

    static int Change(LocalCluster cluster, string file, string sql)
    {
        using var connection = new SqliteConnection(
            $"Data Source={Path.Combine(cluster.FolderOf(1), file)};Pooling=false");
        connection.Open();
        using var change = connection.CreateCommand();
        change.CommandText = sql;
        return change.ExecuteNonQuery();
    }

    static RaftSettings Small(RaftSettings settings) => settings.WithSnapshotEntries(8).WithSnapshotTrailingEntries(2);

    static bool IsInTheLog(LocalCluster cluster) =>
        WalMarker.Read(new DiskFolder(cluster.FolderOf(1)))?.State == WalMarkerState.There;
}
