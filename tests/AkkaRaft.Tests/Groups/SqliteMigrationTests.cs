using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using Akka.Actor.Setup;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Groups;

/// <summary>The SQLite data of earlier releases migrates to the WAL.</summary>
public sealed class SqliteMigrationTests
{
    const string Owner = "test/default/1";

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    static readonly GroupId Other = new("other");

    [Fact]
    public async Task The_first_start_migrates_log_and_snapshot_and_earlier_releases_refuse_the_file()
    {
        await using var cluster = await InSqlite(writes: 30, snapshotEntries: 8);

        await Continues(cluster, 31);
        await Continues(cluster, 32);

        Sql(cluster, "SELECT owner FROM raft_owner").ShouldBe(MovedFile.Owner);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_interrupted_migration_starts_over_unless_it_was_committed(bool isCommitted)
    {
        await using var cluster = await InSqlite();
        await Continues(cluster, 6);
        var files = new DiskFolder(cluster.FolderOf(1));
        (WalMarker.Read(files)! with { State = WalMarkerState.Moving }).Store(files);
        if (!isCommitted)
        {
            Sql(cluster, $"UPDATE raft_owner SET owner = '{Owner}'");
            files.Delete(VoteFile.FileName);
        }

        await Continues(cluster, isCommitted ? 7 : 6);
    }

    [Theory]
    [InlineData("UPDATE journal SET message = x'ffffffff' WHERE manifest = 'EA'", "is corrupt")]
    [InlineData("DELETE FROM journal WHERE persistence_id LIKE '%/log' AND sequence_number = 2", "is missing")]
    [InlineData("DROP TABLE raft_owner", "does not name its owner")]
    public async Task Corrupt_data_stays_where_it_is(string corruption, string why)
    {
        await using var cluster = await InSqlite();
        Sql(cluster, corruption);
        var before = await File.ReadAllBytesAsync(JournalOf(cluster));

        var refused = Should.Throw<RaftStorageException>(() => cluster.Start(1));

        refused.Message.ShouldContain(why);
        refused.Message.ShouldContain("restore a copy");
        (await File.ReadAllBytesAsync(JournalOf(cluster))).ShouldBe(before);
        Should.Throw<RaftStorageException>(() => RaftOfflineLog.Read(DataDirOf(cluster)));
    }

    [Fact]
    public async Task A_file_that_has_lost_all_its_events_is_not_taken_for_a_new_node()
    {
        await using var cluster = await InSqlite(writes: 30, snapshotEntries: 8);
        await File.WriteAllBytesAsync(JournalOf(cluster), []);

        Should.Throw<RaftStorageException>(() => cluster.Start(1)).Message.ShouldContain("lost all its events");
    }

    [Fact]
    public async Task A_node_whose_first_start_stored_nothing_starts_as_a_new_one()
    {
        await using var cluster = new LocalCluster(1);
        new SqliteDatabase(cluster.FolderOf(1)).Dispose();
        NameOwner(cluster);

        await Continues(cluster, 1);
    }

    [Fact]
    public async Task The_data_of_another_node_is_refused_and_left_as_it_is()
    {
        await using var cluster = await InSqlite();
        var before = Fingerprint(DataDirOf(cluster));

        Should.Throw<RaftStorageException>(() =>
                cluster.Start(1, settings => settings.WithClusterId(new ClusterId("payments"))))
            .Message.ShouldContain($"was made for {Owner}");

        Fingerprint(DataDirOf(cluster)).ShouldBe(before);
    }

    /// <summary>An earlier release finds no journal of its own there, and must not start as an empty node.</summary>
    [Fact]
    public async Task A_group_that_began_in_the_log_is_refused_by_earlier_releases()
    {
        await using var cluster = new LocalCluster(1);

        await Continues(cluster, 1);

        Sql(cluster, "SELECT owner FROM raft_owner").ShouldBe(MovedFile.Owner);
    }

    /// <summary>An earlier release may have acknowledged writes in the file that was put back.</summary>
    [Fact]
    public async Task A_node_with_data_in_the_log_and_in_a_file_that_was_put_back_does_not_choose()
    {
        await using var cluster = await InSqlite();
        await Continues(cluster, 6);
        Sql(cluster, $"UPDATE raft_owner SET owner = '{Owner}'");

        Should.Throw<RaftStorageException>(() => cluster.Start(1)).Message.ShouldContain("two places");

        await cluster.Stop(1);
        DeleteMarkerAndVote(cluster);
        await Continues(cluster, 6);
    }

    [Fact]
    public async Task A_file_that_has_migrated_does_not_migrate_again()
    {
        await using var cluster = await InSqlite();
        await Continues(cluster, 6);
        DeleteMarkerAndVote(cluster);

        Should.Throw<RaftStorageException>(() => cluster.Start(1)).Message.ShouldContain("is missing");

        RaftOfflineLog.Read(DataDirOf(cluster)).IsIntact.ShouldBeFalse();
    }

    /// <summary>As that of a node with a snapshot store of its own.</summary>
    [Fact]
    public async Task An_unused_snapshot_file_does_not_block_the_migration()
    {
        await using var cluster = await InSqlite();
        SqliteDatabase.Run(Path.Combine(cluster.FolderOf(1), "snapshots.db"), "DROP TABLE snapshot");

        await Continues(cluster, 6);
    }

    [Fact]
    public async Task A_failed_migration_frees_its_space_and_the_next_start_succeeds()
    {
        await using var cluster = await InSqlite(writes: 30, snapshotEntries: 8);
        // This blocks the migration only after the journals have been copied.
        Directory.CreateDirectory(Path.Combine(cluster.FolderOf(1), "snapshots", SnapshotNames.OfSlot(1)));

        Should.Throw<RaftStorageException>(() => cluster.Start(1)).Message.ShouldContain("its data stays in");

        Directory.EnumerateFiles(WalStorage.FolderIn(DataDirOf(cluster)), "*.log").ShouldBeEmpty();
        RaftOfflineLog.Read(DataDirOf(cluster)).IsIntact.ShouldBeTrue();
        var system = cluster.SystemOf(1);
        var again = Raft.Get(system).Start(Props.Create<Tally>(), RaftSettings.Create(system));
        (await again.Propose<long>(new Increase(1), Patience)).ShouldBe(31);
    }

    [Fact]
    public async Task A_commit_that_fails_refuses_the_start_and_loses_nothing()
    {
        await using var cluster = await InSqlite();
        Sql(cluster, "CREATE TRIGGER broken BEFORE UPDATE ON raft_owner BEGIN SELECT RAISE(ABORT, 'I/O error'); END");

        Should.Throw<RaftStorageException>(() => cluster.Start(1)).Message.ShouldContain("I/O error");

        await cluster.Stop(1);
        Sql(cluster, "DROP TRIGGER broken");
        await Continues(cluster, 6);
    }

    [Fact]
    public async Task A_group_migrates_beside_one_that_is_running()
    {
        await using var cluster = await InSqlite();
        var other = cluster.Start(1, settings => settings.WithGroupId(Other));
        await other.Propose<long>(new Increase(100), Patience);

        var system = cluster.SystemOf(1);
        var migrated = Raft.Get(system).Start(Props.Create<Tally>(), RaftSettings.Create(system));

        (await migrated.Propose<long>(new Increase(1), Patience)).ShouldBe(6);
        (await other.Propose<long>(new Increase(1), Patience)).ShouldBe(101);
    }

    [Fact]
    public async Task A_second_process_in_the_data_folder_keeps_its_data_and_is_told_to_separate()
    {
        await using var cluster = await InSqlite();
        await cluster.Start(1, settings => settings.WithGroupId(Other)).WhenReady.WaitAsync(Patience);
        var before = Fingerprint(cluster.FolderOf(1));
        using var second = ActorSystem.Create("second",
            ConfigurationFactory.ParseString("akka.remote.dot-netty.tcp.port = 0").WithFallback(cluster.ConfigOf(1)));

        Should.Throw<RaftStorageException>(() =>
                Raft.Get(second).Start(Props.Create<Tally>(), RaftSettings.Create(second)))
            .Message.ShouldContain("give each a copy of the entire folder");

        Fingerprint(cluster.FolderOf(1)).ShouldBe(before);
    }

    [Theory, InlineData("format-1"), InlineData("format-2"), InlineData("format-3")]
    public async Task Released_data_is_checked_and_read_without_a_change(string format)
    {
        using var folder = new TempFolder();
        await using (var packed = File.OpenRead(RepositoryRoot.PathOf("tests", "released", format, "nodes.tar.gz")))
        await using (var tar = new GZipStream(packed, CompressionMode.Decompress))
            await TarFile.ExtractToDirectoryAsync(tar, folder.Path, overwriteFiles: false);
        var dataDir = Path.Combine(folder.Path, "node1");
        var before = Fingerprint(dataDir);

        var check = RaftOfflineLog.Read(dataDir);
        using (var data = RaftStoredData.Open(dataDir))
        {
            data.SnapshotLast.ShouldNotBeNull();
            data.Entries().ShouldNotBeEmpty();
        }

        check.IsIntact.ShouldBeTrue();
        check.Journals.Select(journal => journal.Name).ShouldBe(["log", "term"]);
        Fingerprint(dataDir).ShouldBe(before);
    }

    [Fact]
    public async Task Offline_commands_see_the_groups_of_both_kinds_and_ignore_a_renamed_folder()
    {
        await using var cluster = await InSqlite();
        await cluster.Start(1, settings => settings.WithGroupId(Other)).Propose<long>(new Increase(1), Patience);
        await cluster.Stop(1);
        var dataDir = DataDirOf(cluster);
        var renamed = Directory.CreateDirectory(Path.Combine(dataDir, "default.bak")).FullName;
        File.Copy(JournalOf(cluster), GroupFolder.JournalFileIn(renamed));

        RaftOfflineLog.Read(dataDir).Nodes.Select(node => node.Group.Value).ShouldBe(["other", "default"]);
        Should.Throw<RaftStorageException>(() => RaftStoredData.Open(dataDir)).Message
            .ShouldContain("are [default, other]");
        using var data = RaftStoredData.Open(dataDir, new GroupId("default"));
        Should.Throw<RaftStorageException>(() => cluster.Start(1)).Message.ShouldContain("in use");
    }

    [Fact]
    public async Task A_recovery_migrates_only_when_it_writes()
    {
        await using var cluster = await InSqlite();
        var before = Fingerprint(DataDirOf(cluster));

        var recovered = await cluster.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Open(system, settings);
            node.Report.LastEntry.Index.Value.ShouldBeGreaterThan(5);
            node.Plan(settings.NodeId);
            Fingerprint(DataDirOf(cluster)).ShouldBe(before);
            return await node.Recover(settings.NodeId);
        });

