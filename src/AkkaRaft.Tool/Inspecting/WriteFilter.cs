using System.Text.Json;

namespace AkkaRaft.Tool;

/// <summary>Selects the writes of a transaction by table, and by a key or its first parts as rows show them.</summary>
internal sealed class WriteFilter(string table, string? key)
{
    readonly string?[] _parts = key is null ? [] : PartsOf(key);

    public bool Matches(JsonElement write)
    {
        if (!write.TryGetProperty("table", out var name) || !name.ValueEquals(table)) return false;
        // Clearing a table has no key, and removes every row.
        if (key is null || !write.TryGetProperty("key", out var written)) return true;
        var parts = PartsOf(written);
        // A key of one part may be text that looks like JSON.
        return (parts is [var only] && IsSame(only, key))
            || (_parts.Length <= parts.Length && parts.Zip(_parts, IsSame).All(same => same));
    }

    static string?[] PartsOf(string key)
    {
        try
        {
            using var json = JsonDocument.Parse(key);
            return [.. PartsOf(json.RootElement).Select(TextOf)];
        }
        catch (JsonException)
        {
            return [key];
        }
    }

    static JsonElement[] PartsOf(JsonElement key) =>
        key.ValueKind == JsonValueKind.Array ? [.. key.EnumerateArray()] : [key];

    static string? TextOf(JsonElement part) =>
        part.ValueKind == JsonValueKind.String ? part.GetString() : part.GetRawText();

    static bool IsSame(JsonElement part, string? text) => TextOf(part) == text
        || (Guid.TryParse(text, out var id) && TextOf(part) == $"{id}")
        || (part.ValueKind == JsonValueKind.Number && part.TryGetDecimal(out var number)
            && decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var wanted)
            && number == wanted);
}
