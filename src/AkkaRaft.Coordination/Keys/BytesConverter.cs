using Newtonsoft.Json;

namespace AkkaRaft.Coordination;

/// <summary>Lets Akka's default serializer carry a value's bytes, which it would otherwise drop.</summary>
internal sealed class BytesConverter : JsonConverter<ReadOnlyMemory<byte>>
{
    public override void WriteJson(JsonWriter writer, ReadOnlyMemory<byte> value, JsonSerializer serializer) =>
        writer.WriteValue(Convert.ToBase64String(value.Span));

    public override ReadOnlyMemory<byte> ReadJson(JsonReader reader, Type objectType,
        ReadOnlyMemory<byte> existingValue, bool hasExistingValue, JsonSerializer serializer) =>
        Convert.FromBase64String((string)reader.Value!);
}
