using System.Buffers;
using System.Text.RegularExpressions;

namespace AkkaRaft.Tool;

internal enum SqlFormat
{
    Table,
    Csv,
    Json,
}

internal enum SqlValueKind
{
    Null,
    Number,
    Text,

    /// <summary>A nested value, true or false.</summary>
    Json,
}

internal readonly record struct SqlValue(SqlValueKind Kind, string Text);

/// <summary>Prints rows as they come, so that a result of any size fits in memory.</summary>
internal sealed partial class SqlOutput(TextWriter output, SqlFormat format)
{
    /// <summary>The rows that determine the widths of a table's columns.</summary>
    const int MeasuredRows = 1000;

    /// <summary>A longer value is printed whole, but does not widen its column.</summary>
    const int MaxWidth = 80;

    static readonly SearchValues<char> NeedQuotes = SearchValues.Create("\",;\t\r\n");

    public void Write(string[] names, IEnumerable<SqlValue[]> rows)
    {
        var header = Array.ConvertAll(names, name => new SqlValue(SqlValueKind.Text, name));
        if (format == SqlFormat.Table) WriteTable(header, rows);
        else if (format == SqlFormat.Json) WriteJson(names, rows);
        else foreach (var row in rows.Prepend(header)) output.WriteLine(string.Join(',', row.Select(CsvOf)));
    }

    static string CsvOf(SqlValue value)
    {
        var isNumber = value.Kind == SqlValueKind.Number
            || (value.Text is ['-', _, ..] && value.Text.Skip(1).All(one => char.IsAsciiDigit(one) || one == '.'));
        var text = isNumber ? value.Text : FormulaStart().Replace(PrintedText.Lines(value.Text), "'");
        // The quotes tell an empty text from null.
        return text.AsSpan().ContainsAny(NeedQuotes) || value is { Kind: SqlValueKind.Text, Text: "" }
            ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
            : text;
    }

    // A control character would break the table, or command the terminal.
    static string CellOf(SqlValue value) => value.Kind == SqlValueKind.Null ? "null"
        : PrintedText.Line(value.Kind == SqlValueKind.Text && !PrintedText.IsPlain(value.Text)
            ? StoredText.Quoted(value.Text)
            : value.Text);

    // A spreadsheet that splits at semicolons or tabs ignores the quotes of all cells but the first. So a formula can
    // also begin after one of those, or after a line break. Some accept the full-width forms of the signs too.
    [GeneratedRegex("""^(?=[\t\r\n])|(?<=^|[;\t\n])(?=(?:[^\S\t\r\n]|")*[-=+@\uff1d\uff0b\uff0d\uff20])""")]
    private static partial Regex FormulaStart();

    void WriteJson(string[] names, IEnumerable<SqlValue[]> rows)
    {
        var taken = new SqlNames();
        var members = Array.ConvertAll(names, name => StoredText.Quoted(taken.Add(name)));
        foreach (var row in rows)
        {
            var line = string.Join(',', row.Select((value, at) => $"{members[at]}:" + value.Kind switch
            {
                SqlValueKind.Null => "null",
                SqlValueKind.Text => StoredText.Quoted(value.Text),
                _ => value.Text,
            }));
            output.WriteLine(PrintedText.Line($"{{{line}}}"));
        }
    }

    void WriteTable(SqlValue[] header, IEnumerable<SqlValue[]> rows)
    {
        using var rest = rows.GetEnumerator();
        List<SqlValue[]> first = [];
        while (first.Count < MeasuredRows && rest.MoveNext()) first.Add(rest.Current);
        var columns = header.Select((_, at) => (
            Width: Math.Min(MaxWidth, first.Append(header).Max(row => CellOf(row[at]).Length)),
            IsNumeric: first.Exists(row => row[at].Kind == SqlValueKind.Number))).ToArray();

        WriteLine(header);
        output.WriteLine(string.Join("  ", columns.Select(column => new string('-', column.Width))));
        foreach (var row in first) WriteLine(row);
        while (rest.MoveNext()) WriteLine(rest.Current);

        void WriteLine(SqlValue[] row) => output.WriteLine(string.Join("  ", row.Select((value, at) =>
            columns[at].IsNumeric ? CellOf(value).PadLeft(columns[at].Width)
            : at < row.Length - 1 ? CellOf(value).PadRight(columns[at].Width)
            : CellOf(value))));
    }
}
