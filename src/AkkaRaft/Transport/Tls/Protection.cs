using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Tls;

namespace AkkaRaft.Transport;

/// <summary>What protects a process's port, as its settings say.</summary>
/// <param name="Settings">The settings of TLS.</param>
/// <param name="Credentials">Null if there is neither a secret nor a certificate. The port is then on loopback.</param>
/// <param name="Denied">The deny list.</param>
internal sealed record Protection(TlsSettings Settings, ICredentials? Credentials, DenyListFile Denied)
{
    /// <inheritdoc cref="ICredentials.Current" />
    public Keyring Keyring => Credentials?.Current ?? Keyring.Plain;

    /// <summary>Reads the settings and their files. It opens no port.</summary>
    /// <param name="system">The ActorSystem's configuration.</param>
    /// <param name="transport">The block of the transport, with its addresses.</param>
    /// <param name="secret">Null if it is not set.</param>
    /// <param name="log">Is told of changed files.</param>
    /// <param name="time">The clock for certificates.</param>
    /// <exception cref="RaftSettingsException">The process must not listen with these settings.</exception>
    public static Protection Open(
        Config system, Config transport, SecretSetting? secret, ILoggingAdapter log, TimeProvider time)
    {
        if (secret is not null && TlsSettings.NamedCertificates(system) is [_, ..] named)
            throw Refused($"{secret} is set, and so are certificates: {string.Join(", ", named)}. Remove one or the "
                + "other. Release 0.6 ignored certificates without hocon/tls.conf; remove those.");

        var settings = TlsSettings.Create(system);
        var bindHost = transport.GetString("hostname", "");
        ICredentials? credentials = null;
        if (secret is not null)
        {
            credentials = SecretList.Open(secret, log);
            // Every token has a role, so there is nothing to audit or to assign.
            settings = settings with { Roles = TlsRoleMode.Enforce, SubjectRoles = [] };
        }
        else if (settings.HasCertificates)
        {
            var host = transport.GetString("public-hostname", "") is { Length: > 0 } known ? known : bindHost;
            credentials = CertificateFiles.Open(settings, host, log, time);
        }
        else if (OpenPorts.WhyRefused(system, bindHost) is { } open)
        {
            throw Refused(open);
        }

        return new Protection(settings, credentials,
            DenyListFile.Open(settings.DenyList, credentials?.InUse ?? Keyring.Plain, log));
    }

    static RaftSettingsException Refused(string error) => new(TlsSettings.Refusal, [error]);
}
