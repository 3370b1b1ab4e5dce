using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.Tls;

namespace AkkaRaft.Transport;

/// <summary>
/// The rule that no process listens beyond loopback without authenticating its peers, unless its secret is
/// <c>none</c>. Akka.Remote delivers any message to any actor, and a node trusts every message with its cluster id.
/// </summary>
internal static class OpenPorts
{
    const string ArteryKey = "akka.remote.artery.enabled";
    const string TransportsKey = "akka.remote.enabled-transports";

    /// <summary>Whether the transport has the adapter, which applies the rule before it listens.</summary>
    public static bool HasAdapter(Config config, string transport = SocketSettings.Section) =>
        config.GetStringList($"{transport}.applied-adapters", [])
        .Any(name => config.GetString($"akka.remote.adapters.{name}", "")
            .StartsWith(typeof(TlsAdapterProvider).FullName!, StringComparison.Ordinal));

    /// <summary>The error for a process without a secret or certificates; null if it listens on loopback.</summary>
    public static string? WhyRefused(Config config, string bindHost) =>
        LoopbackName.IsLoopback(bindHost, SocketSettings.FamilyOf(config)) ? null
        : $"It would listen at {(bindHost.Length == 0 ? "all addresses" : bindHost)} without a secret, so anyone who "
            + "reaches its port could read and change all data. Create one secret, and give that file to every node:"
            + $"{Environment.NewLine}      akkaraft secret new > raft.secret"
            + $"{Environment.NewLine}      export {SecretSetting.Variable}=raft.secret"
            + $"{Environment.NewLine}    Raft:Secret in appsettings.json does the same. While the cluster still has "
            + $"nodes of release 0.6, put the line {SecretList.None} before the secret. See docs/security.md.";

    /// <summary>Applies the rule to the transports that lack the adapter, and so listen already.</summary>
    /// <param name="config">The ActorSystem's configuration.</param>
    /// <param name="secret">Null if it is not set.</param>
    /// <param name="ownHost">The host of the system's address.</param>
    public static IEnumerable<string> Errors(Config config, SecretSetting? secret, string ownHost)
    {
        if (WithoutAdapter(config, ownHost).ToList() is not [_, ..] unprotected) return [];
        try
        {
            var wantsTls = TlsSettings.NamedCertificates(config).Count > 0
                || (secret is not null && SecretList.Open(secret, NoLogger.Instance).InUse.Entries.Count > 0);
            if (wantsTls) return unprotected.Select(port => port.WhyNoTls);
            return secret is not null ? [] : unprotected
                .Select(port => port.BindHost is null ? null : WhyRefused(config, port.BindHost)).OfType<string>();
        }
        catch (RaftSettingsException invalid)
        {
            return invalid.Errors;
        }
    }

    // The bind host is null if the port is known to be on loopback, or the transport has none.
    static IEnumerable<(string? BindHost, string WhyNoTls)> WithoutAdapter(Config config, string ownHost)
    {
        const string Open = "so any host that reaches its port could read and change the data.";
        if (config.GetBoolean(ArteryKey, false))
        {
            yield return (ownHost, $"{ArteryKey} = on: AkkaRaft's TLS and roles do not apply to Artery, {Open} Set it "
                + "to off.");
            yield break;
        }

        foreach (var transport in config.GetStringList(TransportsKey, []).Where(name => !HasAdapter(config, name)))
        {
            var bindHost = config.GetString($"{transport}.hostname", null);
            yield return transport == SocketSettings.Section
                ? (ClientAddress.Is(ownHost) ? null : bindHost ?? "", $"{transport}.applied-adapters does not name "
                    + $"raft-tls: the secret or the certificates are not used, {Open} Add Raft.RemotingConfig() to the "
                    + "configuration as a fallback, and raft-tls to your own list of adapters.")
                : (bindHost, $"{TransportsKey} has {transport}: AkkaRaft's TLS and roles do not apply to that "
                    + $"transport, {Open} Remove it.");
        }
    }
}
