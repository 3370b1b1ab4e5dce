using System.IO.Hashing;
using System.Runtime.CompilerServices;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The identity map of one command: a key gives the same object each time, as in a dictionary. Otherwise a transfer
/// from an account to itself would change two copies, and store only the second.
/// </summary>
/// <remarks>
/// Only the first <see cref="MaxBytes"/> of rows keep their objects, so that a scan does not load a table into memory.
/// The handler may have changed a later object too, and a second read of its row would silently lack that change. So
/// that read fails the command. For constant memory, only the range of these later keys is remembered, which a single
/// scan in either direction never enters again.
/// </remarks>
internal sealed class RowObjects
{
    const int MaxBytes = 64 * 1024 * 1024;

    /// <summary>The memory of a small object and its slot, rounded.</summary>
    const int Overhead = 128;

    readonly Dictionary<RowKey, object?> _kept = [];
    readonly Dictionary<TableRows, (Row Lowest, Row Highest)> _notKept = [];
    long _bytes;

    /// <summary>Set once a read has failed because of the limit.</summary>
    public Exception? Exceeded { get; private set; }

    /// <returns>Null if the row must be decoded.</returns>
    /// <exception cref="InvalidOperationException">The row may have had an object that was not kept.</exception>
    public object? Find(StoredTable table, Row row)
    {
        if (!table.HasMutableValues) return null;
        if (_kept.TryGetValue(new RowKey(table.Rows, row), out var value) || _bytes <= MaxBytes) return value;
        if (!_notKept.TryGetValue(table.Rows, out var range) || IsBelow(row, range.Lowest)
            || IsBelow(range.Highest, row)) return null;
        throw Exceeded ??= new InvalidOperationException($"The command has used more than {MaxBytes >> 20} MiB of "
            + $"rows, and returns to a part of \"{table.Name}\" whose objects were not kept, so changes to them could "
            + "be lost. Read the rows once in key order, split the work into several commands, or make the rows' "
            + "type immutable.");
    }

    public void Set(StoredTable table, Row row, object? value)
    {
        if (!table.HasMutableValues) return;
        var key = new RowKey(table.Rows, row);
        if (_kept.ContainsKey(key) || (_bytes += row.Bytes.Length + Overhead) <= MaxBytes)
        {
            _kept[key] = value;
            return;
        }

        var (lowest, highest) = _notKept.GetValueOrDefault(table.Rows, (row, row));
        _notKept[table.Rows] = (IsBelow(row, lowest) ? row : lowest, IsBelow(highest, row) ? row : highest);
    }

    public void Clear()
    {
        RowKey.Clear(_kept);
        _notKept.Clear();
        (_bytes, Exceeded) = (0, null);
    }

    static bool IsBelow(Row row, Row other) => row.Key.SequenceCompareTo(other.Key) < 0;
}

/// <summary>A key of a table. Clearing a table replaces its rows, so the keys from before match none after.</summary>
internal readonly struct RowKey(TableRows rows, Row row) : IEquatable<RowKey>
{
    const int MaxKeptCapacity = 256;

    readonly TableRows _rows = rows;
    readonly Row _row = row;

    /// <summary>Empties a command's map. Clearing takes time by capacity, so a large one is also shrunk.</summary>
    public static void Clear<TValue>(Dictionary<RowKey, TValue> map)
    {
        map.Clear();
        if (map.Capacity > MaxKeptCapacity) map.TrimExcess();
    }

    public bool Equals(RowKey other) => _rows == other._rows && _row.Key.SequenceEqual(other._row.Key);

    public override bool Equals(object? obj) => obj is RowKey other && Equals(other);

    public override int GetHashCode() => (int)XxHash3.HashToUInt64(_row.Key) ^ RuntimeHelpers.GetHashCode(_rows);
}
