namespace AkkaRaft.Tool;

/// <summary>Describes characters that look like syntax but are not, such as typographic quotation marks.</summary>
public static class Signs
{
    const string Quotes = "\u00ab\u00b4\u00bb\u2018\u2019\u201a\u201b\u201c\u201d\u201e\u201f"
        + "\u2032\u2033\u2039\u203a\uff02\uff07";
    const string Invisible = "\u00ad\u200b\u200c\u200d\u200e\u200f\u2060";

    /// <summary>Describes a look-alike character and what to type instead; null for other characters.</summary>
    public static string? NameOf(Rune sign)
    {
        var category = Rune.GetUnicodeCategory(sign);
        return sign.Value switch
        {
            0 => "a NUL byte",
            0xFEFF => "a byte order mark (U+FEFF), which belongs to the very beginning only",
            0x85 or 0x2028 or 0x2029 =>
                $"a line separator ({Code(sign)}), which ends no line here (lines end with LF or CRLF)",
            _ when sign.IsAscii => null,
            _ when IsQuotationMark(sign) =>
                $"a typographic quotation mark ({sign}, {Code(sign)}; type the plain one instead: \")",
            _ when sign.IsBmp && Invisible.Contains((char)sign.Value, StringComparison.Ordinal) =>
                $"an invisible sign ({Code(sign)})",
            _ when category == UnicodeCategory.SpaceSeparator =>
                $"a {(sign.Value is 0xA0 or 0x202F ? "non-breaking" : "typographic")} space "
                + $"({Code(sign)}; type a plain one instead)",
            _ when category == UnicodeCategory.DashPunctuation || sign.Value == 0x2212 =>
                $"a typographic dash ({sign}, {Code(sign)}; type the plain one instead: -)",
            _ => null,
        };
    }

    /// <summary>Whether the character is a typographic quotation mark.</summary>
    public static bool IsQuotationMark(Rune sign) =>
        sign.IsBmp && Quotes.Contains((char)sign.Value, StringComparison.Ordinal);

    /// <summary>Finds such characters in rejected words, and typographic dashes before options.</summary>
    /// <param name="words">The command line.</param>
    /// <param name="errors">Its errors.</param>
    public static IEnumerable<string> In(IEnumerable<string> words, IReadOnlyCollection<string> errors)
    {
        ArgumentNullException.ThrowIfNull(words);
        foreach (var word in words.Where(word => word.Length > 0))
        {
            var isNamed = errors.Any(error => error.Contains(word, StringComparison.Ordinal));
            foreach (var (i, sign) in word.EnumerateRunes().Index())
            {
                if (NameOf(sign) is not { } name || !(isNamed || (i == 0 && IsDash(sign)))) continue;
                if (!errors.Any(error => error.Contains(name, StringComparison.Ordinal)))
                    yield return $"\"{ShortText.Of(word)}\" has {name}.";
                break;
            }
        }
    }

    static bool IsDash(Rune sign) => Rune.GetUnicodeCategory(sign) == UnicodeCategory.DashPunctuation;

    static string Code(Rune sign) => string.Create(CultureInfo.InvariantCulture, $"U+{sign.Value:X4}");
}
