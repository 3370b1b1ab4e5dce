using System.Runtime.CompilerServices;
using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>
/// Declares indexes and expiry for a table of a <see cref="TransactionalStateMachine"/>, in its constructor. The group
/// maintains them at each write, and builds them for existing rows in the background (docs/indexes.md).
/// </summary>
public static class TableIndexExtensions
{
    /// <summary>
    /// Old rows have the default of a new member, and a selector may add a lifetime to that. Such a time must not
    /// delete them all.
    /// </summary>
    const int FirstYearOfExpiry = 2000;

    /// <summary>Declares an index: <c>articles.Index("author", a => (a.Author, a.CreatedAt))</c>.</summary>
    /// <typeparam name="TKey">The type of the table's keys.</typeparam>
    /// <typeparam name="TValue">The type of its values.</typeparam>
    /// <typeparam name="TIndexKey">Any type that a table's keys could have, such as a tuple.</typeparam>
    /// <param name="table">The table.</param>
    /// <param name="name">The name under which the index is stored.</param>
    /// <param name="key">Computes the key from the row alone. Null leaves the row out of the index.</param>
    /// <param name="revision">Raise it when you change the selector, so that the index is built anew.</param>
    /// <param name="source">Leave it to the compiler. It lets a deployment notice a changed selector.</param>
    /// <exception cref="ArgumentException">The table has an index of this name.</exception>
    /// <exception cref="InvalidOperationException">The machine has started, or is not transactional.</exception>
    public static TableIndex<TIndexKey, TValue> Index<TKey, TValue, TIndexKey>(this Table<TKey, TValue> table,
        string name, Func<TValue, TIndexKey?> key, int revision = 1,
        [CallerArgumentExpression(nameof(key))] string? source = null)
        where TKey : notnull where TIndexKey : notnull =>
        new(StoreOf(table), Declare(table, name, RaftIndexKind.Plain, key, revision, source), table.Tracks);

    /// <summary>Declares an index by an optional value. A row without the value is left out.</summary>
    public static TableIndex<TIndexKey, TValue> Index<TKey, TValue, TIndexKey>(this Table<TKey, TValue> table,
        string name, Func<TValue, TIndexKey?> key, int revision = 1,
        [CallerArgumentExpression(nameof(key))] string? source = null)
        where TKey : notnull where TIndexKey : struct =>
        new(StoreOf(table), Declare(table, name, RaftIndexKind.Plain, key, revision, source), table.Tracks);

    /// <summary>
    /// Declares an index that refuses duplicates: <c>users.UniqueIndex("mail", user => user.Mail)</c>. As in SQL, any
    /// number of rows may have null, or a key with a null member. Strings are compared exactly.
    /// </summary>
    /// <inheritdoc
    /// cref="Index{TKey, TValue, TIndexKey}(Table{TKey, TValue}, string, Func{TValue, TIndexKey}, int, string)" />
    public static UniqueIndex<TIndexKey, TValue> UniqueIndex<TKey, TValue, TIndexKey>(this Table<TKey, TValue> table,
        string name, Func<TValue, TIndexKey?> key, int revision = 1,
        [CallerArgumentExpression(nameof(key))] string? source = null)
        where TKey : notnull where TIndexKey : notnull =>
        new(StoreOf(table), Declare(table, name, RaftIndexKind.Unique, key, revision, source), table.Tracks);

    /// <summary>Declares a unique index by an optional value. A row without the value is left out.</summary>
    public static UniqueIndex<TIndexKey, TValue> UniqueIndex<TKey, TValue, TIndexKey>(this Table<TKey, TValue> table,
        string name, Func<TValue, TIndexKey?> key, int revision = 1,
        [CallerArgumentExpression(nameof(key))] string? source = null)
        where TKey : notnull where TIndexKey : struct =>
        new(StoreOf(table), Declare(table, name, RaftIndexKind.Unique, key, revision, source), table.Tracks);

