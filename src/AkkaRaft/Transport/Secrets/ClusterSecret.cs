using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;

namespace AkkaRaft.Transport;

/// <summary>
/// The certificate authority (CA) that follows from a secret. Each process signs its own copy of the root. The copies
/// have the same name and key, so each accepts what another has issued.
/// </summary>
/// <remarks>The derivation, and the root's name, must be the same in all releases.</remarks>
internal sealed class ClusterSecret : IDisposable
{
    const int SecretBytes = 32;
    const int NameBytes = 4;

    // No certificate of a secret expires, and none depends on a clock.
    static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    static readonly DateTimeOffset End = new(9999, 1, 1, 0, 0, 0, TimeSpan.Zero);

    readonly X509Certificate2 _root;

    /// <exception cref="FormatException">The text is damaged.</exception>
    public ClusterSecret(string text)
    {
        var scalar = HKDF.DeriveKey(HashAlgorithmName.SHA256, SecretText.Read(SecretText.SecretPrefix, text),
            SecretBytes, info: "AkkaRaft root P-256"u8.ToArray());
        // A private key must be below the curve's order, which is above 2^255.
        scalar[0] &= 0x7F;
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
        var digest = SHA256.HashData(key.ExportSubjectPublicKeyInfo());
        Name = $"secret-{Convert.ToHexStringLower(digest, 0, NameBytes)}";
        _root = CertificateIssuer.Root(Name, key, Start, End);
    }

    /// <summary>Tells secrets apart in handshakes and messages. It is a digest of the root's public key.</summary>
    public string Name { get; }

    /// <summary>The text of a new secret.</summary>
    public static string New() =>
        SecretText.Write(SecretText.SecretPrefix, RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>What a process presents and trusts with this secret or token.</summary>
    /// <exception cref="FormatException">The text is neither, or is damaged.</exception>
    public static TlsCertificates CertificatesOf(string text)
    {
        if (text.StartsWith(SecretText.TokenPrefix, StringComparison.Ordinal)) return OfToken(text);
        if (!text.StartsWith(SecretText.SecretPrefix, StringComparison.Ordinal))
            throw new FormatException($"is not a secret, a token or {SecretList.None}. Create a secret with akkaraft "
                + "secret new; a password of your own is not accepted.");
        using var secret = new ClusterSecret(text);
        return OfToken(secret.Issue("node", CertificateRole.Node));
    }

    /// <summary>The text of a token: a new key, its certificate and the root, as PKCS #12.</summary>
    public string Issue(string holder, CertificateRole role)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issued = CertificateIssuer.Issue(
            _root, new CertificateHolder(CertificateIssuer.SubjectOf(holder), role, Hosts: []), key, Start, End);
        using var own = issued.CopyWithPrivateKey(key);
        // A copy without the private key, with which the holder could issue any role.
        using var root = X509CertificateLoader.LoadCertificate(_root.RawData);
        X509Certificate2Collection both = [own, root];
        return SecretText.Write(SecretText.TokenPrefix, both.Export(X509ContentType.Pkcs12));
    }

    public void Dispose() => _root.Dispose();

    static TlsCertificates OfToken(string text)
    {
        var both = X509CertificateLoader.LoadPkcs12Collection(
            SecretText.Read(SecretText.TokenPrefix, text), password: null);
        var own = both.Single(certificate => certificate.HasPrivateKey);
        both.Remove(own);
        return new TlsCertificates(own, intermediates: [], both, PeerIdentity.Of(own, subjects: []));
    }
}
