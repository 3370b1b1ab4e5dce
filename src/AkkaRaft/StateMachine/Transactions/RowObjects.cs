using System.IO.Hashing;
using System.Runtime.CompilerServices;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The identity map of one command: a key gives the same object each time, as in a dictionary. Otherwise a transfer
/// from an account to itself would change two copies, and store only the second.
/// </summary>
/// <remarks>
/// <para>The objects of tracked tables are all kept, because their changes are stored at the end.</para>
/// <para>Of other tables, only the first <see cref="MaxBytes"/> of rows keep their objects, so that a scan does not
/// load a table into memory. The handler may have changed a later object too, and a second read of its row would
/// silently lack that change. So that read fails the command. For constant memory, only the range of these later keys
/// is remembered, which a single scan in either direction never enters again.</para>
/// </remarks>
/// <param name="owner">A migration keeps the objects of tracked tables only, and has no limit.</param>
internal sealed class RowObjects(TransactionScope owner)
{
    const int MaxBytes = 64 * 1024 * 1024;
    const int MaxTrackedBytes = 256 * 1024 * 1024;

    /// <summary>The memory of a small object and its slot, rounded.</summary>
    const int Overhead = 128;

    readonly OrderedDictionary<RowKey, RowObject> _kept = [];
    readonly Dictionary<TableRows, (Row Lowest, Row Highest)> _notKept = [];
    long _bytes;
    long _trackedBytes;

    public bool HasUntracked => _bytes > 0;

    public int Count => _kept.Count;

    /// <summary>The objects in the order of their first use. Null if the table has been cleared since.</summary>
    public RowObject? At(int index) =>
        _kept.GetAt(index) is var (key, kept) && key.IsOf(kept.Table) && kept.Value is not null ? kept : null;

    public void SetAt(int index, RowObject kept) => _kept.SetAt(index, kept);

    /// <returns>The default if the row must be decoded.</returns>
    /// <exception cref="InvalidOperationException">The row may have had an object that was not kept.</exception>
    public RowObject Find(StoredTable table, Row row)
    {
        if (!Keeps(table)) return default;
        if (_kept.TryGetValue(new RowKey(table.Rows, row), out var kept)) return kept;
        if (_bytes <= MaxBytes || !_notKept.TryGetValue(table.Rows, out var range) || IsBelow(row, range.Lowest)
            || IsBelow(range.Highest, row)) return default;
        throw Exceeded($"The command has used more than {MaxBytes >> 20} MiB of "
            + $"rows, and returns to a part of \"{table.Name}\" whose objects were not kept, so changes to them could "
            + "be lost. Read the rows once in key order, split the work into several commands, or make the rows' "
            + "type immutable.");
    }

    /// <param name="next">The key's object from now on.</param>
    /// <param name="tracks">False for a write through <c>AsNoTracking</c>, which only displaces another object.</param>
    /// <returns>The key's object until now; the default if it had none.</returns>
    /// <exception cref="InvalidOperationException">The command tracks too many rows.</exception>
    public RowObject Set(RowObject next, bool tracks = true)
    {
        var (table, row) = (next.Table, next.Row);
        if (!Keeps(table)) return default;
        var key = new RowKey(table.Rows, row);
        if (_kept.TryGetValue(key, out var old, out var index))
        {
            _kept.SetAt(index, ReferenceEquals(old.Value, next.Value) ? next with { IsOriginal = old.IsOriginal }
                : next with { Value = tracks ? next.Value : null, IsOriginal = false });
        }
        else if (tracks && HasRoom(table, row))
        {
            _kept.Add(key, next);
        }
        else if (tracks)
        {
            var (lowest, highest) = _notKept.GetValueOrDefault(table.Rows, (row, row));
            _notKept[table.Rows] = (IsBelow(row, lowest) ? row : lowest, IsBelow(highest, row) ? row : highest);
        }

        return old;
    }

    public void Clear()
    {
        _kept.Clear();
        if (_kept.Capacity > RowKey.MaxKeptCapacity) _kept.TrimExcess();
        _notKept.Clear();
        (_bytes, _trackedBytes) = (0, 0);
    }

    bool Keeps(StoredTable table) => table.HasMutableValues && (!owner.IsMigration || table.IsTracked);

    bool HasRoom(StoredTable table, Row row)
    {
        if (!table.IsTracked) return (_bytes += row.Bytes.Length + Overhead) <= MaxBytes;
        if (owner.IsMigration || (_trackedBytes += row.Bytes.Length + Overhead) <= MaxTrackedBytes) return true;
        throw Exceeded($"The command tracks more than {MaxTrackedBytes >> 20} MiB of "
            + $"rows, the last of them in \"{table.Name}\". Read the rows that it does not change through "
            + "AsNoTracking(), or split the work into several commands.");
    }

    Exception Exceeded(string limit) => owner.Run.Fail(new InvalidOperationException(limit));

    static bool IsBelow(Row row, Row other) => row.Key.SequenceCompareTo(other.Key) < 0;
}

/// <summary>An object that a handler holds.</summary>
/// <param name="Table">Its table.</param>
/// <param name="Row">The row from which it was decoded, or as which it was last stored.</param>
/// <param name="Value">The object.</param>
/// <param name="IsVerbatim">Whether it is known to give the row's bytes for as long as it is unchanged.</param>
/// <param name="IsOriginal">Whether it was read, and no other object has had its key in this transaction.</param>
internal readonly record struct RowObject(
    StoredTable Table, Row Row, object? Value, bool IsVerbatim = false, bool IsOriginal = false);

/// <summary>A key of a table. Clearing a table replaces its rows, so the keys from before match none after.</summary>
internal readonly struct RowKey(TableRows rows, Row row) : IEquatable<RowKey>
{
    public const int MaxKeptCapacity = 256;

    readonly TableRows _rows = rows;
    readonly Row _row = row;

    /// <summary>Empties a command's map. Clearing takes time by capacity, so a large one is also shrunk.</summary>
    public static void Clear<TValue>(Dictionary<RowKey, TValue> map)
    {
        map.Clear();
        if (map.Capacity > MaxKeptCapacity) map.TrimExcess();
    }

    public bool IsOf(StoredTable table) => _rows == table.Rows;

    public bool Equals(RowKey other) => _rows == other._rows && _row.Key.SequenceEqual(other._row.Key);

    public override bool Equals(object? obj) => obj is RowKey other && Equals(other);

    public override int GetHashCode() => (int)XxHash3.HashToUInt64(_row.Key) ^ RuntimeHelpers.GetHashCode(_rows);
}
