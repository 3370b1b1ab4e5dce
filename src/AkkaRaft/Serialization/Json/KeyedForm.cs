using System.Runtime.Serialization;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The comparers of a collection's keys and values, as codes of <see cref="Comparers"/>.</summary>
internal readonly record struct ComparerCodes(char Keys, char Values = Comparers.Default)
{
    public bool AreDefault => Keys == Comparers.Default && Values == Comparers.Default;

    public override string ToString() =>
        Values == Comparers.Default ? $"{Wrapped.ComparerPrefix}{Keys}" : $"{Wrapped.ComparerPrefix}{Keys}{Values}";

    public static ComparerCodes? Parse(string name) => name switch
    {
        [Wrapped.ComparerPrefix, var keys] => new(keys),
        [Wrapped.ComparerPrefix, var keys, var values] => new(keys, values),
        _ => null,
    };
}

/// <summary>The JSON of a set or dictionary. It includes the comparers unless they are the default ones.</summary>
/// <remarks>Equal objects must have equal bytes, but hash codes differ between processes. Unordered elements are
/// therefore sorted by their bytes.</remarks>
internal sealed class KeyedForm<TCollection, T>(
    JsonForm<T> element, Func<TCollection, ComparerCodes> comparers, Func<List<T>, ComparerCodes, TCollection> build,
    bool isOrdered = true) : JsonForm<TCollection>
    where TCollection : class, IReadOnlyCollection<T>
{
    readonly bool _keepsOrder =
        typeof(TCollection) == typeof(HashSet<T>) || typeof(TCollection).Definition() == typeof(Dictionary<,>);

    // Other keys are hashed and compared by the application's code.
    readonly bool _hasPlainKeys =
        typeof(TCollection).GenericTypeArguments[0] is var key && (key.IsEnum || PlainTypes.Values.Contains(key));

    public override bool TryWrite(ref DirectWriter writer, TCollection value) =>
        _keepsOrder && comparers(value).AreDefault && JsonArrays.TryWriteAny(ref writer, element, value);

    public override bool TryRead(ref DirectReader reader, out TCollection value)
    {
        value = null!;
        if (!_keepsOrder || !_hasPlainKeys || JsonArrays.TryRead(ref reader, element) is not { } elements) return false;
        value = build(elements, new ComparerCodes(Comparers.Default));
        return value.Count == elements.Count;
    }

    public override void Write(JsonOutput output, TCollection value)
    {
        var codes = output.IsCanonical ? new ComparerCodes(Comparers.Default) : comparers(value);
        if (codes.AreDefault)
        {
            WriteElements(output, value);
            return;
        }

        output.Writer.WriteStartObject();
        output.Writer.WritePropertyName(codes.ToString());
        WriteElements(output, value);
        output.Writer.WriteEndObject();
    }

    public override TCollection Read(ref Utf8JsonReader reader, JsonInput input)
    {
        input.MayBeConverted |= !_keepsOrder || reader.TokenType != JsonTokenType.StartArray;
        var entries = input.IsShownForm && Wrapped.IsOtherObject(reader) ? element as IEntryForm<T> : null;
        var wrapped = entries is null ? Wrapped.Open(ref reader, typeof(TCollection)) : Wrapped.None;
        var elements = entries?.ReadAll(ref reader, input)
            ?? JsonArrays.Read(ref reader, input, element, typeof(TCollection));
        wrapped.Close(ref reader, typeof(TCollection));
        var value = build(elements, wrapped.Codes);
        if (input.Identities is { HasCycle: true } identities) identities.CheckLater((ICollection<T>)value, elements);
        return value.Count == elements.Count
            ? value
            : throw new SerializationException($"the data of a \"{typeof(TCollection)}\" has a key twice");
    }

    void WriteElements(JsonOutput output, TCollection value)
    {
        output.Writer.WriteStartArray();

        // Shared objects must be read in the order in which they were written, because another path to them may exceed
        // the depth limit.
        if ((isOrdered && !output.IsCanonical) || output.Identities is { IsSecondPass: true })
        {
            foreach (var item in value) element.Write(output, item);
        }
        else
        {
            var written = new byte[value.Count][];
            var (count, bytes) = (0, 0L);
            foreach (var item in value)
            {
                written[count] = output.WriteSeparately(
                    (element, item), static (apart, one) => one.element.Write(apart, one.item));
                PayloadLimit.Check(bytes += written[count++].Length);
            }

            Array.Sort(written, static (one, other) => one.AsSpan().SequenceCompareTo(other));
            foreach (var item in written) output.Writer.WriteRawValue(item, skipInputValidation: true);
        }

        output.Writer.WriteEndArray();
    }
}

