namespace AkkaRaft.Tool;

/// <summary>
/// The condition of a lookup, as in <c>select * from orders where Id = 7</c>. A row that fails it need not be loaded.
/// </summary>
/// <remarks>
/// SQLite still applies the whole query, so a filter may let any row pass. It must only never reject one that the query
/// could see. So it exists only for a query of one table, whose <c>where</c> begins with a column and a constant.
/// </remarks>
internal sealed class RowFilter
{
    readonly long? _integer;
    readonly byte[]? _text;

    RowFilter(SqlColumn column, long? integer, byte[]? text) => (Column, _integer, _text) = (column, integer, text);

    public SqlColumn Column { get; }

    /// <param name="query">A valid query.</param>
    /// <param name="table">The only table that it reads.</param>
    /// <returns>Null unless the query has that form.</returns>
    public static RowFilter? Of(string query, SqlTable table)
    {
        string[] tokens = [.. QueryText.TokensOf(query).Select(token => token.Value), ";"];
        var words = Array.ConvertAll(tokens, token => token.ToUpperInvariant());
        var from = Array.IndexOf(words, "FROM");
        if (from < 0 || !SeesOnlyMatchingRows(words)) return null;
        if (words[from..] is not [_, _, "WHERE", var name, "=" or "==", _,
            ";" or "AND" or "GROUP" or "ORDER" or "LIMIT", ..]) return null;

        // Without quotes, null and a number are constants, even if a column has that name.
        if (name is "NULL" or [>= '0' and <= '9', ..]) return null;
        var column = table.Columns.Find(one => one.SqlName.ToUpperInvariant() is var own
            && (name == own || name == SqlNames.Quoted(own)));
        return column is null ? null : Of(column, constant: tokens[from + 5]);
    }

    /// <summary>For a value of a column of integers.</summary>
    public bool Rejects(long value) => _integer is { } wanted && value != wanted;

    public bool Rejects(ReadOnlySpan<byte> text) => _text is not null && !text.SequenceEqual(_text);

    // A subquery or "in TABLE" reads the table again. Whether a division rounds can depend on a column's other values.
    static bool SeesOnlyMatchingRows(string[] words) => words[0] == "SELECT"
        && words.Count(word => word == "SELECT") == 1 && words.Count(word => word == "FROM") == 1
        && !words.Any(word => word is "OR" or "/")
        && words.Index().All(word => word.Item != "IN" || words[word.Index + 1] == "(");

    // Only strings compare by their spelling, and a longer number may have a stand-in.
    static RowFilter? Of(SqlColumn column, string constant)
    {
        if (constant.Length <= ExactNumber.SafeDigits && constant.All(char.IsAsciiDigit))
            return new RowFilter(column, long.Parse(constant, CultureInfo.InvariantCulture), text: null);
        if (constant is not ['\'', .. var text, '\''] || !column.IsString) return null;
        return new RowFilter(column, integer: null,
            Encoding.UTF8.GetBytes(text.Replace("''", "'", StringComparison.Ordinal)));
    }
}
