using AkkaRaft.Serialization;

namespace AkkaRaft.Storage;

/// <summary>Splits a snapshot into rows of a fixed size, and saves them to a plug-in.</summary>
internal sealed class RowWriter(SnapshotPlugin plugin, string id, int rowBytes) : ISlotWriter
{
    readonly SnapshotChecksum _checksum = new();

    SnapshotRow? _row;
    int _filled;
    int _rows;
    long _storedBytes;
    bool _isEnded;

    public long Length { get; private set; }

    public long Accepted => Math.Min(Length, _storedBytes + (2L * rowBytes));

    public ulong Checksum => _checksum.Value;

    public void End() => _isEnded = true;

    public void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done)
    {
        var rows = Split(bytes);
        if (isLast && _filled > 0) rows.Add(NextRow());
        if (rows.Count == 0) done(null);
        foreach (var row in rows)
        {
            plugin.Save(id, row.Number, row, failure =>
            {
                if (_isEnded) return;
                if (failure is null) _storedBytes += row.Bytes.Length;
                else End();
                if (failure is not null || ReferenceEquals(row, rows[^1])) done(failure);
            });
        }
    }

    public SnapshotSlot ToSlot(int slot, SnapshotMeta meta) =>
        new(slot, new StoredSnapshot(meta, Length, Checksum), _rows, rowBytes);

    List<StoredRow> Split(ReadOnlyMemory<byte> bytes)
    {
        _checksum.Append(bytes.Span);
        Length += bytes.Length;
        var full = new List<StoredRow>();
        while (!bytes.IsEmpty)
        {
            _row ??= new SnapshotRow(_rows + 1, rowBytes);
            var taken = Math.Min(bytes.Length, rowBytes - _filled);
            bytes[..taken].CopyTo(_row.Bytes[_filled..]);
            bytes = bytes[taken..];
            _filled += taken;
            if (_filled == rowBytes) full.Add(NextRow());
        }

        return full;
    }

    StoredRow NextRow()
    {
        var row = _row!.Finish(_filled);
        _rows++;
        _row = null;
        _filled = 0;
        return row;
    }
}
