using System.Buffers.Text;
using System.Security.Cryptography;

namespace AkkaRaft.Transport;

/// <summary>The text of a secret or a token: a prefix, then its bytes and their checksum in Base64url.</summary>
/// <remarks>
/// The checksum finds a bad copy, and keeps chosen passwords out. A node shows its certificate to anyone who connects,
/// so a password could be guessed offline.
/// </remarks>
internal static class SecretText
{
    public const string SecretPrefix = "akkaraft-secret-";
    public const string TokenPrefix = "akkaraft-token-";

    const int ChecksumBytes = 4;

    public static string Write(string prefix, ReadOnlySpan<byte> bytes) =>
        prefix + Base64Url.EncodeToString([.. bytes, .. ChecksumOf(bytes)]);

    /// <summary>The bytes of a text that begins with the prefix.</summary>
    /// <exception cref="FormatException">The text is damaged. The message does not repeat it.</exception>
    public static byte[] Read(string prefix, string text)
    {
        var encoded = text.AsSpan(prefix.Length);
        if (Base64Url.IsValid(encoded, out var length) && length > ChecksumBytes)
        {
            var all = Base64Url.DecodeFromChars(encoded);
            var bytes = all[..^ChecksumBytes];
            if (all.AsSpan().EndsWith(ChecksumOf(bytes))) return bytes;
        }

        throw new FormatException("is damaged or incomplete. Copy it again, on a line of its own.");
    }

    static byte[] ChecksumOf(ReadOnlySpan<byte> bytes) => SHA256.HashData(bytes)[..ChecksumBytes];
}
