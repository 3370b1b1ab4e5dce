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
        var tool = Path.GetDirectoryName(runtime)!;
        HasWhatItBundlesWithTheLicenses(tool);
        Directory.GetFiles(tool, "AkkaRaft*.xml").ShouldBeEmpty();
        var platforms = Directory.GetDirectories(Path.Combine(tool, "runtimes")).Select(Path.GetFileName).ToList();
        platforms.ShouldContain("osx-arm64");
        platforms.Intersect(["browser-wasm", "maccatalyst-arm64", "maccatalyst-x64"]).ShouldBeEmpty();

        var status = await Eventually.Holds(
            "all nodes to answer",
            () => Ask(user, "status", "--cluster", "hashmap", "--peers", cluster.Peers, "--json", "--timeout", "20s"),
            run => run.ExitCode == 0);

        var nodes = JsonNode.Parse(status.Output)!["nodes"]!.AsArray();
        nodes.Select(node => $"{node!["node"]}={node["address"]}").ShouldBe(cluster.Peers.Split(','));
        nodes.ShouldAllBe(node => (string?)node!["cluster"] == "hashmap");
    });

    static void HasWhatItBundlesWithTheLicenses(string tool)
    {
        var bundled = JsonNode.Parse(File.ReadAllText(Path.Combine(tool, "AkkaRaft.Tool.deps.json")))!["libraries"]!
            .AsObject().Where(library => (string?)library.Value!["type"] == "package")
            .Select(library => library.Key.Split('/')[0]).ToList();
        var named = File.ReadLines(Path.Combine(tool, "THIRD-PARTY-NOTICES.txt"))
            .Where(line => line.StartsWith("  * ", StringComparison.Ordinal)).Select(line => line[4..]);

        bundled.Except(named).ShouldBeEmpty();
        // The AWS SDK loads the first three by name, to assume a role and for single sign-on.
        string[] files =
        [
            "AWSSDK.SecurityToken.dll", "AWSSDK.SSO.dll", "AWSSDK.SSOOIDC.dll", "licenses/Apache-2.0.txt",
            "licenses/Cronos/LICENSE.txt", "licenses/OpenTelemetry/THIRD-PARTY-NOTICES.txt", "AkkaRaft.Sql.dll",
        ];
        files.Where(file => !File.Exists(Path.Combine(tool, file))).ShouldBeEmpty();
    }

    static async Task<HashmapRun> Ask(ReadmeUser user, params string[] arguments)
    {
        var program = Path.Combine(user.Folder, "tools", "akkaraft");
        await using var tool = ChildProcess.Start(user.Start(program, arguments));
        var exitCode = await tool.Exited.WaitAsync(Patience);
        return new HashmapRun(exitCode, string.Join('\n', tool.Output.Lines), tool.Errors.Lines);
    }
}
