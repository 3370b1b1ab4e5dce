using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.Serialization.Json;

internal sealed class JsonOutput
{
    const int LargestKept = 64 * 1024;

    // The types and NestedObjectSerializer.MaxDepth limit the depth.
    static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = JsonInput.DeepestJson, SkipValidation = true,
    };

    [ThreadStatic]
    static JsonOutput? _spare;

    readonly ArrayBufferWriter<byte> _bytes = new(256);
    JsonWriting _writing;
    int _depth;
    bool _isExtended;

    JsonOutput() => Writer = new Utf8JsonWriter(_bytes, Options);

    public Utf8JsonWriter Writer { get; }

    public PayloadTypes Types => _writing.Types;

    public JsonReaders? Readers => _writing.Readers;

    public bool IsCanonical => _writing.IsCanonical;

    /// <inheritdoc cref="JsonWriting.IsLossless" />
    public bool IsLossless => _writing.IsLossless;

    public IdentityWriter? Identities => _writing.Identities;

    /// <summary>Whether the bytes must be those of release 0.3: its nodes compare them, or judge a command.</summary>
    public bool IsAsInFormat5 => IsCanonical || (_writing.Format < Formats.Containment && Identities is null);

    /// <summary>Whether the readers understand <see cref="ExtendedJson"/>.</summary>
    public bool CanExtend => _writing.Format >= ExtendedJson.Format;

    public static (byte[] Bytes, bool IsExtended) Write<TState>(in JsonWriting writing, TState state,
        Action<JsonOutput, TState> write) => Write(writing, 0, state, write);

    public static string TextOf(JsonForm form, object value) => Encoding.UTF8.GetString(
        Write(default, (form, value), static (output, written) => written.form.WriteObject(output, written.value))
            .Bytes);

    /// <summary>Writes an object of exactly the form's type, or a reference to it.</summary>
    public void WriteExact(JsonForm form, object value)
    {
        if (Identities is { } identities) identities.Write(this, form, value);
        else form.WriteObject(this, value);
    }

    public void WriteNamed(string name, JsonForm form, object? value)
    {
        Writer.WriteStartObject();
        Writer.WritePropertyName(name);
        form.WriteObject(this, value);
        Writer.WriteEndObject();
    }

    /// <summary>Writes a part, to insert it later.</summary>
    public byte[] WriteApart<TState>(TState state, Action<JsonOutput, TState> write)
    {
        var (bytes, isExtended) = Write(_writing, _depth, state, write);
        _isExtended |= isExtended;
        return bytes;
    }

    /// <summary>The bytes of a field, only to compare them.</summary>
    public byte[] BytesOf<T>(FieldForm<T> field, ref T owner) =>
        Write(_writing with { Identities = null }, _depth, (field, owner),
            static (output, written) => written.field.Write(output, ref written.owner)).Bytes;

    /// <summary>In an array of their own: a list of strings would look the same otherwise.</summary>
    public void WriteNames(JsonEncodedText names)
    {
        Writer.WriteStartArray();
        Writer.WriteStringValue(names);
        Writer.WriteEndArray();
    }

    /// <summary>Notes that a value of this type needs <see cref="ExtendedJson"/>, or refuses it.</summary>
    public void Extend(Type type)
    {
        if (!CanExtend) throw Types.TooEarly(type);
        _isExtended = true;
    }

    public void Enter()
    {
        if (++_depth > NestedObjectSerializer.MaxDepth) throw JsonInput.TooDeep();
    }

    public void Leave() => _depth--;

    static (byte[] Bytes, bool IsExtended) Write<TState>(in JsonWriting writing, int depth, TState state,
        Action<JsonOutput, TState> write)
    {
        var output = _spare ?? new JsonOutput();
        _spare = null;
        (output._writing, output._depth, output._isExtended) = (writing, depth, false);
        write(output, state);
        output.Writer.Flush();
        var written = (output._bytes.WrittenSpan.ToArray(), output._isExtended);
        output._writing = default;
        if (output._bytes.Capacity > LargestKept) return written;
        output._bytes.ResetWrittenCount();
        output.Writer.Reset();
        _spare = output;
        return written;
    }
}
