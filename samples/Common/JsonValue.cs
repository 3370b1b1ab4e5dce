using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Common;

/// <summary>Compact JSON text, which is the same on every node and in every version.</summary>
public static class JsonValue
{
    /// <summary>Means "absent", and cannot be stored.</summary>
    public const string Null = "null";

    /// <summary>The deepest nesting of objects and arrays.</summary>
    public const int MaxDepth = 64;

    /// <summary>JSON's true or false.</summary>
    public static string Of(bool value) => value ? "true" : "false";

    // Readers disagree on duplicate names.
    static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false, MaxDepth = MaxDepth };

    // Escapes only what JSON requires, and unusual line ends.
    static readonly JsonWriterOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Reads one JSON value.</summary>
    /// <param name="text">The text.</param>
    /// <param name="value">The value without blanks.</param>
    /// <param name="error">Why the text is not JSON.</param>
    public static bool TryParse(string text, [NotNullWhen(true)] out string? value,
        [NotNullWhen(false)] out string? error)
    {
        (value, error) = (null, null);
        try
        {
            using var document = JsonDocument.Parse(text, Strict);
            return TryWrite(document.RootElement, out value, out error);
        }
        catch (Exception problem) when (problem is JsonException or ArgumentException)
        {
            error = $"This is no JSON value: {ShortText.Of(text)} ({Reason(Encoding.UTF8.GetBytes(text), problem)})";
            return false;
        }
    }

    /// <summary>The text of an element.</summary>
    public static bool TryWrite(JsonElement element, [NotNullWhen(true)] out string? value,
        [NotNullWhen(false)] out string? error)
    {
        (value, error) = (null, null);
        var buffer = new ArrayBufferWriter<byte>();
        try
        {
            using (var writer = new Utf8JsonWriter(buffer, Compact)) element.WriteTo(writer);
        }
        catch (Exception problem) when (problem is InvalidOperationException or ArgumentException)
        {
            // Half a surrogate pair, which only JSON can escape.
            error = $"This JSON value has a string that is not text: {ShortText.Of(element.GetRawText())} "
                + $"({problem.Message})";
            return false;
        }

        value = Encoding.UTF8.GetString(buffer.WrittenSpan);
        return true;
    }

    /// <summary>Reads a whole line.</summary>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static JsonDocument ParseLine(ReadOnlyMemory<byte> line) => JsonDocument.Parse(line, Strict);

    /// <summary>Why a text is not JSON.</summary>
    public static string Reason(ReadOnlySpan<byte> text, Exception problem)
    {
        ArgumentNullException.ThrowIfNull(problem);
        if (text.Trim(" \t\r\n"u8).IsEmpty) return "it is empty";
        if (IsTooDeep(text)) return $"it has objects or arrays in each other that are more than {MaxDepth} deep";
        return Ascii.IsValid(text)
            ? problem.Message
            : $"{problem.Message} Outside its strings, JSON has no typographic quotes, dashes or spaces.";
    }

    static bool IsTooDeep(ReadOnlySpan<byte> text)
    {
        var (depth, inString) = (0, false);
        for (var i = 0; i < text.Length; i++)
        {
            switch (text[i])
            {
                case (byte)'"':
                    inString = !inString;
                    break;
                case (byte)'\\' when inString:
                    i++;
                    break;
                case (byte)'{' or (byte)'[' when !inString:
                    if (++depth > MaxDepth) return true;
                    break;
                case (byte)'}' or (byte)']' when !inString:
                    depth--;
                    break;
            }
        }

        return false;
    }

    /// <summary>Encodes a text as a JSON string.</summary>
    public static string OfText(string text) => $"\"{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(text)}\"";

    /// <summary>Whether two JSON values are equal: names in any order, and 1 = 1.0.</summary>
    public static bool Same(string left, string right)
    {
        if (string.Equals(left, right, StringComparison.Ordinal)) return true;
        using var one = JsonDocument.Parse(left);
        using var other = JsonDocument.Parse(right);
        try
        {
            return JsonElement.DeepEquals(one.RootElement, other.RootElement);
        }
        catch (ArgumentOutOfRangeException)
        {
            // Thrown for exponents beyond 2^31. A state machine must not throw.
            return false;
        }
    }
}
