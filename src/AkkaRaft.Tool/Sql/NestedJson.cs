using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tool;

/// <summary>Turns a stored value into ordinary JSON: with current names, and without wrappers.</summary>
internal sealed class NestedJson : IDisposable
{
    public const int MaxDepth = 1000;

    /// <summary>The member or column that names a value's subclass.</summary>
    public const string TypeMember = "_type";

    readonly ArrayBufferWriter<byte> _text = new();
    readonly Utf8JsonWriter _json;

    ISet<string> _missing = new HashSet<string>();

    public NestedJson() =>
        _json = new Utf8JsonWriter(_text, new() { Encoder = PayloadText.Options.Encoder, MaxDepth = MaxDepth });

    /// <summary>The name of a type without its namespace.</summary>
    public static string ShortName(string type) => type.Split(',', '|', '`')[0].Split('.', '+')[^1];

    /// <param name="stored">The value.</param>
    /// <param name="shape">Its declared type.</param>
    /// <param name="missing">Gets the members that an object in the value lacks, and whose default is unknown.</param>
    /// <returns>JSON that is valid until the next call.</returns>
    public ReadOnlySpan<byte> Render(ReadOnlyMemory<byte> stored, RecordedShape shape, ISet<string> missing)
    {
        using var document = JsonDocument.Parse(stored, new JsonDocumentOptions { MaxDepth = MaxDepth });
        _missing = missing;
        _text.ResetWrittenCount();
        _json.Reset();
        Write(document.RootElement, shape);
        _json.Flush();
        return _text.WrittenSpan;
    }

    public void Dispose() => _json.Dispose();

    void Write(JsonElement value, RecordedShape shape, string? subclass = null)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when value.GetPropertyCount() == 1:
                Unwrap(value.EnumerateObject().First(), shape, subclass);
                break;
            case JsonValueKind.Array when shape.Declared.TrimEnd('?') is "Uri" or "System.Uri":
                Write(value[0], shape.Unknown);
                break;
            case JsonValueKind.Array when LayoutOf(value, shape) is { } layout:
                WriteObject(value, layout, subclass);
                break;
            case JsonValueKind.Array when shape.IsDictionary && value.EnumerateArray()
                .All(pair => pair.ValueKind == JsonValueKind.Array && pair.GetArrayLength() == 2):
                WriteDictionary(value, shape);
                break;
            case JsonValueKind.Array:
                _json.WriteStartArray();
                foreach (var (position, item) in value.EnumerateArray().Index()) Write(item, shape.Item(position));
                _json.WriteEndArray();
                break;
            case JsonValueKind.String when shape.IsEnum:
            case JsonValueKind.Number when shape.IsFlags:
                _json.WriteStringValue(shape.EnumName(value.ToString()));
                break;
            case JsonValueKind.Number when shape.IsFractional:
                WriteFraction(value.GetRawText());
                break;
            case JsonValueKind.String when shape.IsTime && value.TryGetDateTimeOffset(out _):
                _json.WriteStringValue(SqlTimes.TextOf(value.GetString()!));
                break;
            case JsonValueKind.String when shape.IsDuration
                && TimeSpan.TryParse(value.GetString(), CultureInfo.InvariantCulture, out var duration):
                if (_json.CurrentDepth == 0) _json.WriteNumberValue(SqlTimes.SecondsOf(duration));
                else WriteFraction(SqlTimes.SecondsOf(duration).ToString(CultureInfo.InvariantCulture));
                break;
            default:
                _json.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
                break;
        }
    }

    // Outside a column, only its point tells SQLite that 10.0 / 4 is not a division of integers.
    void WriteFraction(string number) =>
        _json.WriteRawValue(number.AsSpan().ContainsAny(".eE") ? number : $"{number}.0", skipInputValidation: true);

    // A wrapper names a subclass with its assembly, or else a converter, a comparer or a kind of collection.
    void Unwrap(JsonProperty wrapper, RecordedShape shape, string? subclass)
    {
        if (wrapper.NameEquals("utf-16"))
            _json.WriteStringValue(Encoding.UTF8.GetBytes(
                wrapper.Value.EnumerateArray().Select(unit => (char)unit.GetUInt16()).ToArray()));
        else if (shape.IsContainer || !wrapper.Name.Contains(',', StringComparison.Ordinal))
            Write(wrapper.Value, shape, subclass);
        else if (shape.Named(wrapper.Name) is { IsObject: true } known)
            Write(wrapper.Value, known, ShortName(known.Name));
        else Write(wrapper.Value, shape.Named(wrapper.Name), ShortName(wrapper.Name));
    }

    // An object is stored as [["A,B"],a,b]. Without a schema, a list of lists of one string can look the same.
    static RecordedShape.Layout? LayoutOf(JsonElement array, RecordedShape shape) =>
        !shape.IsContainer && array.GetArrayLength() > 0 && array[0] is { ValueKind: JsonValueKind.Array } head
        && head.GetArrayLength() == 1 && head[0].ValueKind == JsonValueKind.String
        && shape.LayoutOf(head[0].GetString()!) is { HasNames: true } layout
        && layout.Stored.Length == array.GetArrayLength() - 1 ? layout : null;

    void WriteObject(JsonElement value, RecordedShape.Layout layout, string? subclass)
    {
        if (subclass is null && layout is { Stored: [({ } only, var inner)], Missing: [] }
            && RecordedShape.IsIdMember(only))
        {
            Write(value[1], inner);
            return;
        }

        _json.WriteStartObject();
        if (subclass is not null) _json.WriteString(TypeMember, subclass);
        foreach (var (member, (name, shape)) in value.EnumerateArray().Skip(1).Zip(layout.Stored))
        {
            if (name is null) continue;
            _json.WritePropertyName(name);
            Write(member, shape);
        }

        foreach (var (name, shape, known) in layout.Missing)
        {
            _json.WritePropertyName(name);
            Write(JsonElement.Parse(known ?? "null"u8), shape);
            if (known is null) _missing.Add(name);
        }

        _json.WriteEndObject();
    }

    void WriteDictionary(JsonElement pairs, RecordedShape shape)
    {
        _json.WriteStartObject();
        foreach (var pair in pairs.EnumerateArray())
        {
            _json.WritePropertyName(NameOf(pair[0], shape.Item(0)));
            Write(pair[1], shape.Item(1));
        }

        _json.WriteEndObject();
    }

    string NameOf(JsonElement key, RecordedShape shape)
    {
        if (key.ValueKind is not (JsonValueKind.Array or JsonValueKind.Object) && !shape.IsEnum && !shape.IsTime)
            return key.ToString();
        using var inner = new NestedJson();
        return JsonElement.Parse(inner.Render(JsonMarshal.GetRawUtf8Value(key).ToArray(), shape, _missing)).ToString();
    }
}