    /// <summary>
    /// Declares an index with any number of keys for each row: <c>articles.MultiIndex("tag", a => a.Tags)</c>. A scan
    /// gives a row once for each of its distinct keys in the range.
    /// </summary>
    /// <inheritdoc
    /// cref="Index{TKey, TValue, TIndexKey}(Table{TKey, TValue}, string, Func{TValue, TIndexKey}, int, string)" />
    public static TableIndex<TIndexKey, TValue> MultiIndex<TKey, TValue, TIndexKey>(this Table<TKey, TValue> table,
        string name, Func<TValue, IEnumerable<TIndexKey?>?> key, int revision = 1,
        [CallerArgumentExpression(nameof(key))] string? source = null)
        where TKey : notnull where TIndexKey : notnull =>
        new(StoreOf(table), Declare(table, name, RaftIndexKind.Plain, key, revision, source, typeof(TIndexKey)),
            table.Tracks);

    /// <summary>
    /// Ends each row at a time that it contains: <c>carts.ExpireAt(cart => cart.Until)</c>. From then on, handlers do
    /// not find the row. It is removed in the background, and no handler runs for that. A restore holds the removal.
    /// </summary>
    /// <typeparam name="TKey">The type of the table's keys.</typeparam>
    /// <typeparam name="TValue">The type of its values.</typeparam>
    /// <param name="table">The table.</param>
    /// <param name="time">Computes the time from the row alone. Null never expires, and neither does
    /// <c>default</c> or any other time before the year 2000.</param>
    /// <param name="revision">Raise it when you change the selector.</param>
    /// <param name="source">Leave it to the compiler. It lets a deployment notice a changed selector.</param>
    /// <exception cref="ArgumentException">The table has an expiry.</exception>
    /// <exception cref="InvalidOperationException">The machine has started, or is not transactional.</exception>
    public static void ExpireAt<TKey, TValue>(this Table<TKey, TValue> table, Func<TValue, DateTimeOffset?> time,
        int revision = 1, [CallerArgumentExpression(nameof(time))] string? source = null) where TKey : notnull
    {
        ArgumentNullException.ThrowIfNull(time);
        Declare(table, "(expiry)", RaftIndexKind.Expiry,
            value => time(value) is { Year: >= FirstYearOfExpiry } at ? at : (DateTimeOffset?)null, revision, source);
    }

    /// <inheritdoc cref="ExpireAt{TKey, TValue}(Table{TKey, TValue}, Func{TValue, DateTimeOffset?}, int, string)" />
    /// <remarks>A row cannot be written unless its time is UTC, because the nodes' time zones may differ.</remarks>
    public static void ExpireAt<TKey, TValue>(this Table<TKey, TValue> table, Func<TValue, DateTime?> time,
        int revision = 1, [CallerArgumentExpression(nameof(time))] string? source = null) where TKey : notnull
    {
        ArgumentNullException.ThrowIfNull(time);
        table.ExpireAt(value => InstantOf(time(value)), revision, source);
    }

    static DateTimeOffset? InstantOf(DateTime? time) =>
        time is not { Year: >= FirstYearOfExpiry } at || at == DateTime.MaxValue ? null
        : at.Kind == DateTimeKind.Utc ? new DateTimeOffset(at)
        : throw new ArgumentException("Its time is not UTC. Use a DateTimeOffset, or a DateTime of the kind Utc.");

    static TableStore StoreOf<TKey, TValue>(Table<TKey, TValue> table) where TKey : notnull =>
        (table ?? throw new ArgumentNullException(nameof(table))).Store;

    static IndexDefinition Declare<TKey, TValue, TSelected>(Table<TKey, TValue> table, string name, RaftIndexKind kind,
        Func<TValue, TSelected> key, int revision, string? source, Type? element = null) where TKey : notnull
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(name.Length, 200, nameof(name));
        ArgumentNullException.ThrowIfNull(key);
        var type = element ?? typeof(TSelected);
        return StoreOf(table).Indexes.Declare(table.Stored, owner =>
            new IndexDefinition(owner, name, kind, Nullable.GetUnderlyingType(type) ?? type, row => key((TValue)row))
            {
                HasManyKeys = element is not null,
                Revision = revision,
                Source = string.Join(' ', (source ?? "").Split(default(char[]), StringSplitOptions.RemoveEmptyEntries)),
            });
    }
}
