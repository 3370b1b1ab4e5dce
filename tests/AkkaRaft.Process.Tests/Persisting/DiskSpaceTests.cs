using System.Runtime.CompilerServices;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>Tables on a small file system. The group has one node, so no peer can make up for a loss.</summary>
[Slow]
public sealed class DiskSpaceTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Mounts)]
    public Task A_full_disk_fails_the_flush_and_holds_up_writes_and_nothing_is_lost() =>
        WithSmallDisk(24, async (cluster, disk, patient) =>
    {
        var node = cluster.Nodes[0];
        await using var impatient = new JournalClient(cluster, requestTimeout: "1s");
        await using var load = new EventLoad(impatient);
        var live = EventQuery.Live(patient);
        load.Order(50);
        await load.Reach();
        // This event flushes everything, and the restart deletes SQLite's WAL, so the next flush needs new space.
        load.Order(1, bytes: 40 << 10);
        await Eventually.Holds("a flush", () => JournalNode.Flushes(node) > 0);
        await load.Reach();
        await node.Stop();
        await cluster.Start(Patience);
        load.Order(1);
        await load.Reach();

        // A flush begins with a small file, which must fit for SQLite to be reached.
        disk.Fill(leaving: 16 << 10);
        var restarts = load.Restarts;
        load.Order(3_000);

        await node.Process!.Errors.WaitFor("the error of SQLite",
            line => line.Contains("was not stored") && line.Contains("database or disk is full"), Patience);
        await Eventually.Holds("the failed flush to give its space back", () => Bytes(node, "tables-*-wal") == 0);
        await Eventually.Holds("writes to time out", () => load.Restarts > restarts);
        load.Acknowledged.Count.ShouldBeLessThan(load.Ordered);

        var flushes = JournalNode.Flushes(node);
        disk.Free();
        await load.Reach();

        await Eventually.Holds("another flush", () => JournalNode.Flushes(node) > flushes);
        Bytes(node, "tables-*-wal").ShouldBeLessThan(2 << 20);
        // Only what is on the disk counts.
        await node.Kill();
        await cluster.Start(Patience);
        await JournalAudit.Run(cluster, patient, load, live);
    });

    [FactWith(Needs.Mounts)]
    public Task Deleted_events_give_their_space_back() => WithSmallDisk(256, async (cluster, _, client) =>
    {
        var (scribe, _) = client.StartScribe(0);
        for (var serial = 0; serial < 40; serial++)
            await scribe.Ask<TestEvent[]>(new Scribe.Write(serial, 1, 1 << 20), Patience);
        await Eventually.Holds("the events to be flushed", () => Bytes(cluster.Nodes[0], "tables-*") > 40 << 20);

        scribe.Tell(new Scribe.DeleteAll());

        // Up to 16 MiB are not worth a flush, and as many stay free in the file.
        await Eventually.Holds("the tables to shrink", () => Task.FromResult(Bytes(cluster.Nodes[0], "tables-*")),
            bytes => bytes < 20 << 20);
    });

    Task WithSmallDisk(int megabytes, Func<HashmapCluster, SmallDisk, JournalClient, Task> test,
        [CallerMemberName] string name = "") => WithCluster(1, async cluster =>
    {
        JournalNode.Use(cluster, "bytes = 32KiB");
        await using var disk = await SmallDisk.Mount(cluster.Nodes[0].DataFolder, megabytes);
        await using var node = cluster.Nodes[0];
        var started = cluster.Start(Patience);
        await using var client = new JournalClient(cluster);
        await started;
        await test(cluster, disk, client);
    }, name: name);

    static long Bytes(HashmapNode node, string files) => FileSizes.Under(node.DataFolder, files);
}
