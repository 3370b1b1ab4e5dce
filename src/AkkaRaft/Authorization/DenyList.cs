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

    /// <summary>The last line with text that was taken to describe a certificate; null if there is none.</summary>
    public int? IgnoredLine { get; init; }

    public static string KeyOf(X509Certificate2 certificate) =>
        $"key-sha256:{Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()))}";

    string? Text { get; init; }

    /// <summary>Reads the file. It returns <paramref name="previous"/> if that was read from the same text.</summary>
    public static DenyList Read(string path, DenyList? previous = null)
    {
        try
        {
            var file = PemFile.Read(path);
            return previous is not null && previous.Text == file.Text ? previous : Parse(file);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return Empty with { Problem = unreadable.Message };
        }
    }

    static DenyList Parse(PemFile file)
    {
        var blocks = file.Blocks.Select(block => (Block: block, Certificate: block.ReadCertificate(out _))).ToList();
        var certificates = blocks.Select(one => one.Certificate).OfType<X509Certificate2>().ToList();
        var keys = certificates.Select(KeyOf).ToHashSet();
        var position = 0;
        int? mistake = null, ignored = null;
        foreach (var (block, certificate) in blocks)
        {
            // A file with a certificate may have its key too. Any other block stays in the text, where it is a mistake
            // unless it is commented out.
            if (certificate is null && !(block.IsAttachment && certificates.Count > 0)
                && !(block.IsKey && certificates.Any(one => IsKeyOf(one, block)))) continue;
            ReadEntries(block.Start, mayDescribe: true);
            if (block.IsAttachment) ignored = block.Start;
            position = block.End;
        }

        ReadEntries(file.Text.Length, mayDescribe: false);
        var list = new DenyList([.. keys], mistake is not { } at ? null : $"Line {file.LineAt(at)} is neither a PEM "
            + "certificate nor key-sha256:HEX, as akkaraft certs explain prints it.")
        {
            HasAuthority = certificates.Any(PeerIdentity.IsAuthority), Text = file.Text,
            IgnoredLine = ignored is { } last ? file.LineAt(last) : null,
        };
        certificates.ForEach(certificate => certificate.Dispose());
        return list;

        // Any text may describe the block that follows it. But what looks like a mistyped entry is reported even there,
        // because its author believes that a certificate is denied.
        void ReadEntries(int end, bool mayDescribe)
        {
            foreach (var entry in Entries().Matches(file.Text[position..end]).Where(entry => entry.Value[0] != '#'))
            {
                if (entry.Groups["key"].Success) keys.Add($"key-sha256:{entry.Groups["key"].Value.ToLowerInvariant()}");
                else if (!mayDescribe || MistypedEntry().IsMatch(file.Text, position + entry.Index))
                    mistake ??= position + entry.Index;
                else ignored = position + entry.Index;
            }
        }
    }

    static bool IsKeyOf(X509Certificate2 certificate, PemBlock key)
    {
        try
        {
            key.AsKeyOf(certificate, password: "").Dispose();
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"#.*|(key[^\S\n]+)?key-sha256:(?<key>[0-9a-f]{64})(?![0-9a-f])|[^\s#]+", RegexOptions.IgnoreCase)]
    private static partial Regex Entries();

    // A broken key, the remains of a block or of a crash, or a line that begins with a hash or a fingerprint.
    [GeneratedRegex(@"\G(\S*(key-?sha-?[\d:]|--BEGIN|--END|\x00)|^(sha-?256:)?[0-9a-f:]{40})",
        RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex MistypedEntry();
}
