using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>One replicated value of a <see cref="TableStateMachine"/>, such as a counter.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class Cell<T>
{
    readonly TableStore _store;
    readonly StoredTable _stored;
    readonly T _initial;
    readonly bool _tracks;

    internal Cell(TableStore store, StoredTable stored, T initial, bool tracks = true) =>
        (_store, _stored, _initial, _tracks) = (store, stored, initial, tracks);

    /// <summary>
    /// The value. As in a <see cref="Table{TKey, TValue}"/>, a change is stored only when it is written back, and only
    /// command handlers and migration steps may write.
    /// </summary>
    public T Value
    {
        get => _store.Usable(_stored) is var cell && _store.Find(cell, []) is { Exists: true } row
            ? _store.Decode<T>(cell, row, _tracks)
            : Initial;
        set => _store.Put(_store.Usable(_stored), [], value, _tracks);
    }

    /// <summary>The same cell, whose value is a copy that a handler may change without writing it back.</summary>
    public Cell<T> AsNoTracking() => new(_store, _stored, _initial, tracks: false);

    // A copy: a handler that changed the object itself would change this node alone.
    T Initial => _initial is null or ReadOnlyMemory<byte> ? _initial
        : (T)_store.CopyOfInitial<T>(_stored, _tracks);
}
