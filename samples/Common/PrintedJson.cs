using System.Globalization;
using System.Text;

namespace AkkaRaft.Samples.Common;

/// <summary>JSON for output.</summary>
public static class PrintedJson
{
    const string Escape = "\\u";
    const int EscapeLength = 6;

    /// <summary>Replaces escapes by their characters, except those that end a line or move the cursor.</summary>
    /// <param name="json">JSON without blanks.</param>
    public static string Of(string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        var next = json.IndexOf(Escape, StringComparison.Ordinal);
        if (next < 0) return json;

        var text = new StringBuilder(json.Length);
        for (var i = 0; i < json.Length;)
        {
            if (json[i] != '\\')
            {
                text.Append(json[i++]);
            }
            else if (SignAt(json, i) is { } sign)
            {
                text.Append(sign.ToString());
                i += EscapeLength * sign.Utf16SequenceLength;
            }
            else
            {
                // Skip both characters, so that an escaped backslash does not begin another escape.
                text.Append(json, i, 2);
                i += 2;
            }
        }

        return text.ToString();
    }

    static Rune? SignAt(string json, int at)
    {
        if (UnitAt(json, at) is not { } unit) return null;
        Rune sign;
        if (char.IsHighSurrogate(unit))
        {
            if (UnitAt(json, at + EscapeLength) is not { } other || !Rune.TryCreate(unit, other, out sign)) return null;
        }
        else if (!Rune.TryCreate(unit, out sign))
        {
            return null;
        }

        return IsPrinted(sign) ? sign : null;
    }

    static char? UnitAt(string json, int at) =>
        json.AsSpan(Math.Min(at, json.Length)) is ['\\', 'u', _, _, _, _, ..]
        && ushort.TryParse(
            json.AsSpan(at + Escape.Length, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture,
            out var unit)
            ? (char)unit
            : null;

    static bool IsPrinted(Rune sign) => !sign.IsAscii && Rune.GetUnicodeCategory(sign) is not
        (UnicodeCategory.Control or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
            or UnicodeCategory.OtherNotAssigned);
}
