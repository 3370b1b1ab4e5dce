using System.Buffers.Binary;

namespace AkkaRaft.Storage;

internal enum TailState
{
    /// <summary>The write never completed, so nothing of it was acknowledged.</summary>
    Torn,

    /// <summary>Corrupt, but each of its events can be read.</summary>
    Salvageable,

    /// <summary>Corrupt: acknowledged events of any group may be lost.</summary>
    Corrupt,
}

/// <summary>
/// Classifies what follows the last intact batch of a WAL file. A file starts as zeros, a disk writes a sector entirely
/// or not at all, and a batch begins only when the previous one is synced. So a crash leaves at most one incomplete
/// batch, which has a sector of zeros in place of written bytes. A write that fails, as on a full disk, may also stop
/// at any byte, and nothing is written after it. Anything else is corruption of a batch that may have been
/// acknowledged.
/// </summary>
internal static class WalTail
{
    /// <param name="tail">From where the batch begins to the end of the file.</param>
    /// <param name="length">The batch's length according to its head; null if the head is invalid.</param>
    public static TailState Of(ReadOnlySpan<byte> tail, int? length)
    {
        if (length is not { } bytes) return WithoutHead(tail);
        if (bytes > tail.Length || HasData(tail[Math.Min(tail.Length, SegmentLayout.Blocks(bytes))..]))
            return TailState.Corrupt;

        var batch = tail[..bytes];
        if (StopsEarly(batch)) return TailState.Torn;
        var (blankness, isClosing, hasHole, checkedTo) = (0, false, false, 0);
        for (var at = WalBatch.HeadBytes; at < bytes;)
        {
            if (WalRecord.TryRead(batch[at..], out var record))
            {
                if (BatchNote.Of(record) is { } note)
                    (blankness, isClosing) = (Math.Max(blankness, note.Blankness), isClosing || note.IsClosing);
                at += record.Bytes.Length;
                continue;
            }

            // Zeros inside an intact record are payload, even if the batch's count of blank sectors is corrupt.
            var sector = at / BatchNote.SectorBytes * BatchNote.SectorBytes;
            if (sector > checkedTo) hasHole |= BlanknessOfFirst(batch[sector..]) == BatchNote.Blank;
            checkedTo = sector;
            at++;
        }

        return hasHole && BatchNote.BlanknessOf(batch) >= blankness + BatchNote.Blank ? TailState.Torn
            : isClosing ? TailState.Salvageable
            : TailState.Corrupt;
    }

    /// <summary>Whether a sector has more than a flipped bit in it.</summary>
    public static bool HasData(ReadOnlySpan<byte> sectors)
    {
        for (var at = 0; at < sectors.Length; at += BatchNote.SectorBytes)
        {
            if (BlanknessOfFirst(sectors[at..]) == 0) return true;
        }

        return false;
    }

    /// <summary>Whether the batch is intact up to some byte, and has only zeros from there to its end.</summary>
    static bool StopsEarly(ReadOnlySpan<byte> batch)
    {
        var written = batch.LastIndexOfAnyExcept((byte)0) + 1;
        if (written == batch.Length) return false;
        if (!WalRecord.TryRead(batch[WalBatch.HeadBytes..], out var first))
            return written < WalBatch.HeadBytes + WalBatch.NoteBytes;
        // A batch of an earlier release may have been written with zeros at its end.
        if (BatchNote.Of(first) is not { EndsBatch: true }) return false;

        var at = WalBatch.HeadBytes;
        while (WalRecord.TryRead(batch[at..], out var record)) at += record.Bytes.Length;
        if (written - at < sizeof(int)) return true;
        var recordBytes = BinaryPrimitives.ReadInt32LittleEndian(batch[at..]);
        return recordBytes > written - at && recordBytes <= batch.Length - at;
    }

    static TailState WithoutHead(ReadOnlySpan<byte> tail)
    {
        if (BlanknessOfFirst(tail) > 0 || tail.LastIndexOfAnyExcept((byte)0) < WalBatch.HeadBytes)
            return TailState.Torn;
        var at = WalBatch.HeadBytes;
        while (at < tail.Length && WalRecord.TryRead(tail[at..], out var record)) at += record.Bytes.Length;
        return at > WalBatch.HeadBytes && !tail[at..].ContainsAnyExcept((byte)0)
            ? TailState.Salvageable
            : TailState.Corrupt;
    }

    static int BlanknessOfFirst(ReadOnlySpan<byte> sectors) =>
        BatchNote.BlanknessOf(sectors[..Math.Min(sectors.Length, BatchNote.SectorBytes)]);
}
