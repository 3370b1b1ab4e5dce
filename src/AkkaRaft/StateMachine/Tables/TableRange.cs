using System.Buffers.Text;
using System.Collections;
using System.IO.Hashing;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>Rows of a table or an index in key order. The methods narrow it, and can be chained.</summary>
/// <remarks>
/// A scan gives the rows of the moment at which it began, so a handler may write meanwhile. But a command of a
/// <see cref="TransactionalStateMachine"/> fails if its scan reads the value of a row that the command has changed
/// since then. Call <c>ToList()</c> first for the old values, or scan <see cref="Keys"/> and look up the new ones.
/// A scan of an index instead gives each row's current value, and skips a row that has left the range.
/// </remarks>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TValue">The type of the values.</typeparam>
public class TableRange<TKey, TValue> : IEnumerable<KeyValuePair<TKey, TValue>> where TKey : notnull
{
    readonly StoredTable _table;

    private protected TableRange(TableStore store, StoredTable stored, KeyType keyType) =>
        (Store, _table, KeyType) = (store, stored, keyType);

    private protected TableRange(TableStore store, IndexDefinition index)
        : this(store, index.Owner.Table, index.Keys) => Definition = index;

    /// <summary>The keys, in order. No value is decoded.</summary>
    public IEnumerable<TKey> Keys => Decoded(KeyOf);

    /// <summary>The values, in the order of their keys.</summary>
    public IEnumerable<TValue> Values => Decoded(ValueOf);

    internal TableStore Store { get; }

    internal StoredTable Stored => Store.Usable(_table);

    internal bool Tracks { get; init; } = true;

    internal RangeBounds Bounds { get; private init; } = new();

    private protected KeyType KeyType { get; }

    /// <summary>Null unless the keys are those of an index.</summary>
    private protected IndexDefinition? Definition { get; private init; }

    private protected bool Expires => _table.Indexes is { Expiry: not null };

    KeyRange Scanned => Definition is null ? Bounds.Keys : Bounds.WithoutNulls;

    /// <summary>
    /// The same rows, as copies that the command does not keep. Changes to them are not stored, and they lack the
    /// changes that were made to tracked objects. A scan gives the values of the moment at which it began.
    /// </summary>
    public TableRange<TKey, TValue> AsNoTracking() => With(Bounds, tracks: false);

    /// <summary>The rows from one key (inclusive) to another (exclusive).</summary>
    /// <param name="from">The lowest key.</param>
    /// <param name="before">The lowest key that is left out.</param>
    public TableRange<TKey, TValue> Range(TKey from, TKey before) => From(from).Before(before);

    /// <summary>The rows with this key or a higher one.</summary>
    /// <param name="key">It need not exist.</param>
    public TableRange<TKey, TValue> From(TKey key) => With(Bounds.From(Lookup(key)));

    /// <summary>The rows with a higher key.</summary>
    /// <param name="key">It need not exist.</param>
    public TableRange<TKey, TValue> After(TKey key) => With(Bounds.After(Lookup(key)));

    /// <summary>The rows with a lower key. In an index, null is not lower than a value, as in SQL.</summary>
    /// <param name="key">It need not exist.</param>
    public TableRange<TKey, TValue> Before(TKey key) => With(Bounds.Before(Lookup(key)));

    /// <summary>The rows with this key or a lower one.</summary>
    /// <param name="key">It need not exist.</param>
    public TableRange<TKey, TValue> Through(TKey key) => With(Bounds.Through(Lookup(key)));

    /// <summary>
    /// The rows whose keys equal these first members: <c>Matching("ann")</c> or <c>Matching(("ann", 2026))</c>.
    /// </summary>
    /// <typeparam name="TPart">The key's type, that of its first member, or a tuple of its first members.</typeparam>
    /// <param name="members">The first members of the keys.</param>
    /// <exception cref="ArgumentException">The keys do not begin with this type.</exception>
    public TableRange<TKey, TValue> Matching<TPart>(TPart members) where TPart : notnull =>
        Matching(TypeOfPart(typeof(TPart), nameof(members)), members);

    /// <summary>
    /// The rows whose keys start with a text. <c>StartingWith(("ann", "2026-"))</c> needs the first member to equal
    /// "ann", and the second to start with "2026-". Texts are compared by their characters, so case counts.
    /// </summary>
    /// <typeparam name="TPart">The key's type, that of its first member, or a tuple of its first members.</typeparam>
    /// <param name="members">The first members of the keys. The last is a string or a <c>byte[]</c>.</param>
    /// <exception cref="ArgumentException">The keys do not begin with this type, or it ends with no text.</exception>
    public TableRange<TKey, TValue> StartingWith<TPart>(TPart members) where TPart : notnull
    {
        var type = TypeOfPart(typeof(TPart), nameof(members));
        var start = Lookup(type, members);
        return start.Length > KeyType.MaxBytes || KeyEncoding.EndsWithSequence(start)
            ? With(Bounds.StartingWith(start, type.Parts.Count))
            : throw new ArgumentException("The last member must be a string or a byte[], and not null. To find equal "
                + "members, use Matching.", nameof(members));
    }

    /// <summary>The same rows in the opposite order. Unlike LINQ, it reads only the rows that are used.</summary>
    public TableRange<TKey, TValue> Reverse() => With(Bounds.Reverse());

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
    /// <exception cref="ArgumentException">The size is below 1, or the continuation is not of this range.</exception>
    public TablePage<TKey, TValue> Page(int size, string? continuation = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(size);
        var page = string.IsNullOrEmpty(continuation) ? Scanned : Continued(continuation, Scanned);
        List<Row> rows = [.. Rows(page).Take(size == int.MaxValue ? size : size + 1)];
        return new TablePage<TKey, TValue>(rows.Take(size).Select(PairOf).ToArray(),
            rows.Count > size ? ContinuationAfter(rows[size - 1].Key) : null);
    }

