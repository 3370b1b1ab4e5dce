using System.Text;
using System.Text.RegularExpressions;

namespace AkkaRaft.Mutants;

/// <summary>C# without comments and white space, with each character's place in the source.</summary>
internal sealed partial class BareCode
{
    readonly List<int> _places = [];

    public BareCode(string source)
    {
        var code = new StringBuilder();
        foreach (var match in Pieces().EnumerateMatches(source))
        {
            var piece = source.AsSpan(match.Index, match.Length);
            if (piece is ['/', '/' or '*', ..] || piece.IsWhiteSpace()) continue;
            code.Append(piece);
            for (var i = 0; i < piece.Length; i++) _places.Add(match.Index + i);
        }

        Text = code.ToString();
    }

    public string Text { get; }

    public int PlaceOf(int character) => _places[character];

    /// <summary>The source offset after this many characters of <see cref="Text"/>.</summary>
    public int EndOf(int characters) => characters == 0 ? 0 : _places[characters - 1] + 1;

    public static string Of(string source) => new BareCode(source).Text;

    // A string may contain what looks like a comment.
    [GeneratedRegex("""
        //[^\n]* | /\*.*?\*/ | \s+
        | "(?: \\. | [^"\\\n] )*"
        | '(?: \\[^'\n]+ | [^'\\\n] )'
        | \w+ | .
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Pieces();
}
