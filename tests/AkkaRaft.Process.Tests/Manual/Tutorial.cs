using System.Net;
using System.Text.RegularExpressions;

namespace AkkaRaft.Process.Tests.Manual;

/// <summary>Follows the tutorial, on other ports. The user has the packages as a source.</summary>
internal sealed partial class Tutorial(ReadmeUser user, ITestOutputHelper report)
{
    static readonly ManualPage Page = new("docs/tutorial.md");

    // The Raft ports of three nodes, their HTTP ports, and both ports of a single node.
    readonly int _port = FreePorts.InARow(8);

    string Project => Path.Combine(user.Folder, "Orders");

    public async Task Follow()
    {
        await user.Shell(Page["create"]);
        (await Type("cat .gitignore")).ShouldContain("\n*.key\n");
        (await Type("cat .dockerignore")).ShouldContain("\n**/*.key\n");
        (await Type("cat .gitignore")).ShouldContain("\n*.secret\n");
        (await Type("cat .dockerignore")).ShouldContain("\n**/*.secret\n");
        user.Save("Orders/Service/SeatMachine.cs", Page["machine"]);
        user.Save("Orders/Service/Program.cs", File.ReadAllText(Path.Combine(Project, "Service", "Program.cs"))
            .Replace("app.Run();", $"{Page["endpoint"]}app.Run();"));
        user.Save("Orders/Tests/ReleaseTests.cs", Page["test"]);
        (await Type(Page["run tests"])).ShouldMatch(@"Passed: +7,");

        await OneNode();
        await ThreeNodes();
        await Restore();
        await ThreeMachines();
    }

    async Task OneNode()
    {
        var port = _port + 6;
        await using var service = Serve($"dotnet run --project Service --no-build -- --urls=http://localhost:{port} "
            + $"--Raft:Port={port + 1} --Raft:ClusterId=orders.v2");
        await WebService.Answers(port, "ready", "Healthy");
        await WebService.Answers(port, "metrics", "akkaraft_node_role");
        await WebService.Answers(port, "raft", "<html");
        service.Output.ShouldContain(line => line.Contains("single node"));
    }

    async Task ThreeNodes()
    {
        await using var cluster = ServeCluster();
        await AllAreReady();
        await Repeated(Page["requests"], "truetrue");
        await Repeated(Page["status"], "Leader");

        File.ReadAllText(Path.Combine(Project, "cluster-data", "3.pid")).ShouldEndWith("\n");
        await Type(Page.Commands("failover")[0]);
        await Repeated($"{Page.Commands("failover")[1]}\n", "ann");

        var buyers = await Type($"{Page.Commands("status")[1]}\n{Page["backup"]}");
        buyers.ShouldContain("ann");
        buyers.ShouldNotContain("bob");
        cluster.Output.Where(line => line.Contains("AssociationError") || line.Contains("[INFO]")).ShouldBeEmpty();
    }

    async Task Restore()
    {
        await Type($"{Page.Commands("status")[1]}\n{Page["restore"]}");
        var settings = await File.ReadAllTextAsync(Path.Combine(Project, "Service", "appsettings.json"));
        user.Save("Orders/Service/appsettings.json",
            settings.Replace("\"ClusterId\": \"orders\"", "\"ClusterId\": \"orders-2\""));

        await using var cluster = ServeCluster();
        await AllAreReady();
        await Repeated($"{Page.Commands("failover")[1]}\n", "ann");
    }

    /// <summary>Each machine is a folder with its own ports on loopback.</summary>
    async Task ThreeMachines()
    {
        await Type(Page["publish"]);
        var metrics = _port + 6;
        await using var first = await StartMachine(1, $";http://localhost:{metrics}", $"--MetricsPort={metrics}");
        await using var second = await StartMachine(2);
        await using var third = await StartMachine(3);
        await AllAreReady();

        var checkedCluster = await Repeated(OnLoopback(Page["members"] + Page["check"]), "Leader");
        checkedCluster.ShouldEndWith("cem");
        (await Type(OnLoopback($"{Page["members"]}unset Raft__Secret\nakkaraft status 2>&1 || echo REFUSED")))
            .ShouldEndWith("REFUSED");

        await WebService.Answers(metrics, "metrics", "akkaraft_node_role");
        using var http = new HttpClient();
        // The caller chooses this header, so it must not count as the port.
        http.DefaultRequestHeaders.Host = $"localhost:{metrics}";
        foreach (var port in (int[])[_port + 3, _port + 4])
        {
            (await http.GetAsync($"http://localhost:{port}/metrics")).StatusCode.ShouldBe(HttpStatusCode.NotFound);
            (await http.GetAsync($"http://localhost:{port}/raft")).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        }
    }

    async Task<WebService> StartMachine(int id, string moreUrls = "", string moreArguments = "")
    {
        await Type($"mkdir machine-{id}; cp -rp app raft.secret machine-{id}");
        var node = Page["node"].TrimEnd().Replace("NodeId=1", $"NodeId={id}")
            .Replace("http://0.0.0.0:8080", $"'http://localhost:{_port + 2 + id}{moreUrls}'");
        return Serve($"cd machine-{id}\n{OnLoopback(Page["members"])}exec {node} {moreArguments}");
    }

    string OnLoopback(string commands) => Machine().Replace(commands, address =>
        $"127.0.0.1:{_port + (address.Groups[2].Value == "8080" ? 3 : 0) + (address.Groups[1].Value[0] - '1')}");

    WebService ServeCluster() => Serve($"{Page["cluster"].TrimEnd()} -- {_port} {_port + 3}");

    async Task AllAreReady()
    {
        for (var node = 0; node < 3; node++) await WebService.Answers(_port + 3 + node, "ready", "Healthy");
    }

    // On a busy machine a request can time out.
    Task<string> Repeated(string commands, string part) => Eventually.Holds($"{part} from {commands}",
        () => Type($"bash -e <<'END' 2>&1 || echo FAILED\n{commands.Replace("curl ", "curl --silent --fail ")}END"),
        output => output.Contains(part) && !output.Contains("FAILED"), 3 * ClusterTest.Patience);

    Task<string> Type(string commands) => user.Shell("cd Orders\n" + Port().Replace(commands, port =>
        $":{_port + (port.Value[1] == '5' ? 3 : 0) + (port.Value[^1] - '1')}"));

    WebService Serve(string command)
    {
        var start = user.Typed(command);
        start.WorkingDirectory = Project;
        return new WebService(start, report);
    }

    [GeneratedRegex(":(405|500)[1-3]")]
    private static partial Regex Port();

    [GeneratedRegex(@"10\.0\.0\.([1-3]):(4051|8080)")]
    private static partial Regex Machine();
}
