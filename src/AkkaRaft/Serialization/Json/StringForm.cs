using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The JSON of a string, which may be null.</summary>
/// <remarks>A string with an unpaired surrogate is written as an object with its UTF-16 code units, because .NET's
/// writer would substitute U+FFFD.</remarks>
internal sealed class StringForm : JsonForm<string?>
{
    const string Utf16 = "utf-16";
    const char FirstSurrogate = '\uD800';
    const char LastSurrogate = '\uDFFF';

    public override void Write(JsonOutput output, string? value)
    {
        PayloadLimit.Check(value?.Length ?? 0);
        if (value is null) output.Writer.WriteNullValue();
        else if (!value.AsSpan().ContainsAnyInRange(FirstSurrogate, LastSurrogate))
            output.Writer.WriteStringValue(value);
        else if (IsWellFormed(value)) output.Writer.WriteRawValue(WithSurrogates(value), skipInputValidation: true);
        else WriteNumbers(output.Writer, value);
    }

    public override string? Read(ref Utf8JsonReader reader, JsonInput input) => reader.TokenType switch
    {
        JsonTokenType.String => reader.GetString(),
        JsonTokenType.Null => null,
        JsonTokenType.StartObject => ReadNumbers(ref reader),
        _ => throw new TypeMismatchException(ref reader, typeof(string)),
    };

    public override bool TryWrite(ref DirectWriter writer, string? value) => value is null ? writer.PutAll("null"u8)
        : DirectTexts.TryWritePlain(ref writer, value) || TryWriteEscaped(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out string? value) =>
        DirectTexts.TryRead(ref reader, out value) || reader.TakeAll("null"u8);

    /// <summary>Whether the text has no unpaired surrogate, so that UTF-8 can represent it.</summary>
    public static bool IsWellFormed(ReadOnlySpan<char> text)
    {
        while (text.IndexOfAnyInRange(FirstSurrogate, LastSurrogate) is var at and >= 0)
        {
            if (at + 1 == text.Length || !char.IsSurrogatePair(text[at], text[at + 1])) return false;
            text = text[(at + 2)..];
        }

        return true;
    }

    static bool TryWriteEscaped(ref DirectWriter writer, string value)
    {
        if (value.Length > writer.Free.Length) return false;
        return value.AsSpan().ContainsAnyInRange(FirstSurrogate, LastSurrogate)
            ? IsWellFormed(value) && writer.PutAll(Encoding.UTF8.GetBytes(WithSurrogates(value)))
            : writer.PutQuoted(
                JsonEncodedText.Encode(value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).EncodedUtf8Bytes);
    }

    // Utf8JsonWriter would escape each character above U+FFFF, which takes 12 bytes.
    static string WithSurrogates(string value)
    {
        var text = new StringBuilder(value.Length + 2).Append('"');
        foreach (var c in value)
        {
            if (c is '"' or '\\') text.Append('\\').Append(c);
            else if (c < ' ') text.Append($"\\u{(int)c:x4}");
            else text.Append(c);
        }

        return text.Append('"').ToString();
    }

    static void WriteNumbers(Utf8JsonWriter writer, string value)
    {
        writer.WriteStartObject();
        writer.WriteStartArray(Utf16);
        foreach (var c in value) writer.WriteNumberValue((int)c);
        writer.WriteEndArray();
        writer.WriteEndObject();
    }

    static string ReadNumbers(ref Utf8JsonReader reader)
    {
        var text = new StringBuilder();
        if (Wrapped.Name(ref reader, typeof(string)) != Utf16 || reader.TokenType != JsonTokenType.StartArray)
            throw new TypeMismatchException(ref reader, typeof(string));
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (reader.TokenType != JsonTokenType.Number || !reader.TryGetUInt16(out var number))
                throw new TypeMismatchException(ref reader, typeof(char));
            text.Append((char)number);
        }

        Wrapped.End(ref reader, typeof(string));
        return text.ToString();
    }
}

internal sealed class CharForm(StringForm text) : JsonForm<char>
{
    public override void Write(JsonOutput output, char value) => text.Write(output, value.ToString());

    public override char Read(ref Utf8JsonReader reader, JsonInput input) =>
        text.Read(ref reader, input) is [var only] ? only : throw new TypeMismatchException(ref reader, typeof(char));

    public override bool TryWrite(ref DirectWriter writer, char value) => text.TryWrite(ref writer, value.ToString());

    public override bool TryRead(ref DirectReader reader, out char value)
    {
        var isChar = DirectTexts.TryRead(ref reader, out var read) && read.Length == 1;
        value = isChar ? read![0] : default;
        return isChar;
    }
}

internal sealed class NullableForm<T>(JsonForm<T> form) : JsonForm<T?> where T : struct
{
    public override void Write(JsonOutput output, T? value)
    {
        if (value is { } present) form.Write(output, present);
        else output.Writer.WriteNullValue();
    }

    public override T? Read(ref Utf8JsonReader reader, JsonInput input) =>
        reader.TokenType == JsonTokenType.Null ? null : form.Read(ref reader, input);

    public override bool TryWrite(ref DirectWriter writer, T? value) =>
        value is { } present ? form.TryWrite(ref writer, present) : writer.PutAll("null"u8);

    public override bool TryRead(ref DirectReader reader, out T? value)
    {
        value = null;
        if (reader.TakeAll("null"u8)) return true;
        var isRead = form.TryRead(ref reader, out var present);
        value = present;
        return isRead;
    }
}
