using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Remote;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>
/// The settings of <c>akka.remote.dot-netty.tcp</c>. Those that the sockets cannot honor are rejected.
/// </summary>
internal sealed record SocketSettings
{
    public const string Section = "akka.remote.dot-netty.tcp";
    public const string TransportKey = Section + ".transport-class";
    public const string MaxWaitingKey = "max-waiting-bytes";
    public const string StalledKey = "stalled-after";
    public const string WorkerPoolKey = "few-threads";
    public const string SslKey = "enable-ssl";
    public const string FrameKey = "maximum-frame-size";

    public const string DotNettyTransport = "Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote";

    /// <summary>The same minimum as in Akka.Remote's own transport.</summary>
    const int SmallestFrame = 32_000;

    /// <summary>The defaults of the keys that only this transport has.</summary>
    static readonly Config Own =
        ConfigurationFactory.FromResource<SocketSettings>("AkkaRaft.sockets.conf").GetConfig(Section);

    static readonly Lazy<Config> Defaults = new(() => Own.WithFallback(Reference()));

    // Any value is accepted: Akka.Remote itself reads transport-class and applied-adapters, DotNetty's batching has no
    // counterpart here, and ssl matters only with enable-ssl.
    static readonly string[] Ignored = ["transport-class", "applied-adapters", "batching", "ssl"];

    /// <summary>The bind address.</summary>
    public required string Host { get; init; }

    public required int Port { get; init; }

    public required string PublicHost { get; init; }

    /// <summary>The port that peers connect to; 0 for the listening port.</summary>
    public required int PublicPort { get; init; }

    /// <summary>The address family to which names are resolved.</summary>
    public required AddressFamily Family { get; init; }

    /// <summary>Whether addresses of the other family are rejected.</summary>
    public required bool EnforcesFamily { get; init; }

    public required bool IsBigEndian { get; init; }

    public required TimeSpan ConnectTimeout { get; init; }

    public required int MaxFrame { get; init; }

    /// <summary>The socket's send buffer in bytes; 0 for the operating system's default.</summary>
    public required int SendBuffer { get; init; }

    /// <summary>The socket's receive buffer in bytes; 0 for the operating system's default.</summary>
    public required int ReceiveBuffer { get; init; }

    public required int Backlog { get; init; }

    public required bool NoDelay { get; init; }

    public required bool KeepAlive { get; init; }

    public required bool ReuseAddress { get; init; }

    /// <summary>Once a connection has buffered this much, it refuses further writes.</summary>
    public required long MaxWaiting { get; init; }

    /// <summary>A peer that reads nothing for this long is disconnected.</summary>
    public required TimeSpan StalledAfter { get; init; }

    /// <summary>Whether the dispatcher's threads read the sockets; only possible on Linux.</summary>
    public required bool UsesWorkerPool { get; init; }

    /// <summary><see cref="StalledAfter"/> of an ActorSystem, whichever transport it has.</summary>
    public static TimeSpan StalledAfterOf(Config system) =>
        ReaderOf(system.GetConfig(Section) ?? Config.Empty).Time(StalledKey);

    /// <summary><see cref="Family"/> of an ActorSystem, whichever transport it has.</summary>
    public static AddressFamily FamilyOf(Config system) =>
        FamilyOf(ReaderOf(system.GetConfig(Section) ?? Config.Empty));

