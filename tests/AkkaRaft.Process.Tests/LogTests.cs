namespace AkkaRaft.Process.Tests;

/// <summary>The WAL of a data folder on a real disk, and the migration to it from SQLite.</summary>
[Slow]
public sealed class LogTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Strace)]
    public Task A_sync_that_stalls_for_five_seconds_costs_no_follower_its_leader() => WithCluster(3, async cluster =>
    {
        await cluster.Start(Patience);
        await using var client = Statuses.Client(cluster);
        await Add(cluster, 1);
        var before = await Statuses.WhenAllAgree(client, cluster);
        var traces = await Task.WhenAll(cluster.Nodes.Where(node => node.Id != before.Leader!.Value.Value)
            .Select(node => Strace.Attach(node,
            ["-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=5000000"])));

        await Add(cluster, 2);

        var calls = await Task.WhenAll(traces.Select(trace => trace.Detach()));
        calls.SelectMany(lines => lines).ShouldContain(line => line.Contains("DELAYED"));
        var after = await Statuses.WhenAllAgree(client, cluster);
        (after.Term, after.Leader).ShouldBe((before.Term, before.Leader));
    });

    [FactWith(Needs.Strace)]
    public Task A_sync_that_a_signal_interrupts_is_retried() => WithCluster(1, async cluster =>
    {
        await cluster.Start(Patience);
        await Add(cluster, 1);
        var trace = await Strace.Attach(cluster.Nodes[0],
            ["-e", "trace=fdatasync", "-e", "inject=fdatasync:error=EINTR:when=1+2"]);

        await Add(cluster, 2);

        (await trace.Detach()).ShouldContain(line => line.Contains("EINTR"));
        cluster.Nodes[0].Process!.Errors.Lines.ShouldNotContain(line => line.Contains("a journal failed"));
    });

    [FactWith(Needs.Mounts | Needs.Shell | Needs.History)]
    public Task Without_space_for_the_migration_a_node_refuses_to_start_and_can_roll_back() =>
        WithCluster(1, async cluster =>
    {
        await using var disk = await SmallDisk.Mount(cluster.Nodes[0].DataFolder, 24);
        await using var node = await InSqlite(cluster);

        node.Start();

        (await node.Process!.Exited.WaitAsync(Patience)).ShouldNotBe(0);
        node.Process.Errors.Lines.ShouldContain(line =>
            line.Contains("its data stays in") && line.Contains("MB are free"));
        node.Program = await ReleasedPrograms.Of("Hashmap");
        await cluster.Start(Patience);
        await Add(cluster, 2);
    });

    [FactWith(Needs.Strace | Needs.Shell | Needs.History)]
    public Task A_migration_that_is_killed_at_each_step_loses_nothing() => WithCluster(1, async cluster =>
    {
        var node = await InSqlite(cluster);
        var group = Path.Combine(node.DataFolder, "default");
        // Before the first marker file, with a new empty WAL, with the journals copied, and before the last marker
        // file.
        (string Call, string File, int Turn)[] steps =
        [
            ("fsync", Path.Combine(group, "log.group.partial"), 1),
            ("fdatasync", Path.Combine(node.DataFolder, "+log", "00000001.log"), 1),
            ("openat", Path.Combine(group, "snapshots.db"), 1),
            ("fsync", Path.Combine(group, "log.group.partial"), 3),
        ];
        foreach (var (call, file, turn) in steps)
        {
            node.StartedBy = ["strace", "-f", "-qq", "-P", file, "-e", $"trace={call}", "-e",
                $"inject={call}:signal=KILL:when={turn}"];
            node.Start();
            (await node.Process!.Exited.WaitAsync(Patience)).ShouldBe(128 + 9, $"{call} of {file}");
        }

        node.StartedBy = [];
        await cluster.Start(Patience);
        await Add(cluster, 2);
        File.ReadAllText(Path.Combine(group, "log.group")).ShouldContain("state=There");
    });

    [Fact]
    public Task A_check_distinguishes_folders_that_are_in_use_intact_or_corrupt() => WithCluster(1, async cluster =>
    {
        var node = cluster.Nodes[0];
        await cluster.Start(Patience);
        await Add(cluster, 1);
        await Check(Tool.ExitCodes.NotApplied, "in use");
        await node.Stop();
        await Check(0, "are intact");

        var file = Path.Combine(node.DataFolder, "+log", "00000001.log");
        var bytes = await File.ReadAllBytesAsync(file);
        bytes[bytes.AsSpan().IndexOf("visits"u8)] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);

        await Check(1, $"{file} at byte");

        async Task Check(int exitCode, string words)
        {
            var run = await Hashmap.Run("check", node.DataFolder);
            run.ExitCode.ShouldBe(exitCode, $"{run}");
            $"{run}".ShouldContain(words);
        }
    });

    /// <summary>A stopped node with one write that release 0.6 has stored in SQLite.</summary>
    static async Task<HashmapNode> InSqlite(HashmapCluster cluster)
    {
        var node = cluster.Nodes[0];
        node.Program = await ReleasedPrograms.Of("Hashmap");
        node.ConfigFile = new FileInfo($"{node.DataFolder}.conf");
        await File.WriteAllTextAsync(node.ConfigFile.FullName, "akka.raft.journal.store = sqlite");
        await cluster.Start(Patience);
        await Add(cluster, 1);
        (await node.Stop().WaitAsync(Patience)).ShouldBe(0);
        (node.Program, node.ConfigFile) = (null, null);
        return node;
    }

    static async Task Add(HashmapCluster cluster, int sum)
    {
        var added = await Hashmap.Run("add", "visits", "1", "--peers", string.Join(',', cluster.Nodes), "--timeout",
            "60s");
        added.Output.Trim().ShouldBe($"{sum}", $"{added}");
    }
}
