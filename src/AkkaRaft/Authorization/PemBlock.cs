using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaRaft.Authorization;

/// <summary>One block of a <see cref="PemFile"/>, and its place in the file's text.</summary>
internal sealed class PemBlock(string label, string body, int start, int end)
{
    public int Start => start;

    public int End => end;

    public bool IsCertificate => label is "CERTIFICATE" or "X509 CERTIFICATE" or "TRUSTED CERTIFICATE";

    public bool IsKey => label.EndsWith("PRIVATE KEY", StringComparison.Ordinal);

    /// <summary>Whether OpenSSL writes it beside a certificate, and it cannot be compared with that.</summary>
    public bool IsAttachment => body.Length > 0
        && label is "EC PARAMETERS" or "ENCRYPTED PRIVATE KEY" or "PUBLIC KEY" or "CERTIFICATE REQUEST";

    string Base64 => string.Concat(body.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Returns null if the block is damaged, or is not a certificate.</summary>
    /// <param name="hasTrustSettings">Whether OpenSSL has appended what the certificate is trusted for.</param>
    public X509Certificate2? ReadCertificate(out bool hasTrustSettings)
    {
        hasTrustSettings = false;
        if (!IsCertificate) return null;
        try
        {
            var values = new AsnReader(Convert.FromBase64String(Base64), AsnEncodingRules.BER);
            var certificate = X509CertificateLoader.LoadCertificate(values.ReadEncodedValue().Span);
            hasTrustSettings = values.HasData;
            return certificate;
        }
        catch (Exception damaged) when (damaged is FormatException or AsnContentException or CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Returns the certificate with this block as its private key. The password may be empty.</summary>
    /// <exception cref="CryptographicException">The key is unusable, or belongs to another certificate.</exception>
    public X509Certificate2 AsKeyOf(X509Certificate2 certificate, string password)
    {
        if (body.Contains("DEK-Info:", StringComparison.Ordinal))
            throw new CryptographicException("the key has OpenSSL's traditional encryption, which is not supported. "
                + "Convert it with openssl pkcs8 -topk8 -in FILE.");
        var key = $"-----BEGIN {label}-----\n{Base64}\n-----END {label}-----";
        try
        {
            return password.Length == 0
                ? X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key)
                : X509Certificate2.CreateFromEncryptedPem(certificate.ExportCertificatePem(), key, password);
        }
        catch (ArgumentException mismatch)
        {
            throw new CryptographicException(mismatch.Message, mismatch);
        }
    }
}
