using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;

namespace AkkaRaft.Transport;

/// <summary>What a certificate says of its holder.</summary>
internal sealed record CertificateHolder(
    X500DistinguishedName Subject, CertificateRole Role, IReadOnlyList<string> Hosts);

/// <summary>Signs the certificates of authorities and of their holders, whether for files or for a secret.</summary>
internal static class CertificateIssuer
{
    public static X500DistinguishedName SubjectOf(string name)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        return subject.Build();
    }

    /// <summary>A self-signed certificate authority (CA), with its private key.</summary>
    public static X509Certificate2 Root(string name, ECDsa key, DateTimeOffset start, DateTimeOffset end) =>
        Request(SubjectOf(name), key, isAuthority: true).CreateSelfSigned(start, end);

    /// <summary>A certificate for the key. It does not contain the private key.</summary>
    public static X509Certificate2 Issue(X509Certificate2 authority, CertificateHolder holder, ECDsa key,
        DateTimeOffset start, DateTimeOffset end)
    {
        var request = Request(holder.Subject, key, isAuthority: false);
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri($"{CertificateRole.UriPrefix}{holder.Role}"));
        foreach (var host in holder.Hosts)
        {
            if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        }

        request.CertificateExtensions.Add(names.Build());
        // Also for clients: a node reconnects to one for which it has a reply.
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([CertificateUsage.Server, CertificateUsage.Client], critical: false));
        // It tells two CAs of one name apart.
        if (authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is { } issuer)
            request.CertificateExtensions.Add(
                X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(issuer));

        using var ecdsa = authority.GetECDsaPrivateKey();
        using var rsa = authority.GetRSAPrivateKey();
        var signer = ecdsa is not null ? X509SignatureGenerator.CreateForECDsa(ecdsa)
            : X509SignatureGenerator.CreateForRSA(rsa!, RSASignaturePadding.Pkcs1);
        return request.Create(authority.SubjectName, signer, start, end, RandomNumberGenerator.GetBytes(16));
    }

    static CertificateRequest Request(X500DistinguishedName subject, ECDsa key, bool isAuthority)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(isAuthority, isAuthority, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(isAuthority
            ? X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign
            : X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }
}
