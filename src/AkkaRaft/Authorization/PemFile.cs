using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace AkkaRaft.Authorization;

/// <summary>Reads certificates, keys, CA bundles and deny lists as OpenSSL, shells and editors write them.</summary>
/// <remarks>
/// .NET's own reader silently skips a block that is damaged or not surrounded by white space. So it loses certificates
/// when files are joined that lack a final line break, or that each begin with a byte order mark.
/// </remarks>
internal sealed partial class PemFile
{
    /// <summary>Far more than any bundle. It keeps a device or a backup from being read into memory.</summary>
    const int MaxBytes = 64 << 20;

    PemFile(string text) => Text = text;

    /// <summary>The file's text, with Unix line breaks and without byte order marks.</summary>
    public string Text { get; }

    /// <summary>All blocks, including those that are damaged or commented out.</summary>
    public IEnumerable<PemBlock> Blocks => Block().Matches(Text).Select(found => new PemBlock(
        found.Groups["label"].Value, found.Groups["body"].Value, found.Index, found.Index + found.Length));

    public bool HasDamagedCertificate =>
        Blocks.Any(block => block.IsCertificate && !IsCommentedOut(block) && block.ReadCertificate(out _) is null);

    /// <exception cref="IOException">The file cannot be read, or is far too large.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read it.</exception>
    public static PemFile Read(string path)
    {
        var bytes = BytesOf(path);
        // Windows PowerShell writes and appends UTF-16, so one file may have two encodings. Such a file is read as
        // UTF-8, which turns each letter of its UTF-16 parts into that letter and a NUL.
        var hasUtf8 = bytes.AsSpan().IndexOf("-----BEGIN"u8) >= 0;
        using var reader =
            new StreamReader(new MemoryStream(bytes), Encoding.UTF8, detectEncodingFromByteOrderMarks: !hasUtf8);
        return new(EncodingResidue().Replace(reader.ReadToEnd(), "").ReplaceLineEndings("\n"));
    }

    /// <inheritdoc cref="Read" />
    public static byte[] BytesOf(string path)
    {
        // The files are read every second. On Windows a stricter mode would make their renewal fail at random.
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var all = new MemoryStream();
        Span<byte> buffer = stackalloc byte[4096];
        while (all.Length <= MaxBytes && file.Read(buffer) is > 0 and var count) all.Write(buffer[..count]);
        return all.Length <= MaxBytes ? all.ToArray() : throw new IOException("It is too large for a PEM file.");
    }

    public int LineAt(int index) => Text.AsSpan(0, index).Count('\n') + 1;

    /// <summary>Returns at least one certificate. Each unusable one is skipped, and reported.</summary>
    /// <exception cref="CryptographicException">The file has no usable certificate.</exception>
    public X509Certificate2Collection Certificates(Action<string> onSkipped)
    {
        X509Certificate2Collection all = [];
        List<string> skipped = [];
        foreach (var block in Blocks.Where(block => block.IsCertificate && PrefixOf(block).Trim() is not "#"))
        {
            if (IsCommentedOut(block))
                skipped.Add($"the certificate at line {LineAt(block.Start)} follows other text in that line. Put a "
                    + "line break before it, or delete it.");
            else if (block.ReadCertificate(out var hasTrustSettings) is { } read && !hasTrustSettings) all.Add(read);
            // Such settings restrict what a CA is trusted for, so ignoring them would trust it for more.
            else skipped.Add($"the certificate at line {LineAt(block.Start)} " + (hasTrustSettings
                ? "has OpenSSL's trust settings, which are not supported. Remove them with openssl x509 -in FILE."
                : "is damaged or incomplete. Copy it again."));
        }

        if (all.Count == 0)
            throw new CryptographicException(skipped.FirstOrDefault() ?? "it has no certificate, which begins with a "
                + "line -----BEGIN CERTIFICATE-----. Convert a binary one with openssl x509 -inform der -in FILE.");
        skipped.ForEach(onSkipped);
        return all;
    }

    /// <summary>Returns the certificate with its private key from this file. The password may be empty.</summary>
    /// <exception cref="CryptographicException">The file has no usable key for the certificate.</exception>
    public X509Certificate2 WithKey(X509Certificate2 certificate, string password)
    {
        CryptographicException? first = null;
        foreach (var key in Blocks.Where(block => block.IsKey && !IsCommentedOut(block)))
        {
            try
            {
                return key.AsKeyOf(certificate, password);
            }
            catch (CryptographicException unusable)
            {
                first ??= unusable;
            }
        }

        throw first ?? new CryptographicException(
            "it has no private key, which begins with a line such as -----BEGIN PRIVATE KEY-----.");
    }

    // OpenSSL ignores a block whose first line has a prefix, so an operator may have removed a CA in that way.
    bool IsCommentedOut(PemBlock block)
    {
        var prefix = PrefixOf(block);
        return prefix.TrimStart() is ['#', ..]
            || (prefix is [.., var last] && !char.IsWhiteSpace(last) && !prefix.EndsWith("-----"));
    }

    ReadOnlySpan<char> PrefixOf(PemBlock block) => Text.AsSpan((Text.LastIndexOf('\n', block.Start) + 1)..block.Start);

    // A block that was cut off matches with an empty body, and does not swallow the next block.
    [GeneratedRegex(@"-----BEGIN (?<label>[A-Z0-9 ]+)-----((?<body>(?>[^-]+|-(?!----))*)-----END \k<label>-----)?")]
    private static partial Regex Block();

    // Longer runs of NULs stay. A crash leaves them, and such a deny list must not pass for an empty one.
    [GeneratedRegex(@"\uFEFF|\uFFFD\uFFFD(?=.?\x00)|(?<!\x00)\x00(?!\x00)", RegexOptions.Singleline)]
    private static partial Regex EncodingResidue();
}
