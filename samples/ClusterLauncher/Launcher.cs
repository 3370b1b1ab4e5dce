using Akka.Event;
using AkkaRaft.Samples.ClusterLauncher.Demo;
using AkkaRaft.Samples.ClusterLauncher.Live;
using AkkaRaft.Samples.ClusterLauncher.Measuring;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using AkkaRaft.Samples.ClusterLauncher.Traffic;
using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Tool;
using Spectre.Console;

namespace AkkaRaft.Samples.ClusterLauncher;

internal static class Launcher
{
    const int DefaultBasePort = 4050;
    const string DefaultFolder = "launcher-data";
    static readonly TimeSpan s_stopTime = TimeSpan.FromSeconds(5);

    /// <summary>Returns exit code 2 without a terminal, and 1 if the cluster cannot start.</summary>
    public static async Task<int> RunLive(int nodes, DirectoryInfo? data, int? basePort, FileInfo? config, int? web,
        CancellationToken cancellationToken)
    {
        if (Console.IsInputRedirected || Console.IsOutputRedirected)
        {
            await Console.Error.WriteLineAsync("There is no terminal to show the cluster on. Use `launcher demo`, "
                + "which runs by itself.");
            return 2;
        }

        try
        {
            await using var cluster = new HashmapCluster(nodes, data?.FullName ?? DefaultFolder,
                basePort ?? DefaultBasePort) { ConfigFile = config };
            await ClusterNote.Claim(cluster);
            cluster.RequireFreePorts();
            foreach (var node in cluster.Nodes) node.Start();
            await using (var client = ClusterClient.Connect(cluster))
            {
                await using var page = web is { } port
                    ? await LocalPage.Start(client.Raft, port, PageCommands.Of(cluster))
                    : null;
                await new LiveScreen(cluster, client, page?.Address, cancellationToken).Run();
            }

            await StopAll(cluster);
            return 0;
        }
        catch (Exception failed) when (failed is InvalidOperationException or IOException or UnauthorizedAccessException
            or FormatException)
        {
            await Console.Error.WriteLineAsync(failed.Message);
            return 1;
        }
    }

    /// <summary>
    /// Returns exit code 1 if a write is lost or a step times out, and 2 if the cluster cannot start.
    /// </summary>
    public static async Task<int> RunDemo(int nodes, DirectoryInfo? data, int? basePort, FileInfo? config,
        CancellationToken cancellationToken)
    {
        if (nodes < 3)
        {
            await Console.Error.WriteLineAsync("The demo kills a node, and a majority must be left: it needs at least "
                + "3 nodes.");
            return 2;
        }

        var folder = data ?? Directory.CreateTempSubdirectory("akkaraft-demo-");
        var exitCode = 2;
        try
        {
            await using var cluster = new HashmapCluster(nodes, folder.FullName, basePort) { ConfigFile = config };
            await ClusterNote.Claim(cluster);
            cluster.RequireFreePorts();
            exitCode = await new DemoScript(cluster, AnsiConsole.Console).Run(cancellationToken);
            await StopAll(cluster);
        }
        catch (Exception failed) when (failed is InvalidOperationException or IOException
            or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(failed.Message);
        }

        if (data is null && exitCode == 0) folder.Delete(recursive: true);
        else AnsiConsole.WriteLine($"The nodes' data and logs are in {folder.FullName}.");
        return exitCode;
    }

    public static ClientOptions ClientOf(int nodes, DirectoryInfo? data, int? basePort, FileInfo? config) =>
        new(PeersOf(nodes, data, basePort), ClusterId.Parse(HashmapApp.App.Name), StatusCommands.DefaultTimeout,
            LogLevel.WarningLevel) { ConfigFile = config };

    /// <summary>The nodes of another launcher, from its data folder or the options.</summary>
    public static IReadOnlyList<RaftMember> PeersOf(int nodes, DirectoryInfo? data, int? basePort)
    {
        var folder = data?.FullName ?? DefaultFolder;
        if (ClusterNote.PeersIn(folder) is { } noted) return noted;
        var cluster = new HashmapCluster(nodes, folder, basePort ?? DefaultBasePort);
        return PeerList.Parse([cluster.Peers], HashmapApp.BasePort);
    }

    public static string FolderOf(DirectoryInfo? data, NodeId node) =>
        HashmapCluster.FolderOf(data?.FullName ?? DefaultFolder, node.Value);

    /// <summary>Measures a new cluster. Exit code 1: failed.</summary>
    public static async Task<int> Measure(
        int nodes, MeasuredCluster nodesAre, Func<HashmapCluster, ClusterClient, CancellationToken, Task> measure,
        CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("akkaraft-measure-");
        try
        {
            await using var cluster = new HashmapCluster(nodes, folder.FullName);
            await ClusterNote.Claim(cluster);
            await nodesAre.Start(cluster, TimeSpan.FromSeconds(60), cancellationToken);
            await using (var client = ClusterClient.Connect(cluster))
            {
                await client.FindLeader(TimeSpan.FromSeconds(30), cancellationToken);
                await measure(cluster, client, cancellationToken);
            }

            await StopAll(cluster);
        }
        catch (Exception failed) when (failed is InvalidOperationException or IOException or UnauthorizedAccessException
            or RaftException or TimeoutException
            or OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"{failed.Message} The nodes' data and logs are in {folder.FullName}.");
            return 1;
        }

        folder.Delete(recursive: true);
        return 0;
    }

    // Stops the nodes gracefully. Disposing the cluster kills those that are too slow.
    static async Task StopAll(HashmapCluster cluster)
    {
        if (OperatingSystem.IsWindows()) return;
        var stopping = Task.WhenAll(cluster.Nodes.Where(n => n.IsAlive).Select(n => n.Stop()));
        await Task.WhenAny(stopping, Task.Delay(s_stopTime));
    }
}
