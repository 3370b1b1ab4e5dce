using System.Buffers.Binary;
using System.IO.Hashing;

namespace AkkaRaft.Storage;

/// <summary>
/// How a snapshot lies in its file: groups of 1024 blocks, each group behind a page with the CRC32 of its blocks
/// (little-endian). So damage has a place, and whoever reads or writes needs one page in memory.
/// </summary>
internal readonly record struct SnapshotBlocks(int Bytes)
{
    public const int OfGroup = 1024;
    public const int PageBytes = OfGroup * sizeof(uint);

    public long GroupBytes => (long)Bytes * OfGroup;

    /// <summary>Where a byte of the snapshot is in the file.</summary>
    public long PlaceOf(long offset) => offset + (((offset / GroupBytes) + 1) * PageBytes);

    public long PageOf(long group) => group * (GroupBytes + PageBytes);

    /// <summary>How many bytes from there on lie together.</summary>
    public long Together(long offset) => GroupBytes - (offset % GroupBytes);

    public long StartOf(long offset) => offset - (offset % Bytes);

    int PlaceInPage(long offset) => (int)(offset / Bytes % OfGroup) * sizeof(uint);

    public void Note(Span<byte> page, long offset, uint checksum) =>
        BinaryPrimitives.WriteUInt32LittleEndian(page[PlaceInPage(offset)..], checksum);

    /// <summary>Whether a block that begins at <paramref name="offset"/> is as it was written.</summary>
    public bool IsIntact(ReadOnlySpan<byte> page, long offset, ReadOnlySpan<byte> block) =>
        BinaryPrimitives.ReadUInt32LittleEndian(page[PlaceInPage(offset)..]) == Crc32.HashToUInt32(block);
}
