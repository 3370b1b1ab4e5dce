using System.IO.Hashing;
using System.Runtime.CompilerServices;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The identity map of one command: a key gives the same object each time, as in a dictionary. Otherwise a transfer
/// from an account to itself would change two copies, and store only the second.
/// </summary>
/// <remarks>
/// Every mutable object is kept until the handler returns. A changed one is then stored if its table is tracked, and
/// otherwise fails the command (see <see cref="LostChanges"/>).
/// </remarks>
/// <param name="owner">A migration keeps the objects of tracked tables only, and has no limit.</param>
internal sealed class RowObjects(TransactionScope owner)
{
    readonly OrderedDictionary<RowKey, RowObject> _kept = [];
    long _bytes;

    public int Count => _kept.Count;

    /// <summary>The objects in the order of their first use. Null if the table has been cleared since.</summary>
    public RowObject? At(int index) =>
        _kept.GetAt(index) is var (key, kept) && key.IsOf(kept.Table) && kept.Value is not null ? kept : null;

    public void SetAt(int index, RowObject kept) => _kept.SetAt(index, kept);

    /// <returns>The default if the row must be decoded.</returns>
    public RowObject Find(StoredTable table, Row row) =>
        Keeps(table) && _kept.TryGetValue(new RowKey(table.Rows, row), out var kept) ? kept : default;

    /// <param name="next">The key's object from now on.</param>
    /// <param name="tracks">False for a write through <c>AsNoTracking</c>, which only displaces another object.</param>
    /// <returns>The key's object until now; the default if it had none.</returns>
    /// <exception cref="InvalidOperationException">The command keeps too many objects.</exception>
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
        else if (tracks)
        {
            if ((_bytes += next.Size) > owner.MaxKeptBytes && !owner.IsMigration) throw owner.KeepsTooMuch(table);
            _kept.Add(key, next);
        }

        return old;
    }

    public void Clear()
    {
        _kept.Clear();
        if (_kept.Capacity > RowKey.MaxKeptCapacity) _kept.TrimExcess();
        _bytes = 0;
    }

    bool Keeps(StoredTable table) => table.HasMutableValues && (!owner.IsMigration || table.IsTracked);
}

/// <summary>An object that a handler holds.</summary>
/// <param name="Table">Its table.</param>
/// <param name="Row">The row from which it was decoded, or as which it was last stored.</param>
/// <param name="Value">The object.</param>
/// <param name="IsVerbatim">Whether it is known to give the row's bytes for as long as it is unchanged.</param>
/// <param name="IsOriginal">Whether it was read, and no other object has had its key in this transaction.</param>
internal readonly record struct RowObject(
    StoredTable Table, Row Row, object? Value, bool IsVerbatim = false, bool IsOriginal = false)
{
    /// <summary>The memory of a small object and its slot, rounded.</summary>
    const int Overhead = 128;

    /// <summary>Its bytes when it was read, written or replaced, if those may not be the row's.</summary>
    public byte[]? Before { get; init; }

    /// <summary>Whether the handler has written this object to its key.</summary>
    public bool IsWritten { get; init; }

    public int Size => Overhead + Row.Bytes.Length + (Before?.Length ?? 0);
}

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
