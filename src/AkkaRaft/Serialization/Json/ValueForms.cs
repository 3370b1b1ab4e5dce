using System.Buffers.Text;
using System.Text.Json;

namespace AkkaRaft.Serialization;

internal sealed class BooleanForm : JsonForm<bool>
{
    public override void Write(JsonOutput output, bool value) => output.Writer.WriteBooleanValue(value);

    public override bool Read(ref Utf8JsonReader reader, JsonInput input) => reader.TokenType switch
    {
        JsonTokenType.True => true,
        JsonTokenType.False => false,
        // SQL has no booleans, so the value of an expression is a number.
        JsonTokenType.Number when input.IsShownForm && reader.ValueSpan is [(byte)'0' or (byte)'1'] =>
            reader.ValueSpan[0] == '1',
        _ => throw new TypeMismatchException(ref reader, typeof(bool)),
    };

    public override bool TryWrite(ref DirectWriter writer, bool value) => writer.PutAll(value ? "true"u8 : "false"u8);

    public override bool TryRead(ref DirectReader reader, out bool value) =>
        (value = reader.TakeAll("true"u8)) || reader.TakeAll("false"u8);
}

internal sealed class GuidForm : JsonForm<Guid>
{
    public override void Write(JsonOutput output, Guid value) => output.Writer.WriteStringValue(value);

    public override Guid Read(ref Utf8JsonReader reader, JsonInput input) =>
        reader.TokenType == JsonTokenType.String && reader.TryGetGuid(out var value)
            ? value
            : throw new TypeMismatchException(ref reader, typeof(Guid));

    public override bool TryWrite(ref DirectWriter writer, Guid value) =>
        writer.Put('"') && value.TryFormat(writer.Free, out var length) && writer.Advance(length) && writer.Put('"');

    public override bool TryRead(ref DirectReader reader, out Guid value)
    {
        value = default;
        return DirectTexts.TryReadPlain(ref reader, out var text)
            && Utf8Parser.TryParse(text, out value, out var length, 'D') && length == text.Length;
    }
}

/// <summary>
/// Writes a local time as UTC, unless the <see cref="ValueRules"/> refuse it. Otherwise a node in another time zone
/// would read a different instant.
/// </summary>
internal sealed class DateTimeForm : JsonForm<DateTime>
{
    /// <summary>Grows whenever this thread writes a local time, which then reads back as another value.</summary>
    [field: ThreadStatic]
    public static int Conversions { get; private set; }

    public override void Write(JsonOutput output, DateTime value)
    {
        if (output.Rules.Refuses(value)) throw new LocalTimeException();
        if (value.Kind == DateTimeKind.Local) (value, Conversions) = (value.ToUniversalTime(), Conversions + 1);
        output.Writer.WriteStringValue(output.IsNormalized ? DateTime.SpecifyKind(value, DateTimeKind.Utc) : value);
    }

    public override DateTime Read(ref Utf8JsonReader reader, JsonInput input) =>
        input.IsShownForm ? TypedTimes.ReadTime(ref reader)
        : reader.TokenType == JsonTokenType.String && reader.TryGetDateTime(out var value)
        && value.Kind != DateTimeKind.Local
            ? value
            : throw new TypeMismatchException(ref reader, typeof(DateTime));

    public override bool TryWrite(ref DirectWriter writer, DateTime value) =>
        value.Kind != DateTimeKind.Local && DirectTimes.TryWrite(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out DateTime value) =>
        DirectTimes.TryRead(ref reader, out value);
}

internal sealed class DateTimeOffsetForm : JsonForm<DateTimeOffset>
{
    const int DateLength = 10;

    // "Z" is shorter than "+00:00".
    public override void Write(JsonOutput output, DateTimeOffset value)
    {
        if (value.Offset == TimeSpan.Zero || output.IsNormalized) output.Writer.WriteStringValue(value.UtcDateTime);
        else output.Writer.WriteStringValue(value);
    }

    // Without an offset .NET would assume the node's time zone.
    public override DateTimeOffset Read(ref Utf8JsonReader reader, JsonInput input) =>
        input.IsShownForm ? TypedTimes.ReadInstant(ref reader)
        : reader.TokenType == JsonTokenType.String && reader.TryGetDateTimeOffset(out var value)
        && reader.ValueSpan.Length > DateLength
        && reader.ValueSpan is [.., (byte)'Z'] or [.., (byte)'+' or (byte)'-', _, _, (byte)':', _, _]
            ? value
            : throw new TypeMismatchException(ref reader, typeof(DateTimeOffset));

    public override bool TryWrite(ref DirectWriter writer, DateTimeOffset value) => value.Offset == TimeSpan.Zero
        ? DirectTimes.TryWrite(ref writer, value.UtcDateTime)
        : DirectTimes.TryWrite(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out DateTimeOffset value) =>
        DirectTimes.TryRead(ref reader, out value);
}

/// <summary>The JSON of a type that is written as a short, culture-independent string.</summary>
internal sealed class TextForm<T>(Func<T, string> write, TextForm<T>.Parsing parse) : JsonForm<T>
{
    public delegate bool Parsing(string text, out T value);

    public override void Write(JsonOutput output, T value) => output.Writer.WriteStringValue(write(value));

    public override T Read(ref Utf8JsonReader reader, JsonInput input) =>
        input.IsShownForm && typeof(T) == typeof(TimeSpan) ? (T)(object)TypedTimes.ReadDuration(ref reader)
        : reader.TokenType == JsonTokenType.String && parse(reader.GetString()!, out var value)
            ? value
            : throw new TypeMismatchException(ref reader, typeof(T));

    public override bool TryWrite(ref DirectWriter writer, T value) =>
        DirectTexts.TryWritePlain(ref writer, write(value));

    public override bool TryRead(ref DirectReader reader, out T value)
    {
        value = default!;
        return DirectTexts.TryRead(ref reader, out var text) && parse(text, out value);
    }
}

internal static class TextForms
{
    const string Constant = "c";
    const string RoundTrip = "O";

    public static readonly JsonForm<TimeSpan> TimeSpan = new TextForm<TimeSpan>(
        static value => value.ToString(Constant, CultureInfo.InvariantCulture),
        static (text, out value) =>
            System.TimeSpan.TryParseExact(text, Constant, CultureInfo.InvariantCulture, out value));

    public static readonly JsonForm<TimeOnly> TimeOnly = new TextForm<TimeOnly>(
        static value => value.ToTimeSpan().ToString(Constant, CultureInfo.InvariantCulture),
        static (text, out value) =>
        {
            value = default;
            var isTime =
                System.TimeSpan.TryParseExact(text, Constant, CultureInfo.InvariantCulture, out var sinceMidnight)
                && sinceMidnight >= System.TimeSpan.Zero && sinceMidnight < System.TimeSpan.FromDays(1);
            if (isTime) value = System.TimeOnly.FromTimeSpan(sinceMidnight);
            return isTime;
        });

    public static readonly JsonForm<DateOnly> DateOnly = new TextForm<DateOnly>(
        static value => value.ToString(RoundTrip, CultureInfo.InvariantCulture),
        static (text, out value) =>
            System.DateOnly.TryParseExact(
                text, RoundTrip, CultureInfo.InvariantCulture, DateTimeStyles.None, out value));

    public static readonly JsonForm<Version> Version = new TextForm<Version>(
        static value => value.ToString(), static (text, out value) => System.Version.TryParse(text, out value!));
}
