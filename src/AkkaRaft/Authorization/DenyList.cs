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
        var (keys, problem) = (ImmutableHashSet.CreateBuilder<string>(), (string?)null);
        foreach (Match entry in Entries().Matches(text))
        {
            if (entry.Value[0] == '#') continue;
            if (KeyIn(entry) is { } key) keys.Add(key);
            else problem ??= $"Line {text.AsSpan(0, entry.Index).Count('\n') + 1} is neither a PEM certificate nor "
                + "key-sha256:HEX, as akkaraft certs explain prints it.";
        }

        return new DenyList(keys.ToImmutable(), problem);
    }

    static string? KeyIn(Match entry)
    {
        if (entry.Groups["key"].Success) return $"key-sha256:{entry.Groups["key"].Value.ToLowerInvariant()}";
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(entry.Value);
            return KeyOf(certificate);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"#[^\r\n]*|-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----"
        + @"|key-sha256:(?<key>[0-9a-fA-F]{64})(?![0-9a-fA-F])|[^\s#]+")]
    private static partial Regex Entries();
}