    /// <exception cref="RaftSettingsException">Lists all errors.</exception>
    public static SocketSettings Create(Config config)
    {
        var reader = ReaderOf(config);
        var host = reader.Text("hostname") is { Length: > 0 } given ? given : IPAddress.Any.ToString();
        var read = new SocketSettings
        {
            Host = host,
            Port = reader.Count("port"),
            PublicHost = reader.Text("public-hostname") is { Length: > 0 } known ? known : host,
            PublicPort = reader.Count("public-port"),
            Family = FamilyOf(reader),
            EnforcesFamily = reader.Switch("enforce-ip-family"),
            IsBigEndian = Choice(reader, "byte-order", "big-endian", "little-endian"),
            ConnectTimeout = reader.Time("connection-timeout"),
            MaxFrame = reader.Bytes(FrameKey),
            SendBuffer = reader.Bytes("send-buffer-size"),
            ReceiveBuffer = reader.Bytes("receive-buffer-size"),
            Backlog = reader.Count("backlog"),
            NoDelay = reader.Switch("tcp-nodelay"),
            KeepAlive = reader.Switch("tcp-keepalive"),
            ReuseAddress = reader.Parsed("tcp-reuse-addr", IsReused, otherwise: false),
            MaxWaiting = reader.LongBytes(MaxWaitingKey),
            StalledAfter = reader.Time(StalledKey),
            UsesWorkerPool = reader.Switch(WorkerPoolKey),
        };
        if (reader.Switch(SslKey))
            reader.Add(SslKey, "these sockets have no TLS of their own. Either use a secret or certificates "
                + "(docs/security.md), and set it to off; or keep Akka.Remote's TLS with its own "
                + $"transport: {TransportKey} = \"{DotNettyTransport}\".");
        if (read.MaxFrame < SmallestFrame) reader.Add(FrameKey, $"it must be at least {SmallestFrame}B.");
        if (read.MaxWaiting <= 0) reader.Add(MaxWaitingKey, "it must be positive, such as 64MiB.");
        if (read.StalledAfter <= TimeSpan.Zero) reader.Add(StalledKey, "it must be positive, such as 20s.");
        if (read.ConnectTimeout <= TimeSpan.Zero) reader.Add("connection-timeout", "it must be positive, such as 15s.");
        string[] errors = [.. reader.Errors.Values.Order(StringComparer.Ordinal), .. Unused(config, reader.Keys)];
        return errors.Length == 0 ? read : throw new RaftSettingsException(
            "The remoting of this ActorSystem refuses to start: its transport, AkkaRaft's plain sockets, cannot do "
            + "what the configuration says. Nothing was started.", errors);
    }

    static SettingsReader ReaderOf(Config config) =>
        new(config, Defaults.Value, key => $"{Section}.{key}", "Akka.Remote's reference configuration");

    static AddressFamily FamilyOf(SettingsReader reader) =>
        reader.Switch("dns-use-ipv6") ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;

    static bool IsReused(string text) => text switch
    {
        "on" => true,
        "off" or "false" or "no" => false,
        "off-for-windows" => !OperatingSystem.IsWindows(),
        _ => throw new FormatException("it must be on, off or off-for-windows."),
    };

    static bool Choice(SettingsReader reader, string key, string yes, string no)
    {
        var text = reader.Text(key);
        if (text != yes && text != no) reader.Add(key, $"it must be {yes} or {no}.");
        return text == yes;
    }

    // Errors for unsupported keys. A key that still has Akka.Remote's default is accepted.
    static IEnumerable<string> Unused(Config config, IReadOnlyList<string> read)
    {
        var defaults = Leaves(Defaults.Value).ToDictionary();
        return Leaves(config)
            .Where(leaf => !read.Contains(leaf.Key) && !Ignored.Contains(leaf.Key.Split('.')[0])
                && defaults.GetValueOrDefault(leaf.Key) != leaf.Value)
            .Select(leaf => $"{Section}.{leaf.Key} = {leaf.Value}: " + (defaults.TryGetValue(leaf.Key, out var usual)
                ? $"these sockets have nothing that it could change. Leave it at {usual}, or use Akka.Remote's own "
                    + $"transport: {TransportKey} = \"{DotNettyTransport}\"."
                : $"these sockets have no such setting.{NearestKey.Hint(leaf.Key, defaults.Keys)}"));
    }

    static IEnumerable<KeyValuePair<string, string>> Leaves(Config config) =>
        config.IsEmpty ? [] : Leaves(config.Root, "");

    static IEnumerable<KeyValuePair<string, string>> Leaves(HoconValue value, string path) =>
        value.IsObject()
            ? value.GetObject().Items.SelectMany(item => Leaves(item.Value, path + (path == "" ? "" : ".") + item.Key))
            : [new(path, AkkaHocon.TextOf(value))];

    static Config Reference()
    {
        using var stream = typeof(RemoteSettings).Assembly
            .GetManifestResourceStream("Akka.Remote.Configuration.Remote.conf")!;
        using var reader = new StreamReader(stream);
        return ConfigurationFactory.ParseString(reader.ReadToEnd()).GetConfig(Section);
    }
}
