using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Fails a deterministic handler that has changed an object of a table, and has not written it back.</summary>
/// <remarks>
/// Each read gives a new object, so a key may have several. Writing one of them leaves the others watched. Writing any
/// other object ends the watch of them all, because it may be their successor, as in <c>order with { ... }</c>.
/// </remarks>
internal sealed class ReplicaObjects(TableStore store, IPayloadCodec codec, ApplyScope scope, ReplicatedState state)
{
    /// <summary>
    /// Bounds the memory of a scan. It is a count for each table, and no error, because replicas may differ in their
    /// heaps, in the size of a row, and in whether they know a mutable subtype for a table.
    /// </summary>
    const int MaxObjectsOfTable = 100_000;

    readonly OrderedDictionary<RowKey, List<RowObject>> _copies = [];
    readonly Dictionary<StoredTable, int> _counts = [];

    /// <summary>Whether the caller is a deterministic command or step that could change this table's objects.</summary>
    public bool Watches<TValue>(StoredTable table) =>
        RuntimeHelpers.IsReferenceOrContainsReferences<TValue>() && typeof(TValue) != typeof(ReadOnlyMemory<byte>)
        && scope is { IsRunning: true, Transaction: null } && state.Rules.FailsLostChanges
        && scope.HasOnlyTables && !codec.IsImmutable(table.ValueType!);

    public void Add(RowObject next)
    {
        var count = _counts.GetValueOrDefault(next.Table);
        if (count == MaxObjectsOfTable) return;
        _counts[next.Table] = count + 1;
        var key = new RowKey(next.Table.Rows, next.Row);
        if (!_copies.TryGetValue(key, out var copies)) _copies.Add(key, copies = new List<RowObject>(capacity: 1));
        copies.Add(store.Encoder.WithBaseline(next));
    }

    /// <param name="written">The object with its new row.</param>
    /// <param name="tracks">False for a write through <c>AsNoTracking</c>.</param>
    public void OnWritten(RowObject written, bool tracks)
    {
        if (_copies.TryGetValue(new RowKey(written.Table.Rows, written.Row), out var copies))
        {
            var index = copies.FindLastIndex(copy => ReferenceEquals(copy.Value, written.Value));
            if (index >= 0) copies.RemoveAt(index);
            else copies.Clear();
        }

        if (tracks) Add(written);
    }

    /// <exception cref="InvalidOperationException">A change would be lost.</exception>
    public void RequireNoLostChange()
    {
        for (var i = 0; i < _copies.Count; i++)
        {
            var (key, copies) = _copies.GetAt(i);
            foreach (var copy in copies)
            {
                // A cell's initial value has no row, and is never removed.
                if (key.IsOf(copy.Table) && store.Encoder.WasChanged(copy)
                    && (copy.Table.KeyType is null || copy.Table.Rows.Find(copy.Row.Key).Exists))
                    throw LostChanges.NotWrittenBack(copy, scope.IsUpgrade ? "step" : "command", mayTrack: false);
            }
        }
    }

    public void Clear()
    {
        if (_counts.Count == 0) return;
        _counts.Clear();
        _copies.Clear();
        if (_copies.Capacity > RowKey.MaxKeptCapacity) _copies.TrimExcess();
    }
}
