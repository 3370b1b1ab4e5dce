using Akka.Remote;
using AkkaRaft.Sockets;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Sockets;

public sealed class SocketSettingsTests
{
    const string Section = SocketSettings.Section;

    /// <summary>All keys of Akka.Remote's own transport, as an application gets them.</summary>
    static readonly Config Reference = RemoteReference();

    [Fact]
    public void The_defaults_of_Akka_Remote_are_accepted()
    {
        var settings = SocketSettings.Create(Reference);

        settings.ShouldBe(SocketSettings.Create(Config.Empty));
        (settings.Host, settings.PublicHost, settings.Port, settings.Backlog)
            .ShouldBe(("0.0.0.0", "0.0.0.0", 2552, 4096));
        (settings.MaxFrame, settings.SendBuffer, settings.ReceiveBuffer).ShouldBe((128_000, 256_000, 256_000));
        (settings.NoDelay, settings.KeepAlive, settings.ReuseAddress)
            .ShouldBe((true, true, !OperatingSystem.IsWindows()));
        (settings.ConnectTimeout, settings.MaxWaiting, settings.StalledAfter)
            .ShouldBe((TimeSpan.FromSeconds(15), 64 * 1024 * 1024, TimeSpan.FromSeconds(20)));
    }

    /// <summary>A key that a later Akka.Remote adds is accepted as long as it keeps its default.</summary>
    [Fact]
    public void Each_key_of_Akka_Remote_is_honoured_or_refused_by_name()
    {
        var taken = new List<string>();
        foreach (var (key, value) in Leaves(Reference.Root, ""))
        {
            var other = value switch { "on" or "true" => "off", "off" or "false" => "on", _ => "7s" };
            try
            {
                SocketSettings.Create(ConfigurationFactory.ParseString($"{key} = {other}").WithFallback(Reference));
                taken.Add(key);
            }
            catch (RaftSettingsException refused)
            {
                refused.Errors.ShouldHaveSingleItem().ShouldStartWith($"{Section}.{key} = ");
            }
        }

        taken.Where(key => !key.StartsWith("ssl.", StringComparison.Ordinal)).ShouldBe(
        [
            "transport-class", "applied-adapters", "hostname", "public-hostname", "dns-use-ipv6", "enforce-ip-family",
            "connection-timeout", "batching.enabled", "batching.max-pending-writes", "tcp-nodelay", "tcp-keepalive",
        ], ignoreOrder: true);
    }

    [Theory]
    [InlineData("enable-ssl = on", "a secret or certificates", "Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote")]
    [InlineData("transport-protocol = udp", "Leave it at tcp")]
    [InlineData("enable-backwards-compatibility = on", "Leave it at false")]
    [InlineData("server-socket-worker-pool.pool-size-max = 9", "Leave it at 2")]
    [InlineData("write-buffer-high-water-mark = 1MiB", "Leave it at 0b")]
    [InlineData("use-dispatcher-for-io = mine", "Leave it at")]
    [InlineData("log-transport = on", "these sockets have no such setting")]
    [InlineData("hostnam = x", "Is hostname meant?")]
    [InlineData("byte-order = middle-endian", "it must be big-endian or little-endian")]
    [InlineData("maximum-frame-size = 1000b", "it must be at least 32000B")]
    [InlineData("max-waiting-bytes = 0b", "it must be positive")]
    [InlineData("stalled-after = 0s", "it must be positive")]
    public void An_unsupported_setting_is_refused_with_a_remedy(string hocon, params string[] says)
    {
        var error = Should.Throw<RaftSettingsException>(() => SocketSettings.Create(
            ConfigurationFactory.ParseString(hocon).WithFallback(Reference))).Errors.ShouldHaveSingleItem();

        error.ShouldStartWith($"{Section}.{hocon}: ");
        says.ShouldAllBe(text => error.Contains(text));
    }

    /// <summary>At once: Akka.Remote would wait for its timeout.</summary>
    [Fact]
    public async Task System_with_ssl_does_not_start()
    {
        await using var systems = new TlsSystems();

        systems.Refusal($$"""
            {{TlsSystems.Remoting(0)}}
            {{SocketSettings.TransportKey}} = "{{typeof(SocketTransport).FullName}}, AkkaRaft"
            {{Section}}.enable-ssl = on
            """).Errors.ShouldHaveSingleItem().ShouldStartWith($"{Section}.enable-ssl = on: ");
    }

    static IEnumerable<(string Key, string Value)> Leaves(Akka.Configuration.Hocon.HoconValue value, string path) =>
        value.IsObject()
            ? value.GetObject().Items.SelectMany(item => Leaves(item.Value, $"{path}.{item.Key}"))
            : [(path[1..], value.ToString())];

    static Config RemoteReference()
    {
        using var text = new StreamReader(
            typeof(RemoteSettings).Assembly.GetManifestResourceStream("Akka.Remote.Configuration.Remote.conf")!);
        return ConfigurationFactory.ParseString(text.ReadToEnd()).GetConfig(Section);
    }
}
