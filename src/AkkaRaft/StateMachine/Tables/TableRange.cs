using System.Buffers.Text;
using System.Collections;
using System.IO.Hashing;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using static AkkaRaft.Storage.KeyRange;

namespace AkkaRaft;

/// <summary>Rows of a table or an index in key order. The methods narrow it, and can be chained.</summary>
/// <remarks>
/// A scan gives the rows of the moment at which it began, so a handler may write meanwhile. But a command of a
/// <see cref="TransactionalStateMachine"/> fails if its scan reads the value of a row that the command has changed
/// since then. Call <c>ToList()</c> first for the old values, or scan <see cref="Keys"/> and look up the new ones.
/// A scan of an index instead gives each row's current value, and skips a row that no longer has the key.
/// </remarks>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TValue">The type of the values.</typeparam>
public class TableRange<TKey, TValue> : IEnumerable<KeyValuePair<TKey, TValue>> where TKey : notnull
{
    readonly StoredTable _table;
    readonly byte[]? _from;
    readonly byte[]? _before;
    readonly bool _isDescending;

    private protected TableRange(TableStore store, StoredTable stored, KeyType keyType) =>
        (Store, _table, KeyType) = (store, stored, keyType);

    private protected TableRange(TableStore store, IndexDefinition index)
        : this(store, index.Owner.Table, index.Keys) => Definition = index;

    TableRange(TableRange<TKey, TValue> wider, byte[]? from, byte[]? before, bool isDescending)
        : this(wider.Store, wider._table, wider.KeyType)
    {
        _from = from is null || from.AsSpan().SequenceCompareTo(wider._from) < 0 ? wider._from : from;
        _before = before is null || (wider._before is { } end && end.AsSpan().SequenceCompareTo(before) < 0)
            ? wider._before
            : before;
        (_isDescending, Tracks) = (isDescending, wider.Tracks);
        (Definition, FixedParts) = (wider.Definition, wider.FixedParts);
    }

    /// <summary>The keys, in order. No value is decoded.</summary>
    public IEnumerable<TKey> Keys => Rows().Select(KeyOf);

    /// <summary>The values, in the order of their keys.</summary>
    public IEnumerable<TValue> Values => Rows().Select(ValueOf);

    internal TableStore Store { get; }

    internal StoredTable Stored => Store.Usable(_table);

    internal bool Tracks { get; init; } = true;

    private protected KeyType KeyType { get; }

    /// <summary>Null unless the keys are those of an index.</summary>
    private protected IndexDefinition? Definition { get; }

    /// <summary>How many parts of the keys a prefix has fixed.</summary>
    int FixedParts { get; init; }

    /// <summary>
    /// The same rows, as copies that the command does not keep. Changes to them are not stored, and they lack the
    /// changes that were made to tracked objects. A scan gives the values of the moment at which it began.
    /// </summary>
    public TableRange<TKey, TValue> AsNoTracking() => new(this, null, null, _isDescending) { Tracks = false };

    /// <summary>The rows from one key (inclusive) to another (exclusive).</summary>
    /// <param name="from">The lowest key.</param>
    /// <param name="before">The lowest key that is left out.</param>
    public TableRange<TKey, TValue> Range(TKey from, TKey before) => From(from).Before(before);

    /// <summary>The rows with this key or a higher one.</summary>
    /// <param name="key">It need not exist.</param>
    public TableRange<TKey, TValue> From(TKey key) => Within([.. KeyType.Encode(key)], null);

    /// <summary>The rows with a higher key.</summary>
    /// <param name="key">It need not exist.</param>
    public TableRange<TKey, TValue> After(TKey key) => Within([.. KeyType.Encode(key), AboveAll], null);

    /// <summary>The rows with a lower key.</summary>
    /// <param name="key">It need not exist.</param>
    public TableRange<TKey, TValue> Before(TKey key) => Within(null, [.. KeyType.Encode(key)]);

    /// <summary>The rows with this key or a lower one.</summary>
    /// <param name="key">It need not exist.</param>
    public TableRange<TKey, TValue> Through(TKey key) => Within(null, [.. KeyType.Encode(key), AboveAll]);

    /// <summary>
    /// The rows whose keys have this prefix. A string or <c>byte[]</c> key starts with it. The first members of a tuple
    /// or record key equal it: <c>Prefix("ann")</c> or <c>Prefix(("ann", 2026))</c>.
    /// </summary>
    /// <typeparam name="TPrefix">The key's type, that of its first member, or a tuple of its first members.</typeparam>
    /// <param name="prefix">The beginning of the keys.</param>
    /// <exception cref="ArgumentException">The keys do not begin with this type.</exception>
    public TableRange<TKey, TValue> Prefix<TPrefix>(TPrefix prefix) where TPrefix : notnull
    {
        // Released code may pass another enum or id type to a table.
        var type = TypeOfPart(typeof(TPrefix), nameof(prefix), isStrict: Definition is not null);
        var start = type.Encode(prefix);
        if (!KeyType.IsSequence)
            return new(this, [.. start], [.. start, AboveAll], _isDescending) { FixedParts = type.Parts.Count };

        // Drops the string's terminator. The range ends at the first key that does not have this prefix.
        byte[] before = [.. start[..^1].TrimEnd(byte.MaxValue)];
        before[^1]++;
        return Within([.. start[..^1]], before);
    }

