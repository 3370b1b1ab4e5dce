using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads the JSON of one type, like a JsonConverter. Stateless.</summary>
internal abstract class JsonForm
{
    public abstract void WriteObject(JsonOutput output, object? value);

    /// <summary>Reads the value at the current token, and leaves the reader at its last token.</summary>
    public abstract object? ReadObject(ref Utf8JsonReader reader, JsonInput input);

    /// <inheritdoc cref="JsonForm{T}.TryWrite" />
    public abstract bool TryWriteObject(ref DirectWriter writer, object value);

    /// <summary>Reads a value that is not null on the direct path. Returns null to decline.</summary>
    public abstract object? TryReadObject(ref DirectReader reader);
}

/// <summary>The typed form, which avoids boxing.</summary>
internal abstract class JsonForm<T> : JsonForm
{
    public abstract void Write(JsonOutput output, T value);

    public abstract T Read(ref Utf8JsonReader reader, JsonInput input);

    /// <summary>Writes the same bytes on the direct path (<see cref="DirectCodec"/>), or declines.</summary>
    public virtual bool TryWrite(ref DirectWriter writer, T value) => false;

    /// <summary>Reads the same value on the direct path, or declines.</summary>
    public virtual bool TryRead(ref DirectReader reader, out T value)
    {
        value = default!;
        return false;
    }

    public override void WriteObject(JsonOutput output, object? value) => Write(output, (T)value!);

    public sealed override object? ReadObject(ref Utf8JsonReader reader, JsonInput input) => Read(ref reader, input);

    public sealed override bool TryWriteObject(ref DirectWriter writer, object value) => TryWrite(ref writer, (T)value);

    public sealed override object? TryReadObject(ref DirectReader reader) =>
        TryRead(ref reader, out var value) ? value : null;
}
