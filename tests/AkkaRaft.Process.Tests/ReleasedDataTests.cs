using System.Text.Json.Nodes;
using AkkaRaft.Samples.ClusterLauncher.Traffic;
using AkkaRaft.Samples.Hashmap;

namespace AkkaRaft.Process.Tests;

public sealed class ReleasedDataTests(ITestOutputHelper output) : ClusterTest(output)
{
    const string Written = "written now";

    // As in the released data.
    static readonly string[] Members = ["1=127.0.0.1:4701", "2=127.0.0.1:4702", "3=127.0.0.1:4703"];

    static readonly string[] Folders =
    [
        .. new DirectoryInfo(RepositoryRoot.PathOf("tests", "released")).GetDirectories("format-*")
            .Select(folder => folder.Name),
    ];

    static readonly string[] FirstAndLastFolders =
        ["format-1", $"format-{LastRelease.Format}-{LastRelease.Commit[..8]}"];

    /// <summary>The data of the first format, which needs every migration, and that of the last release.</summary>
    public static TheoryData<string> FirstAndLast => [.. FirstAndLastFolders];

    public static TheoryData<string> Others => [.. Folders.Except(FirstAndLastFolders)];

    public static TheoryData<string> All => [.. Folders];

    [TheoryWith(Needs.Shell), MemberData(nameof(Others)), Slow]
    public async Task Data_of_all_other_formats_opens_intact_too(string format)
    {
        await Released_data_folders_open_intact(format);
        await A_released_backup_is_restored_intact(format);
    }

    [TheoryWith(Needs.Shell), MemberData(nameof(FirstAndLast))]
    public Task Released_data_folders_open_intact(string format) => WithFolder(async folder =>
    {
        await Succeeds("tar", "-xzf", Released(format, "nodes.tar.gz"), "-C", folder);
        // The group switches to the newest format; at the next start its data migrates to the WAL.
        for (var start = 1; start <= 2; start++)
        {
            await using var first = Serve(folder, 1, "released", Members);
            await using var second = Serve(folder, 2, "released", Members);
            await using var third = Serve(folder, 3, "released", Members);
            await using var client = ClusterClient.Connect(string.Join(',', Members), "released");
            await HoldsAll(format, client);
            foreach (var (id, node) in ((string, ChildProcess)[])[("1", first), ("2", second), ("3", third)])
            {
                var upgraded = Statuses.When(client, id, $"to have the newest format after start {start}",
                    status => status.Upgrade?.Format == Release.NewestFormat);
                if (await Task.WhenAny(upgraded, node.Exited) != upgraded)
                    Assert.Fail($"Node {id} has ended with exit code {await node.Exited} after start {start}.");
                await upgraded;
            }

            await Task.WhenAll(End(first), End(second), End(third));
        }

        foreach (var node in (int[])[1, 2, 3])
            File.ReadAllText(Path.Combine(folder, $"node{node}", "default", "log.group")).ShouldContain("state=There");
    });

    [TheoryWith(Needs.Shell), MemberData(nameof(All)), Slow]
    public Task Each_folder_is_shown_takes_a_write_and_reaches_an_empty_node(string format) =>
        WithFolder(async folder =>
    {
        const string Joining = "4=127.0.0.1:4704";
        await Succeeds("tar", "-xzf", Released(format, "nodes.tar.gz"), "-C", folder);
        // The sample streams its snapshots, so the tool can show its entries, but not its state.
        var shown = await ToolProgram.Run("log", Path.Combine(folder, "node1"));
        shown.ExitCode.ShouldBe(0, $"{shown}");
        shown.Output.ShouldNotBeEmpty();
        await using var client = ClusterClient.Connect(string.Join(',', Members), "released");
        await WhileServing(() => Patiently.Put(client, Written, "1"));

        await WhileServing(async () =>
        {
            await using var empty = Serve(folder, 4, "released", Joining, "--join");
            await Patiently.Do("the new member", () => client.Raft.AddMember(RaftMember.Parse(Joining)));
            await Patiently.Do("a transfer", () => client.Raft.TransferLeadership(new NodeId("4")));

            await HoldsAll(format, client, withWritten: true);
        });

        async Task WhileServing(Func<Task> work)
        {
            await using var first = Serve(folder, 1, "released", Members);
            await using var second = Serve(folder, 2, "released", Members);
            await using var third = Serve(folder, 3, "released", Members);
            await work();
        }
    });

    [Theory, MemberData(nameof(FirstAndLast))]
    public Task A_released_backup_is_restored_intact(string format) => WithFolder(async folder =>
    {
        var data = Path.Combine(folder, "node1");
        var restored = await Hashmap.Run(
            "restore", Released(format, "released.backup"), "1", Members[0], "--data", data, "--cluster", "restored");
        restored.ExitCode.ShouldBe(0, $"{restored}");
        await using var only = Serve(folder, 1, "restored", Members[0]);
        await using var client = ClusterClient.Connect(Members[0], "restored");

        await HoldsAll(format, client);
    });

    static ChildProcess Serve(string folder, int node, string cluster, params string[] members) => ChildProcess.Start(
        HashmapProgram.WithArguments(
            ["server", $"{node}", .. members, "--data", Path.Combine(folder, $"node{node}"), "--cluster", cluster]),
        new OutputLog(Path.Combine(folder, $"node{node}.log")));

    static async Task End(ChildProcess node)
    {
        node.Terminate();
        (await node.Exited.WaitAsync(Patience)).ShouldBe(0, string.Join('\n', node.Errors.Lines));
    }

    static async Task HoldsAll(string format, ClusterClient client, bool withWritten = false)
    {
        var expected = JsonNode.Parse(await File.ReadAllTextAsync(Released(format, "expected.json")))!.AsObject();
        if (withWritten) expected[Written] = 1;
        var keys = await Patiently.Do("the keys", () => client.Raft.Query<KeyPage>(new ListKeys(After: null)));
        keys.Last.ShouldBeNull("they fit on one page");
        JsonNode.Parse(keys.Keys)!.AsArray().Select(key => (string)key!)
            .ShouldBe(expected.Select(pair => pair.Key), ignoreOrder: true);

        var values = await Task.WhenAll(expected.Select(pair => Patiently.Get(client, pair.Key)));
        foreach (var ((key, was), value) in Enumerable.Zip(expected, values))
        {
            JsonNode.DeepEquals(JsonNode.Parse(value.ShouldNotBeNull(key)), was)
                .ShouldBeTrue($"{key} is {value}, and was {was}");
        }
    }

    static async Task Succeeds(string program, params string[] arguments)
    {
        await using var run = ChildProcess.Start(new(program, arguments));
        (await run.Exited.WaitAsync(Patience)).ShouldBe(0, string.Join('\n', run.Errors.Lines));
    }

    static string Released(string format, string file) => RepositoryRoot.PathOf("tests", "released", format, file);
}
