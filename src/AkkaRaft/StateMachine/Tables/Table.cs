using System.Diagnostics.CodeAnalysis;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>
/// Replicated state like a sorted dictionary, of a <see cref="TableStateMachine"/>. Only command handlers and
/// migration steps may write it.
/// </summary>
/// <remarks>
/// Rows are held serialized. So unless this is a <see cref="TrackedTable{TKey, TValue}"/>, a change is stored only when
/// it is written back:
/// <c>orders[id] = orders[id] with { IsPaid = true }</c>. Within a command of a
/// <see cref="TransactionalStateMachine"/>, a key always gives the same object; elsewhere each read gives a new one.
/// Any command fails if it changes one of these objects and does not write it back.
/// </remarks>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TValue">The type of the values.</typeparam>
public class Table<TKey, TValue> : TableRange<TKey, TValue>, IReadOnlyDictionary<TKey, TValue>
    where TKey : notnull
{
    readonly StoredTable _stored;
    Table<TKey, TValue>? _untracked;

    internal Table(TableStore store, StoredTable stored, KeyType keyType, bool tracks = true)
        : base(store, stored, keyType) => (_stored, Tracks) = (stored, tracks);

    /// <summary>The number of rows.</summary>
    public int Count
    {
        get
        {
            Store.Reads?.AddTable(Stored);
            return checked((int)(Expires ? Store.Indexes.Due.Count(Stored) : Stored.Rows.Count));
        }
    }

    /// <summary>Reads the value of a key, or adds or replaces it.</summary>
    /// <param name="key">The row's key.</param>
    /// <exception cref="KeyNotFoundException">The key is read and has no row.</exception>
    public TValue this[TKey key]
    {
        get => TryGetValue(key, out var value) ? value
            : throw new KeyNotFoundException($"The table \"{Stored.Name}\" has no key {TextOf(key)}.");
        set => Store.Put(Stored, KeyToWrite(key), value, Tracks);
    }

    /// <summary>
    /// The same table, for a command that reads many rows or changes a row only as a scratch copy. Each read gives a
    /// copy of the stored row, which lacks the changes made to other objects. The command keeps no object that is read
    /// or written here, and ignores its later changes.
    /// </summary>
    public new Table<TKey, TValue> AsNoTracking() => _untracked ??= new(Store, _stored, KeyType, tracks: false);

    /// <inheritdoc />
    public bool ContainsKey(TKey key) => Present(Store.Find(Stored, Lookup(key))).Exists;

    /// <inheritdoc />
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) =>
        TryRead(Present(Store.Find(Stored, Lookup(key))), out value);

    /// <summary>Adds a row.</summary>
    /// <param name="key">The row's key.</param>
    /// <param name="value">Its value.</param>
    /// <exception cref="ArgumentException">The key has a row already.</exception>
    public void Add(TKey key, TValue value)
    {
        if (!TryAdd(key, value)) throw DuplicateRows.Error(Stored, KeyType.Encode(key));
    }

    /// <summary>Adds a row, unless the key has one.</summary>
    /// <param name="key">The row's key.</param>
    /// <param name="value">Its value.</param>
    /// <returns>Whether the row was added.</returns>
    public bool TryAdd(TKey key, TValue value)
    {
        Store.RequireWriter(Stored);
        if (ContainsKey(key)) return false;
        Store.Put(Stored, KeyToWrite(key), value, Tracks, isAdded: true);
        return true;
    }

    /// <summary>Replaces a row's value with the result of a function.</summary>
    /// <param name="key">The row's key.</param>
    /// <param name="change">Gets the present value, and returns the new one.</param>
    /// <returns>The new value.</returns>
    /// <exception cref="KeyNotFoundException">The key has no row.</exception>
    public TValue Update(TKey key, Func<TValue, TValue> change)
    {
        ArgumentNullException.ThrowIfNull(change);
        return this[key] = change(this[key]);
    }

    /// <summary>Removes a row, if there is one.</summary>
    /// <param name="key">The row's key.</param>
    /// <returns>Whether there was one.</returns>
    public bool Remove(TKey key) => Take(key).Exists;

    /// <inheritdoc cref="Remove(TKey)" />
    /// <param name="key">The row's key.</param>
    /// <param name="value">The value that the row had.</param>
    public bool Remove(TKey key, [MaybeNullWhen(false)] out TValue value) => TryRead(Take(key), out value);

    /// <summary>Removes all rows.</summary>
    public void Clear() => Store.Clear(Stored);

    Row Present(Row row) => Expires ? Store.Indexes.Due.Present(Stored, row) : row;

    // The row is judged first, because its removal hides whether this command has written it.
    Row Take(TKey key)
    {
        var isAbsent = Expires && !ContainsKey(key);
        var removed = Store.Remove(Stored, Lookup(key));
        return isAbsent ? default : removed;
    }

    bool TryRead(Row row, [MaybeNullWhen(false)] out TValue value)
    {
        value = row.Exists ? Store.Decode<TValue>(Stored, row, Tracks) : default;
        return row.Exists;
    }

    ReadOnlySpan<byte> KeyToWrite(TKey key)
    {
        var encoded = KeyType.Encode(key);
        if (KeyType.HasTimes) Store.Values.CheckKey(Stored, key);
        return encoded;
    }
}
