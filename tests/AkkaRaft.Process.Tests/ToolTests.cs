using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests;

/// <summary>By docs/tool.md.</summary>
[Collection(Compiling.Alone), Slow]
public sealed class ToolTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell)]
    public Task Installed_from_its_package_it_shows_a_clusters_status() => WithFolder(async folder =>
    {
        var user = await ReadmeUser.WithTool(folder);
        await user.Shell(new ManualPage("docs/tool.md")["install"]);
        await using var cluster = new HashmapCluster(3, folder);
        await cluster.Start(Patience);
        var runtime = Directory.GetFiles(
            Path.Combine(user.Folder, "tools"), "AkkaRaft.Tool.runtimeconfig.json", SearchOption.AllDirectories)[0];
        // So it also starts on a machine that has only a newer .NET.
        File.ReadAllText(runtime).ShouldContain("\"rollForward\": \"Major\"");

        var status = await Eventually.Holds(
            "all nodes to answer",
            () => Ask(user, "status", "--cluster", "hashmap", "--peers", cluster.Peers, "--json", "--timeout", "20s"),
            run => run.ExitCode == 0);

        var nodes = JsonNode.Parse(status.Output)!["nodes"]!.AsArray();
        nodes.Select(node => $"{node!["node"]}={node["address"]}").ShouldBe(cluster.Peers.Split(','));
        nodes.ShouldAllBe(node => (string?)node!["cluster"] == "hashmap");
    });

    static async Task<HashmapRun> Ask(ReadmeUser user, params string[] arguments)
    {
        var program = Path.Combine(user.Folder, "tools", "akkaraft");
        await using var tool = ChildProcess.Start(user.Start(program, arguments));
        var exitCode = await tool.Exited.WaitAsync(Patience);
        return new HashmapRun(exitCode, string.Join('\n', tool.Output.Lines), tool.Errors.Lines);
    }
}
