using System.Net;
using Akka.Configuration;
using AkkaRaft.Settings;
using AkkaRaft.Tls;

namespace AkkaRaft.Transport;

/// <summary>
/// Warns of a port that other machines can reach without mutual TLS. Akka.Remote delivers any message to any actor, and
/// a node trusts every message that carries its cluster id.
/// </summary>
internal static class OpenPortWarning
{
    const string Tcp = SocketSettings.Section;
    const string HostKey = Tcp + ".hostname";
    const string SslKey = Tcp + ".enable-ssl";
    const string Means = "any host that reaches it can send this process any Akka message: votes, log entries, "
        + "commands, and payloads for its serializers.";
    const string Remedy = "Include hocon/tls.conf on all nodes and clients alike";

    /// <param name="config">The ActorSystem's configuration.</param>
    /// <param name="isLoopbackName">Whether the host is a name that resolves to loopback addresses only.</param>
    public static string? Warning(Config config, bool isLoopbackName = false)
    {
        // Transports other than DotNetty have different keys.
        if (!config.HasPath(HostKey) || IsMutual(config)) return null;
        var host = config.GetString(HostKey, "");
        var isLocal = isLoopbackName || IsLoopback(host);
        return SettingSpelling.IsOn(config, SslKey) ? WarningOfSsl(config, isLocal)
            : isLocal ? null
            : $"{HostKey} = {SettingText.Of(host)}: other machines can reach this node's port, without TLS; {Means} "
            + $"{Remedy}, listen at 127.0.0.1, or let only the nodes and their clients reach the port.";
    }

    public static bool IsMutual(Config config, string transport = Tcp) =>
        config.GetStringList($"{transport}.applied-adapters", [])
        .Any(name => config.GetString($"akka.remote.adapters.{name}", "")
            .StartsWith(typeof(TlsAdapterProvider).FullName!, StringComparison.Ordinal));

    // Akka.Remote ends the system when an outgoing connection breaks in the handshake (TlsHandshakeFailureReason), as
    // when a peer is killed just then.
    static string WarningOfSsl(Config config, bool isLocal)
    {
        var host = config.GetString(HostKey, "");
        string[] open =
        [
            .. Lacks("suppress-validation", wanted: false, unlessSet: false, "any certificate is accepted"),
            .. Lacks("require-mutual-authentication", wanted: true, unlessSet: true, "the other side needs none"),
            .. Lacks("validate-certificate-hostname", wanted: true, unlessSet: false,
                "a certificate of one host is accepted for every other"),
        ];
        var lacks = open.Length == 0 || isLocal
            ? ""
            : $" And {HostKey} = {SettingText.Of(host)} can be reached by other machines, while "
            + $"{string.Join(", ", open)}: {Means}";
        return $"{SslKey} = on: Akka.Remote ends the whole ActorSystem, and this node with it, when a connection that "
            + "it opens fails in the handshake: one peer with an expired certificate, or killed at that moment, "
            + $"stops the others.{lacks} {Remedy} instead.";

        IEnumerable<string> Lacks(string key, bool wanted, bool unlessSet, string means)
        {
            var value = config.GetBoolean($"{Tcp}.ssl.{key}", unlessSet);
            if (value != wanted) yield return $"{Tcp}.ssl.{key} = {(value ? "on" : "off")} ({means})";
        }
    }

    public static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
}
