using System.Buffers.Binary;
using System.IO.Hashing;

namespace AkkaRaft.Storage;

/// <summary>
/// The layout of the WAL's files (docs/internals/formats.md). A segment is a head followed by batches. Each batch
/// begins at a block boundary, so that no write touches a block that is already synced.
/// </summary>
internal static class SegmentLayout
{
    public const int Block = 4096;

    const uint Version = 1;
    const int HeadBytes = 28;
    const string Extension = ".log";

    static ReadOnlySpan<byte> Magic => "AkkaRaft"u8;

    /// <summary>Encodes a segment's head. <paramref name="log" /> is the random id of its WAL.</summary>
    public static byte[] Head(int number, ulong log)
    {
        var head = new byte[HeadBytes];
        Magic.CopyTo(head);
        BinaryPrimitives.WriteUInt32LittleEndian(head.AsSpan(8), Version);
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(12), number);
        BinaryPrimitives.WriteUInt64LittleEndian(head.AsSpan(16), log);
        BinaryPrimitives.WriteUInt32LittleEndian(head.AsSpan(24), Crc32.HashToUInt32(head.AsSpan(0, 24)));
        return head;
    }

    /// <summary>Returns the WAL's id; null if the head is corrupt or incomplete.</summary>
    /// <exception cref="JournalRefusedException">A newer release wrote the file.</exception>
    public static ulong? LogOf(ReadOnlySpan<byte> segment, string path)
    {
        if (segment.Length < HeadBytes || !segment.StartsWith(Magic)
            || Crc32.HashToUInt32(segment[..24]) != BinaryPrimitives.ReadUInt32LittleEndian(segment[24..])) return null;
        var version = BinaryPrimitives.ReadUInt32LittleEndian(segment[8..]);
        if (version != Version)
            throw new JournalRefusedException($"{path} has version {version} of the write-ahead log format, and this "
                + $"release reads version {Version}", "Start the newer release.");
        return BinaryPrimitives.ReadUInt64LittleEndian(segment[16..]);
    }

    public static string NameOf(int number) => number.ToString("d8", CultureInfo.InvariantCulture) + Extension;

    /// <summary>The segment number in a file name; null if the file is not a segment.</summary>
    public static int? NumberOf(string file) =>
        file.EndsWith(Extension, StringComparison.Ordinal)
        && int.TryParse(file.AsSpan(0, file.Length - Extension.Length), NumberStyles.None, CultureInfo.InvariantCulture,
            out var number) && number > 0 && NameOf(number) == file ? number : null;

    /// <summary>Rounds a size in bytes up to a multiple of <see cref="Block"/>.</summary>
    public static int Blocks(int bytes) => checked(bytes + Block - 1) / Block * Block;
}
