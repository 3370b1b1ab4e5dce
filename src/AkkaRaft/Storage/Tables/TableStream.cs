using System.Buffers;

namespace AkkaRaft.Storage;

/// <summary>
/// Generates a snapshot's bytes from the rows of a table version. At the end of each table it verifies the rows' count
/// and checksum, because a corrupt page can hide rows.
/// </summary>
internal sealed class TableStream(TableVersion version, int blockBytes)
{
    /// <summary>Peers, a backup and the scrubber may each read at a different offset.</summary>
    const int MaxCursors = 4;

    /// <summary>A reader that seeks backwards resumes at a bookmark. There is one per this many blocks.</summary>
    const int BlocksPerBookmark = 16;

    readonly List<Bookmark> _bookmarks = [new(0, 0, null, default)];
    readonly List<IEnumerator<Block>> _cursors = [];

    /// <summary>All bytes, in order.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Pieces() =>
        Blocks(_bookmarks[0]).Select(block => (ReadOnlyMemory<byte>)block.Bytes);

    /// <summary>At least one byte from the offset on; none at the end.</summary>
    public ReadOnlyMemory<byte> From(long offset)
    {
        if (offset >= version.Length) return default;
        var cursor = _cursors.Find(known => known.Current.Offset <= offset && offset <= known.Current.End);
        if (cursor is not null) _cursors.Remove(cursor);
        else (cursor = Blocks(_bookmarks.FindLast(known => known.Offset <= offset)).GetEnumerator()).MoveNext();
        while (offset >= cursor.Current.End)
        {
            if (!cursor.MoveNext()) throw version.File.Corrupt("its rows end too early");
        }

        if (_cursors.Count == MaxCursors) _cursors.RemoveAt(0);
        _cursors.Add(cursor);
        return cursor.Current.Bytes.AsMemory((int)(offset - cursor.Current.Offset));
    }

    public ReadOnlyMemory<byte> Read(long offset, int length)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(length);
        for (var filled = 0; filled < length;)
        {
            var part = From(offset + filled).Span;
            Invariant.Holds(!part.IsEmpty);
            part = part[..Math.Min(part.Length, length - filled)];
            part.CopyTo(bytes.AsSpan(filled));
            filled += part.Length;
        }

        return bytes;
    }

    // A block ends only before a row. So the block with a table's last row is returned after that table was verified.
    IEnumerable<Block> Blocks(Bookmark start)
    {
        var (offset, index, from, seen) = start;
        var block = new ArrayBufferWriter<byte>();
        for (; index < version.Parts.Length; (index, from) = (index + 1, null))
        {
            var part = version.Parts[index];
            if (from is null) seen = new TablePart(part.Id, part.Header);
            if (from is null && part.Header is { } header) SnapshotFrames.Write(block, header);
            foreach (var row in version.File.Scan(part.Id, KeyRange.All with { From = from ?? [] }, version.Index))
            {
                if (block.WrittenCount >= blockBytes)
                {
                    yield return new Block(offset, block.WrittenSpan.ToArray());
                    offset += block.WrittenCount;
                    block.ResetWrittenCount();
                    if (offset - _bookmarks[^1].Offset >= BlocksPerBookmark * blockBytes)
                        _bookmarks.Add(new Bookmark(offset, index, [.. row.Key], seen));
                }

                // The state machine parses these rows immediately. At a gap it would stop the node, instead of causing
                // a repair.
                if (part.Header is null && !row.Key.SequenceEqual(seen.RowOf([]).Key))
                    throw version.File.Corrupt($"row {seen.Count} of its table {part.Id} is missing");
                SnapshotFrames.Write(block, part.MessageIn(row));
                seen = seen.With(part.MessageIn(row));
                // Any number of newer rows may follow.
                if (seen.Count == part.Count) break;
            }

            if (seen != part)
                throw version.File.Corrupt($"its table {part.Id} has {seen.Count} rows with the sum {seen.Sum:x16}, "
                    + $"and {part.Count} with {part.Sum:x16} were written");
        }

        yield return new Block(offset, block.WrittenSpan.ToArray());
    }

    /// <param name="Offset">The offset in the snapshot.</param>
    /// <param name="Part">The index of the part that continues there.</param>
    /// <param name="From">The next key; null before the part's header.</param>
    /// <param name="Seen">The part's rows before that key.</param>
    readonly record struct Bookmark(long Offset, int Part, byte[]? From, TablePart Seen);

    readonly record struct Block(long Offset, byte[] Bytes)
    {
        public long End => Offset + Bytes.Length;
    }
}
