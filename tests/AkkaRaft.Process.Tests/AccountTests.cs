using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AkkaRaft.Samples.ClusterLauncher.Live;
using AkkaRaft.Samples.ClusterLauncher.Traffic;
using AkkaRaft.Tool;

namespace AkkaRaft.Process.Tests;

/// <summary><c>status</c>, <c>explain</c> and <c>dashboard</c>, while nodes are killed.</summary>
[Slow]
public sealed class AccountTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public Task Status_and_explain_follow_a_cluster_that_loses_its_nodes_one_by_one() => WithCluster(3, async cluster =>
    {
        await cluster.Start(Patience);
        await Eventually.Holds("a write", () => Hashmap.Run("put", "k", "1", "--peers", cluster.Peers),
            run => run.ExitCode == 0);
        await ClusterNote.Claim(cluster);

        var status = await Eventually.Holds("all nodes to know the leader", () => Status(cluster),
            all => all.All(node => node!["leader"] is not null));
        status.Count(node => (string?)node!["role"] == "leader").ShouldBe(1);
        var leader = status.Single(node => (string?)node!["role"] == "leader")!;
        ((long)leader["journal"]!["writes"]!).ShouldBeGreaterThan(0);
        leader["peers"]!.AsArray().Count.ShouldBe(2);
        var table = await Eventually.Holds("all nodes to answer", () => Hashmap.Run("status", "--peers", cluster.Peers),
            run => run.ExitCode == 0);
        Report.WriteLine(table.Output);
        table.Output.Split('\n')[0].ShouldStartWith("node  address");
        await Eventually.Holds("no trouble", () => Hashmap.Run("explain", "--peers", cluster.Peers), run => run.ExitCode == 0);   // a busy machine has some now and then
        var ofLauncher = await Eventually.Holds("all nodes to answer the launcher",
            () => Launch("status", "--data", cluster.DataFolder), run => run.ExitCode == 0);
        (await Launch("members", "--data", cluster.DataFolder))
            .Output.ShouldContain($"1  {cluster["1"].Address}  voter  ");
        ofLauncher.Output.ShouldContain("Leader");

        var followers = cluster.Nodes.Where(node => node.Id != (string?)leader["node"]).ToList();
        await ThePageSays(cluster, "\"isWell\":true");
        await KillOnThePageOfTheLauncher(cluster, followers[0]);
        await ThePageSays(cluster, $"\"what\":\"Node {followers[0].Id} does not answer.\"");
        var without = await Eventually.Holds("a status with a warning",
            () => Hashmap.Run("status", "--peers", cluster.Peers, "--json"), run => run.ExitCode == 1);
        JsonNode.Parse(without.Output)!["nodes"]!.AsArray()
            .Single(node => (string?)node!["node"] == followers[0].Id)!["answers"]!.GetValue<bool>().ShouldBeFalse();

        await followers[1].Kill();
        var why = await Eventually.Holds("the last node to lead no more",
            () => Hashmap.Run("explain", "--peers", cluster.Peers, "--json"),
            run => (string?)JsonNode.Parse(run.Output)!["no_leader"]!["findings"]?.AsArray().FirstOrDefault()?["cause"] == "no_majority");   // while it still leads there is none
        why.ExitCode.ShouldBe(1, $"{why}");
        var explained = await Launch("explain", "--data", cluster.DataFolder);
        Report.WriteLine(explained.Output);
        explained.ExitCode.ShouldBe(1, $"{explained}");
        explained.Output.ShouldContain("Of 3 voters 2 are needed, and 1 takes part.");
        explained.Output.ShouldContain($"node {followers[0].Id}: does not answer at {followers[0].Address}; node {leader["node"]} heard it last, ");
    });

    [Fact]
    public async Task An_unreachable_cluster_is_exit_code_3()
    {
        var nobody = $"1=127.0.0.1:{FreePorts.InARow(1)}";

        (await Hashmap.Run("status", "--peers", nobody, "--timeout", "500ms")).ExitCode.ShouldBe(3);
        var why = await Hashmap.Run("explain", "--peers", nobody, "--timeout", "500ms");
        why.ExitCode.ShouldBe(3, $"{why}");
        why.Output.ShouldContain("does not answer");
    }

    [Fact]
    public async Task The_dashboard_reports_a_port_in_use()
    {
        using var taken = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        taken.Start();
        var port = ((System.Net.IPEndPoint)taken.LocalEndpoint).Port;

        var run = await Hashmap.Run("dashboard", "--port", $"{port}");

        run.ExitCode.ShouldBe(ExitCodes.Failure, $"{run}");
        run.Errors.ShouldHaveSingleItem().ShouldContain($"127.0.0.1:{port}");
        run.Errors[0].ShouldEndWith("Choose another --port.");
    }

    static async Task ThePageSays(HashmapCluster cluster, string wanted)
    {
        await using var program =
            ChildProcess.Start(HashmapProgram.WithArguments("dashboard", "--peers", cluster.Peers));
        var address = await program.Output.WaitFor("the page",
            line => line.StartsWith("http", StringComparison.Ordinal), Patience);
        using var browser = new HttpClient();
        await Eventually.Holds(wanted, () => browser.GetStringAsync($"{address}/data"),
            data => data.Contains(wanted, StringComparison.Ordinal));

        program.Terminate();

        (await program.Exited.WaitAsync(Patience)).ShouldBe(0);
    }

    static async Task KillOnThePageOfTheLauncher(HashmapCluster cluster, HashmapNode node)
    {
        await using var client = ClusterClient.Connect(cluster);
        await using var page = await LocalPage.Start(client.Raft, 0, PageCommands.Of(cluster));
        using var browser = new HttpClient();
        browser.DefaultRequestHeaders.Add("RequestVerificationToken",
            (string?)(await browser.GetFromJsonAsync<JsonNode>($"{page.Address}/token"))!["token"]);

        var group = (string?)(await browser.GetFromJsonAsync<JsonNode>($"{page.Address}/data"))!["groups"]![0]!["id"];
        // Other local users can reach the port, but do not know the secret URL.
        foreach (var guess in new[] { "/token", "/raft/token", $"{page.Address[..^1]}x/token" })
        {
            using var refusal = await browser.GetAsync(new Uri(new Uri(page.Address), guess));
            refusal.StatusCode.ShouldBe(HttpStatusCode.NotFound, guess);
        }

        using var answer = await browser.PostAsJsonAsync($"{page.Address}/command",
            new { command = "kill", group, node = node.Id });

        (await answer.Content.ReadAsStringAsync()).ShouldContain($"Node {node.Id} is killed.");
        node.IsAlive.ShouldBeFalse();
    }

    static async Task<JsonArray> Status(HashmapCluster cluster)
    {
        var run = await Eventually.Holds("all nodes to answer",
            () => Hashmap.Run("status", "--peers", cluster.Peers, "--json"), run => run.ExitCode == 0);
        return JsonNode.Parse(run.Output)!["nodes"]!.AsArray();
    }

    static async Task<HashmapRun> Launch(params string[] arguments)
    {
        await using var child = ChildProcess.Start(LauncherProgram.WithArguments(arguments));
        var exitCode = await child.Exited.WaitAsync(Patience);
        return new HashmapRun(exitCode, string.Join('\n', child.Output.Lines), child.Errors.Lines);
    }
}
