using Akka.Configuration;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>Warns if certificates are configured but TLS is off, which the operator probably did not intend.</summary>
internal static class UnusedTlsWarning
{
    static readonly string[] Keys =
        [TlsSettings.CertificateKey, TlsSettings.PrivateKeyKey, TlsSettings.PasswordKey, TlsSettings.AuthorityKey];

    public static string? Warning(Config config) => Warning(config, Environment.GetEnvironmentVariable);

    /// <summary>The warning, or null. It names keys but no values, because one of them is a password.</summary>
    public static string? Warning(Config config, Func<string, string?> variable)
    {
        string[] given =
        [
            .. Keys.Select(TlsSettings.VariableOf).Where(name => !string.IsNullOrEmpty(variable(name))),
            .. Keys.Where(key => !string.IsNullOrEmpty(config.GetString(key, ""))),
        ];
        if (given.Length == 0 || OpenPortWarning.IsMutual(config)
            || SettingSpelling.IsOn(config, $"{SocketSettings.Section}.{SocketSettings.SslKey}")) return null;
        return $"{string.Join(", ", given)} {(given.Length == 1 ? "is" : "are")} set, but TLS is off: this process's "
            + $"port and connections are not encrypted, because {SocketSettings.Section}.applied-adapters does not "
            + "name raft-tls. Include hocon/tls.conf on all nodes and clients alike (docs/security.md), or remove "
            + "what is set.";
    }
}
