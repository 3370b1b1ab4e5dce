using System.Buffers.Binary;
using System.IO.Hashing;

namespace AkkaRaft.Storage;

/// <summary>Small files with a checksum, which are always read and replaced completely.</summary>
internal static class CheckedFile
{
    /// <summary>The prefix of a text file's checksum line. A file of format 4 has none.</summary>
    const string ChecksumLine = "# crc32 ";

    /// <summary>Reads a file's bytes without verifying them; null if it does not exist.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static byte[]? ReadAll(IDiskFolder folder, string name)
    {
        try
        {
            using var file = folder.Open(name);
            var bytes = new byte[file.Length];
            return bytes[..file.Read(bytes, 0)];
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Returns the content, preceded by its CRC-32 (little-endian).</summary>
    public static byte[] Seal(ReadOnlySpan<byte> content)
    {
        var bytes = new byte[sizeof(uint) + content.Length];
        content.CopyTo(bytes.AsSpan(sizeof(uint)));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32.HashToUInt32(content));
        return bytes;
    }

    /// <summary>Verifies and strips the checksum; <paramref name="path"/> is for the error message.</summary>
    /// <exception cref="InvalidDataException">It is corrupt.</exception>
    public static ReadOnlySpan<byte> Unseal(ReadOnlySpan<byte> bytes, string path) =>
        // Content is never empty. Four zero bytes would otherwise pass as the checksum of empty content.
        bytes.Length > sizeof(uint)
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes) == Crc32.HashToUInt32(bytes[sizeof(uint)..])
            ? bytes[sizeof(uint)..]
            : throw new InvalidDataException($"the {bytes.Length} bytes of {path} are not those that were written");

    /// <summary>Encodes the lines as UTF-8, followed by a line with their checksum.</summary>
    public static byte[] Seal(IEnumerable<string> lines)
    {
        var text = string.Concat(lines.Select(line => $"{line}\n"));
        return Encoding.UTF8.GetBytes(text + LineFor(text));
    }

    /// <summary>The lines without the checksum, and whether there was one.</summary>
    /// <exception cref="InvalidDataException">The checksum does not match.</exception>
    public static (string[] Lines, bool IsChecked) ReadLines(byte[] bytes)
    {
        var text = Encoding.UTF8.GetString(bytes);
        var end = text.IndexOf(ChecksumLine, StringComparison.Ordinal);
        if (end >= 0 && text[end..] != LineFor(text[..end]))
            throw new InvalidDataException("It is corrupt: its checksum does not match.");
        return ((end < 0 ? text : text[..end]).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries), end >= 0);
    }

    static string LineFor(string text) => $"{ChecksumLine}{Crc32.HashToUInt32(Encoding.UTF8.GetBytes(text)):x8}\n";
}
