namespace AkkaRaft;

/// <summary>Narrows a table or an index by only the first members of a composite key.</summary>
/// <remarks>They are extensions, so that an argument that converts to the key's type stays a whole key.</remarks>
public static class PartialKeyExtensions
{
    /// <summary>
    /// The rows whose keys begin with these members or higher ones: <c>Matching("ann").From(("ann", may))</c>.
    /// </summary>
    /// <typeparam name="TKey">The type of the keys.</typeparam>
    /// <typeparam name="TValue">The type of the values.</typeparam>
    /// <typeparam name="TPart">The type of the key's first member, or a tuple of its first members.</typeparam>
    /// <param name="rows">A table, an index, or a range of one.</param>
    /// <param name="part">The first members of a key, including those of an earlier <c>Matching</c>.</param>
    /// <exception cref="ArgumentException">The keys do not begin with this type.</exception>
    public static TableRange<TKey, TValue> From<TKey, TValue, TPart>(this TableRange<TKey, TValue> rows, TPart part)
        where TKey : notnull where TPart : notnull => Checked(rows).With(rows.Bounds.From(rows.BoundOf(part)));

    /// <summary>The rows whose keys begin with higher members.</summary>
    /// <inheritdoc cref="From" path="/typeparam|/param|/exception" />
    public static TableRange<TKey, TValue> After<TKey, TValue, TPart>(this TableRange<TKey, TValue> rows, TPart part)
        where TKey : notnull where TPart : notnull => Checked(rows).With(rows.Bounds.After(rows.BoundOf(part)));

    /// <summary>The rows whose keys begin with lower members.</summary>
    /// <inheritdoc cref="From" path="/typeparam|/param|/exception" />
    public static TableRange<TKey, TValue> Before<TKey, TValue, TPart>(this TableRange<TKey, TValue> rows, TPart part)
        where TKey : notnull where TPart : notnull => Checked(rows).With(rows.Bounds.Before(rows.BoundOf(part)));

    /// <summary>The rows whose keys begin with these members or lower ones.</summary>
    /// <inheritdoc cref="From" path="/typeparam|/param|/exception" />
    public static TableRange<TKey, TValue> Through<TKey, TValue, TPart>(this TableRange<TKey, TValue> rows, TPart part)
        where TKey : notnull where TPart : notnull => Checked(rows).With(rows.Bounds.Through(rows.BoundOf(part)));

    /// <summary>From some first members (inclusive) to others: <c>Range(("ann", may), ("ann", june))</c>.</summary>
    /// <inheritdoc cref="From" path="/typeparam|/exception" />
    public static TableRange<TKey, TValue> Range<TKey, TValue, TPart>(this TableRange<TKey, TValue> rows, TPart from,
        TPart before) where TKey : notnull where TPart : notnull => rows.From(from).Before(before);

    static T Checked<T>(T rows) => rows ?? throw new ArgumentNullException(nameof(rows));
}
