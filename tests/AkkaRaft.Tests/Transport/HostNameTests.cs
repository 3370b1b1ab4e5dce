using System.Net;
using System.Net.Sockets;
using AkkaRaft.Tests.Transport.Sockets;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport;

/// <summary>Names that resolve, but not to what a node needs.</summary>
public sealed class HostNameTests : IAsyncLifetime
{
    readonly TlsSystems _systems = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Fact]
    public void A_loopback_name_causes_a_warning()
    {
        var warning = WarningsAt("own").ShouldHaveSingleItem();

        warning.ShouldStartWith("akka.remote.dot-netty.tcp.hostname = \"own\" resolves to 127.0.1.1 here");
        warning.ShouldContain("set akka.remote.dot-netty.tcp.hostname (BindHost in appsettings.json) to \"0.0.0.0\"");
    }

    [Theory]
    [InlineData("localhost"), InlineData("127.0.1.1")]
    public void Loopback_that_was_asked_for_is_no_warning(string host) => WarningsAt(host).ShouldBeEmpty();

    [Theory]
    [InlineData("four"), InlineData("unknown")]
    public void Any_other_name_is_no_warning(string host) => WarningsAt(host).ShouldBeEmpty();

    [Theory]
    [InlineData("six", AddressFamily.InterNetwork, "\"six\" resolves only to IPv6 (::1)", "dns-use-ipv6 = on")]
    [InlineData("own", AddressFamily.InterNetworkV6, "\"own\" resolves only to IPv4 (127.0.1.1)", "dns-use-ipv6 = off")]
    public async Task A_name_of_the_other_family_is_reported_with_its_address_and_the_setting(
        string name, AddressFamily family, string what, string setting)
    {
        var failed = await Should.ThrowAsync<SocketException>(() => Resolve(name, family));

        failed.Message.ShouldStartWith(what);
        failed.Message.ShouldContain($"Set akka.remote.dot-netty.tcp.{setting}");
    }

    [Fact]
    public async Task An_unknown_name_stays_unknown() =>
        (await Should.ThrowAsync<SocketException>(() => Resolve("unknown", AddressFamily.InterNetwork)))
            .SocketErrorCode.ShouldBe(SocketError.HostNotFound);

    [Fact]
    public async Task A_caller_logs_that_a_peer_has_only_IPv6()
    {
        var (system, lines) = _systems.Start(TlsSystems.Remoting(0));
        await using var caller = await TestTransport.Start(system,
            names: name => Resolve(name, AddressFamily.InterNetwork));

        await Should.ThrowAsync<Exception>(() => caller.Call(new Address("tcp", "x", "six", 4051)));

        await lines.Has("Warning", "Cannot connect to six:4051: \"six\" resolves only to IPv6 (::1)", "dns-use-ipv6");
    }

    static IReadOnlyList<string> WarningsAt(string host)
    {
        var config = ConfigurationFactory.ParseString($"akka.remote.dot-netty.tcp.hostname = \"{host}\"");
        var settings = RaftSettings.Create(RaftSettings.ReferenceConfig.GetConfig("akka.raft"));
        return RemotingChecks.Check(config, isRemote: true, settings, new LoopbackName(config, LookUp));
    }

    static Task<IPAddress[]> Resolve(string name, AddressFamily family) =>
        HostNames.Resolve(name, family, (host, kind) => Task.FromResult(LookUp(host, kind)));

    static IPAddress[] LookUp(string name, AddressFamily family) => (name, family) switch
    {
        ("own", AddressFamily.InterNetwork) => [IPAddress.Parse("127.0.1.1")],
        ("four", AddressFamily.InterNetwork) => [IPAddress.Parse("192.0.2.1")],
        ("six", AddressFamily.InterNetworkV6) => [IPAddress.IPv6Loopback],
        _ => throw new SocketException((int)SocketError.HostNotFound),
    };
}
