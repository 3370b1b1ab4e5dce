namespace AkkaRaft.Storage;

/// <summary>Reads a complete snapshot from its plain file, and verifies the checksum of each block read.</summary>
internal sealed class SnapshotFile(IDiskFile file, string path, SnapshotSlot slot) : IDisposable
{
    readonly SnapshotBlocks _blocks = new(slot.ChunkBytes);
    readonly byte[] _page = new byte[SnapshotBlocks.PageBytes];

    long _pageOf = -1;

    public int BlockBytes => slot.ChunkBytes;

    public void Dispose() => file.Dispose();

    /// <exception cref="InvalidDataException">The file is corrupt.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public ReadOnlyMemory<byte> Read(long offset, int length)
    {
        var first = _blocks.StartOf(offset);
        var end = Math.Min(slot.Snapshot.Length, _blocks.StartOf(offset + length + slot.ChunkBytes - 1));
        var bytes = GC.AllocateUninitializedArray<byte>((int)(end - first));
        ReadVerified(bytes, first);
        return bytes.AsMemory((int)(offset - first), length);
    }

    /// <summary>Fills the buffer with complete blocks, starting with the one that contains the offset.</summary>
    /// <returns>Their offset in the snapshot, and their length.</returns>
    /// <inheritdoc cref="Read" path="/exception" />
    public (long Start, int Length) ReadBlocks(Span<byte> buffer, long offset)
    {
        var start = _blocks.StartOf(offset);
        var length = (int)Math.Min(slot.Snapshot.Length - start, _blocks.StartOf(buffer.Length));
        ReadVerified(buffer[..length], start);
        return (start, length);
    }

    void ReadVerified(Span<byte> target, long offset)
    {
        while (!target.IsEmpty)
        {
            var part = target[..(int)Math.Min(target.Length, _blocks.ContiguousFrom(offset))];
            LoadPage(offset / _blocks.GroupBytes);
            Fill(part, _blocks.PositionOf(offset));
            for (var at = 0; at < part.Length; at += slot.ChunkBytes)
            {
                var block = part[at..Math.Min(part.Length, at + slot.ChunkBytes)];
                if (!_blocks.IsIntact(_page, offset + at, block))
                    throw new InvalidDataException($"the {block.Length} bytes from {_blocks.PositionOf(offset + at)} "
                        + $"on in {path} are not those that were written");
            }

            offset += part.Length;
            target = target[part.Length..];
        }
    }

    void LoadPage(long group)
    {
        if (_pageOf == group) return;
        _pageOf = -1;
        Fill(_page, _blocks.PageOf(group));
        _pageOf = group;
    }

    void Fill(Span<byte> target, long position)
    {
        var read = file.Read(target, position);
        if (read < target.Length)
            throw new InvalidDataException($"{path} ends at byte {position + read}; more was written");
    }
}
