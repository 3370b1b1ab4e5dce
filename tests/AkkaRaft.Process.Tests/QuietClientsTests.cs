namespace AkkaRaft.Process.Tests;

[Slow]
public sealed class QuietClientsTests(ITestOutputHelper output) : ClusterTest(output)
{
    /// <summary>Only at debug level does the sample show Akka.Remote's errors, as an application's log does.</summary>
    [Fact]
    public Task Commands_that_end_leave_no_error_in_a_nodes_log() => WithCluster(1, async cluster =>
    {
        var node = cluster.Nodes[0];
        Directory.CreateDirectory(cluster.DataFolder);
        node.ConfigFile = new FileInfo(Path.Combine(cluster.DataFolder, "debug.conf"));
        await File.WriteAllTextAsync(node.ConfigFile.FullName, "akka.loglevel = DEBUG");
        await cluster.Start(Patience);
        string[][] commands = [["put", "k", "1"], ["get", "k"], ["keys"], ["status"], ["explain"]];

        foreach (var command in commands)
            await Hashmap.Run([.. command, "--peers", cluster.Peers, "--timeout", "60s"]);

        var lines = node.Process!.Errors;
        await Eventually.Holds("the node has seen all of them leave", () => lines.Lines.Count(line =>
            line.Contains("] has shut down") || line.Contains(" ERROR ")) >= commands.Length);
        lines.Lines.Where(line => line.Contains(" ERROR ")).ShouldBeEmpty();
    });

    [Fact]
    public Task TLS_variables_without_TLS_are_a_warning_of_nodes_and_clients() => WithCluster(1, async cluster =>
    {
        const string Variable = "AKKARAFT_TLS_CERTIFICATE";
        const string Warning = $"WARNING {Variable} is set, but TLS is off";
        cluster.Nodes[0].Environment[Variable] = "node.crt";
        await cluster.Start(Patience);

        var client = await Hashmap.Run(new Dictionary<string, string> { [Variable] = "client.crt" },
            "status", "--peers", cluster.Peers);

        client.Errors.ShouldContain(line => line.Contains(Warning));
        await cluster.Nodes[0].Process!.Errors.WaitFor("the warning", line => line.Contains(Warning), Patience);
    });
}
