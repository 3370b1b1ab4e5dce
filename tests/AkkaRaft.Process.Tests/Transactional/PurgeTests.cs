using Xunit.Abstractions;

namespace AkkaRaft.Process.Tests.Transactional;

/// <summary><c>akkaraft purge</c> on three processes, under load and with a kill.</summary>
public sealed class PurgeTests(ITestOutputHelper output) : ClusterTest(output)
{
    // No part of it repeats, so a compressed transaction has its first copy verbatim.
    const string Marker = "Kq7ZxW3vJ9pLm2Rt";

    static readonly string[] Nodes = PaymentsCluster.Nodes;

    [FactWith(Needs.Shell), Slow]
    public Task No_file_has_deleted_data_with_tables_on_disk() => Purge(nameof(CustomersOnDisk), staysDown: false);

    [FactWith(Needs.Shell), Slow]
    public Task No_file_has_deleted_data_with_tables_in_memory_once_every_node_is_back() =>
        Purge(nameof(Customers), staysDown: true);

    Task Purge(string build, bool staysDown) => WithFolder(async folder =>
    {
        await using var cluster = new PaymentsCluster(folder);
        await cluster.Start(build, Nodes);
        await StoreAndDelete(cluster, folder);
        var oldFiles = Nodes.SelectMany(node => FilesOf(folder, node)).Where(IsLogOrSnapshot).ToList();
        foreach (var node in Nodes) (await FilesWith(Marker, folder, node)).ShouldNotBeEmpty();
        (await cluster.TryTool("purge")).ExitCode.ShouldBe(3, "nobody has confirmed it");

        using var stop = new CancellationTokenSource();
        var load = Load(cluster.Client, stop.Token);
        await PurgeWithKill(cluster, build, staysDown);
        await cluster.RunTool($"backup {Path.Combine(folder, "new.backup")}");
        await stop.CancelAsync();
        var written = await load;

        // Whatever is compressed in a file from after the purge can be expanded by reading it.
        oldFiles.ShouldAllBe(file => !File.Exists(file));
        (await FilesWith(Marker, folder, [.. Nodes, "new.backup"])).ShouldBeEmpty();
        (await FilesWith("Main Street", folder, "new.backup")).ShouldNotBeEmpty("the search must be able to find it");
        (await cluster.Client.Inspector.Rows("customers").CountAsync()).ShouldBe(19_700 + written);
        await Eventually.Holds("equal replicas", () => cluster.Client.Verify(), check => check.AreAllEqual);
        await cluster.Kill(Nodes);
        foreach (var node in Nodes) (await Expanded(Path.Combine(folder, node))).ShouldNotContain(Marker);
    });

    static async Task StoreAndDelete(PaymentsCluster cluster, string folder)
    {
        var client = cluster.Client;
        await client.Propose(new Move(0, 20_000, "1 Main Street"), Patience);
        await client.Propose(new Move(5000, 200, Marker).WithIdempotencyKey("moved"), Patience);
        // A transaction in fragments.
        await client.Propose(new Move(7000, 100, Marker + new string('.', 3000)), Patience);
        foreach (var node in Nodes)
            await cluster.RunTool($"backup {Path.Combine(folder, "old.backup")} --force --node {node}");
        await client.Propose(new Forget(5000, 200), Patience);
        await client.Propose(new Forget(7000, 100), Patience);
        // This client never confirms its result, so its session keeps it.
        await cluster.NewClient().Propose(new Move(0, 0, Marker), Patience);
    }

    static async Task PurgeWithKill(PaymentsCluster cluster, string build, bool staysDown)
    {
        var leader = (await cluster.Client.FindLeader(Patience)).Node.Value;
        var victim = Nodes.First(node => node != leader);
        var before = (await cluster.Client.GetStatus(new NodeId(leader), Patience)).CommitIndex;
        var purging = cluster.TryTool("purge --yes");
        // It has compacted its log, and now rewrites its files.
        await Eventually.Holds("the purge of the first node", async () => purging.IsCompleted
            || (await cluster.Client.GetStatus(new NodeId(victim), Patience)).BaseIndex > before);
        await cluster.Kill(victim);
        if (!staysDown) await cluster.Start(build, victim);
        var run = await purging;
        if (staysDown)
        {
            run.ExitCode.ShouldBe(1, $"{run}");
            run.Output.ShouldContain($"node {victim} is NOT purged");
            await cluster.Start(build, victim);
        }

        // On a busy machine, the restart may take longer than the tool waits.
        if (run.ExitCode != 0) await cluster.RunTool("purge --yes");
    }

    static async Task<int> Load(RaftClient client, CancellationToken stop)
    {
        var written = 0;
        while (!stop.IsCancellationRequested)
            await client.Propose((object)new Move(20_000 + written++, 1, "2 Side Street"), Patience, default);
        return written;
    }

    static string[] FilesOf(string folder, string node) =>
        Directory.GetFiles(Path.Combine(folder, node), "*", SearchOption.AllDirectories);

    // The next segment of the log is still empty.
    static bool IsLogOrSnapshot(string file) => Path.GetFileName(file).StartsWith("snapshot-", StringComparison.Ordinal)
        || (file.EndsWith(".log", StringComparison.Ordinal) && HasBatch(file));

    static bool HasBatch(string segment)
    {
        using var file = File.OpenHandle(segment, share: FileShare.ReadWrite | FileShare.Delete);
        var head = new byte[24];
        return head.AsSpan(0, RandomAccess.Read(file, head, 4096)).ContainsAnyExcept((byte)0);
    }

    // A running node locks some of its files against .NET, but not against others.
    static async Task<string> FilesWith(string text, string folder, params string[] paths) =>
        (await Bash.Run(folder, $"grep -rlsF '{text}' {string.Join(' ', paths)}")).Output;

    static async Task<string> Expanded(string dataFolder)
    {
        var log = await ToolProgram.Run("log", dataFolder, "--json");
        var state = await ToolProgram.Run("state", dataFolder);
        state.ExitCode.ShouldBe(0, $"{state}");
        return log.Output + state.Output;
    }
}
