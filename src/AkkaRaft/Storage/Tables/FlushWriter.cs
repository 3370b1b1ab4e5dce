using Google.Protobuf;

namespace AkkaRaft.Storage;

/// <summary>Writes a flush, in one transaction. It takes no bytes: it begins at their end.</summary>
internal sealed class FlushWriter(int slot, SnapshotMeta at, TableFlush flush, TableFile file, TableSlots slots)
    : ISlotWriter
{
    TablePart _head = new(flush.HeadId, null);
    TableVersion? _version;
    bool _isOver;

    public int Slot => slot;

    public long Length => _version?.Length ?? 0;

    public ulong Checksum => _version?.Checksum ?? 0;

    public long Taken => Length;

    public void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done)
    {
        Invariant.Holds(bytes.IsEmpty && isLast);
        slots.Disk.Run(answer => file.Write(at.Last.Index.Value, Rows(), Head, answer), failure =>
        {
            if (_isOver) return;
            if (failure is null) slots.OnFlushed(slot, _version!, flush);
            done(failure);
        });
    }

    public void End() => _isOver = true;

    public SnapshotSlot ToSlot(SnapshotMeta mark) => _version!.ToSlot(slot, mark);

    IEnumerable<(int Table, Row Row)> Rows()
    {
        foreach (var (part, changes) in flush.Tables)
        {
            foreach (var row in changes.Scan()) yield return (part.Id, row);
        }

        foreach (var message in flush.Messages.Select(message => message.ToByteArray()))
        {
            yield return (_head.Id, _head.RowOf(message));
            _head = _head.With(message);
        }
    }

    byte[] Head() => slots.HeadOf(
        _version = new TableVersion(file, at.Last.Index.Value, [_head, .. flush.Tables.Select(table => table.Part)]),
            at);
}
