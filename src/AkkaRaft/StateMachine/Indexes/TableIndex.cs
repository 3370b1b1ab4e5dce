using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>
/// The rows of a table in the order of another key, which several rows may share. It scans and pages like a table. Rows
/// with equal keys are in the order of the table's own key.
/// </summary>
/// <remarks>
/// A lookup sees what the command has added, removed and written back. A change in place counts as a write at
/// <c>Update</c>, or when the handler returns. Until then, a lookup gives the changed object if it matched before and
/// still matches. As in EF Core, it does not find the object by a key that was only assigned.
/// </remarks>
/// <typeparam name="TKey">The type of the index's keys.</typeparam>
/// <typeparam name="TValue">The type of the table's values.</typeparam>
public sealed class TableIndex<TKey, TValue> : TableRange<TKey, TValue> where TKey : notnull
{
    internal TableIndex(TableStore store, IndexDefinition index, bool tracks) : base(store, index) => Tracks = tracks;

    /// <summary>The rows with exactly this key. There may be none.</summary>
    /// <param name="key">Not null, because null is not indexed.</param>
    public TableRange<TKey, TValue> this[TKey key] => WithKey(key);

    /// <summary>Whether any row has this key.</summary>
    /// <param name="key">The key. No row has null.</param>
    public bool ContainsKey(TKey? key) => EntriesOf(key).Any();
}
