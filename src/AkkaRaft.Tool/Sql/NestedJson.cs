using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tool;

/// <summary>Turns a stored value into ordinary JSON: with current names, and without wrappers.</summary>
/// <remarks>
/// The stored form is JSON too, but its objects and dictionaries are arrays:
/// <list type="bullet">
/// <item>The object <c>[["A,B"],1,2]</c> becomes <c>{"A":1,"B":2}</c>.</item>
/// <item>The dictionary <c>[["a",1],["b",2]]</c> becomes <c>{"a":1,"b":2}</c>.</item>
/// <item>The wrapper <c>{"name":value}</c> becomes its value. A subclass's name moves into the object.</item>
/// </list>
/// </remarks>
internal sealed class NestedJson : IDisposable
{
    public const int MaxDepth = 1000;

    /// <summary>The member or column that names a value's subclass.</summary>
    public const string TypeMember = "_type";

    readonly ArrayBufferWriter<byte> _text = new();
    readonly Utf8JsonWriter _json;

    // The set that the current call of Render fills.
    ISet<string> _missing = new HashSet<string>();

    public NestedJson() =>
        _json = new Utf8JsonWriter(_text, new() { Encoder = PayloadText.Options.Encoder, MaxDepth = MaxDepth });

    /// <summary>The name of a type without its namespace.</summary>
    public static string ShortName(string type)
    {
        // The full name ends where its assembly, a former name or the number of type arguments begins.
        var fullName = type.Split(',', '|', '`')[0];
        return fullName.Split('.', '+')[^1];
    }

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
            case JsonValueKind.Array:
                WriteStoredArray(value, shape, subclass);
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
                WriteDuration(duration);
                break;
            default:
                _json.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
                break;
        }
    }

    void WriteDuration(TimeSpan duration)
    {
        var seconds = SqlTimes.SecondsOf(duration);
        var isWholeColumn = _json.CurrentDepth == 0;
        if (isWholeColumn) _json.WriteNumberValue(seconds);
        else WriteFraction(seconds.ToString(CultureInfo.InvariantCulture));
    }

    // Outside a column, only its point tells SQLite that 10.0 / 4 is not a division of integers.
    void WriteFraction(string number)
    {
        var looksLikeInteger = !number.AsSpan().ContainsAny(".eE");
        _json.WriteRawValue(looksLikeInteger ? $"{number}.0" : number, skipInputValidation: true);
    }

    void Unwrap(JsonProperty wrapper, RecordedShape shape, string? subclass)
    {
        if (wrapper.NameEquals("utf-16")) WriteCodeUnits(wrapper.Value);
        else if (NamesSubclass(wrapper, shape)) WriteSubclass(wrapper, shape);
        else Write(wrapper.Value, shape, subclass);
    }

    // A string with an unpaired surrogate is stored as an array of its UTF-16 code units.
    void WriteCodeUnits(JsonElement units)
    {
        var text = units.EnumerateArray().Select(unit => (char)unit.GetUInt16()).ToArray();
        _json.WriteStringValue(Encoding.UTF8.GetBytes(text));
    }

    // A wrapper names a subclass with its assembly, or else a converter, a comparer or a kind of collection.
    static bool NamesSubclass(JsonProperty wrapper, RecordedShape shape) =>
        !shape.IsContainer && wrapper.Name.Contains(',', StringComparison.Ordinal);

    void WriteSubclass(JsonProperty wrapper, RecordedShape declared)
    {
        var shape = declared.Named(wrapper.Name);
        // The subclass may have been renamed since the value was stored, so the schema's name comes first.
        var name = shape.IsObject ? shape.Name : wrapper.Name;
        Write(wrapper.Value, shape, ShortName(name));
    }

    void WriteStoredArray(JsonElement array, RecordedShape shape, string? subclass)
    {
        // A Uri is stored as its text and whether it is absolute.
        if (IsUri(shape)) Write(array[0], shape.Unknown);
        else if (ObjectLayoutOf(array, shape) is { } layout) WriteObject(array, layout, subclass);
        else if (shape.IsDictionary && array.EnumerateArray().All(IsPair)) WriteDictionary(array, shape);
        else WriteList(array, shape);
    }

    static bool IsUri(RecordedShape shape) => shape.Declared.TrimEnd('?') is "Uri" or "System.Uri";

    static bool IsPair(JsonElement item) => item.ValueKind == JsonValueKind.Array && item.GetArrayLength() == 2;

    // Null if the array is not an object.
    static RecordedShape.Layout? ObjectLayoutOf(JsonElement array, RecordedShape shape)
    {
        if (shape.IsContainer || MemberNamesOf(array) is not { } names) return null;

        // Without a schema, a list of lists of one string can begin like an object.
        var layout = shape.LayoutOf(names);
        var hasValueForEachName = layout.Stored.Length == array.GetArrayLength() - 1;
        return layout.HasNames && hasValueForEachName ? layout : null;
    }

    // The "A,B" of [["A,B"],1,2]; null if the array begins otherwise.
    static string? MemberNamesOf(JsonElement array)
    {
        if (array.GetArrayLength() == 0) return null;
        var head = array[0];
        if (head.ValueKind != JsonValueKind.Array || head.GetArrayLength() != 1) return null;
        return head[0].ValueKind == JsonValueKind.String ? head[0].GetString() : null;
    }

    void WriteObject(JsonElement value, RecordedShape.Layout layout, string? subclass)
    {
        // A strongly typed id stands for its only member.
        if (subclass is null && IsTypedId(layout))
        {
            Write(value[1], layout.Stored[0].Shape);
            return;
        }

        _json.WriteStartObject();
        if (subclass is not null) _json.WriteString(TypeMember, subclass);
        WriteStoredMembers(value, layout);
        WriteMissingMembers(layout);
        _json.WriteEndObject();
    }

    static bool IsTypedId(RecordedShape.Layout layout) =>
        layout is { Stored: [{ Name: { } only }], Missing: [] } && RecordedShape.IsIdMember(only);

    void WriteStoredMembers(JsonElement value, RecordedShape.Layout layout)
    {
        var members = value.EnumerateArray().Skip(1);
        foreach (var (member, (name, shape)) in members.Zip(layout.Stored))
        {
            // The type no longer has this member.
            if (name is null) continue;
            _json.WritePropertyName(name);
            Write(member, shape);
        }
    }

    void WriteMissingMembers(RecordedShape.Layout layout)
    {
        foreach (var member in layout.Missing)
        {
            _json.WritePropertyName(member.Name);
            Write(JsonElement.Parse(member.Default ?? "null"u8), member.Shape);
            if (member.Default is null) _missing.Add(member.Name);
        }
    }

    void WriteList(JsonElement items, RecordedShape shape)
    {
        _json.WriteStartArray();
        foreach (var (position, item) in items.EnumerateArray().Index()) Write(item, shape.Item(position));
        _json.WriteEndArray();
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
        var isNested = key.ValueKind is JsonValueKind.Array or JsonValueKind.Object;
        var needsRendering = isNested || shape.IsEnum || shape.IsTime;
        if (!needsRendering) return key.ToString();

        // This instance's writer is in the middle of the dictionary.
        using var inner = new NestedJson();
        var rendered = inner.Render(JsonMarshal.GetRawUtf8Value(key).ToArray(), shape, _missing);
        return JsonElement.Parse(rendered).ToString();
    }
}
