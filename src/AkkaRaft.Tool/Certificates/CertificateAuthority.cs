using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;
using AkkaRaft.Transport;

namespace AkkaRaft.Tool;

/// <summary>A certificate and its private key, as PEM.</summary>
internal sealed record IssuedCertificate(string Certificate, string Key);

/// <summary>A certificate authority (CA) in a folder: <c>ca.crt</c> and <c>ca.key</c>.</summary>
internal sealed class CertificateAuthority : IDisposable
{
    public const string Name = "ca";

    /// <summary>A new certificate is valid at once on a machine whose clock is this far behind.</summary>
    static readonly TimeSpan ClockSkew = TimeSpan.FromHours(1);

    readonly X509Certificate2 _own;

    CertificateAuthority(X509Certificate2 own, string trusted) => (_own, Trusted) = (own, trusted);

    /// <summary>The certificates of <c>ca.crt</c>, as PEM. There are several during a rotation.</summary>
    public string Trusted { get; }

    public DateTime Expiry => _own.NotAfter;

    public static IssuedCertificate Create(string name, DateTimeOffset now, TimeSpan lifetime)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var created = CertificateIssuer.Root(name, key, now - ClockSkew, now + lifetime);
        return Pem(created, key);
    }

    /// <exception cref="FormatException">The folder has no usable CA.</exception>
    public static CertificateAuthority Open(string folder, DateTimeOffset now)
    {
        var (path, keyPath) = CertificateFolder.PathsOf(folder, Name);
        if (!File.Exists(path) || !File.Exists(keyPath))
            throw new FormatException($"There is no CA in {folder}: it needs ca.crt and ca.key. Name the CA's folder "
                + "with --ca. If there is none yet, create one with akkaraft certs ca.");
        var (all, key) = (CertificateFolder.Read(path), CertificateFolder.ReadPem(keyPath));
        // Not the file's text, which may include the key.
        var trusted = all.ExportCertificatePems() + "\n";
        var own = all.Select(one => WithKey(one, key)).OfType<X509Certificate2>().FirstOrDefault()
            ?? throw new FormatException(
                $"{keyPath} is not the key of a certificate in {path}. It must be an unencrypted PEM key.");
        if (!PeerIdentity.IsAuthority(own))
            throw new FormatException($"{path} is not a CA's certificate. Create one with akkaraft certs ca.");
        return now < own.NotAfter && now >= own.NotBefore ? new CertificateAuthority(own, trusted)
            : throw new FormatException($"The CA {path} is valid only from {own.NotBefore.ToUniversalTime():u} to "
                + $"{own.NotAfter.ToUniversalTime():u}. Check the clock, or create a new CA (docs/security.md).");
    }

    /// <summary>Whether this CA has signed the certificate, which may have expired.</summary>
    public bool HasIssued(X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = TlsCertificates.Policy([_own], certificate.NotAfter) };
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(Trusted);
        return chain.Build(certificate) && chain.ChainElements is [_, var issuer, ..]
            && issuer.Certificate.Equals(_own);
    }

    /// <summary>Issues a certificate with a new key. It expires with the CA at the latest.</summary>
    public IssuedCertificate Issue(CertificateHolder holder, DateTimeOffset now, TimeSpan lifetime)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var end = now + lifetime < _own.NotAfter ? now + lifetime : _own.NotAfter;
        using var issued = CertificateIssuer.Issue(_own, holder, key, now - ClockSkew, end);
        var pem = Pem(issued, key);
        // Peers trust only the root, and need the way to it.
        return _own.Subject == _own.Issuer ? pem
            : pem with { Certificate = $"{pem.Certificate}{_own.ExportCertificatePem()}\n" };
    }

    public void Dispose() => _own.Dispose();

    static X509Certificate2? WithKey(X509Certificate2 certificate, PemFile key)
    {
        try
        {
            return key.WithKey(certificate, password: "");
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    // With final line breaks, so that the files can be concatenated.
    static IssuedCertificate Pem(X509Certificate2 certificate, ECDsa key) =>
        new(certificate.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n");
}
