using System.Text.RegularExpressions;

namespace AkkaRaft.Settings.Files;

/// <summary>The lexer of <see cref="HoconReader"/>: a position in the text, and methods that consume tokens.</summary>
internal sealed partial class HoconCursor(string path, string text, Action<string> warn)
{
    // As in Akka's parser. In a key a dot needs quotes too.
    const string NeedsQuotes = "$\"{}[]:=,#`^?!@*&\\";
    const string TypographicQuotes = "“”„‟‘’‚‛«»";

    int _at;
    string? _hint;

    public int Line { get; private set; } = 1;

    public bool AtEnd => _at >= text.Length;

    public char Next => AtEnd ? '\0' : text[_at];

    public bool AtComment => Next == '#' || Follows("//");

    bool AtText => !AtEnd && !AtComment && !NeedsQuotes.Contains(Next, StringComparison.Ordinal);

    public bool AtLineEnd => Next is '\n' or '\r';

    public bool Follows(string expected) => text.AsSpan(_at).StartsWith(expected, StringComparison.Ordinal);

    public char Take()
    {
        var taken = text[_at++];
        if (taken == '\n') Line++;
        return taken;
    }

    public void Take(int count)
    {
        for (; count > 0; count--) Take();
    }

    public void SkipBlank()
    {
        while (!AtEnd)
        {
            if (char.IsWhiteSpace(Next)) Take();
            else if (AtComment) SkipLine();
            else return;
        }
    }

    /// <summary>Takes the spaces on this line.</summary>
    public string SkipSpace()
    {
        var start = _at;
        while (!AtEnd && !AtLineEnd && char.IsWhiteSpace(Next)) _at++;
        return text[start.._at];
    }

    void SkipLine()
    {
        while (!AtEnd && Next != '\n') Take();
    }

    /// <summary>Takes <c>include</c> and its file name; null if there is none.</summary>
    public string? TakeInclude()
    {
        var include = Include().Match(text, _at);
        if (!include.Success) return null;
        Take(include.Length - 1);
        return TakeQuoted();
    }

    /// <summary>Takes one part of a key.</summary>
    public string TakeName()
    {
        if (Next == '"') return TakeQuoted();
        var name = new StringBuilder();
        while (!AtLineEnd && Next != '.' && AtText)
            name.Append(Take());
        var trimmed = name.ToString().Trim();
        RefuseTypographicQuotes(trimmed);
        return trimmed.Length > 0 ? trimmed : throw Error($"a setting cannot begin with {Shown(Next)}");
    }

    /// <summary>Takes text without quotes; may be empty.</summary>
    public string TakeUnquoted()
    {
        var start = _at;
        while (!char.IsWhiteSpace(Next) && AtText)
            _at++;
        var taken = text[start.._at];
        RefuseTypographicQuotes(taken);
        if (taken.EndsWith(';')) warn($"line {Line}: the semicolon belongs to the value {taken}; HOCON needs none");
        if (taken.Length > 1 && taken[0] == '\'' && taken[^1] == '\'')
            warn($"line {Line}: the quotes belong to the value {taken}; HOCON knows \" only");
        return taken;
    }

    public string TakeQuoted()
    {
        var begins = Line;
        if (Follows("\"\"\""))
        {
            Take(3);
            var end = text.IndexOf("\"\"\"", _at, StringComparison.Ordinal);
            if (end < 0) throw Error(begins, "\"\"\" begins a text there that never ends");
            // The last three of a run of quotes end the text.
            while (end + 3 < text.Length && text[end + 3] == '"') end++;
            var literal = text[_at..end];
            Take(literal.Length + 3);
            return literal;
        }

        Take();
        var (start, taken) = (_at, new StringBuilder());
        while (!AtEnd && Next != '"') taken.Append(Next == '\\' ? TakeEscaped(start) : Take());
        if (AtEnd) throw Error(begins, "a quote begins a text there that never ends");
        var raw = text[start.._at];
        Take();
        if (Line != begins)
        {
            warn($"line {begins}: the text that begins there ends in line {Line}; is a quote missing?");
            _hint ??= $" (The text that begins in line {begins} ends in line {Line}; is a quote missing?)";
        }
        else if (WindowsPath().IsMatch(raw) && taken.ToString().Any(char.IsControl))
            warn($"line {begins}: \"{raw}\" has a control character in place of a backslash and a letter; write "
                + $"{InPath(raw)}");
        if (Variable().Match(raw) is { Success: true } variable)
            warn($"line {begins}: {variable.Value} is inside quotes, where it is literal text; write "
                + $"\"...\"{variable.Value}\"...\"");
        return taken.ToString();
    }

    char TakeEscaped(int start)
    {
        Take();
        if (AtEnd) return '\\';
        var code = Take();
        switch (code)
        {
            case '"' or '\\' or '/': return code;
            case 'b': return '\b';
            case 'f': return '\f';
            case 'n': return '\n';
            case 'r': return '\r';
            case 't': return '\t';
            case 'u' when _at + 4 <= text.Length && text.AsSpan(_at, 4).IndexOfAnyExcept("0123456789abcdefABCDEF") < 0:
                var point = (char)Convert.ToInt32(text.Substring(_at, 4), 16);
                Take(4);
                return point;
            default:
                var end = text.AsSpan(start).IndexOfAny("\"\r\n");
                var raw = end < 0 ? text[start..] : text.Substring(start, end);
                throw Error($"\\{code} means nothing within quotes; write {InPath(raw)}");
        }
    }

    static string InPath(string raw) =>
        $"\"{raw.Replace(@"\\", @"\", StringComparison.Ordinal).Replace('\\', '/')}\" or double each backslash";

    /// <summary>Takes <c>${path}</c> or <c>${?path}</c>.</summary>
    public (string Path, bool IsOptional) TakeReference()
    {
        var reference = Reference().Match(text, _at);
        if (!reference.Success)
            throw Error("$ begins ${NAME} or ${?NAME}, which is not complete there; a text with $ needs quotes");
        Take(reference.Length);
        return (reference.Groups["path"].Value.Trim(), reference.Groups["optional"].Length > 0);
    }

    void RefuseTypographicQuotes(string taken)
    {
        if (taken.AsSpan().IndexOfAny(TypographicQuotes) is >= 0 and var at)
            throw Error($"{taken[at]} is a typographic quote, as word processors make them; HOCON knows \" only");
    }

    public HoconFileException Error(string why) => Error(Line, why);

    public HoconFileException Error(int line, string why) => new(path, $"line {line}: {why}{_hint}");

    public string Shown(char character) =>
        AtEnd ? "the end of the file" : character is '\r' or '\n' ? "the end of the line" : $"'{character}'";

    [GeneratedRegex("""\Ginclude\s+"(?!"")""")]
    private static partial Regex Include();

    [GeneratedRegex("""\G\$\{(?<optional>\??)(?<path>[^{}\r\n$]+)\}""")]
    private static partial Regex Reference();

    [GeneratedRegex("""\$\{\??[A-Za-z_][A-Za-z0-9_.-]*\}""")]
    private static partial Regex Variable();

    [GeneratedRegex("""^([A-Za-z]:\\|\\\\)""")]
    private static partial Regex WindowsPath();
}
