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

    /// <summary>Whether only this machine reaches a port that is bound to the host.</summary>
    public static bool IsLoopback(string host, AddressFamily family) => IsLiteral(host)
        || (Uri.CheckHostName(host) == UriHostNameType.Dns && Resolved(host, family, Dns.GetHostAddresses) is not null);

    static bool IsLiteral(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));

    static string? WarningOf(Config config, Func<string, AddressFamily, IPAddress[]> lookUp)
    {
        var host = config.GetString($"{Tcp}.hostname", "");
        if (Uri.CheckHostName(host) != UriHostNameType.Dns || IsLiteral(host)) return null;
        var isV6 = SettingSpelling.IsOn(config, $"{Tcp}.dns-use-ipv6");
        if (Resolved(host, isV6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork, lookUp) is not { } address)
            return null;
        return $"{Tcp}.hostname = {SettingText.Of(host)} resolves to {address} here, a loopback address: the node "
            + "listens only there, and other machines cannot reach it. If they should, correct the name in "
            + $"/etc/hosts, or set {Tcp}.hostname (BindHost in appsettings.json) to \"{(isV6 ? "::" : "0.0.0.0")}\""
            + " or this machine's address, and keep the name in public-hostname (Host).";
    }

    // The name's first address, if all of them are on loopback.
    static IPAddress? Resolved(string host, AddressFamily family, Func<string, AddressFamily, IPAddress[]> lookUp)
    {
        try
        {
            var addresses = lookUp(host, family);
            return addresses.All(IPAddress.IsLoopback) ? addresses.FirstOrDefault() : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}

internal sealed class LoopbackNameProvider : ExtensionIdProvider<LoopbackName>
{
    public override LoopbackName CreateExtension(ExtendedActorSystem system) =>
        new(system.Settings.Config, Dns.GetHostAddresses);
}
