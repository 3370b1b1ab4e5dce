using System.Text.Json;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Contenders.Libraries;

/// <summary>Processes of this program, each with an <see cref="IReplica"/>.</summary>
internal sealed class LibraryCluster(LibraryNode[] nodes, string[] command, string endpoints, ValueClient client)
    : ProcessCluster<WorkerProcess>(nodes.Length, endpoints, client)
{
    readonly ValueClient _client = client;

    /// <summary><paramref name="command"/> starts a node, given its <see cref="LibraryNode"/> as JSON.</summary>
    public static Task<LibraryCluster> Start(string folder, int count, DelayRelay? relay, params string[] command)
    {
        int[] ports = [.. Enumerable.Range(FreePorts.InARow(2 * count), 2 * count)];
        var (peers, clients) = (ports[..count], ports[count..]);
        var nodes = Enumerable.Range(0, count).Select(place => new LibraryNode(place, peers,
            relay.PortToBind(peers[place]), relay.PortToBind(clients[place]),
            Path.Combine(folder, $"node-{place + 1}")));
        var endpoints = string.Join(',', clients.Select(port => $"127.0.0.1:{port}"));
        return StartAll(new LibraryCluster([.. nodes], command, endpoints, new ValueClient(endpoints)));
    }

    public override Task<int> Leader() => _client.Leader();

    protected override Task<WorkerProcess> StartNode(int node) =>
        WorkerProcess.Start($"{nodes[node].Folder}.log", [.. command, JsonSerializer.Serialize(nodes[node])]);
}

/// <summary>
/// The nodes call each other at the loopback ports <c>Members</c>. This one binds <c>PeerPort</c> for them, and
/// <c>ClientPort</c> for clients.
/// </summary>
internal sealed record LibraryNode(int Place, int[] Members, int PeerPort, int ClientPort, string Folder)
{
    public static LibraryNode Parse(string json) => JsonSerializer.Deserialize<LibraryNode>(json)!;
}
