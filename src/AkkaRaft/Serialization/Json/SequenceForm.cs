using System.Runtime.InteropServices;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The JSON of a collection without comparers. A collection of bytes is written in base64.</summary>
internal sealed class SequenceForm<TSequence, T>(JsonForm<T> element, Func<List<T>, TSequence> build)
    : JsonForm<TSequence>
    where TSequence : IEnumerable<T>
{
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
        var wrapped = Wrapped.Open(ref reader, typeof(TSequence));
        var value = build(ReadElements(ref reader, input));
        wrapped.Close(ref reader, typeof(TSequence));
        return value;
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

/// <summary>Reads the elements of a JSON array.</summary>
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
}
