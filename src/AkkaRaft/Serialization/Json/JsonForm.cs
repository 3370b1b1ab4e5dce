using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads the JSON of one type, like a JsonConverter. Stateless.</summary>
internal abstract class JsonForm
{
    public abstract void WriteObject(JsonOutput output, object? value);

    /// <summary>Reads the value at the current token, and leaves the reader at its last token.</summary>
    public abstract object? ReadObject(ref Utf8JsonReader reader, JsonInput input);
}

/// <summary>The typed form, which avoids boxing.</summary>
internal abstract class JsonForm<T> : JsonForm
{
    public abstract void Write(JsonOutput output, T value);

    public abstract T Read(ref Utf8JsonReader reader, JsonInput input);

    public override void WriteObject(JsonOutput output, object? value) => Write(output, (T)value!);

    public sealed override object? ReadObject(ref Utf8JsonReader reader, JsonInput input) => Read(ref reader, input);
}
