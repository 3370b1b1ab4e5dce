using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests;

public sealed class ReleasedDataTests(ITestOutputHelper output) : ClusterTest(output)
{
    // As in the released data.
    static readonly string[] Members = ["1=127.0.0.1:4701", "2=127.0.0.1:4702", "3=127.0.0.1:4703"];

    public static TheoryData<string> Formats =>
    [
        .. new DirectoryInfo(RepositoryRoot.PathOf("tests", "released")).GetDirectories("format-*")
            .Select(folder => folder.Name),
    ];

    [TheoryWith(Needs.Shell), MemberData(nameof(Formats))]
    public Task Data_folders_of_each_format_open_whole(string format) => WithFolder(async folder =>
    {
        await Succeeds("tar", "-xzf", Released(format, "nodes.tar.gz"), "-C", folder);
        // The group goes over to the newest format; at the next start the data moves to the log.
        for (var start = 1; start <= 2; start++)
        {
            await using var first = Serve(folder, 1, "released", Members);
            await using var second = Serve(folder, 2, "released", Members);
            await using var third = Serve(folder, 3, "released", Members);
            await HoldsAll(format, "released", Members);
            await Eventually.Holds("the newest format", () => Hashmap.Run(["status", .. Where("released", Members)]),
                run => run.Output.Contains($"format {Release.NewestFormat}", StringComparison.Ordinal));
            await Task.WhenAll(End(first), End(second), End(third));
        }

        foreach (var node in (int[])[1, 2, 3]) File.ReadAllText(Path.Combine(folder, $"node{node}", "default", "log.group")).ShouldContain("state=There");
    });

    [Theory, MemberData(nameof(Formats))]
    public Task A_backup_of_each_format_is_restored_whole(string format) => WithFolder(async folder =>
    {
        var data = Path.Combine(folder, "node1");
        var restored = await Hashmap.Run(
            "restore", Released(format, "released.backup"), "1", Members[0], "--data", data, "--cluster", "restored");
        restored.ExitCode.ShouldBe(0, $"{restored}");
        await using var only = Serve(folder, 1, "restored", Members[0]);

        await HoldsAll(format, "restored", Members[0]);
    });

    static ChildProcess Serve(string folder, int node, string cluster, params string[] members) => ChildProcess.Start(
        HashmapProgram.WithArguments(
            ["server", $"{node}", .. members, "--data", Path.Combine(folder, $"node{node}"), "--cluster", cluster]));

    static string[] Where(string cluster, string[] members) =>
        ["--peers", string.Join(',', members), "--cluster", cluster, "--timeout", "30s"];

    static async Task End(ChildProcess node)
    {
        node.Terminate();
        (await node.Exited.WaitAsync(Patience)).ShouldBe(0, string.Join('\n', node.Errors.Lines));
    }

    static async Task HoldsAll(string format, string cluster, params string[] members)
    {
        var expected = JsonNode.Parse(await File.ReadAllTextAsync(Released(format, "expected.json")))!.AsObject();
        var where = Where(cluster, members);
        var keys = await Eventually.Holds("the keys", () => Hashmap.Run(["keys", .. where]), run => run.ExitCode == 0);
        JsonNode.Parse(keys.Output)!.AsArray().Select(key => (string)key!).ShouldBe(expected.Select(pair => pair.Key), ignoreOrder: true);

        await using var drive = ChildProcess.Start(HashmapProgram.WithArguments(["drive", "--clients", "4", .. where]), input: true);
        foreach (var (key, _) in expected)
        {
            var line = new JsonObject { ["id"] = key, ["op"] = "get", ["key"] = key };
            await drive.Input.WriteLineAsync(line.ToJsonString());
        }

        // Drive gives up the lines that still wait some seconds after its input has ended.
        await drive.Input.FlushAsync();
        await Eventually.Holds("all answers", () => drive.Output.Lines.Count >= expected.Count || drive.HasExited);
        drive.Input.Close();
        (await drive.Exited.WaitAsync(Patience)).ShouldBe(0, string.Join('\n', drive.Errors.Lines));
        var answers = drive.Output.Lines.Select(line => JsonNode.Parse(line)!).ToDictionary(answer => (string)answer["id"]!);
        answers.Count.ShouldBe(expected.Count);
        foreach (var (key, value) in expected)
        {
            JsonNode.DeepEquals(answers[key]["value"], value).ShouldBeTrue($"{key} is {answers[key]}, and was {value}");
        }
    }

    static async Task Succeeds(string program, params string[] arguments)
    {
        await using var run = ChildProcess.Start(new(program, arguments));
        (await run.Exited.WaitAsync(Patience)).ShouldBe(0, string.Join('\n', run.Errors.Lines));
    }

    static string Released(string format, string file) => RepositoryRoot.PathOf("tests", "released", format, file);
}
