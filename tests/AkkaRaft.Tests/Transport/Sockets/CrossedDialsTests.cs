using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>Two nodes dial each other at the same time, and links decide which of them connects first.</summary>
[Slow, Trait("Category", "Integration")]
public sealed class CrossedDialsTests : IDisposable
{
    /// <summary>Akka.Remote's handshakes, and the first few messages.</summary>
    const int BytesOfAssociation = 600;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    readonly Dictionary<int, int> _ports = new() { [1] = FreePort.Next(), [2] = FreePort.Next() };
    readonly Dictionary<int, PausableLink> _links = [];

    public void Dispose()
    {
        foreach (var link in _links.Values) link.Dispose();
    }

    /// <summary>
    /// Node 1 abandons its own dial when the restarted node 2 reaches it. That dial still arrives, and node 2 then
    /// reads only the abandoned connection. No limit on silence expires during the test.
    /// </summary>
    [Fact]
    public async Task Two_nodes_elect_a_leader_after_crossed_dials()
    {
        await using var cluster = new LocalCluster(2, more: $$"""
            akka.remote { retry-gate-closed-for = 200ms, dot-netty.tcp.stalled-after = 1h }
            {{Abrupt.Termination}}
            """);
        foreach (var node in _ports.Keys)
        {
            Link(cluster, node);
            Start(cluster, node);
        }

        await cluster.Groups[1].Propose<long>(new Increase(1), Patience);
        await cluster.Lead(1);

        // As after a crash, node 1 sees only that its connection has closed.
        foreach (var node in _ports.Keys) Link(cluster, node, isPaused: true);
        await cluster.Stop(2);
        Link(cluster, 1, isPaused: true);
        Start(cluster, 2);
        await Eventually.Holds("both dial", () => _links.Values.All(link => link.Connections > 0));

        _links[1].Resume();
        await Eventually.Holds("node 2 is connected", () => _links[1].Forwarded > BytesOfAssociation);
        _links[2].Resume();
        await Eventually.Holds("the abandoned dial has arrived", () => _links[2].Forwarded > 0);

        for (var write = 0; write < 20; write++) await cluster.Groups[1].Propose<long>(new Increase(1), Patience);
    }

    void Link(LocalCluster cluster, int node, bool isPaused = false)
    {
        _links.GetValueOrDefault(node)?.Dispose();
        _links[node] = new PausableLink(_ports[node], PublicPortOf(cluster, node));
        if (isPaused) _links[node].Pause();
    }

    void Start(LocalCluster cluster, int node)
    {
        cluster.Configure(
            $"akka.remote.dot-netty.tcp {{ port = {_ports[node]}, public-port = {PublicPortOf(cluster, node)} }}");
        cluster.Start(node);
    }

    static int PublicPortOf(LocalCluster cluster, int node) => int.Parse(cluster.AddressOf(node).Split(':')[1]);
}
