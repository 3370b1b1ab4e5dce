using System.Text;
using System.Text.Json;

namespace AkkaRaft.Samples.ClusterLauncher.Live;

/// <summary>Splits a typed command into words, and keeps the whitespace inside JSON values.</summary>
internal static class TypedLine
{
    static readonly char[] s_blanks = [' ', '\t'];

    public static string[] Words(string line) => line.Split(s_blanks, StringSplitOptions.RemoveEmptyEntries);

    public static string After(string line, int words)
    {
        var rest = line.AsSpan().Trim(s_blanks);
        for (; words > 0; words--)
        {
            var end = rest.IndexOfAny(s_blanks);
            if (end < 0) return "";
            rest = rest[end..].TrimStart(s_blanks);
        }

        return rest.ToString();
    }

    /// <summary>Null if there are not two values. An invalid JSON value ends at the first whitespace.</summary>
    public static (string First, string Second)? TwoValues(string text)
    {
        var end = EndOfValue(text) ?? text.IndexOfAny(s_blanks);
        return end < 0 || text[end..].Trim(s_blanks) is not { Length: > 0 } second ? null : (text[..end], second);
    }

    static int? EndOfValue(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(bytes);
        try
        {
            return reader.Read() && reader.TrySkip()
                ? Encoding.UTF8.GetCharCount(bytes.AsSpan(0, (int)reader.BytesConsumed))
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