/// <summary>Reads a dictionary as <c>sql</c> prints it: an object, whose names are the texts of the keys.</summary>
internal interface IEntryForm<TEntry>
{
    List<TEntry> ReadAll(ref Utf8JsonReader reader, JsonInput input);
}

/// <summary>The JSON of a dictionary entry, [key,value]. Unwrapped, a dictionary would look like a list.</summary>
internal sealed class EntryForm<TKey, TValue>(JsonForm<TKey> key, JsonForm<TValue> value)
    : JsonForm<KeyValuePair<TKey, TValue>>, IEntryForm<KeyValuePair<TKey, TValue>>
{
    public override void Write(JsonOutput output, KeyValuePair<TKey, TValue> entry)
    {
        output.Writer.WriteStartArray();
        key.Write(output, entry.Key);
        value.Write(output, entry.Value);
        output.Writer.WriteEndArray();
    }

    public override bool TryWrite(ref DirectWriter writer, KeyValuePair<TKey, TValue> entry) =>
        writer.Put('[') && key.TryWrite(ref writer, entry.Key) && writer.Put(',')
        && value.TryWrite(ref writer, entry.Value) && writer.Put(']');

    public override bool TryRead(ref DirectReader reader, out KeyValuePair<TKey, TValue> entry)
    {
        entry = default;
        if (!reader.Take('[') || !key.TryRead(ref reader, out var readKey) || !reader.Take(',')
            || !value.TryRead(ref reader, out var readValue)) return false;
        entry = new(readKey, readValue);
        return reader.Take(']');
    }

    public override KeyValuePair<TKey, TValue> Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (reader.TokenType != JsonTokenType.StartArray || !reader.Read()
            || reader.TokenType == JsonTokenType.EndArray)
            throw new TypeMismatchException(ref reader, typeof(KeyValuePair<TKey, TValue>));
        var readKey = key.Read(ref reader, input);
        if (!reader.Read() || reader.TokenType == JsonTokenType.EndArray)
            throw new TypeMismatchException(ref reader, typeof(KeyValuePair<TKey, TValue>));
        var entry = new KeyValuePair<TKey, TValue>(readKey, value.Read(ref reader, input));
        if (!reader.Read() || reader.TokenType != JsonTokenType.EndArray)
            throw new TypeMismatchException(ref reader, typeof(KeyValuePair<TKey, TValue>));
        return entry;
    }

    public List<KeyValuePair<TKey, TValue>> ReadAll(ref Utf8JsonReader reader, JsonInput input)
    {
        List<KeyValuePair<TKey, TValue>> entries = [];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var readKey = KeyNamed(reader.GetString()!, input);
            reader.Read();
            entries.Add(new(readKey, value.Read(ref reader, input)));
        }

        return entries;
    }

    // The name does not say whether the key is text, or other JSON, such as a number. Only the key's type can tell.
    TKey KeyNamed(string name, JsonInput input)
    {
        if (typeof(TKey) == typeof(string)) return (TKey)(object)name;
        var isJson = name is ['{' or '[', ..] or "true" or "false"
            || decimal.TryParse(name, NumberStyles.Float, CultureInfo.InvariantCulture, out _);
        try
        {
            if (isJson) return ReadKey(Encoding.UTF8.GetBytes(name), input);
        }
        catch (Exception wrong) when (wrong is SerializationException or JsonException)
        {
            // It is text that looks like JSON.
        }

        return ReadKey(JsonSerializer.SerializeToUtf8Bytes(name), input);
    }

    // In an array, because a value at the top would be taken for the row.
    TKey ReadKey(byte[] json, JsonInput input)
    {
        byte[] array = [(byte)'[', .. json, (byte)']'];
        var reader = JsonInput.ReaderOf(array);
        reader.Read();
        return key.Read(ref reader, input);
    }
}
