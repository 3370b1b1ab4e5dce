using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>
/// A table of a <see cref="TransactionalStateMachine"/> that stores what a handler changes in its objects, like a
/// <c>DbSet</c> of EF Core: <c>users[id].Name = "Ann"</c> needs no write-back. Each value contains its own key.
/// </summary>
/// <remarks>
/// When a command handler or a <c>Migration</c> returns, each object that it has read or added is stored if it has
/// changed. Only an exception that leaves the handler discards the changes; returning an error does not. An object is
/// no longer tracked once its row is removed or replaced, and a command that changes a replaced object fails. Queries
/// get copies, and store nothing.
/// </remarks>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TValue">The type of the values. It is a class, because a struct is copied when read.</typeparam>
public sealed class TrackedTable<TKey, TValue> : Table<TKey, TValue> where TKey : notnull where TValue : class
{
    readonly Func<TValue, TKey> _keyOf;

    internal TrackedTable(TableStore store, string name, Func<TValue, TKey> keyOf)
        : this(store, store.Declare(name, new KeyType(typeof(TKey)), typeof(TValue), initial: null), keyOf)
    {
    }

    TrackedTable(TableStore store, StoredTable stored, Func<TValue, TKey> keyOf) : base(store, stored, stored.KeyType!)
    {
        _keyOf = keyOf;
        stored.KeyOf = value => keyOf((TValue)value);
    }

    /// <summary>
    /// The objects that the running command or step has read or added so far, and not removed, as in EF Core. Use it
    /// to collect their domain events. It is a copy of that list, and empty in a query.
    /// </summary>
    public IReadOnlyList<TValue> Local => [.. Store.TrackedObjects(Stored).Cast<TValue>()];

    /// <summary>The value of a key, or null if the key has no row.</summary>
    /// <param name="key">The row's key.</param>
    public TValue? Find(TKey key) => TryGetValue(key, out var value) ? value : null;

    /// <summary>Adds a row, and tracks the object. Set its key first: the table generates none.</summary>
    /// <param name="value">The new row.</param>
    /// <exception cref="ArgumentException">Its key has a row already.</exception>
    public void Add(TValue value) => Add(KeyOf(value), value);

    /// <summary>Adds a row and tracks the object, unless its key has a row.</summary>
    /// <param name="value">The new row.</param>
    /// <returns>Whether the row was added.</returns>
    public bool TryAdd(TValue value) => TryAdd(KeyOf(value), value);

    /// <summary>Adds rows in order, and tracks the objects.</summary>
    /// <param name="values">The new rows.</param>
    /// <exception cref="ArgumentException">A key has a row already.</exception>
    public void AddRange(params IEnumerable<TValue> values)
    {
        foreach (var value in values.ToList()) Add(value);
    }

    /// <summary>Replaces a row with another object, such as a copy that <c>with</c> has made, and tracks it.</summary>
    /// <param name="value">The row's new value.</param>
    /// <exception cref="KeyNotFoundException">Its key has no row.</exception>
    public void Update(TValue value)
    {
        var key = KeyOf(value);
        // Reading the row also makes the new value inherit the members that this build lacks.
        _ = AsNoTracking()[key];
        this[key] = value;
    }

    /// <summary>Removes the row that has the key of this value, if there is one.</summary>
    /// <param name="value">The row.</param>
    /// <returns>Whether there was one.</returns>
    public bool Remove(TValue value) => Remove(KeyOf(value));

    /// <summary>Removes the rows that have the keys of these values.</summary>
    /// <param name="values">The rows, which may be a query of this table.</param>
    public void RemoveRange(params IEnumerable<TValue> values)
    {
        foreach (var key in values.Select(KeyOf).ToList()) Remove(key);
    }

    TKey KeyOf(TValue value) => _keyOf(value ?? throw new ArgumentNullException(nameof(value)));
}
