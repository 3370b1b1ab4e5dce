using System.Buffers.Binary;
using System.IO.Hashing;

namespace AkkaRaft.Storage;

/// <summary>
/// The layout of a snapshot file: groups of 1024 blocks, each group preceded by a page with the CRC32 of each of its
/// blocks (little-endian). So corruption can be located, and a reader or writer needs only one page in memory.
/// </summary>
internal readonly record struct SnapshotBlocks(int Bytes)
{
    public const int BlocksPerGroup = 1024;
    public const int PageBytes = BlocksPerGroup * sizeof(uint);

    public long GroupBytes => (long)Bytes * BlocksPerGroup;

    /// <summary>The position in the file of a byte of the snapshot.</summary>
    public long PositionOf(long offset) => offset + (((offset / GroupBytes) + 1) * PageBytes);

    public long PageOf(long group) => group * (GroupBytes + PageBytes);

    /// <summary>How many bytes from the offset on are contiguous in the file.</summary>
    public long ContiguousFrom(long offset) => GroupBytes - (offset % GroupBytes);

    public long StartOf(long offset) => offset - (offset % Bytes);

    int PositionInPage(long offset) => (int)(offset / Bytes % BlocksPerGroup) * sizeof(uint);

    public void SetChecksum(Span<byte> page, long offset, uint checksum) =>
        BinaryPrimitives.WriteUInt32LittleEndian(page[PositionInPage(offset)..], checksum);

    /// <summary>Whether the block that starts at <paramref name="offset"/> matches its checksum.</summary>
    public bool IsIntact(ReadOnlySpan<byte> page, long offset, ReadOnlySpan<byte> block) =>
        BinaryPrimitives.ReadUInt32LittleEndian(page[PositionInPage(offset)..]) == Crc32.HashToUInt32(block);
}
