using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Event;
using AkkaRaft.Transport;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>Peers that speak HTTP, reset their connections, or cannot be dialed.</summary>
public sealed class OddPeerTests
{
    [Fact]
    public async Task HTTP_probes_from_one_host_cause_one_warning_a_minute()
    {
        await using var systems = new TlsSystems();
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var (system, log) = systems.Start(systems.Hocon(systems.Authority.Issue("node")), time);

        foreach (var method in (string[])["GET", "HEAD", "GET", "POST", "GET", "HEAD"])
        {
            using var probe = new TcpClient(AddressFamily.InterNetwork);
            await probe.ConnectAsync(IPAddress.Loopback, system.Provider.DefaultAddress.Port!.Value);
            await probe.Client.SendAsync(Encoding.ASCII.GetBytes($"{method} /healthz HTTP/1.0\r\n\r\n"));
            // The node logs before it closes or resets the connection.
            await Record.ExceptionAsync(() => RawPeer.CountToEnd(probe.Client));
            time.Advance(TimeSpan.FromSeconds(20));
        }

        system.Log.Info("All probes have ended.");
        await log.Has("All probes have ended.");
        log.All.Count(line => line.StartsWith("Warning", StringComparison.Ordinal)).ShouldBe(2);
    }

    [Fact]
    public void A_socket_without_an_endpoint_counts_as_reset() =>
        Should.Throw<SocketException>(() => SocketAddresses.ToAkka("system", null))
            .SocketErrorCode.ShouldBe(SocketError.ConnectionReset);

    [Fact, Slow]
    public async Task A_peer_that_drops_our_SYNs_is_answered_over_its_own_connection()
    {
        // One connection fills the backlog, and Linux then drops further SYNs.
        using var firewall = new RawPeer(backlog: 0);
        using var filler = new TcpClient(AddressFamily.InterNetwork);
        await filler.ConnectAsync(IPAddress.Loopback, firewall.Port);
        await using var systems = new TlsSystems();
        var patient = $$"""
            {{TlsSystems.Remoting(0)}}
            akka.remote { handshake-timeout = 10m, dot-netty.tcp.connection-timeout = 10m }
            """;
        var (node, _) = systems.Start(patient);
        node.ActorSelection($"{node.Provider.DefaultAddress.WithPort(firewall.Port)}/user").Tell("hello");

        var (peer, _) = systems.Start($"{patient}\nakka.remote.dot-netty.tcp.public-port = {firewall.Port}");
        var echo = peer.ActorSelection(TlsSystems.Echo(node));

        await Eventually.Holds("an answer", async () =>
            await Record.ExceptionAsync(() => echo.Ask<string>("hello", TimeSpan.FromSeconds(2))) is null);
    }
}
