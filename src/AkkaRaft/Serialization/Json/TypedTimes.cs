using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>Reads the times in an operator's JSON, as either <c>state</c> or <c>sql</c> prints them.</summary>
internal static class TypedTimes
{
    static readonly string[] Patterns =
    [
        "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd HH:mmK",
        "yyyy-MM-dd",
    ];

    /// <summary>A time with an offset is converted to UTC.</summary>
    public static DateTime ReadTime(ref Utf8JsonReader reader) =>
        Parse(ref reader) ?? throw new TypeMismatchException(ref reader, typeof(DateTime));

    /// <summary>It needs an offset, or the result would depend on the leader's time zone.</summary>
    public static DateTimeOffset ReadInstant(ref Utf8JsonReader reader)
    {
        // Trying the patterns would take a fifth of the time that an import needs for a row.
        var hasOffset = reader.TokenType == JsonTokenType.String
            && reader.ValueSpan is [.., (byte)'Z'] or [.., (byte)'+' or (byte)'-', _, _, (byte)':', _, _];
        if (hasOffset && reader.TryGetDateTimeOffset(out var printed)) return printed;
        return Parse(ref reader) is { Kind: DateTimeKind.Utc }
            ? DateTimeOffset.ParseExact(reader.GetString()!, Patterns, CultureInfo.InvariantCulture)
            : throw new TypeMismatchException(ref reader, typeof(DateTimeOffset));
    }

    /// <summary>A number is seconds. The text "90" is refused, because .NET would take it for days.</summary>
    public static TimeSpan ReadDuration(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.Number => TimeSpan.FromTicks((long)(reader.GetDecimal() * TimeSpan.TicksPerSecond)),
        JsonTokenType.String when reader.ValueSpan.Contains((byte)':')
            && TimeSpan.TryParseExact(reader.GetString(), "c", CultureInfo.InvariantCulture, out var value) => value,
        _ => throw new TypeMismatchException(ref reader, typeof(TimeSpan)),
    };

    static DateTime? Parse(ref Utf8JsonReader reader) => reader.TokenType == JsonTokenType.String
        && DateTime.TryParseExact(
            reader.GetString(), Patterns, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var value)
            ? value
            : null;
}
