using System.Text;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Tests.Groups;

/// <summary>Groups whose tables are in real SQLite files.</summary>
public sealed class DiskTableTests
{
    const string Small = "akka.raft.snapshot { bytes = 64KiB, trailing-entries = 0 }\n";
    const string OnDisk = $"{Small}akka.raft.table-store = disk\n";

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact, Slow]
    public async Task A_group_switches_to_disk_and_back_node_by_node()
    {
        await using var cluster = new LocalCluster(3, more: Small);
        var count = await Fill(await cluster.StartAll<Warehouse>(), 0, 1000);

        foreach (var store in new[] { "disk", "memory" })
        {
            cluster.Configure($"akka.raft.table-store = {store}");
            for (var node = 1; node <= 3; node++)
            {
                await cluster.Stop(node);
                var client = cluster.Start<Warehouse>(node).Client;
                count = await Fill(client, count, 1000);
                await client.Backup(cluster.FileNamed($"{store}-{node}"), new() { From = NodeId.Parse($"{node}") });
                await Eventually.Holds("its files", () => Task.FromResult(
                    (FilesOf(cluster, node, "tables-*").Length > 0, FilesOf(cluster, node, "snapshot-*").Length > 0)
                    == (store == "disk", store == "memory")));
                await AreEqual(client, count);
            }
        }
    }

    [Theory, InlineData("disk", "disk"), InlineData("disk", "memory"), InlineData("memory", "disk"), Slow]
    public async Task A_node_that_is_far_behind_gets_a_snapshot_during_writes(string ofOthers, string ofLate)
    {
        await using var cluster = new LocalCluster(3, more: $"{Small}akka.raft.table-store = {ofOthers}");
        await cluster.StartAll<Warehouse>();
        await cluster.Stop(3);
        var client = cluster.Groups[1].Client;
        await Fill(client, 0, 20_000, each: 2000);
        await TakeSnapshots(cluster, client, 1, 2);

        cluster.Configure($"akka.raft.table-store = {ofLate}");
        var late = cluster.Start<Warehouse>(3);
        while ((await late.GetStatus()).Snapshot.Last is null) await client.Propose(new Stock(0, 200, 50), Patience);

        await AreEqual(late.Client, 20_000);
    }

    [Fact]
    public async Task A_failed_command_leaves_the_rows_on_disk_and_a_restart_finds_them()
    {
        await using var cluster = new LocalCluster(1, more: OnDisk);
        var client = await cluster.StartAll<Warehouse>();
        await Fill(client, 0, 3000);
        (await client.Propose(new Unstock(2990, 50), Patience)).ShouldBe(10);
        await Should.ThrowAsync<CommandFailedException>(() => client.Propose(new Empty(Fails: true), Patience));
        await cluster.Stop(1);

        RaftOfflineLog.Read(DataOf(cluster, 1)).Nodes.Single().Outcome.ShouldBe(RaftCheckOutcome.Intact);
        using (var data = RaftStoredData.Open(DataOf(cluster, 1))) (await data.Rows().CountAsync()).ShouldBe(2990);
        (await (await cluster.StartAll<Warehouse>()).Query(new Inventory(), timeout: Patience)).ShouldBe(2990);
    }

    [Theory, InlineData("disk"), InlineData("memory"), Slow]
    public async Task A_backup_is_restored_into_either_store(string store)
    {
        await using var original = new LocalCluster(1, more: OnDisk);
        var client = await original.StartAll<Warehouse>();
        await Fill(client, 0, 20_000, each: 2000);
        await client.Backup(original.FileNamed("backup"));
        await using var copy = new LocalCluster(1, "copy", $"akka.raft.table-store = {store}");

        await copy.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Restore(system, settings, original.FileNamed("backup"));
            return node.Report;
        });

        FilesOf(copy, 1, "tables-*").Any().ShouldBe(store == "disk");
        client = await copy.StartAll<Warehouse>();
        await Fill(client, 20_000, 100);
        await copy.Stop(1);
        (await (await copy.StartAll<Warehouse>()).Query(new Inventory(), timeout: Patience)).ShouldBe(20_100);
    }

    [Fact, Slow]
    public async Task A_large_backup_is_restored_as_a_file_of_tables_whatever_the_setting()
    {
        await using var original = new LocalCluster(1, more: OnDisk);
        var client = await original.StartAll<Warehouse>();
        for (var key = 0; key < 140; key += 20) await client.Propose(new Stock(key, 20, 1_000_000), Patience);
        await client.Backup(original.FileNamed("backup"));
        await using var copy = new LocalCluster(1, "copy");

        await copy.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Restore(system, settings, original.FileNamed("backup"));
            return node.Report;
        });

        FilesOf(copy, 1, "tables-*").ShouldNotBeEmpty();
        (await (await copy.StartAll<Warehouse>()).Query(new Inventory(), timeout: Patience)).ShouldBe(140);
    }

    [Fact, Slow]
    public async Task A_node_is_resynced_and_restarts_from_its_new_file()
    {
        await using var cluster = new LocalCluster(3, more: OnDisk);
        var client = await cluster.StartAll<Warehouse>();
        await Fill(client, 0, 3000);
        await cluster.UsesNewestFormat(3);

        await client.Resync(NodeId.Parse("3"), NodeId.Parse("1"), cluster.FileNamed("old"), Patience);

        await AreEqual(client, await Fill(client, 3000, 1000));
        await cluster.Stop(3);
        await AreEqual(cluster.Start<Warehouse>(3).Client, 4000);
        using var old = RaftStoredData.Open(cluster.FileNamed("old"));
        (await old.Rows().CountAsync()).ShouldBe(3000);
    }

    [Theory, InlineData(true), InlineData(false), Slow]
    public async Task A_version_step_renames_or_drops_a_table_in_the_file(bool renames)
    {
        await using var cluster = new LocalCluster(1, more: OnDisk);
        await Fill(await cluster.StartAll<Warehouse>(), 0, 3000);
        await cluster.Stop(1);

        for (var start = 0; start < 2; start++)
        {
            var client = await (renames ? cluster.StartAll<Renaming>() : cluster.StartAll<Dropping>());
            await Eventually.Holds("the step", async () => await client.Query(new Inventory(), timeout: Patience)
                == (renames ? 3001 : 1));
            await TakeSnapshots(cluster, client, 1);
            await cluster.Stop(1);
        }

        using var data = RaftStoredData.Open(DataOf(cluster, 1));
        (await data.Rows().CountAsync()).ShouldBe(renames ? 3001 : 1);
    }

    [Theory, InlineData(true), InlineData(false), Slow]
    public async Task Removed_rows_give_their_space_back(bool atOnce)
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft { table-store = disk, snapshot.bytes = 8MiB }");
        var client = await cluster.StartAll<Warehouse>();
        await client.Propose(new Stock(0, 10_000, 3000), Patience);
        await Eventually.Holds("a flush", async () => (await cluster.Groups[1].GetStatus()).Snapshot.Bytes > 0);
        Size().ShouldBeGreaterThan(30_000_000);

        await client.Propose<int>(atOnce ? new Empty() : new Unstock(0, 10_000), Patience);

        await Eventually.Holds("a small file", () => Task.FromResult(Size() < 1_000_000));

        long Size() => FileSizes.Under(cluster.FolderOf(1), "tables-*");
    }

    [Theory, Slow]
    [InlineData("flipped", "a read"), InlineData("flipped", "the scrub"), InlineData("hidden", "the scrub")]
    [InlineData("older", "the start"), InlineData("foreign", "the start"), InlineData("missing", "the start")]
    [InlineData("truncated", "the scrub")]
    public async Task A_corrupt_file_is_found_and_repaired_from_a_peer(string corruption, string finder)
    {
        await using var cluster = new LocalCluster(3, more: $"{OnDisk}akka.raft.state-check = off");
        await Fill(await cluster.StartAll<Warehouse>(), 0, 1000);
        await cluster.UsesNewestFormat(3);
        await cluster.Stop(3);
        var older = await File.ReadAllBytesAsync(FileOf(cluster, 3));
        await Fill(cluster.Start<Warehouse>(3).Client, 1000, 2000);
        await AreEqual(cluster.Groups[3].Client, 3000);
        for (var node = 1; node <= 3; node++) await cluster.Stop(node);

        Damage(FileOf(cluster, 3), corruption, corruption == "older"
            ? older : await File.ReadAllBytesAsync(FileOf(cluster, 1)));

        RaftOfflineLog.Read(DataOf(cluster, 3)).Nodes.Single().Outcome.ShouldBe(RaftCheckOutcome.RepairsFromPeers);
        if (finder == "the scrub") cluster.Configure("akka.raft.scrub-interval = 1s");
        var client = await cluster.StartAll<Warehouse>();
        if (finder == "a read") await client.Verify(Patience);
        await Eventually.Holds("its repair", async () =>
        {
            await client.Propose(new Stock(0, 1), Patience);
            return (await cluster.Groups[3].GetStatus()).Repair is { Faults: > 0, IsRepairingLog: false };
        });
        await AreEqual(client, 3000);
    }

    [Fact]
    public async Task A_node_without_snapshot_files_refuses_the_setting()
    {
        await using var cluster = new LocalCluster(1, more: OnDisk);
        using var database = new Journals.SqliteDatabase(cluster.FolderOf(1));
        cluster.Configure(database.Hocon);

        (await Should.ThrowAsync<RaftNodeException>(() => cluster.Start<Warehouse>(1).WhenReady.WaitAsync(Patience)))
            .Message.ShouldContain("table-store = disk needs a data folder");
    }

    static void Damage(string file, string how, byte[] other)
    {
        var bytes = File.ReadAllBytes(file);
        switch (how)
        {
            case "flipped":
                // A page split may have left copies in free space.
                var label = Encoding.UTF8.GetBytes(Warehouse.LabelOf(1500));
                while (bytes.AsSpan().IndexOf(label) is >= 0 and var place) bytes[place] ^= 1;
                File.WriteAllBytes(file, bytes);
                break;
            case "hidden":
                using (var connection = new SqliteConnection($"Data Source={file};Pooling=False"))
                {
                    connection.Open();
                    using var delete = new SqliteCommand(
                        "DELETE FROM live WHERE CAST(value AS TEXT) LIKE '%item (1500)%'", connection);
                    delete.ExecuteNonQuery().ShouldBe(1);
                }

                break;
            case "missing":
                File.Delete(file);
                break;
            default:
                File.WriteAllBytes(file, how == "truncated" ? bytes[..(bytes.Length / 2)] : other);
                break;
        }
    }

    static async Task<int> Fill(RaftClient client, int from, int count, int each = 100)
    {
        for (var key = from; key < from + count; key += each) await client.Propose(new Stock(key, each), Patience);
        return from + count;
    }

    static async Task TakeSnapshots(LocalCluster cluster, RaftClient client, params int[] nodes)
    {
        foreach (var node in nodes)
            await client.Backup(cluster.FileNamed($"{Guid.NewGuid()}"), new() { From = NodeId.Parse($"{node}") });
    }

    static async Task AreEqual(RaftClient client, int count)
    {
        await Eventually.Holds("equal replicas", () => client.Verify(Patience), check => check.AreAllEqual);
        (await client.Query(new Inventory(), timeout: Patience)).ShouldBe(count);
    }

    static string DataOf(LocalCluster cluster, int node) => Path.GetDirectoryName(cluster.FolderOf(node))!;

    static string[] FilesOf(LocalCluster cluster, int node, string pattern) =>
        Directory.GetFiles(cluster.FolderOf(node), pattern, SearchOption.AllDirectories);

    static string FileOf(LocalCluster cluster, int node) =>
        FilesOf(cluster, node, "tables-*").Single(file => char.IsAsciiDigit(file[^1]));

    public abstract class Successor : TableStateMachine
    {
        protected Successor(bool renames)
        {
            var goods = Table<int, string>("goods");
            Version(2, () =>
            {
                if (renames) RenameTable("items", "goods");
                else DropTable("items");
                goods[-1] = Warehouse.LabelOf(-1);
            });
            Command((Stock _) => 0);
            Query((Inventory _) => goods.Count(item => item.Value.TrimEnd() == Warehouse.LabelOf(item.Key)));
        }
    }

    public sealed class Renaming() : Successor(renames: true);

    public sealed class Dropping() : Successor(renames: false);
}
