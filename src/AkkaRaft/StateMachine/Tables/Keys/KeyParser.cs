using System.Buffers;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace AkkaRaft.StateMachine;

/// <summary>Reads the <see cref="KeyText"/> of keys of one shape, without their type.</summary>
internal sealed partial class KeyParser(string shape)
{
    // A shape is a type's name, or a list of shapes in parentheses, each perhaps with a member's name.
    readonly string[] _types = [.. PartType().Matches(shape).Select(part => part.Value)];

    /// <summary>Encodes a key, or its first parts.</summary>
    /// <exception cref="ArgumentException">The text does not fit the shape.</exception>
    public byte[] Prefix(string key, out bool endsInText) => Encode(key, _types, fewestParts: 0, out endsInText);

    /// <summary>Encodes a key that has all its parts.</summary>
    /// <inheritdoc cref="Prefix" path="/exception" />
    public byte[] Whole(string key) => Encode(key, _types, _types.Length, out _);

    /// <summary>Like <see cref="Whole(string)"/>, for the texts of the parts.</summary>
    public byte[] Whole(string?[] parts) => Encode(null, _types, _types.Length, out _, parts);

    static byte[] Encode(string? key, string[] types, int fewestParts, out bool endsInText, string?[]? parts = null)
    {
        var bytes = new ArrayBufferWriter<byte>();
        try
        {
            parts ??= PartsOf(key!, types);
            if (parts.Length > types.Length || parts.Length < fewestParts)
                throw new FormatException($"It has {parts.Length} {(parts.Length == 1 ? "part" : "parts")}.");
            foreach (var (part, type) in parts.Zip(types))
                KeyEncoding.Write(bytes, part is null ? null : Parse(part, type));
            endsInText = parts is [.., not null] && types[parts.Length - 1] == nameof(String);
            return bytes.WrittenSpan.ToArray();
        }
        catch (Exception wrong) when (wrong is FormatException or OverflowException or JsonException
            or InvalidOperationException or EncoderFallbackException)
        {
            key ??= string.Join(", ", parts!.Select(part => part ?? "null"));
            throw new ArgumentException($"{key} is not a key of this table, whose keys have the parts "
                + $"[{string.Join(", ", types)}]. {wrong.Message} Write it as state shows keys, with a number for an "
                + "enum.", wrong);
        }
    }

    // The only part of a key may be text that looks like an array.
    static string?[] PartsOf(string key, string[] types)
    {
        if (!key.StartsWith('"') && (!key.StartsWith('[') || types.Length < 2)) return [key];
        using var json = JsonDocument.Parse(key);
        return json.RootElement.ValueKind == JsonValueKind.Array
            ? [.. json.RootElement.EnumerateArray().Select(TextOf)]
            : [TextOf(json.RootElement)];
    }

    public static string? TextOf(JsonElement part) =>
        part.ValueKind is JsonValueKind.String or JsonValueKind.Null ? part.GetString() : part.GetRawText();

    static object Parse(string text, string type)
    {
        var culture = CultureInfo.InvariantCulture;
        return type switch
        {
            nameof(String) => text,
            "Byte[]" => Convert.FromBase64String(text),
            nameof(Boolean) => bool.Parse(text),
            nameof(Double) => double.Parse(text, NumberStyles.Float, culture),
            nameof(Decimal) => decimal.Parse(text, NumberStyles.Float, culture),
            nameof(Guid) => Guid.Parse(text),
            nameof(DateTime) or nameof(DateTimeOffset) =>
                DateTimeOffset.Parse(text, culture, DateTimeStyles.AssumeUniversal),
            nameof(DateOnly) => DateOnly.Parse(text, culture),
            nameof(TimeOnly) => TimeOnly.Parse(text, culture),
            nameof(TimeSpan) => TimeSpan.Parse(text, culture),
            nameof(UInt64) => ulong.Parse(text, culture),
            _ => long.Parse(text, culture),
        };
    }

    [GeneratedRegex(@"(?<=^|\(|, )[\w\[\]]+")]
    private static partial Regex PartType();
}