    /// <inheritdoc />
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => Decoded(PairOf).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private protected TValue ValueOf(Row row) => Definition is { } index
        ? Store.Indexes.Reader.ValueOf<TValue>(index, row, Tracks)
        : Store.DecodeScanned<TValue>(Stored, row, Tracks);

    /// <summary>The entries of one key of an index, for a caller that writes nothing meanwhile.</summary>
    private protected IEnumerable<Row> EntriesOf(TKey? key) => key is null ? []
        : Store.Indexes.Reader.Scan(Definition!, KeyRange.Of(Lookup(key)), Tracks, isBrief: true);

    private protected string TextOf(TKey key) =>
        Lookup(key) is { Length: <= KeyType.MaxBytes } bytes ? KeyText.Of(bytes) : "of that length";

    private protected TableRange<TKey, TValue> WithKey(TKey key) => With(Bounds.Matching(Lookup(key), parts: 0));

    private protected ReadOnlySpan<byte> Lookup(TKey key) => Lookup(KeyType, key);

    // Replicas of earlier releases fail a command that looks up a key which is too long to be stored.
    ReadOnlySpan<byte> Lookup<T>(KeyType type, T key) =>
        type.EncodeAny(key) is var bytes && (bytes.Length <= KeyType.MaxBytes || !Store.MayBeReplicated) ? bytes
            : type.Encode(key);

    KeyType TypeOfPart(Type part, string parameter) =>
        KeyType.OfPrefix(part) is var type && KeyType.StartsWith(type) ? type
        : throw new ArgumentException($"The keys of {Definition?.ToString() ?? $"\"{Stored.Name}\""} are "
            + $"{KeyType.Describe()}, which does not begin with {type.Describe()}. "
            + "Give the first members of a key, in their order.", parameter);

    // In Matching(customer).From(number), the number would silently be compared with the customer.
    internal ReadOnlySpan<byte> BoundOf<TPart>(TPart part) where TPart : notnull =>
        TypeOfPart(typeof(TPart), nameof(part)) is var type && type.Parts.Count > Bounds.FixedParts
        ? Lookup(type, part)
        : throw new ArgumentException("A bound after Matching must repeat the fixed members, as in "
            + "Matching(customer).From((customer, number)).", nameof(part));

    // Adds a checksum. Otherwise any other text, such as "null", would decode as a key, and end the paging early.
    static string ContinuationAfter(ReadOnlySpan<byte> key) => Base64Url.EncodeToString([.. Crc32.Hash(key), .. key]);

    TKey KeyOf(Row row) => KeyType.Decode<TKey>(row.Key);

    KeyValuePair<TKey, TValue> PairOf(Row row) => new(KeyOf(row), ValueOf(row));

    internal TableRange<TKey, TValue> With(RangeBounds bounds, bool? tracks = null) =>
        new(Store, _table, KeyType) { Bounds = bounds, Tracks = tracks ?? Tracks, Definition = Definition };

    TableRange<TKey, TValue> Matching<TPart>(KeyType type, TPart members) =>
        With(Bounds.Matching(Lookup(type, members), type.Parts.Count));

    // A row that cannot be decoded must fail the same command on replicas of all releases.
    IEnumerable<T> Decoded<T>(Func<Row, T> decode) =>
        Store.MayBeReplicated ? Rows().Select(decode) : new DecodedRows<T>(Rows(), decode);

    KeyRange Continued(string continuation, KeyRange range)
    {
        var last = Base64Url.IsValid(continuation, out var length) && length >= sizeof(uint)
            ? Base64Url.DecodeFromChars(continuation)[sizeof(uint)..]
            : [];
        if (ContinuationAfter(last) != continuation)
            throw new ArgumentException("This is not a continuation of a page. Pass the previous page's "
                + "Continuation unchanged, or null for the first page.", nameof(continuation));
        if (!Bounds.Fixed.Has(last) && !Store.MayBeReplicated)
            throw new ArgumentException("This is a continuation of other rows, such as another customer's. Pass null "
                + "for the first page whenever the filter changes.", nameof(continuation));
        var hasBegun = range.IsDescending ? last.AsSpan().SequenceCompareTo(range.To) < 0
            : last.AsSpan().SequenceCompareTo(range.From) >= 0;
        return hasBegun ? range.After(last) : range;
    }

    // An iterator, so that a range or its Keys kept in a field shows the rows of each later enumeration.
    IEnumerable<Row> Rows(KeyRange? page = null)
    {
        var run = HandlerRun.Current;
        var rows = Definition is not { } index ? Store.Scan(Stored, page ?? Scanned)
            : page is { } part ? Store.Indexes.Reader.Page(index, Scanned, part, Tracks)
            : Store.Indexes.Reader.Scan(index, Scanned, Tracks);
        if (Expires && Definition is null) rows = Store.Indexes.Due.Present(Stored, rows);
        foreach (var row in rows)
        {
            run?.Check();
            yield return row;
        }
    }
}

/// <summary>A page of a table's rows.</summary>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TValue">The type of the values.</typeparam>
/// <param name="Rows">The rows, in order.</param>
/// <param name="Continuation">Gives the next page, on any node and after any writes; null on the last page.</param>
public sealed record TablePage<TKey, TValue>(IReadOnlyList<KeyValuePair<TKey, TValue>> Rows, string? Continuation)
    : IPortableData;
