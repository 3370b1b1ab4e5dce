using System.IO.Hashing;
using System.Runtime.CompilerServices;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The identity map of one command: a key gives the same object each time, as in a dictionary. Otherwise a transfer
/// from an account to itself would change two copies, and store only the second.
/// </summary>
/// <remarks>
/// Beyond a few megabytes the references are weak, so that a scan does not load a table into memory. An object that the
/// handler still holds is found all the same.
/// </remarks>
internal sealed class RowObjects
{
    const int MaxStrongBytes = 4 * 1024 * 1024;

    /// <summary>The memory of a small object and its slot, rounded.</summary>
    const int Overhead = 128;

    const int MinPurgeAt = 4096;

    readonly Dictionary<RowKey, object?> _strong = [];
    Dictionary<RowKey, WeakReference<object?>>? _weak;
    long _strongBytes;
    int _purgeAt;

    public object? Find(StoredTable table, Row row)
    {
        if (!table.HasMutableValues) return null;
        var key = new RowKey(table.Rows, row);
        if (!_strong.TryGetValue(key, out var value)) _weak?.GetValueOrDefault(key)?.TryGetTarget(out value);
        return value;
    }

    public void Set(StoredTable table, Row row, object? value)
    {
        if (!table.HasMutableValues) return;
        var key = new RowKey(table.Rows, row);
        if (_strong.ContainsKey(key) || (_strongBytes += row.Bytes.Length + Overhead) <= MaxStrongBytes)
        {
            _strong[key] = value;
            return;
        }

        if ((_weak ??= []).Count >= _purgeAt)
        {
            foreach (var (old, reference) in _weak)
            {
                if (!reference.TryGetTarget(out _)) _weak.Remove(old);
            }

            _purgeAt = Math.Max(MinPurgeAt, 2 * _weak.Count);
        }

        _weak[new RowKey(table.Rows, Row.Of(row.Key, Row.NoValue, []))] = new WeakReference<object?>(value);
    }

    public void Clear()
    {
        RowKey.Clear(_strong);
        (_weak, _strongBytes, _purgeAt) = (null, 0, 0);
    }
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
