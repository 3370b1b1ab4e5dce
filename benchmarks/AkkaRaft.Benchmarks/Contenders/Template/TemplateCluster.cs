using System.Diagnostics;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Contenders.Template;

/// <summary>Configured on the command line, as by the template's cluster.cs.</summary>
internal sealed class TemplateCluster(ProcessStartInfo[] nodes, string folder, string endpoints, SeatsClient client)
    : ProcessCluster<ServerProcess>(nodes.Length, endpoints, client)
{
    readonly SeatsClient _client = client;

    public static Task<TemplateCluster> Start(string published, bool isTuned, string folder, int count)
    {
        var port = FreePorts.InARow(2 * count);
        string[] urls = [.. Enumerable.Range(port + count, count).Select(http => $"http://127.0.0.1:{http}")];
        var members = Enumerable.Range(0, count).Select(node => $"\"{node + 1}=127.0.0.1:{port + node}\"");
        var endpoints = string.Join(',', urls);
        return StartAll(new TemplateCluster([.. urls.Select(Node)], folder, endpoints, new SeatsClient(endpoints)));

        ProcessStartInfo Node(string url, int place)
        {
            var start = new ProcessStartInfo("dotnet",
            [
                "Service.dll", $"--urls={url}", "--Raft:AutoJoin=true", $"--Raft:Members=[{string.Join(',', members)}]",
                $"--Raft:NodeId={place + 1}", $"--Raft:DataDir={Path.GetFullPath($"{folder}/node-{place + 1}")}",
                $"--MetricsPort={new Uri(url).Port}",
            ]) { WorkingDirectory = published };
            start.Environment.Clear();
            if (isTuned) ThisProgram.Tune(start);
            return start;
        }
    }

    public override Task<int> Leader() => _client.Leader();

    protected override Task<ServerProcess> StartNode(int node) =>
        ServerProcess.Start(nodes[node], Path.Combine(folder, $"node-{node + 1}.log"), () => _client.Ready(node));
}
