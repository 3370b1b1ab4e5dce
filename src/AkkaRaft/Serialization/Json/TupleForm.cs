using System.Runtime.CompilerServices;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The JSON of tuples and pairs: their items in order, without names.</summary>
internal sealed class TupleForm<T>(JsonForms forms) : JsonForm<T>
{
    readonly FieldForm<T>[] _items =
        [.. ContractMember.FieldsOf(typeof(T)).Select(field => FieldForm<T>.Of(field, forms))];

    DirectMembers<T> Direct => field ??= new DirectMembers<T>([(byte)'['], _items);

    public override bool TryWrite(ref DirectWriter writer, T value) => Direct.TryWrite(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out T value) => Direct.TryRead(ref reader, out value);

    public override void Write(JsonOutput output, T value)
    {
        output.Writer.WriteStartArray();
        foreach (var item in _items) item.Write(output, ref value);
        output.Writer.WriteEndArray();
    }

    public override T Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (reader.TokenType != JsonTokenType.StartArray) throw new TypeMismatchException(ref reader, typeof(T));
        var value = typeof(T).IsValueType ? default! : (T)RuntimeHelpers.GetUninitializedObject(typeof(T));
        foreach (var item in _items)
        {
            if (!reader.Read() || reader.TokenType == JsonTokenType.EndArray)
                throw new TypeMismatchException(ref reader, typeof(T));
            item.Read(ref reader, input, ref value);
        }

        if (!reader.Read() || reader.TokenType != JsonTokenType.EndArray)
            throw new TypeMismatchException(ref reader, typeof(T));
        return value;
    }
}
