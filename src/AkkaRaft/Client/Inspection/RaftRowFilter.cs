using System.Buffers;
using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>Selects rows by key, without the key's type. A row must match all members that are set.</summary>
/// <remarks>
/// A key is written as <see cref="RaftStoredRow.Key"/> shows it: JSON, with an array for several parts, and a number
/// for an enum. A single part needs no quotes.
/// </remarks>
public sealed partial record RaftRowFilter
{
    /// <summary>All rows.</summary>
    public static readonly RaftRowFilter All = new();

    /// <summary>The whole key, or its first parts.</summary>
    public string? Key { get; init; }

    /// <summary>Like <see cref="Key"/>, but if its last part is text, that may continue.</summary>
    public string? Prefix { get; init; }

    /// <summary>The lowest key.</summary>
    public string? From { get; init; }

    /// <summary>Rows begin after this key, such as the last one of a page.</summary>
    public string? After { get; init; }

    /// <summary>The highest key, or its first parts.</summary>
    public string? To { get; init; }

    /// <exception cref="ArgumentException">A key does not fit the shape.</exception>
    internal KeyRange RangeFor(string shape)
    {
        // A shape is a type's name, or a list of shapes in parentheses, each perhaps with a member's name.
        string[] types = [.. PartType().Matches(shape).Select(part => part.Value)];
        List<byte[]> lower = [KeyRange.All.From], upper = [KeyRange.All.To];
        if (Key is not null) Between(Encode(Key, types, out _));
        // Without the byte that ends a text, all longer texts match too.
        if (Prefix is not null && Encode(Prefix, types, out var isText) is var bytes)
            Between(isText ? bytes[..^1] : bytes);
        if (From is not null) lower.Add(Encode(From, types, out _));
        if (After is not null) lower.Add([.. Encode(After, types, out _), KeyRange.AboveAll]);
        if (To is not null) upper.Add([.. Encode(To, types, out _), KeyRange.AboveAll]);
        var order = Comparer<byte[]>.Create((one, other) => one.AsSpan().SequenceCompareTo(other));
        return new KeyRange(lower.Max(order)!, upper.Min(order)!);

        void Between(byte[] start)
        {
            lower.Add(start);
            upper.Add([.. start, KeyRange.AboveAll]);
        }
    }

    static byte[] Encode(string key, string[] types, out bool endsInText)
    {
        var bytes = new ArrayBufferWriter<byte>();
        try
        {
            var parts = PartsOf(key, types);
            if (parts.Length > types.Length) throw new FormatException($"It has {parts.Length} parts.");
            foreach (var (part, type) in parts.Zip(types))
                KeyEncoding.Write(bytes, part is null ? null : Parse(part, type));
            endsInText = parts is [.., not null] && types[parts.Length - 1] == nameof(String);
            return bytes.WrittenSpan.ToArray();
        }
        catch (Exception wrong) when (wrong is FormatException or OverflowException or JsonException
            or InvalidOperationException or EncoderFallbackException)
        {
            throw new ArgumentException($"{key} is not a key of this table, whose keys have the parts "
                + $"[{string.Join(", ", types)}]. {wrong.Message} Write it as the rows show it.", wrong);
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

    static string? TextOf(JsonElement part) =>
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
