using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaRaft.TestSupport;

/// <summary>Issues certificates as PEM files in a folder.</summary>
internal sealed class TestAuthority : IDisposable
{
    public const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuth = "1.3.6.1.5.5.7.3.2";

    const int SerialBytes = 8;

    readonly string _folder;
    readonly X509Certificate2 _certificate;

    public TestAuthority(string folder, string name, TestAuthority? issuer = null)
    {
        _folder = folder;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        var now = DateTimeOffset.UtcNow;
        _certificate = issuer is null
            ? request.CreateSelfSigned(now.AddDays(-1000), now.AddDays(1000))
            : request.Create(issuer._certificate, now.AddDays(-999), now.AddDays(999),
                RandomNumberGenerator.GetBytes(SerialBytes)).CopyWithPrivateKey(key);
        File = Path.Combine(folder, $"{name}.crt");
        System.IO.File.WriteAllText(File, Pem);
    }

    public string File { get; }

    public string Pem => _certificate.ExportCertificatePem();

    public string KeyPem => _certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem();

    /// <summary>Writes <c>name.crt</c> and <c>name.key</c>: by default those of a node, for a month.</summary>
    public TestCertificate Issue(string name, string host = "127.0.0.1", DateTimeOffset? end = null,
        string? password = null, string? onlyFor = null, string[]? roles = null, DateTimeOffset? start = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
        else Array.ForEach(host.Split(','), names.AddDnsName);
        foreach (var role in roles ?? ["node"]) names.AddUri(new Uri($"akkaraft:{role}"));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            onlyFor is null ? [new Oid(ServerAuth), new Oid(ClientAuth)] : [new Oid(onlyFor)], critical: false));
        using var issued = request.Create(_certificate, start ?? DateTimeOffset.UtcNow.AddDays(-100),
            end ?? DateTimeOffset.UtcNow.AddDays(30), RandomNumberGenerator.GetBytes(SerialBytes));

        var files = new TestCertificate(Path.Combine(_folder, $"{name}.crt"), Path.Combine(_folder, $"{name}.key"));
        System.IO.File.WriteAllText(files.Key, password is null
            ? key.ExportPkcs8PrivateKeyPem()
            : key.ExportEncryptedPkcs8PrivateKeyPem(password,
                new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000)));
        System.IO.File.WriteAllText(files.Certificate, issued.ExportCertificatePem());
        return files;
    }

    public void Dispose() => _certificate.Dispose();
}

internal sealed record TestCertificate(string Certificate, string Key);
