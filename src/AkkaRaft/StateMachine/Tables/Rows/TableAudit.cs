using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// One table's part of a <see cref="RowAudit"/>. It passes over the rows in key order, and again if the table was
/// written meanwhile. It stays at an unreadable row until that row is readable or gone.
/// </summary>
internal sealed class TableAudit(StoredTable table)
{
    readonly List<(Row Row, Payload? Value)> _round = [];

    // Where the pass continues; null if it has ended.
    byte[]? _next;
    (byte[]? LastPut, long Count) _atStartOfPass;
    bool _needsAnotherPass;
    Row _unreadable;

    /// <summary>A sentence about one unreadable row; null if none is known.</summary>
    public string? Error { get; private set; }

    public bool IsComplete => _next is null && !_needsAnotherPass;

    /// <summary>Only for the machine's thread.</summary>
    public bool IsDue => !IsComplete || Stamp != _atStartOfPass || table.Rows.LastUnreadable.Exists;

    (byte[]? LastPut, long Count) Stamp => (table.Rows.LastPut.Bytes, table.Rows.Count);

    /// <summary>Takes the rows of a round from the table.</summary>
    /// <returns>Their size.</returns>
    public long Collect(int maxRows, int maxBytes)
    {
        var rows = table.Rows;
        if (_next is null) (_next, _atStartOfPass, _needsAnotherPass) = ([], Stamp, false);
        _needsAnotherPass |= Stamp != _atStartOfPass;
        // A pass over a large table takes long, so the rows that are most likely unreadable skip the queue.
        foreach (var suspect in (Row[])[_unreadable, rows.LastUnreadable, rows.LastPut])
        {
            if (suspect.Exists) Add(rows.Find(suspect.Key));
        }

        (var rest, _next, rows.LastUnreadable) = (KeyRange.All with { From = _next }, null, default);
        // Tombstones count too, or skipping a long run of them would hold up the machine.
        foreach (var row in rows.Peek().WithTombstones(rest))
        {
            Add(row);
            if (--maxRows > 0 && (maxBytes -= row.Bytes.Length) > 0) continue;
            _next = KeyRange.Successor(row.Key);
            break;
        }

        return _round.Sum(one => (long)one.Row.Bytes.Length);
    }

    public void Decode(IPayloadCodec codec)
    {
        (Error, _unreadable) = (null, default);
        foreach (var (row, value) in _round)
        {
            if (RowTrial.Of(table, row.Key, value, codec).Error is not { } why) continue;
            var key = table.KeyType is null ? "" : $", at key {KeyText.Of(row.Key)}";
            Error = $"In \"{table.Name}\"{key}: {why.TrimEnd('.')}.";
            (_unreadable, _next, _needsAnotherPass) = (row, [.. row.Key], true);
            break;
        }

        _round.Clear();
    }

    void Add(Row row)
    {
        if (row is { Exists: true, IsTombstone: false }) _round.Add((row, table.ValueOf(row)));
    }
}
