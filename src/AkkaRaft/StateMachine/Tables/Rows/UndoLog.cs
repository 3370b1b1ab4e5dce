using System.Runtime.InteropServices;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>What one uncommitted write has replaced.</summary>
/// <param name="Table">The table that it changed.</param>
/// <param name="Rows">The rows to which it was applied, or that it cleared.</param>
/// <param name="Size">The count and the bytes of those rows before the write.</param>
internal readonly record struct UndoRecord(StoredTable Table, TableRows Rows, (long Count, long Bytes) Size)
{
    /// <summary>A row with the key that was put or removed; the default if the table was cleared.</summary>
    public Row Written { get; init; }

    /// <summary>The key's earlier row; the default if it had none.</summary>
    public Row Old { get; init; }
}

/// <summary>What uncommitted writes have replaced, in the order of the writes.</summary>
internal sealed class UndoLog
{
    readonly List<UndoRecord> _records = [];
    readonly Dictionary<StoredTable, TableRows> _committed = [];

    // The records before this one are committed. They are removed together, because a removal moves all others.
    int _first;

    public int Count => _records.Count - _first;

    /// <summary>Whether a leader is evaluating a batch, whose writes stay in the tables until their commit.</summary>
    public bool IsKeeping { get; private set; }

    /// <summary>Whether <see cref="StoredTable.Rows"/> must leave out the writes of this log.</summary>
    public bool HidesWrites { get; private set; }

    /// <summary>If set, it gets the keys of the writes that become final.</summary>
    public List<WrittenKey>? Committed { get; set; }

    public void Add(in UndoRecord record)
    {
        record.Table.Undo = this;
        _records.Add(record);
    }

    /// <summary>Lets the tables show the uncommitted writes, and take further ones.</summary>
    public void Show()
    {
        _records.RemoveRange(0, _first);
        (_first, IsKeeping) = (0, true);
        SetHidden(false);
    }

    public void Hide()
    {
        IsKeeping = false;
        SetHidden(Count > 0);
    }

    /// <summary>Makes the oldest writes final.</summary>
    public void Commit(int count)
    {
        var final = CollectionsMarshal.AsSpan(_records).Slice(_first, count);
        if (Committed is { } keys)
        {
            foreach (ref readonly var record in final) keys.Add(new WrittenKey(record.Table.Name, record.Written));
        }

        final.Clear();
        _first += count;
        OnShortened();
    }

    /// <summary>Undoes all writes since <see cref="Count"/> had this value.</summary>
    public void RollBackTo(int count)
    {
        for (var i = _records.Count - 1; i >= _first + count; i--)
        {
            var record = _records[i];
            if (!record.Written.Exists) record.Table.Uncommitted = record.Rows;
            else if (record.Old.Exists) record.Rows.Put(record.Old);
            else record.Rows.Remove(record.Written.Key);
        }

        _records.RemoveRange(_first + count, Count - count);
        OnShortened();
    }

    /// <summary>The bytes by which the selected tables have grown since <see cref="Count"/> was this.</summary>
    public long GrowthSince(int count, Func<StoredTable, bool> selects) => _records.Skip(_first + count)
        .DistinctBy(record => record.Table).Where(first => selects(first.Table))
        .Sum(first => first.Table.Uncommitted.Bytes - first.Size.Bytes);

    /// <summary>A table's rows without the writes of this log. They are valid until this log changes.</summary>
    public TableRows CommittedRowsOf(StoredTable table)
    {
        // A query may read immutable rows on several threads.
        lock (_committed)
        {
            if (_committed.TryGetValue(table, out var known)) return known;
            var first = _first;
            while (first < _records.Count && _records[first].Table != table) first++;
            return _committed[table] = first == _records.Count ? table.Uncommitted
                : new CommittedRows(_records[first].Rows, _records[first].Size, () => ReplacedFrom(first));
        }
    }

    // Backward, so that the oldest row of each key remains. Writes after a clearing went to other rows.
    RowTree ReplacedFrom(int first)
    {
        var (rows, replaced) = (_records[first].Rows, new RowTree());
        for (var i = _records.Count - 1; i >= first; i--)
        {
            if (_records[i] is { Written: { Exists: true } written, Old: var old } record && record.Rows == rows)
                replaced.Put(old.Exists ? old : Row.Of(written.Key, Row.Removed, []));
        }

        return replaced;
    }

    void OnShortened()
    {
        if (Count == 0)
        {
            _records.Clear();
            _first = 0;
        }

        if (HidesWrites) SetHidden(Count > 0);
    }

    void SetHidden(bool hides)
    {
        HidesWrites = hides;
        lock (_committed) _committed.Clear();
    }
}
