namespace AkkaRaft;

/// <summary>Keeps a customer's text from commanding a terminal, or from reordering what is shown around it.</summary>
/// <remarks>The escapes are those of JSON, so a line of JSON keeps its meaning.</remarks>
internal static class PrintedText
{
    public static bool IsPlain(string text) => !text.Any(NeedsEscape);

    /// <summary>Escapes all control characters, so that the text is one line.</summary>
    public static string Line(string text) => Escaped(text, static (_, _) => false);

    /// <summary>Escapes the control characters other than tabs and line breaks.</summary>
    public static string Lines(string text) =>
        Escaped(text, static (all, at) => all.AsSpan(at) is ['\t' or '\n', ..] or ['\r', '\n', ..]);

    // The ranges are Unicode's separators of lines and paragraphs, and its overrides of the writing direction.
    static bool NeedsEscape(char letter) =>
        char.IsControl(letter) || letter is (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');

    static string Escaped(string text, Func<string, int, bool> isKept) => IsPlain(text) ? text
        : string.Concat(text.Select((letter, at) => letter switch
        {
            _ when !NeedsEscape(letter) || isKept(text, at) => letter.ToString(),
            '\t' => @"\t",
            '\n' => @"\n",
            '\r' => @"\r",
            _ => string.Create(CultureInfo.InvariantCulture, $@"\u{(int)letter:X4}"),
        }));
}
