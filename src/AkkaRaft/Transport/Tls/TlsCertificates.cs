using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;
using AkkaRaft.Tls;

namespace AkkaRaft.Transport;

/// <summary>This system's certificate, and the trusted authority.</summary>
internal sealed class TlsCertificates(
    X509Certificate2 own, X509Certificate2Collection intermediates, X509Certificate2Collection authorities,
    PeerIdentity identity)
{
    /// <summary>This system's certificate, with its private key.</summary>
    public X509Certificate2 Own => own;

    public PeerIdentity Identity => identity;

    /// <summary>The common name of the certificate's issuer. For a secret, it is the secret's name.</summary>
    public string AuthorityName { get; } = IssuerOf(own);

    public SslStreamCertificateContext Context { get; } =
        SslStreamCertificateContext.Create(own, intermediates, offline: true);

    /// <summary>The public keys of the trusted CAs.</summary>
    public ImmutableHashSet<string> AuthorityKeys { get; } = [.. authorities.Select(DenyList.KeyOf)];

    /// <summary>When the certificate and its CA expire. It is empty if no trusted CA has issued it.</summary>
    public IReadOnlyList<CertificateExpiry> Expiries { get; } = ExpiriesOf(own, intermediates, authorities);

    /// <summary>A warning for each certificate in the files that could not be read.</summary>
    public IReadOnlyList<string> Skipped { get; private init; } = [];

    public static string IssuerOf(X509Certificate2 certificate) =>
        certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: true);

    /// <exception cref="RaftSettingsException">A file is unusable; names file and key.</exception>
    public static TlsCertificates Load(TlsSettings settings) => Load(settings, []);

    /// <summary>Loads the files again, while this certificate is in use.</summary>
    /// <exception cref="RaftSettingsException">A file is unusable; names file and key.</exception>
    public TlsCertificates Reload(TlsSettings settings) => Load(settings, authorities);

    static TlsCertificates Load(TlsSettings settings, X509Certificate2Collection trusted)
    {
        List<string> skipped = [];
        var authorities = AllIn(TlsSettings.AuthorityKey, settings.Authority, skipped, trusted);
        var chain = AllIn(TlsSettings.CertificateKey, settings.Certificate, skipped, []);
        var own = Read(TlsSettings.PrivateKeyKey, settings.PrivateKey, () => WithKey(chain[0], settings));
        chain.RemoveAt(0);
        return new(own, chain, authorities, PeerIdentity.Of(own, settings.SubjectRoles)) { Skipped = skipped };
    }

    /// <summary>This certificate with the CAs now in the file; null if that is unusable, or lacks its CA.</summary>
    public TlsCertificates? WithNewAuthorities(TlsSettings settings)
    {
        try
        {
            List<string> skipped = [];
            var trusted = AllIn(TlsSettings.AuthorityKey, settings.Authority, skipped, authorities);
            var changed = new TlsCertificates(own, intermediates, trusted, identity) { Skipped = skipped };
            return changed.Expiries.Count > 0 ? changed : null;
        }
        catch (RaftSettingsException)
        {
            return null;
        }
    }

    /// <summary>The keys of the trusted CAs that a peer's chain relies on.</summary>
    public ImmutableHashSet<string> AuthorityKeysIn(X509Chain chain) =>
        AuthorityKeys.Intersect(chain.ChainElements.Select(link => DenyList.KeyOf(link.Certificate)));

    /// <summary>Trusts only the configured authority, not the machine's.</summary>
    public X509ChainPolicy Policy(DateTimeOffset now) => Policy(authorities, now);

    /// <inheritdoc cref="Policy(DateTimeOffset)" />
    public static X509ChainPolicy Policy(X509Certificate2Collection authorities, DateTimeOffset now)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            // A private CA seldom publishes revocations. The deny list takes their place.
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationTime = now.UtcDateTime,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    /// <summary>Why peers would refuse this system.</summary>
    public IEnumerable<string> Problems(TlsSettings settings, string host, DateTimeOffset now)
    {
        var where = $"{TlsSettings.CertificateKey} = {SettingText.Of(settings.Certificate)}: ";
        using var chain = new X509Chain { ChainPolicy = Policy(now) };
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        if (!chain.Build(Own))
            yield return where + (CertificateProblem.OfMissingRoot(Own, chain, settings.Authority)
                ?? CertificateProblem.OfChain(Own, chain, now, settings.Authority)
                + " Every peer would refuse it. Make a new one, as docs/security.md says.");

        if (settings.Roles == TlsRoleMode.Enforce && identity.WhyNoRole is { } noRole)
            yield return $"{where}{noRole} Until all certificates have roles, set {TlsSettings.RolesKey} = audit.";

        if (host.Length == 0
            || CertificateProblem.AsAddress(host) is { } any
            && (any.Equals(IPAddress.Any) || any.Equals(IPAddress.IPv6Any)))
        {
            yield return $"akka.remote.dot-netty.tcp.public-hostname is not set, and hostname = {SettingText.Of(host)} "
                + "is not an address at which other systems find this one. Set it to the host that the others use, and "
                + "that its certificate names.";
        }
        else if (settings.CheckClientHost && !identity.IsRestricted && !ClientAddress.Is(host)
            && !CertificateProblem.Names(Own, host))
        {
            yield return where
                + $"{CertificateProblem.OfName(Own, host)} That is this system's own address. Make one whose "
                + $"subjectAltName has {CertificateProblem.AltNameOf(host)}, as docs/security.md says: akkaraft certs "
                + $"issue --host {host}.";
        }
    }

    /// <summary>The error if the certificate or its chain does not allow one of these usages; else null.</summary>
    public string? MissingUsage(TlsSettings settings, DateTimeOffset now, params Oid[] usages)
    {
        foreach (var usage in usages)
        {
            using var chain = new X509Chain { ChainPolicy = Policy(now) };
            chain.ChainPolicy.ExtraStore.AddRange(intermediates);
            chain.ChainPolicy.ApplicationPolicy.Add(usage);
            if (!chain.Build(Own) && chain.ChainStatus.Any(s => s.Status == X509ChainStatusFlags.NotValidForUsage))
                return $"{TlsSettings.CertificateKey} = {SettingText.Of(settings.Certificate)}: the certificate "
                    + $"{SettingText.Of(Own.Subject)} is not valid for {usage.FriendlyName}. {CertificateUsage.Advice}";
        }

        return null;
    }

    static IReadOnlyList<CertificateExpiry> ExpiriesOf(
        X509Certificate2 own, X509Certificate2Collection intermediates, X509Certificate2Collection authorities)
    {
        using var chain = new X509Chain { ChainPolicy = Policy(authorities, own.NotBefore.ToUniversalTime()) };
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        return chain.Build(own)
            ? CertificateExpiry.Of([.. chain.ChainElements.Select(link => link.Certificate)], authorities)
            : [];
    }

    // A damaged block may be any of the previous certificates, as when a full disk has cut the file short. If its CA
    // counted as removed, this node would close its connections to healthy peers.
    static X509Certificate2Collection AllIn(string key, string path, List<string> skipped,
        X509Certificate2Collection previous) => Read(key, path, () =>
    {
        var file = PemFile.Read(path);
        var keepsPrevious = previous.Count > 0 && file.HasDamagedCertificate;
        var all = file.Certificates(why => skipped.Add($"{key} = {SettingText.Of(path)}: {why} Until then, "
            + (keepsPrevious ? "this process also trusts its previous CAs, even those that you have removed."
                : "only the other certificates are used.")));
        if (keepsPrevious) all.AddRange(previous.Except(all).ToArray());
        return all;
    });

    static X509Certificate2 WithKey(X509Certificate2 certificate, TlsSettings settings)
    {
        using var pem = PemFile.Read(settings.PrivateKey).WithKey(certificate, settings.PrivateKeyPassword);
        // Windows cannot use a key directly from a PEM file.
        return X509CertificateLoader.LoadPkcs12(pem.Export(X509ContentType.Pkcs12), password: null);
    }

    static T Read<T>(string key, string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception problem) when (problem is CryptographicException or ArgumentException or IOException
            or UnauthorizedAccessException)
        {
            throw new RaftSettingsException(TlsSettings.Refusal,
                [$"{key} = {SettingText.Of(path)} cannot be used: {problem.Message.TrimEnd('.')}. It must be a PEM "
                    + "file that this user may read; a key must be that of the certificate, and "
                    + $"{TlsSettings.PasswordKey} what it is encrypted with."]);
        }
    }
}
