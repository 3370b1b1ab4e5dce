using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>One replicated value of a <see cref="TableStateMachine"/>, such as a counter.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class Cell<T>
{
    readonly TableStore _store;
    readonly StoredTable _stored;
    readonly T _initial;

    internal Cell(TableStore store, StoredTable stored, T initial) =>
        (_store, _stored, _initial) = (store, stored, initial);

    /// <summary>
    /// The value. As in a <see cref="Table{TKey, TValue}"/>, a change is stored only when it is written back, and only
    /// command handlers and <c>Version</c> steps may write.
    /// </summary>
    public T Value
    {
        get => _store.Usable(_stored) is var cell && cell.Rows.Find([]) is { Exists: true } row
            ? _store.Decode<T>(cell, row)
            : Initial;
        set => _store.Put(_store.Usable(_stored), [], value);
    }

    // A copy: a handler that changed the object itself would change this node alone.
    T Initial => _initial is null or ReadOnlyMemory<byte> ? _initial
        : (T)_store.CopyOfInitial(_stored);
}
