using System.Net.Sockets;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>A system has the same address as with Akka.Remote's own transport, and is reachable there.</summary>
public sealed class SocketAddressTests : IAsyncLifetime
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly TlsSystems _systems = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Theory]
    [InlineData("hostname = 127.0.0.1", "127.0.0.1")]
    [InlineData("hostname = localhost", "localhost")]
    [InlineData("hostname = \"\", public-hostname = localhost", "localhost")]
    [InlineData("hostname = \"0.0.0.0\", public-hostname = localhost", "localhost")]
    [InlineData("hostname = \"::1\"", "[::1]")]
    [InlineData("hostname = \"::\", public-hostname = \"127.0.0.1\"", "127.0.0.1")]
    [InlineData("hostname = \"::\", public-hostname = \"::1\", dns-use-ipv6 = on", "[::1]")]
    public async Task Its_address_is_the_same_and_leads_to_it(string hocon, string host)
    {
        if (hocon.Contains("::", StringComparison.Ordinal) && !Socket.OSSupportsIPv6) return;
        hocon = $"\nakka.remote.dot-netty.tcp {{ {hocon} }}";
        var (stock, _) = _systems.Start(TlsSystems.Remoting(0) + TlsSystems.Akkas + hocon);
        var (ours, _) = _systems.Start(TlsSystems.Remoting(0) + hocon);
        var (caller, _) = _systems.Start(TlsSystems.Remoting(0));

        var address = ours.Provider.DefaultAddress;

        address.ShouldBe(stock.Provider.DefaultAddress.WithPort(address.Port));
        address.Host.ShouldBe(host);
        (await caller.ActorSelection(TlsSystems.Echo(ours)).Ask<int>(7, Patience)).ShouldBe(7);
    }

    [Fact]
    public void Public_port_is_the_advertised_one()
    {
        var (system, _) = _systems.Start($"{TlsSystems.Remoting(0)}\nakka.remote.dot-netty.tcp.public-port = 4051");

        system.Provider.DefaultAddress.Port.ShouldBe(4051);
    }

    [Fact]
    public void Port_that_is_taken_is_named()
    {
        var (first, _) = _systems.Start(TlsSystems.Remoting(0));
        var port = first.Provider.DefaultAddress.Port!.Value;

        var failed = Should.Throw<Exception>(() => _systems.Start(TlsSystems.Remoting(port)));

        failed.ToString().ShouldContain($"Failed to listen at [127.0.0.1:{port}]");
    }

    [Fact]
    public void Name_without_an_address_is_named() =>
        Should.Throw<Exception>(() => _systems.Start(
            $"{TlsSystems.Remoting(0)}\nakka.remote.dot-netty.tcp.hostname = no.such.invalid"))
            .ToString().ShouldContain("Failed to listen at [no.such.invalid:0]");
}
