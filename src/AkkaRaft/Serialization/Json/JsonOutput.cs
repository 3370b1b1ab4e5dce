using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The state of writing one JSON payload. Instances are reused per thread.</summary>
internal sealed class JsonOutput : IBufferWriter<byte>
{
    const int MaxReusedCapacity = 64 * 1024;

    // The types and PayloadDepth.Max limit the depth.
    static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = JsonInput.MaxJsonDepth, SkipValidation = true,
    };

    [ThreadStatic]
    static JsonOutput? _spare;

    readonly ArrayBufferWriter<byte> _bytes = new(256);
    JsonWriting _writing;
    int _depth;
    bool _isExtended;

    JsonOutput() => Writer = new Utf8JsonWriter(this, Options);

    public Utf8JsonWriter Writer { get; }

    public PayloadTypes Types => _writing.Types;

    public JsonReaders? Readers => _writing.Readers;

    public bool IsCanonical => _writing.IsCanonical;

    /// <inheritdoc cref="JsonWriting.IsNormalized" />
    public bool IsNormalized => _writing.IsNormalized;

    /// <inheritdoc cref="JsonWriting.IsLossless" />
    public bool IsLossless => _writing.IsLossless;

    /// <inheritdoc cref="JsonWriting.ExtraOf" />
    public Func<object, ExtraMembers?>? ExtraOf => _writing.ExtraOf;

    public IdentityWriter? Identities => _writing.Identities;

    public ValueRules Rules => _writing.Rules;

    /// <inheritdoc cref="JsonWriting.Seen" />
    public SeenObjects? Seen => _writing.Seen;

    /// <summary>
    /// Whether flags without a name for 0 write that value as a number. False where the bytes must equal those of
    /// format 5: in its entries, and in the "canonical" bytes that nodes hash to compare replicas.
    /// </summary>
    public bool WritesZeroFlagsAsNumber => !IsCanonical && (_writing.Format.IsLossless || Identities is not null);

    /// <summary>Whether the readers understand <see cref="ExtendedJson"/>.</summary>
    public bool CanExtend => _writing.Format.IsExtended;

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

    /// <summary>Writes a part into a separate buffer, to be inserted later.</summary>
    public byte[] WriteSeparately<TState>(TState state, Action<JsonOutput, TState> write)
    {
        var (bytes, isExtended) = Write(_writing, _depth, state, write);
        _isExtended |= isExtended;
        return bytes;
    }

    /// <summary>The bytes of a field, for comparison only.</summary>
    public byte[] BytesOf<T>(FieldForm<T> field, ref T owner) =>
        Write(_writing with { Identities = null, Seen = null }, _depth, (field, owner),
            static (output, written) => written.field.Write(output, ref written.owner)).Bytes;

    /// <summary>Wraps the member names in an array. Otherwise an object would look like a list of strings.</summary>
    public void WriteNames(JsonEncodedText names)
    {
        Writer.WriteStartArray();
        Writer.WriteStringValue(names);
        Writer.WriteEndArray();
    }

    /// <summary>Records that a value of this type needs <see cref="ExtendedJson"/>. Throws in older formats.</summary>
    public void Extend(Type type)
    {
        if (!CanExtend) throw Types.TooEarly(type);
        _isExtended = true;
    }

    public void Enter()
    {
        if (++_depth > PayloadDepth.Max) throw PayloadDepth.Exceeded();
    }

    public void Leave() => _depth--;

    // The writer calls this before it asks for more space, and at its end.
    void IBufferWriter<byte>.Advance(int count)
    {
        _bytes.Advance(count);
        PayloadLimit.Check(_bytes.WrittenCount);
    }

    // The writer gets the space in portions, or it would fill a doubled buffer before the next check.
    Memory<byte> IBufferWriter<byte>.GetMemory(int sizeHint)
    {
        var free = _bytes.GetMemory(sizeHint);
        return free[..Math.Min(free.Length, Math.Max(sizeHint, MaxReusedCapacity))];
    }

    Span<byte> IBufferWriter<byte>.GetSpan(int sizeHint) => _bytes.GetSpan(sizeHint);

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
        if (output._bytes.Capacity > MaxReusedCapacity) return written;
        output._bytes.ResetWrittenCount();
        output.Writer.Reset();
        _spare = output;
        return written;
    }
}