    /// <summary>The same rows in the opposite order. Unlike LINQ, it reads only the rows that are used.</summary>
    public TableRange<TKey, TValue> Reverse() => new(this, null, null, !_isDescending);

    /// <summary>The first row.</summary>
    /// <exception cref="InvalidOperationException">There are no rows.</exception>
    public KeyValuePair<TKey, TValue> First() => Enumerable.First(this);

    /// <summary>The first row, or a pair of defaults if there are no rows.</summary>
    public KeyValuePair<TKey, TValue> FirstOrDefault() => Enumerable.FirstOrDefault(this);

    /// <summary>The last row. Unlike LINQ, it reads no other.</summary>
    /// <exception cref="InvalidOperationException">There are no rows.</exception>
    public KeyValuePair<TKey, TValue> Last() => Reverse().First();

    /// <summary>The last row, or a pair of defaults if there are no rows. Unlike LINQ, it reads no other.</summary>
    public KeyValuePair<TKey, TValue> LastOrDefault() => Reverse().FirstOrDefault();

    /// <summary>One page of the rows, for a query's answer.</summary>
    /// <param name="size">The maximum number of rows, at least 1.</param>
    /// <param name="continuation">The previous page's continuation, of the same range; null at first.</param>
    /// <exception cref="ArgumentException">The size is below 1, or the continuation is malformed.</exception>
    public TablePage<TKey, TValue> Page(int size, string? continuation = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(size);
        if (!string.IsNullOrEmpty(continuation))
        {
            var last = Base64Url.IsValid(continuation, out var length) && length >= sizeof(uint)
                ? Base64Url.DecodeFromChars(continuation)[sizeof(uint)..]
                : [];
            if (ContinuationAfter(last) != continuation)
                throw new ArgumentException("This is not a continuation of a page. Pass the previous page's "
                    + "Continuation unchanged, or null for the first page.", nameof(continuation));
            return (_isDescending ? Within(null, last) : Within(Successor(last), null)).Page(size);
        }

        List<Row> rows = [.. Rows().Take(size == int.MaxValue ? size : size + 1)];
        return new TablePage<TKey, TValue>(rows.Take(size).Select(PairOf).ToArray(),
            rows.Count > size ? ContinuationAfter(rows[size - 1].Key) : null);
    }

    /// <inheritdoc />
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => Rows().Select(PairOf).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private protected TValue ValueOf(Row row) => Definition is { } index
        ? Store.Indexes.Reader.ValueOf<TValue>(index, row, Tracks)
        : Store.DecodeScanned<TValue>(Stored, row, Tracks);

    /// <summary>The entries of one key of an index, for a caller that writes nothing meanwhile.</summary>
    private protected IEnumerable<Row> EntriesOf(TKey? key) => key is null ? []
        : Store.Indexes.Reader.Scan(Definition!, Of(KeyType.Encode(key)), Tracks, isBrief: true);

    private protected string TextOf(TKey key) => KeyText.Of(KeyType.Encode(key));

    KeyType TypeOfPart(Type part, string parameter, bool isStrict) =>
        KeyType.OfPrefix(part) is var type && KeyType.StartsWith(type, isStrict) ? type
        : throw new ArgumentException($"The keys of {Definition?.ToString() ?? $"\"{Stored.Name}\""} are "
            + $"{KeyType.Describe(isStrict)}, which does not begin with {type.Describe(isStrict)}. "
            + "Give the first members of a key, in their order.", parameter);

    // In Prefix(customer).From(number), the number would silently be compared with the customer.
    internal ReadOnlySpan<byte> BoundOf<TPart>(TPart part) where TPart : notnull =>
        TypeOfPart(typeof(TPart), nameof(part), isStrict: true) is var type && type.Parts.Count > FixedParts
        ? type.Encode(part)
        : throw new ArgumentException("A bound after Prefix must repeat the members of the prefix, as in "
            + "Prefix(customer).From((customer, number)).", nameof(part));

    // Adds a checksum. Otherwise any other text, such as "null", would decode as a key, and end the paging early.
    static string ContinuationAfter(ReadOnlySpan<byte> key) => Base64Url.EncodeToString([.. Crc32.Hash(key), .. key]);

    TKey KeyOf(Row row) => (TKey)KeyType.Decode(row.Key);

    KeyValuePair<TKey, TValue> PairOf(Row row) => new(KeyOf(row), ValueOf(row));

    internal TableRange<TKey, TValue> Within(byte[]? from, byte[]? before) => new(this, from, before, _isDescending);

    // An iterator, so that a range or its Keys kept in a field shows the rows of each later enumeration.
    IEnumerable<Row> Rows()
    {
        var range = new KeyRange(_from ?? All.From, _before ?? All.To, _isDescending);
        var rows = Definition is { } index ? Store.Indexes.Reader.Scan(index, range, Tracks) : Stored.Rows.Scan(range);
        foreach (var row in rows) yield return row;
    }
}

/// <summary>A page of a table's rows.</summary>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TValue">The type of the values.</typeparam>
/// <param name="Rows">The rows, in order.</param>
/// <param name="Continuation">Gives the next page, on any node and after any writes; null on the last page.</param>
public sealed record TablePage<TKey, TValue>(IReadOnlyList<KeyValuePair<TKey, TValue>> Rows, string? Continuation);
