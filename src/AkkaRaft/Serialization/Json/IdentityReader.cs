using System.Runtime.Serialization;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// Restores object identity in JSON. <see cref="IdentityWriter"/> puts objects that are referenced more than once
/// into a table; this class deserializes each at its first reference, and reuses it for later ones.
/// </summary>
internal sealed class IdentityReader
{
    public const string Graph = "graph";
    public const string Shared = "shared";
    public const string Reference = "@";

    readonly List<Entry> _table = [];
    readonly List<(Type Collection, Func<bool> FindsItsKeys)> _inCycles = [];
    (Entry Entry, Type Type)? _awaited;

    IdentityReader(ReadOnlyMemory<byte> bytes)
    {
        var reader = JsonInput.ReaderOf(bytes.Span);
        Wrapped.Name(ref reader, typeof(object));
        Root = Skip(ref reader, bytes);
        if (Wrapped.Name(ref reader, typeof(object)) != Shared || reader.TokenType != JsonTokenType.StartArray)
            throw new TypeMismatchException(ref reader, typeof(object));
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            _table.Add(new Entry(Skip(ref reader, bytes)));
        Wrapped.End(ref reader, typeof(object));
        if (reader.BytesConsumed != bytes.Length) throw new SerializationException("there are bytes after the object");
    }

    public ReadOnlyMemory<byte> Root { get; }

    /// <summary>Whether an object was referenced before it was complete.</summary>
    public bool HasCycle { get; private set; }

    /// <summary>Creates the reader for a payload; null if it has no shared objects.</summary>
    public static IdentityReader? Of(ReadOnlyMemory<byte> bytes) =>
        bytes.Span.StartsWith("{\"graph\":"u8) ? new IdentityReader(bytes) : null;

    public static bool IsReference(Utf8JsonReader reader) =>
        reader.TokenType == JsonTokenType.StartObject && reader.Read() && reader.TokenType == JsonTokenType.PropertyName
        && reader.ValueTextEquals(Reference);

    /// <summary>Reads a reference to an object of this type.</summary>
    public object? Read(ref Utf8JsonReader reader, JsonInput input, JsonForm form, Type type)
    {
        Wrapped.Name(ref reader, type);
        if (reader.TokenType != JsonTokenType.Number || !reader.TryGetUInt32(out var index) || index >= _table.Count)
            throw new TypeMismatchException(ref reader, type);
        Wrapped.End(ref reader, type);
        var entry = _table[(int)index];
        HasCycle |= entry.IsOpen;
        if (type.IsInstanceOfType(entry.Value)) return entry.Value;
        if (entry.IsOpen) throw Unrestorable(type, "contains itself");

        // The first reference, or a member whose type has changed since the payload was written: it gets its own copy.
        var inside = JsonInput.ReaderOf(entry.Bytes.Span);
        if (IsReference(inside)) throw new TypeMismatchException(ref inside, type);
        (entry.IsOpen, _awaited) = (true, (entry, type));
        var value = form.ReadObject(ref inside, input);
        (entry.IsOpen, _awaited) = (false, null);
        if (!type.IsValueType) entry.Value ??= value;
        return value;
    }

    /// <summary>Registers an object before its members are read, because they may refer to it.</summary>
    /// <returns>Whether the object is shared.</returns>
    public bool Announce(object value)
    {
        if (_awaited is not var (entry, type) || value.GetType() != type) return false;
        entry.Value ??= value;
        _awaited = null;
        return true;
    }

    /// <summary>Defers a check of a set or dictionary that may have hashed or compared partly read objects.</summary>
    public void CheckLater<T>(ICollection<T> collection, List<T> elements) =>
        _inCycles.Add((collection.GetType(), () => elements.TrueForAll(collection.Contains)));

    public void Finish()
    {
        foreach (var (collection, findsItsKeys) in _inCycles)
        {
            if (!findsItsKeys()) throw Unrestorable(collection, "has keys that depend on an object that contains it");
        }
    }

    static SerializationException Unrestorable(Type type, string why) => new(
        $"a \"{type}\" in it {why}, so it cannot be restored. Break the cycle, for example with an id in place of a "
        + "reference");

    static ReadOnlyMemory<byte> Skip(ref Utf8JsonReader reader, ReadOnlyMemory<byte> bytes)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return bytes[start..(int)reader.BytesConsumed];
    }

    sealed class Entry(ReadOnlyMemory<byte> bytes)
    {
        public ReadOnlyMemory<byte> Bytes => bytes;

        public object? Value { get; set; }

        public bool IsOpen { get; set; }
    }
}
