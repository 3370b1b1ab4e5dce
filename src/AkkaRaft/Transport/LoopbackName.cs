using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>
/// Warns if the node listens at a name that resolves to loopback here, so that other machines cannot reach it. Debian
/// and Ubuntu map a machine's own name to 127.0.1.1. An extension, so that many groups share one lookup.
/// </summary>
internal sealed class LoopbackName(Config config, Func<string, AddressFamily, IPAddress[]> lookUp) : IExtension
{
    const string Tcp = SocketSettings.Section;

    /// <summary>The warning, if the bind host is a name, not localhost, that resolves only to loopback.</summary>
    public string? Warning { get; } = WarningOf(config, lookUp);

    public static LoopbackName Of(ActorSystem system) => system.WithExtension<LoopbackName, LoopbackNameProvider>();

    static string? WarningOf(Config config, Func<string, AddressFamily, IPAddress[]> lookUp)
    {
        var host = config.GetString($"{Tcp}.hostname", "");
        if (Uri.CheckHostName(host) != UriHostNameType.Dns || OpenPortWarning.IsLoopback(host)) return null;
        var isV6 = SettingSpelling.IsOn(config, $"{Tcp}.dns-use-ipv6");
        try
        {
            var addresses = lookUp(host, isV6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork);
            if (addresses.Length == 0 || !addresses.All(IPAddress.IsLoopback)) return null;
            return $"{Tcp}.hostname = {SettingText.Of(host)} resolves to {addresses[0]} here, a loopback address: the "
                + "node listens only there, and other machines cannot reach it. If they should, correct the name in "
                + $"/etc/hosts, or set {Tcp}.hostname (BindHost in appsettings.json) to \"{(isV6 ? "::" : "0.0.0.0")}\""
                + " or this machine's address, and keep the name in public-hostname (Host).";
        }
        catch (SocketException)
        {
            // The transport has already resolved the name and is listening, so there is nothing to report.
            return null;
        }
    }
}

internal sealed class LoopbackNameProvider : ExtensionIdProvider<LoopbackName>
{
    public override LoopbackName CreateExtension(ExtendedActorSystem system) =>
        new(system.Settings.Config, Dns.GetHostAddresses);
}
