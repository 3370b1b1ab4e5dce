using Akka.Persistence;

namespace AkkaRaft.Storage;

/// <summary>Reads a snapshot's rows from a plug-in. Caches the last row, and reads one row ahead.</summary>
internal sealed class RowReader(SnapshotPlugin plugin, string id)
{
    readonly LinkedList<(SnapshotSlot Slot, int Number, Action<ReadOnlyMemory<byte>, Exception?> Done)> _waiting = [];

    bool _reading;
    Row _last;
    Row _ahead;
    (SnapshotSlot Slot, int Number)? _next;

    public static string PersistenceIdOf(string id, int slot) => $"{id}/{slot}";

    /// <summary>
    /// Reads a chunk, also across rows. Chunks complete in the order of their requests: one that overtook another would
    /// look like a gap to the follower, and each gap makes the leader request both again.
    /// </summary>
    public void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done,
        bool isContinuation = false)
    {
        if (length == 0)
        {
            done(default, null);
            return;
        }

        var number = (int)(offset / slot.ChunkBytes) + 1;
        ReadRow(slot, number, (row, failure) =>
        {
            var from = (int)(offset % slot.ChunkBytes);
            if (failure is not null || from + length <= row.Length)
            {
                done(failure is null ? row.Slice(from, length) : default, failure);
                return;
            }

            var first = row[from..];
            Read(slot, offset + first.Length, length - first.Length,
                (rest, cause) => done(cause is null ? (byte[])[.. first.Span, .. rest.Span] : default, cause),
                isContinuation: true);
        }, isContinuation);
    }

    public void ReadRow(SnapshotSlot slot, int number, Action<ReadOnlyMemory<byte>, Exception?> done,
        bool first = false)
    {
        if (first) _waiting.AddFirst((slot, number, done));
        else _waiting.AddLast((slot, number, done));
        ReadNext();
    }

    // One load at a time, because most requests are for the same row.
    void ReadNext()
    {
        while (!_reading && _waiting.First is { Value: var next })
        {
            _waiting.RemoveFirst();
            if (IsCached(next.Slot, next.Number))
            {
                next.Done(_last.Bytes, null);
                continue;
            }

            Load(next.Slot, next.Number, (row, cause) =>
            {
                if (cause is null) Cache(next.Slot, row);
                next.Done(row.Bytes, cause);
            });
        }

        if (!_reading && _next is var (slot, number)) ReadAhead(slot, number);
    }

    bool IsCached(SnapshotSlot slot, int number)
    {
        if (_ahead.Is(slot, number)) Cache(slot, _ahead);
        return _last.Is(slot, number);
    }

    void Cache(SnapshotSlot slot, Row row)
    {
        // Read ahead only for sequential reads; otherwise each row would be loaded twice.
        var isSequential = row.Number == 1 || _last.Is(slot, row.Number - 1);
        _last = row;
        _ahead = default;
        _next = isSequential && row.Number < slot.Chunks ? (slot, row.Number + 1) : null;
    }

    // A failure is ignored: the next request for the row loads it again, and reports it.
    void ReadAhead(SnapshotSlot slot, int number)
    {
        _next = null;
        Load(slot, number, (row, cause) => _ahead = cause is null ? row : default);
    }

    void Load(SnapshotSlot slot, int number, Action<Row, Exception?> done)
    {
        _reading = true;
        plugin.Load(PersistenceIdOf(id, slot.Number), number, (found, failure) =>
        {
            _reading = false;
            var cause = failure ?? Validate(slot, number, found);
            done(cause is null ? new Row(slot.Number, number, ((StoredRow)found!.Snapshot).Bytes) : default, cause);
            ReadNext();
        });
    }

    static InvalidDataException? Validate(SnapshotSlot slot, int number, SelectedSnapshot? found)
    {
        if (found is null || found.Metadata.SequenceNr != number)
            return new InvalidDataException($"row {number} of {slot.Chunks} is missing");
        if (found.Snapshot is not StoredRow chunk)
            return new InvalidDataException($"row {number} of {slot.Chunks} is a "
                + $"{found.Snapshot?.GetType().Name ?? "null"}");
        var length = number < slot.Chunks
            ? slot.ChunkBytes
            : (int)(slot.Snapshot.Length - ((long)(slot.Chunks - 1) * slot.ChunkBytes));
        return chunk.Number == number && chunk.Bytes.Length == length && chunk.IsIntact
            ? null
            : new InvalidDataException($"row {number} of {slot.Chunks} has {chunk.Bytes.Length} bytes of row "
            + $"{chunk.Number}; {length} were written");
    }

    readonly record struct Row(int Slot, int Number, ReadOnlyMemory<byte> Bytes)
    {
        public bool Is(SnapshotSlot slot, int number) => Slot == slot.Number && Number == number;
    }
}