        using (var data = RaftStoredData.Open(DataDirOf(cluster))) data.Log!.Value.Last.ShouldBe(recovered.LastEntry);
        await Continues(cluster, 6);
    }

    [Fact, Slow]
    public async Task Thousands_of_small_events_migrate()
    {
        await using var cluster = await InSqlite(writes: 2100);

        await Continues(cluster, 2101);
    }

    /// <summary>A stopped node with the files that release 0.6 wrote with <c>journal.store = sqlite</c>.</summary>
    static async Task<LocalCluster> InSqlite(int writes = 5, int snapshotEntries = 10_000)
    {
        var cluster = new LocalCluster(1);
        using (var database = new SqliteDatabase(cluster.FolderOf(1)))
        {
            var system = ActorSystem.Create("tally", ActorSystemSetup.Create(new StorageSetup { OwnsJournals = true },
                BootstrapSetup.Create().WithConfig(database.Config.WithFallback(cluster.ConfigOf(1)))));
            var group = Raft.Get(system).Start(Props.Create<Tally>(),
                RaftSettings.Create(system).WithSnapshotEntries(snapshotEntries).WithSnapshotTrailingEntries(2));
            for (var i = 1; i <= writes; i++) (await group.Propose<long>(new Increase(1), Patience)).ShouldBe(i);
            await Eventually.Holds("a snapshot, if one is due",
                async () => writes < snapshotEntries || (await group.GetStatus(Patience)).Snapshot.Last is not null,
                Patience);
            await system.Terminate();
        }

        NameOwner(cluster);
        return cluster;
    }

    static void NameOwner(LocalCluster cluster) => Sql(cluster, $"""
        CREATE TABLE raft_owner (one INTEGER PRIMARY KEY CHECK (one = 1), owner TEXT NOT NULL, starts INTEGER NOT NULL);
        INSERT INTO raft_owner VALUES (1, '{Owner}', 1)
        """);

    /// <summary>Starts the node, adds one to its sum, and stops it.</summary>
    static async Task Continues(LocalCluster cluster, long sum)
    {
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(sum);
        await cluster.Stop(1);
        WalMarker.Read(new DiskFolder(cluster.FolderOf(1)))!.State.ShouldBe(WalMarkerState.There);
    }

    static void DeleteMarkerAndVote(LocalCluster cluster)
    {
        File.Delete(Path.Combine(cluster.FolderOf(1), WalMarker.FileName));
        File.Delete(Path.Combine(cluster.FolderOf(1), VoteFile.FileName));
    }

    static object? Sql(LocalCluster cluster, string sql) => SqliteDatabase.Run(JournalOf(cluster), sql);

    static string JournalOf(LocalCluster cluster) => GroupFolder.JournalFileIn(cluster.FolderOf(1));

    static string DataDirOf(LocalCluster cluster) => Path.GetDirectoryName(cluster.FolderOf(1))!;

    static string[] Fingerprint(string folder) =>
    [
        .. Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Where(file => Path.GetFileName(file) != "node.lock")
            .Select(file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];
}
