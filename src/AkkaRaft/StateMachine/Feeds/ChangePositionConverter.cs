using System.Text.Json;
using System.Text.Json.Serialization;

namespace AkkaRaft.Actions;

/// <summary>Writes a position as text. By default, JSON would silently read it back as the beginning.</summary>
internal sealed class ChangePositionConverter : JsonConverter<ChangePosition>
{
    public override ChangePosition Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ChangePosition.TryParse(reader.GetString(), out var position) ? position
        : throw new JsonException($"This is not a position of a change feed, such as {ChangePosition.Beginning}.");

    public override void Write(Utf8JsonWriter writer, ChangePosition value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
