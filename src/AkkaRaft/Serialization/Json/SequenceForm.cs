using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The JSON of a collection without comparers. A collection of bytes is written in base64.</summary>
internal sealed class SequenceForm<TSequence, T>(JsonForm<T> element, Func<List<T>, TSequence> build)
    : JsonForm<TSequence>
    where TSequence : IEnumerable<T>
{
    const int MaxGuessedLength = 32;

    readonly bool _isArray = typeof(TSequence) == typeof(T[]);

    // The arrays of one member often have the same length, and then each needs only one allocation.
    int _guessedLength = 1;

    public override void Write(JsonOutput output, TSequence value)
    {
        if (IsDefaultImmutableArray(value)) output.Writer.WriteBooleanValue(false);
        else WriteElements(output, value);
    }

    // A lazy sequence stands in for its list (see StandIn).
    public override void WriteObject(JsonOutput output, object? value)
    {
        if (value is TSequence exact) Write(output, exact);
        else WriteElements(output, (IEnumerable<T>)value!);
    }

    public override TSequence Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (reader.TokenType == JsonTokenType.False && typeof(TSequence) == typeof(ImmutableArray<T>)) return default!;

        // It was a shared list in the version that wrote it.
        if (input.IsAtReference(ref reader)) return (TSequence)input.ReadExact(ref reader, this, typeof(TSequence))!;
        input.MayBeConverted |=
            reader.TokenType != (typeof(T) == typeof(byte) ? JsonTokenType.String : JsonTokenType.StartArray);
        // state prints [["a"],[]] as {"a":[]}, which must not be taken for a wrapper around an empty list.
        if (input.IsShownForm && reader.CurrentDepth == 0 && Wrapped.IsOtherObject(reader))
            throw new TypeMismatchException(ref reader, typeof(TSequence));
        var wrapped = Wrapped.Open(ref reader, typeof(TSequence));
        var value = build(ReadElements(ref reader, input));
        wrapped.Close(ref reader, typeof(TSequence));
        return value;
    }

    public override bool TryWrite(ref DirectWriter writer, TSequence value)
    {
        if (typeof(T) == typeof(byte)) return value is byte[] bytes && DirectTexts.TryWriteBase64(ref writer, bytes);
        if (_isArray) return JsonArrays.TryWrite(ref writer, element, Unsafe.As<TSequence, T[]>(ref value));
        return value is List<T> list ? JsonArrays.TryWrite(ref writer, element, CollectionsMarshal.AsSpan(list))
            : !IsDefaultImmutableArray(value) && JsonArrays.TryWriteAny(ref writer, element, value);
    }

    public override bool TryRead(ref DirectReader reader, out TSequence value)
    {
        value = default!;
        if (!_isArray)
        {
            if (typeof(T) == typeof(byte) || JsonArrays.TryRead(ref reader, element) is not { } items) return false;
            value = build(items);
            return true;
        }

        var array = typeof(T) == typeof(byte) ? (T[]?)(object?)DirectTexts.ReadBase64(ref reader)
            : TryReadArray(ref reader);
        if (array is null) return false;
        // The general path gives the same empty array each time, and records compare arrays by reference.
        value = array.Length == 0 ? build([]) : Unsafe.As<T[], TSequence>(ref array);
        return true;
    }

    T[]? TryReadArray(ref DirectReader reader)
    {
        if (!reader.Take('[')) return null;
        if (reader.Take(']')) return [];
        var (array, count) = (new T[_guessedLength], 0);
        do
        {
            if (count == array.Length) Array.Resize(ref array, 2 * count);
            if (!element.TryRead(ref reader, out array[count++])) return null;
        }
        while (reader.Take(','));

        if (count != _guessedLength) _guessedLength = Math.Min(count, MaxGuessedLength);
        if (count != array.Length) Array.Resize(ref array, count);
        return reader.Take(']') ? array : null;
    }

    // A default ImmutableArray is neither null nor empty.
    static bool IsDefaultImmutableArray(TSequence value) => value is ImmutableArray<T> { IsDefault: true };

    static void WriteBytes(JsonOutput output, IEnumerable<byte> value)
    {
        // If Take cuts the sequence short, its base64 exceeds the limit, so a truncated value is never stored.
        var bytes = value as byte[] ?? (value.TryGetNonEnumeratedCount(out var count) && count < PayloadLimit.Bytes
            ? value : value.Take(PayloadLimit.Bytes)).ToArray();
        PayloadLimit.Check(bytes.Length * 4L / 3);
        output.Writer.WriteBase64StringValue(bytes);
    }

    void WriteElements<TSource>(JsonOutput output, TSource value) where TSource : IEnumerable<T>
    {
        if (typeof(T) == typeof(byte))
        {
            WriteBytes(output, (IEnumerable<byte>)value);
            return;
        }

        output.Writer.WriteStartArray();
        switch (value)
        {
            case T[] array:
                foreach (var item in array) element.Write(output, item);
                break;
            case List<T> list:
                foreach (var item in CollectionsMarshal.AsSpan(list)) element.Write(output, item);
                break;
            case ImmutableArray<T> array:
                foreach (var item in array) element.Write(output, item);
                break;
            default:
                foreach (var item in value) element.Write(output, item);
                break;
        }

        output.Writer.WriteEndArray();
    }

    List<T> ReadElements(ref Utf8JsonReader reader, JsonInput input)
    {
        if (typeof(T) == typeof(byte) && reader.TokenType == JsonTokenType.String
            && reader.TryGetBytesFromBase64(out var bytes))
            return (List<T>)(object)new List<byte>(bytes);
        return JsonArrays.Read(ref reader, input, element, typeof(TSequence));
    }
}

/// <summary>Reads and writes the elements of a JSON array.</summary>
internal static class JsonArrays
{
    public static List<T> Read<T>(ref Utf8JsonReader reader, JsonInput input, JsonForm<T> element, Type wanted)
    {
        if (reader.TokenType != JsonTokenType.StartArray) throw new TypeMismatchException(ref reader, wanted);
        var elements = new List<T>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            elements.Add(element.Read(ref reader, input));
        return elements;
    }

    /// <returns>Null to decline.</returns>
    public static List<T>? TryRead<T>(ref DirectReader reader, JsonForm<T> element)
    {
        if (!reader.Take('[')) return null;
        var elements = new List<T>();
        while (!reader.Take(']'))
        {
            if ((elements.Count > 0 && !reader.Take(',')) || !element.TryRead(ref reader, out var item)) return null;
            elements.Add(item);
        }

        return elements;
    }

    public static bool TryWrite<T>(ref DirectWriter writer, JsonForm<T> element, ReadOnlySpan<T> items)
    {
        for (var i = 0; i < items.Length; i++)
        {
            if (!writer.Put(i == 0 ? '[' : ',') || !element.TryWrite(ref writer, items[i])) return false;
        }

        return items.IsEmpty ? writer.PutAll("[]"u8) : writer.Put(']');
    }

    public static bool TryWriteAny<T>(ref DirectWriter writer, JsonForm<T> element, IEnumerable<T> items)
    {
        var isEmpty = true;
        foreach (var item in items)
        {
            if (!writer.Put(isEmpty ? '[' : ',') || !element.TryWrite(ref writer, item)) return false;
            isEmpty = false;
        }

        return isEmpty ? writer.PutAll("[]"u8) : writer.Put(']');
    }
}
