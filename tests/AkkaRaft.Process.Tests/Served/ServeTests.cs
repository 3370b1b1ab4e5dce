using System.Text.RegularExpressions;
using static AkkaRaft.Process.Tests.Served.ServedFolder;

namespace AkkaRaft.Process.Tests.Served;

[Slow]
public sealed class ServeTests(ITestOutputHelper output) : ServedTest(output)
{
    [FactWith(Needs.Shell)]
    public Task A_single_node_keeps_its_keys_through_a_kill_and_a_restore() => InFolder(async user =>
    {
        string[] at = ["--peers", user.Peers()];
        var node = await user.Serve(at);
        var revision = await user.Succeeds(["kv", "put", "a", "1", .. at]);
        var inspecting = (await Says(node.Errors, "To inspect it: akkaraft status ")).Split(' ');
        await user.Succeeds(["backup", "keys.backup", .. inspecting]);
        await node.DisposeAsync();

        node = await user.Serve(at);
        (await user.Succeeds(["kv", "get", "a", .. at])).ShouldBe("1");
        node.Terminate();
        (await End(node)).ExitCode.ShouldBe(0);
        Directory.Exists(Path.Combine(user.Path, "akkaraft-data", "1")).ShouldBeTrue();

        string[] restored = ["--cluster", "restored", "--data", "restored"];
        await user.Succeeds(["restore", "keys.backup", "1", user.Peers(), .. restored]);
        await user.Serve([.. restored, .. at]);
        user.NameTheNodes(cluster: "restored");
        var (read, watch) = (user.Succeeds("kv", "get", "a"), user.Ends(1, "kv", "watch", "--after", revision));
        (await read).ShouldBe("1");
        (await watch)
            .Errors.ShouldContain(line => line.Contains($"The changes after revision {revision} are not available"));
    });

    [FactWith(Needs.Shell)]
    public Task The_group_of_the_manual_admits_a_node_and_outlives_one() => InFolder(async user =>
    {
        var lines = new ManualPage("docs/tool.md").Commands("serve").Select(line => Regex.Replace(
            line, @"10\.0\.0\.(\d):4251", address => user.AddressOf(address.Groups[1].Value[0] - '0'))).ToList();
        await File.WriteAllTextAsync(Path.Combine(user.Path, "3.conf"),
            $"akka.raft {{ node-id = 3, data-dir = third, members = [\"{user.Peers(3).Replace(",", "\", \"")}\"] }}");
        var nodes = await Task.WhenAll(
            user.Serve(Serving(1)), user.Serve(Serving(2)), user.Serve("--config", "3.conf"),
            user.Serve("--join", "--id", "4", "--address", user.AddressOf(4)));

        await Repeated(lines[1].Split(' ')[1..]);
        (await Repeated([.. lines[2].Split(' ')[1..], "--json"])).ShouldContain(user.AddressOf(3));
        user.NameTheNodes(3);
        await Repeated("members", "add", $"4={user.AddressOf(4)}");
        await nodes[0].DisposeAsync();

        (await Repeated("kv", "get", "a")).ShouldBe("1");

        string[] Serving(int node) =>
            lines[0].Replace("--id 1", $"--id {node}").Replace("/var/lib/akkaraft", $"data-{node}").Split(' ')[2..];

        // A busy machine may have an election at any moment.
        async Task<string> Repeated(params string[] arguments)
        {
            var run = await Eventually.Holds(string.Join(' ', arguments), () => user.Run(arguments), run =>
                run.ExitCode is not (3 or 4), Patience);
            run.ExitCode.ShouldBe(0, $"{run}");
            return run.Output;
        }
    });

    [Fact]
    public Task The_group_of_another_machine_is_refused() => WithCluster(1, async cluster =>
    {
        await cluster.Start(Patience);
        string[] at = ["--cluster", "hashmap", "--group", "default", "--peers", cluster.Peers];

        var runs = await Task.WhenAll(
            ToolProgram.Run(["kv", "put", "a", "1", .. at]),
                ToolProgram.Run(["lock", "a", .. at, "--", "echo", "ran"]));

        runs.ShouldAllBe(run => run.ExitCode == 3 && run.Output == ""
            && run.Errors.Any(line =>
                line.Contains("The group default of cluster hashmap is not a coordination group")));
    });
}
