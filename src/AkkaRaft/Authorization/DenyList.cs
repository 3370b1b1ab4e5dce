using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace AkkaRaft.Authorization;

/// <summary>The contents of a deny list: PEM certificates, lines <c>key-sha256:HEX</c>, and comments.</summary>
/// <remarks>
/// A certificate is denied by its public key, not by its fingerprint. Anyone can turn an ECDSA signature into a second
/// valid one, which changes the fingerprint; and other certificates may exist for the same stolen key.
/// </remarks>
/// <param name="Keys">The denied keys, as <see cref="KeyOf"/> writes them.</param>
/// <param name="Problem">Why the first unreadable entry is unreadable; null if there is none.</param>
internal sealed partial record DenyList(ImmutableHashSet<string> Keys, string? Problem = null)
{
    public static readonly DenyList Empty = new([]);

    /// <summary>Whether a CA is listed, which its author may expect to deny more than one key.</summary>
    public bool HasAuthority { get; init; }

    public static string KeyOf(X509Certificate2 certificate) =>
        $"key-sha256:{Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()))}";

    public static DenyList Read(string path)
    {
        try
        {
            return Parse(File.ReadAllText(path));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return Empty with { Problem = unreadable.Message };
        }
    }

    static DenyList Parse(string text)
    {
        var list = Empty;
        foreach (var entry in Entries().Matches(text).Where(entry => entry.Value[0] != '#'))
        {
            using var certificate = entry.Value[0] == '-' ? CertificateIn(entry.Value) : null;
            var key = entry.Groups["key"].Success ? $"key-sha256:{entry.Groups["key"].Value.ToLowerInvariant()}"
                : certificate is null ? null : KeyOf(certificate);
            if (certificate is not null && PeerIdentity.IsAuthority(certificate))
                list = list with { HasAuthority = true };
            if (key is not null) list = list with { Keys = list.Keys.Add(key) };
            else if (list.Problem is null)
                list = list with
                {
                    Problem = $"Line {text.AsSpan(0, entry.Index).Count('\n') + 1} is neither a PEM certificate nor "
                        + "key-sha256:HEX, as akkaraft certs explain prints it.",
                };
        }

        return list;
    }

    static X509Certificate2? CertificateIn(string pem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(pem);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"#[^\r\n]*|-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----"
        + @"|(key +)?key-sha256:(?<key>[0-9a-fA-F]{64})(?![0-9a-fA-F])|[^\s#]+")]
    private static partial Regex Entries();
}
