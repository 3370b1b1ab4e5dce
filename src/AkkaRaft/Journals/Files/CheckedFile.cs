using System.Buffers.Binary;
using System.IO.Hashing;
using Google.Protobuf;

namespace AkkaRaft.Journals;

/// <summary>Small files that are read and replaced as a whole, with a checksum.</summary>
internal static class CheckedFile
{
    /// <summary>Begins the last line of a text. Release 0.2 ignores that line, and writes none.</summary>
    const string ChecksumLine = "# crc32 ";

    /// <summary>Null if there is no such file.</summary>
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

    /// <summary>The CRC-32 of the message, little-endian, and the message.</summary>
    public static byte[] Seal(IMessage message)
    {
        var bytes = new byte[sizeof(uint) + message.CalculateSize()];
        message.WriteTo(bytes.AsSpan(sizeof(uint)));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32.HashToUInt32(bytes.AsSpan(sizeof(uint))));
        return bytes;
    }

    /// <summary>The message that <see cref="Seal(IMessage)"/> was given; null if there is no such file.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    /// <exception cref="InvalidDataException">It is corrupt.</exception>
    public static byte[]? ReadMessage(IDiskFolder folder, string name)
    {
        if (ReadAll(folder, name) is not { } bytes) return null;
        // No message is empty, and four zeros are the checksum of nothing.
        if (bytes.Length <= sizeof(uint)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != Crc32.HashToUInt32(bytes.AsSpan(sizeof(uint))))
            throw new InvalidDataException(
                $"the {bytes.Length} bytes of {Path.Combine(folder.Path, name)} are not those that were written");
        return bytes[sizeof(uint)..];
    }

    /// <summary>The lines, and one more with their checksum.</summary>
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
