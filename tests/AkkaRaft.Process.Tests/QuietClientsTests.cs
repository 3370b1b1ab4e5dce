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
    public Task A_client_with_a_TLS_variable_does_not_connect_without_TLS() => WithCluster(1, async cluster =>
    {
        await cluster.Start(Patience);
        var environment = new Dictionary<string, string> { ["AKKARAFT_TLS_CERTIFICATE"] = "client.crt" };

        var client = await Hashmap.Run(environment, "status", "--peers", cluster.Peers);

        client.ExitCode.ShouldNotBe(0, client.ToString());
        client.Errors.ShouldContain(line => line.Contains("\"client.crt\": there is no such file"), client.ToString());
    });
}
