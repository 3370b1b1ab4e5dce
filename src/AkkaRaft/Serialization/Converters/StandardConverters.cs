using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The converters for types of .NET. Like <see cref="PlainTypes"/> these need no registration.</summary>
internal static class StandardConverters
{
    static readonly FrozenDictionary<Type, Converter> ByType = typeof(StandardConverters)
        .GetNestedTypes(BindingFlags.NonPublic).SelectMany(Converter.In).ToFrozenDictionary(converter => converter.Key);

    static readonly FrozenDictionary<string, Type> ByName = ByType.Keys.ToFrozenDictionary(TypeNames.Comparable);

    /// <summary>Whether the type has a standard converter. Its type arguments are not checked.</summary>
    public static bool Has(Type type) => !type.IsGenericTypeDefinition && ByType.ContainsKey(type.Definition());

    public static Converter? Find(Type type) => ByType.GetValueOrDefault(type.Definition())?.ClosedFor(type);

    public static Type? Named(string comparableName) => ByName.GetValueOrDefault(comparableName);

    /// <summary>Reads the protected property by which a read-only wrapper exposes its collection.</summary>
    public static Func<TView, TInner> Inner<TView, TInner>(string property) => typeof(TView)
        .GetProperty(property, BindingFlags.Instance | BindingFlags.NonPublic)!.GetMethod!
        .CreateDelegate<Func<TView, TInner>>();

    // The text alone is ambiguous: on Unix "/a" is also an absolute file name.
    sealed class OfUri : IPayloadConverter<Uri, (string Text, bool IsAbsolute)>
    {
        public (string Text, bool IsAbsolute) ToStored(Uri value) => (value.OriginalString, value.IsAbsoluteUri);

        public Uri FromStored((string Text, bool IsAbsolute) stored) =>
            new(stored.Text, stored.IsAbsolute ? UriKind.Absolute : UriKind.Relative);
    }

    sealed class OfJsonElement : IPayloadConverter<JsonElement, string?>
    {
        // The text is what the application parsed, with options that are not known here.
        static readonly JsonDocumentOptions Lenient = new()
        {
            AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = JsonInput.MaxJsonDepth,
        };

        public string? ToStored(JsonElement value) =>
            value.ValueKind == JsonValueKind.Undefined ? null : value.GetRawText();

        public JsonElement FromStored(string? stored) => stored is null ? default : JsonElement.Parse(stored, Lenient);
    }

    sealed class OfReadOnlyMemory<T> : IPayloadConverter<ReadOnlyMemory<T>, T[]>
    {
        public T[] ToStored(ReadOnlyMemory<T> value) => value.ToArray();

        public ReadOnlyMemory<T> FromStored(T[] stored) => stored;
    }

    sealed class OfMemory<T> : IPayloadConverter<Memory<T>, T[]>
    {
        public T[] ToStored(Memory<T> value) => value.ToArray();

        public Memory<T> FromStored(T[] stored) => stored;
    }

    // Stored in heap order, which the constructor preserves, so that ties are dequeued in the same order after a
    // restore.
    sealed class OfPriorityQueue<T, TPriority>
        : IPayloadConverter<PriorityQueue<T, TPriority>, (char Comparer, List<(T, TPriority)> Heap)>
    {
        public (char Comparer, List<(T, TPriority)> Heap) ToStored(PriorityQueue<T, TPriority> value) =>
            (Comparers.Code(value.Comparer), [.. value.UnorderedItems]);

        public PriorityQueue<T, TPriority> FromStored((char Comparer, List<(T, TPriority)> Heap) stored) =>
            new(stored.Heap, Comparers.Order<TPriority>(stored.Comparer));
    }

    sealed class OfSortedList<TKey, TValue>
        : IPayloadConverter<SortedList<TKey, TValue>, SortedDictionary<TKey, TValue>> where TKey : notnull
    {
        public SortedDictionary<TKey, TValue> ToStored(SortedList<TKey, TValue> value) => new(value, value.Comparer);

        public SortedList<TKey, TValue> FromStored(SortedDictionary<TKey, TValue> stored) =>
            new(stored, stored.Comparer);
    }

    // Hash order differs between processes; immutable dictionaries and sets are written sorted.
    sealed class OfConcurrentDictionary<TKey, TValue>
        : IPayloadConverter<ConcurrentDictionary<TKey, TValue>, ImmutableDictionary<TKey, TValue>> where TKey : notnull
    {
        public ImmutableDictionary<TKey, TValue> ToStored(ConcurrentDictionary<TKey, TValue> value) =>
            value.ToImmutableDictionary(value.Comparer);

        public ConcurrentDictionary<TKey, TValue> FromStored(ImmutableDictionary<TKey, TValue> stored) =>
            new(stored, stored.KeyComparer);
    }

    sealed class OfFrozenDictionary<TKey, TValue>
        : IPayloadConverter<FrozenDictionary<TKey, TValue>, ImmutableDictionary<TKey, TValue>> where TKey : notnull
    {
        public ImmutableDictionary<TKey, TValue> ToStored(FrozenDictionary<TKey, TValue> value) =>
            value.ToImmutableDictionary(value.Comparer);

        public FrozenDictionary<TKey, TValue> FromStored(ImmutableDictionary<TKey, TValue> stored) =>
            stored.ToFrozenDictionary(stored.KeyComparer);
    }

    sealed class OfFrozenSet<T> : IPayloadConverter<FrozenSet<T>, ImmutableHashSet<T>>
    {
        public ImmutableHashSet<T> ToStored(FrozenSet<T> value) => value.ToImmutableHashSet(value.Comparer);

        public FrozenSet<T> FromStored(ImmutableHashSet<T> stored) => stored.ToFrozenSet(stored.KeyComparer);
    }

    sealed class OfConcurrentQueue<T> : IPayloadConverter<ConcurrentQueue<T>, T[]>
    {
        public T[] ToStored(ConcurrentQueue<T> value) => [.. value];

        public ConcurrentQueue<T> FromStored(T[] stored) => new(stored);
    }

    // Stores the wrapped collection itself, because it has the comparer and a state may also reference it directly.
    sealed class OfReadOnlyDictionary<TKey, TValue>
        : IPayloadConverter<ReadOnlyDictionary<TKey, TValue>, IDictionary<TKey, TValue>> where TKey : notnull
    {
        readonly Func<ReadOnlyDictionary<TKey, TValue>, IDictionary<TKey, TValue>> _inner =
            Inner<ReadOnlyDictionary<TKey, TValue>, IDictionary<TKey, TValue>>("Dictionary");

        public IDictionary<TKey, TValue> ToStored(ReadOnlyDictionary<TKey, TValue> value) => _inner(value);

        public ReadOnlyDictionary<TKey, TValue> FromStored(IDictionary<TKey, TValue> stored) => new(stored);
    }

    sealed class OfReadOnlySet<T> : IPayloadConverter<ReadOnlySet<T>, ISet<T>>
    {
        readonly Func<ReadOnlySet<T>, ISet<T>> _inner = Inner<ReadOnlySet<T>, ISet<T>>("Set");

        public ISet<T> ToStored(ReadOnlySet<T> value) => _inner(value);

        public ReadOnlySet<T> FromStored(ISet<T> stored) => new(stored);
    }
}
