using AkkaRaft.Process.Tests.Alerts;

namespace AkkaRaft.Process.Tests.Memory;

[Slow]
public sealed class HeapLimitTests(ITestOutputHelper output) : ClusterTest(output)
{
    const int HeapMegabytes = 128;

    // A command writes about half a megabyte.
    const int Rows = 250;
    const int RowBytes = 2000;

    [Fact]
    public Task A_handler_that_fills_the_heap_with_garbage_fails_only_its_command() => WithFolder(async folder =>
    {
        await using var cluster = new BlobCluster(folder, size: 1);
        await cluster.Launch(1, heapMegabytes: 512);
        await cluster.Client.Propose(new PutBlobs(0, 1, RowBytes), Patience);

        // It leaves less room than a leader needs to go on.
        var failed = await Should.ThrowAsync<CommandFailedException>(
            cluster.Client.Propose(new CollectForever(6 << 20), Patience));

        failed.ExceptionType.ShouldBe(typeof(OutOfMemoryException).FullName);
        (await cluster.Client.Propose(new PutBlobs(1, 1, RowBytes), Patience)).ShouldBe(2);
    });

    [FactWith(Needs.Promtool)]
    public Task A_full_group_refuses_growth_loses_no_node_and_grows_again_after_deletions() =>
        WithFolder(async folder =>
    {
        await using var cluster = new BlobCluster(folder, size: 3);
        foreach (var node in cluster.Nodes) await cluster.Launch(node, HeapMegabytes);
        var client = cluster.Client;
        foreach (var node in cluster.Nodes) await cluster.StatusOf(node);
        var empty = await cluster.Scrape();

        var rows = 0;
        while (await Grows(client, rows)) rows += Rows;

        Report.WriteLine($"Refused at {(long)rows * RowBytes >> 20} MiB of rows.");
        ((long)rows * RowBytes >> 20).ShouldBeGreaterThan(HeapMegabytes / 4);
        var used = (await Task.WhenAll(cluster.Nodes.Select(cluster.StatusOf))).Select(UsedResources.Of).ToList();
        used.ShouldAllBe(each => each.HeapLimit == HeapMegabytes << 20 && each.DiskBytes > 0);
        var fullest = cluster.Nodes.MaxBy(node => used[node - 1].HeapBytes);
        used[fullest - 1].IsHeapHigh.ShouldBeTrue();
        (await cluster.Page(fullest, "health")).ShouldBe("Degraded");
        await Promtool.ShouldRaise("RaftHeapIsHigh", fullest, empty, await cluster.Scrape(), folder);

        // Rows can still be replaced, although that writes more log than the heap has room for. A follower is down
        // meanwhile, so it has to restart at this size, and then to install a snapshot.
        var restarted = (await cluster.StatusOf(1)).Role == RaftRole.Leader ? 2 : 1;
        cluster[restarted].Kill();
        for (var first = 0; first < rows; first += Rows)
            await client.Propose(new PutBlobs(first, Rows, RowBytes), Patience);
        await cluster.Launch(restarted, HeapMegabytes);
        var last = (await client.ProposeDetailed(new PutBlobs(0, 1, RowBytes), timeout: Patience)).Index;
        await Eventually.Holds("it to catch up", () => cluster.StatusOf(restarted),
            status => status.AppliedIndex >= last, Patience);

        (await client.Propose(new RemoveBlobs(0, rows / 2), Patience)).ShouldBe(rows / 2);
        await Eventually.Holds("room", () => Grows(client, first: 0, before: rows / 2), grows => grows, Patience);
        cluster.Nodes.Where(node => cluster[node].HasExited).ShouldBeEmpty();
    });

    [Fact]
    public Task A_node_whose_state_does_not_fit_says_so_and_starts_with_tables_on_disk() => WithFolder(async folder =>
    {
        const int all = 300 * Rows;
        await using var cluster = new BlobCluster(folder, size: 1);
        await cluster.Launch(1, 3 * HeapMegabytes);
        for (var first = 0; first < all; first += Rows) (await Grows(cluster.Client, first)).ShouldBeTrue();

        await cluster.Launch(1, HeapMegabytes);
        (await cluster[1].Exited.WaitAsync(Patience)).ShouldNotBe(0);
        cluster[1].Output.Lines.Concat(cluster[1].Errors.Lines)
            .ShouldContain(line => line.Contains("table-store = disk", StringComparison.Ordinal));

        await cluster.Launch(1, HeapMegabytes, RaftTableStore.Disk);
        (await cluster.Client.Propose(new PutBlobs(all, Rows, RowBytes), Patience)).ShouldBe(all + Rows);
    });

    static async Task<bool> Grows(RaftClient client, int first, int? before = null)
    {
        try
        {
            (await client.Propose(new PutBlobs(first, Rows, RowBytes), Patience))
                .ShouldBe((before ?? first) + Rows);
            return true;
        }
        catch (OverloadedException full) when (full.Message.Contains("is nearly full", StringComparison.Ordinal))
        {
            return false;
        }
    }
}
