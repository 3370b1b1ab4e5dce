namespace AkkaRaft.Storage;

/// <summary>Reads a whole snapshot from its file, and checks what it reads.</summary>
internal sealed class SnapshotFile(IDiskFile file, string path, SnapshotSlot slot) : IDisposable
{
    readonly SnapshotBlocks _blocks = new(slot.ChunkBytes);
    readonly byte[] _page = new byte[SnapshotBlocks.PageBytes];

    long _pageOf = -1;

    public int BlockBytes => slot.ChunkBytes;

    public void Dispose() => file.Dispose();

    /// <exception cref="InvalidDataException">The bytes are not those that were written.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public ReadOnlyMemory<byte> Read(long offset, int length)
    {
        var first = _blocks.StartOf(offset);
        var end = Math.Min(slot.Snapshot.Length, _blocks.StartOf(offset + length + slot.ChunkBytes - 1));
        var bytes = GC.AllocateUninitializedArray<byte>((int)(end - first));
        ReadWhole(bytes, first);
        return bytes.AsMemory((int)(offset - first), length);
    }

    /// <summary>Fills the buffer with whole blocks, from that of <paramref name="offset"/> on.</summary>
    /// <returns>Where they begin, and how many bytes they are.</returns>
    /// <exception cref="InvalidDataException">The bytes are not those that were written.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public (long Start, int Length) ReadBlocks(Span<byte> buffer, long offset)
    {
        var start = _blocks.StartOf(offset);
        var length = (int)Math.Min(slot.Snapshot.Length - start, _blocks.StartOf(buffer.Length));
        ReadWhole(buffer[..length], start);
        return (start, length);
    }

    void ReadWhole(Span<byte> target, long offset)
    {
        while (!target.IsEmpty)
        {
            var part = target[..(int)Math.Min(target.Length, _blocks.Together(offset))];
            LoadPage(offset / _blocks.GroupBytes);
            Fill(part, _blocks.PlaceOf(offset));
            for (var at = 0; at < part.Length; at += slot.ChunkBytes)
            {
                var block = part[at..Math.Min(part.Length, at + slot.ChunkBytes)];
                if (!_blocks.IsIntact(_page, offset + at, block))
                    throw new InvalidDataException($"the {block.Length} bytes from {_blocks.PlaceOf(offset + at)} on "
                        + $"in {path} are not those that were written");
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

    void Fill(Span<byte> target, long place)
    {
        var read = file.Read(target, place);
        if (read < target.Length)
            throw new InvalidDataException($"{path} ends at byte {place + read}; more was written");
    }
}
