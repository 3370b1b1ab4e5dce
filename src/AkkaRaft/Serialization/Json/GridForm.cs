using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The JSON of a multidimensional array: its lengths, then its elements in row-major order.</summary>
internal sealed class GridForm<TArray, T>(JsonForm<T> element) : JsonForm<TArray> where TArray : class
{
    static readonly int Rank = typeof(TArray).GetArrayRank();

    public override void Write(JsonOutput output, TArray value)
    {
        var array = (Array)(object)value;
        output.Writer.WriteStartArray();
        for (var dimension = 0; dimension < Rank; dimension++)
        {
            if (array.GetLowerBound(dimension) != 0)
                throw new SerializationException("an array in it does not begin at 0. Use one that does");
            output.Writer.WriteNumberValue(array.GetLength(dimension));
        }

        foreach (var item in ElementsOf(array)) element.Write(output, item);
        output.Writer.WriteEndArray();
    }

    public override TArray Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (reader.TokenType != JsonTokenType.StartArray) throw new TypeMismatchException(ref reader, typeof(TArray));
        var lengths = new int[Rank];
        var count = 1L;
        for (var dimension = 0; dimension < Rank; dimension++)
        {
            if (!reader.Read() || reader.TokenType != JsonTokenType.Number
                || !reader.TryGetInt32(out lengths[dimension]) || lengths[dimension] < 0)
                throw new TypeMismatchException(ref reader, typeof(TArray));
            count = Math.Min(count * lengths[dimension], int.MaxValue);
        }

        // Allocate the array last, so that corrupt lengths cannot claim more memory than the data fills.
        var elements = new List<T>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            elements.Add(element.Read(ref reader, input));
        if (elements.Count != count) throw new TypeMismatchException(ref reader, typeof(TArray));
        var array = Array.CreateInstance(typeof(T), lengths);
        CollectionsMarshal.AsSpan(elements).CopyTo(ElementsOf(array));
        return (TArray)(object)array;
    }

    static Span<T> ElementsOf(Array array) => MemoryMarshal.CreateSpan(
        ref Unsafe.As<byte, T>(ref MemoryMarshal.GetArrayDataReference(array)), array.Length);
}
