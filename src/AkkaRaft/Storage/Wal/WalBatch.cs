using System.Buffers.Binary;
using System.IO.Hashing;

namespace AkkaRaft.Storage;

/// <summary>
/// Encodes WAL records that are written and synced together. The next batch begins only after that sync, so only the
/// last one in a log can be torn.
/// </summary>
internal sealed class WalBatch
{
    /// <summary>The size of a batch's head: checksum, length, batch number, WAL id.</summary>
    public const int HeadBytes = 24;

    /// <summary>The size of an event's head: sequence, serializer id, lengths of manifest and writer.</summary>
    public const int EventHeadBytes = 15;

    /// <summary>The size of a <see cref="BatchNote"/>. One follows the head, and one ends the batch.</summary>
    public const int NoteBytes = RecordBytes + sizeof(ulong) + 1 + BatchNote.RestBytes;

    const int EmptyBytes = HeadBytes + NoteBytes;
    const int RecordBytes = WalRecord.HeadBytes + 1;
    const int FirstBytes = 16 * 1024;
    const int MaxKeptBytes = 4 * 1024 * 1024;

    byte[] _bytes = new byte[FirstBytes];

    public int Length { get; private set; } = EmptyBytes;

    public bool IsEmpty => Length == EmptyBytes;

    /// <summary>Adds an event's record, and returns its offset in the batch.</summary>
    public int AddEvent(EventStream stream, long sequence, int serializer, string manifest, string writer,
        ReadOnlySpan<byte> payload)
    {
        var manifestBytes = Encoding.UTF8.GetByteCount(manifest);
        var writerBytes = Encoding.UTF8.GetByteCount(writer);
        var texts = manifestBytes + writerBytes;
        var rest = Begin(WalRecordKind.Event, stream.Key, EventHeadBytes + texts + payload.Length, out var at);
        BinaryPrimitives.WriteInt64LittleEndian(rest, sequence);
        BinaryPrimitives.WriteInt32LittleEndian(rest[8..], serializer);
        BinaryPrimitives.WriteUInt16LittleEndian(rest[12..], checked((ushort)manifestBytes));
        rest[14] = checked((byte)writerBytes);
        Encoding.UTF8.GetBytes(manifest, rest[EventHeadBytes..]);
        Encoding.UTF8.GetBytes(writer, rest[(EventHeadBytes + manifestBytes)..]);
        payload.CopyTo(rest[(EventHeadBytes + texts)..]);
        return End(at);
    }

    public void AddStream(EventStream stream, long highest, long deletedTo)
    {
        var last = stream.LastEntryAfter(highest);
        var rest = Begin(WalRecordKind.Stream, stream.Key, (last is null ? 2 : 4) * sizeof(long), out var at);
        BinaryPrimitives.WriteInt64LittleEndian(rest, highest);
        BinaryPrimitives.WriteInt64LittleEndian(rest[sizeof(long)..], deletedTo);
        if (last is { } entry)
        {
            BinaryPrimitives.WriteInt64LittleEndian(rest[(2 * sizeof(long))..], entry.Index.Value);
            BinaryPrimitives.WriteInt64LittleEndian(rest[(3 * sizeof(long))..], entry.Term.Value);
        }

        End(at);
    }

    public void AddGroup(ulong group, string owner)
    {
        var rest = Begin(WalRecordKind.Group, EventStream.KeyOf(group, ""), Encoding.UTF8.GetByteCount(owner),
            out var at);
        Encoding.UTF8.GetBytes(owner, rest);
        End(at);
    }

    public static int MaxBytesOf(EventStream stream) => RecordBytes + stream.Key.Length + (4 * sizeof(long));

    public static int MaxBytesOf(string owner) =>
        RecordBytes + sizeof(ulong) + 1 + Encoding.UTF8.GetByteCount(owner);

    /// <summary>Adds a copy of a record from elsewhere in the WAL.</summary>
    public int AddCopy(ReadOnlySpan<byte> record)
    {
        var at = Length;
        record.CopyTo(Take(record.Length));
        return at;
    }

    /// <summary>Returns the bytes to write. A closing batch has no event and no deletion.</summary>
    public ReadOnlySpan<byte> Finish(long number, ulong log, bool isClosing)
    {
        // A second copy of the note, so that one flipped bit cannot hide it. It also ends the batch with several set
        // bits, which neither a lost sector nor a write that stopped early leaves there. The copy changes the score.
        var note = new BatchNote(isClosing, 0, EndsBatch: true);
        Take(NoteBytes);
        Put(note, Length - NoteBytes);
        note = note with { Blankness = Blankness };
        Put(note, Length - NoteBytes);
        Put(note, HeadBytes);
        BinaryPrimitives.WriteInt32LittleEndian(_bytes.AsSpan(4), Length);
        BinaryPrimitives.WriteInt64LittleEndian(_bytes.AsSpan(8), number);
        BinaryPrimitives.WriteUInt64LittleEndian(_bytes.AsSpan(16), log);
        BinaryPrimitives.WriteUInt32LittleEndian(_bytes, Crc32.HashToUInt32(_bytes.AsSpan(4, HeadBytes - 4)));
        return _bytes.AsSpan(0, Length);
    }

    public void Clear()
    {
        Length = EmptyBytes;
        // A single large event must not keep its memory.
        if (_bytes.Length > MaxKeptBytes) _bytes = new byte[FirstBytes];
    }

    /// <summary>Returns the length, number and WAL id of the batch that begins there; null if none does.</summary>
    public static (int Length, long Number, ulong Log)? ReadHead(ReadOnlySpan<byte> from)
    {
        if (from.Length < HeadBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(from) != Crc32.HashToUInt32(from[4..HeadBytes])) return null;
        var length = BinaryPrimitives.ReadInt32LittleEndian(from[4..]);
        if (length < HeadBytes) return null;
        return (length, BinaryPrimitives.ReadInt64LittleEndian(from[8..]),
            BinaryPrimitives.ReadUInt64LittleEndian(from[16..]));
    }

    // The first sector has the head, and is never blank.
    int Blankness => BatchNote.BlanknessOf(_bytes.AsSpan(0, Length)[Math.Min(Length, BatchNote.SectorBytes)..]);

    void Put(BatchNote note, int at)
    {
        var record = _bytes.AsSpan(at, NoteBytes);
        record[WalRecord.HeadBytes] = (byte)WalRecordKind.Stream;
        BatchNote.Key.CopyTo(record[RecordBytes..]);
        note.WriteTo(record[(RecordBytes + BatchNote.Key.Length)..]);
        WalRecord.Seal(record);
    }

    Span<byte> Begin(WalRecordKind kind, ReadOnlySpan<byte> key, int restBytes, out int at)
    {
        at = Length;
        var record = Take(RecordBytes + key.Length + restBytes);
        record[WalRecord.HeadBytes] = (byte)kind;
        key.CopyTo(record[RecordBytes..]);
        return record[(RecordBytes + key.Length)..];
    }

    int End(int at)
    {
        WalRecord.Seal(_bytes.AsSpan(at, Length - at));
        return at;
    }

    Span<byte> Take(int count)
    {
        var needed = checked(Length + count);
        if (needed > _bytes.Length)
            Array.Resize(ref _bytes, (int)Math.Max(needed, Math.Min(2L * _bytes.Length, Array.MaxLength)));
        var taken = _bytes.AsSpan(Length, count);
        Length = needed;
        return taken;
    }
}
