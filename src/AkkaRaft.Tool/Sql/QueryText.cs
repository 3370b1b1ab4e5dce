using System.Text.RegularExpressions;

namespace AkkaRaft.Tool;

/// <summary>Prepares the text of a valid query, so that a value compares alike wherever it comes from.</summary>
/// <remarks>
/// SQLite applies a collation only to a bare column, and not to a nested value or a function's result. So each
/// comparison gets the <see cref="SqlCollation"/>, unless it compares a column of strings. SQLite would also round a
/// long number in the query, so that becomes a parameter with its stand-in (<see cref="LongNumbers"/>).
/// </remarks>
internal sealed partial class QueryText
{
    readonly List<Match> _tokens;
    readonly HashSet<string> _stringColumns;

    /// <param name="query">The user's text.</param>
    /// <param name="numbers">Gets its long numbers.</param>
    /// <param name="columns">The columns that it reads.</param>
    public QueryText(string query, LongNumbers numbers, IEnumerable<SqlColumn> columns)
    {
        _tokens = [.. TokensOf(query)];
        _stringColumns = StringColumnsOf(columns);
        Dictionary<int, string> collated = [];
        foreach (var at in Enumerable.Range(0, _tokens.Count).Where(at => BeginsComparison(at) && !HasOwnCollation(at)))
        {
            foreach (var end in EndsOfOperand(at).Where(end => !ComparesStringColumn(end)))
                collated[end] = IsRange(at) ? SqlCollation.IfAlike : SqlCollation.Name;
        }

        var (text, copied) = (new StringBuilder(), 0);
        foreach (var (at, token) in _tokens.Index())
        {
            text.Append(query, copied, token.Index - copied);
            copied = token.Index + token.Length;
            if (collated.TryGetValue(at, out var name)) text.Append(" collate ").Append(name).Append(' ');
            if (LongNumberOf(token, numbers) is { } number)
            {
                Parameters.Add(numbers.NumberFor(number));
                text.Append('?');
            }
            else
            {
                text.Append(token.Value);
            }
        }

        Sql = text.ToString();
    }

    public string Sql { get; }

    public List<double> Parameters { get; } = [];

    /// <summary>The words, constants and operators of a query, without its comments.</summary>
    public static IEnumerable<Match> TokensOf(string query) =>
        Token().Matches(query).Where(token => !token.Groups["comment"].Success);

    // SQLite holds an integer of 64 bits exactly, unless it is in a column of decimals.
    static ExactNumber? LongNumberOf(Match token, LongNumbers numbers) =>
        token.Groups["number"].Success && Encoding.ASCII.GetBytes(token.Value) is var digits
        && !ExactNumber.IsShort(digits) && ExactNumber.Parse(digits) is { } number
        && (numbers.Has(number) || !long.TryParse(token.Value, CultureInfo.InvariantCulture, out _))
            ? number
            : null;

    [GeneratedRegex("""
        (?<comment> --.* | /\*[\s\S]*?(?:\*/|\z) )
        | [xX]?(?:'[^']*')+ | (?:"[^"]*")+ | (?:`[^`]*`)+ | \[[^\]]*\]
        | (?<number> (?>[0-9]+\.?[0-9]*|\.[0-9]+) ) (?!\w)
        | [0-9.]+[eE][-+]?[0-9]+ | [\w$]+ | ->>? | <[<=>] | >[>=] | [=!]= | \S
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Token();

    string Word(int at) => at >= 0 && at < _tokens.Count ? _tokens[at].Value.ToUpperInvariant() : "";

    bool BeginsComparison(int at) => Word(at) switch
    {
        "=" or "==" or "<>" or "!=" or "<" or "<=" or ">" or ">=" or "IS" => true,
        "NOT" => Word(at + 1) is "IN" or "BETWEEN",
        "IN" or "BETWEEN" => Word(at - 1) is not ("NOT" or "ROWS" or "RANGE" or "GROUPS"),
        "WHEN" => Word(at - 1) != "CASE",
        _ => false,
    };

    bool IsRange(int at) => Word(Word(at) == "NOT" ? at + 1 : at) is "<" or "<=" or ">" or ">=" or "BETWEEN";

    string NameAt(int at) => Word(at).Trim('"', '`', '[', ']');

    // A name that may also stand for an alias, or for a column of json_each, does not tell the type.
    HashSet<string> StringColumnsOf(IEnumerable<SqlColumn> columns)
    {
        var names = columns.GroupBy(column => column.SqlName.ToUpperInvariant())
            .Where(named => named.All(column => column.IsString))
            .Select(named => named.Key).ToHashSet();
        for (var at = 0; at < _tokens.Count; at++)
        {
            if (Word(at) == "AS") names.Remove(NameAt(at + 1));
            if (Word(at) is "JSON_EACH" or "JSON_TREE") names.ExceptWith(["KEY", "VALUE"]);
        }

        return names;
    }

    // The column either ends the left operand, or is compared with a literal on the left.
    bool ComparesStringColumn(int end)
    {
        if (_stringColumns.Contains(NameAt(end - 1))) return true;
        var right = Word(end + 2) == "." ? end + 3 : end + 1;
        return Word(end - 1).StartsWith('\'') && Word(end - 2) is not ("->" or "->>")
            && _stringColumns.Contains(NameAt(right)) && Word(right + 1) is not ("(" or "->" or "->>");
    }

    // A list such as (a, b) cannot have a collation, so each of its items gets one.
    List<int> EndsOfOperand(int comparison)
    {
        if (Word(comparison - 1) != ")") return [comparison];
        List<int> ends = [comparison - 1];
        var start = comparison - 2;
        for (var depth = 0; start > 0 && (depth > 0 || Word(start) != "("); start--)
        {
            depth += Word(start) switch { ")" => 1, "(" => -1, _ => 0 };
            if (depth == 0 && Word(start) == ",") ends.Add(start);
        }

        return ends.Count == 1 || IsFunction(start - 1) ? [comparison]
            : Word(start + 1) is "SELECT" or "WITH" or "VALUES" ? []
            : ends;
    }

    bool IsFunction(int at) => Word(at) is [>= 'A' and <= 'Z', ..] and not ("NOT" or "CASE" or "WHEN" or "THEN"
        or "ELSE" or "DISTINCT") && !EndsTerm(at);

    bool HasOwnCollation(int at) => HasCollationFrom(at, -1) || HasCollationFrom(at, 1);

    bool HasCollationFrom(int at, int step) =>
        Enumerable.Range(1, _tokens.Count).Select(distance => at + (distance * step))
            .TakeWhile(other => !EndsTerm(other)).Any(other => Word(other) == "COLLATE");

    bool EndsTerm(int at) => Word(at) is "" or "AND" or "OR" or "SELECT" or "FROM" or "ON" or "WHERE" or "BY"
        or "HAVING";
}
