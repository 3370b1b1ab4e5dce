using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaRaft.StateMachine;
using SQLitePCL;
using static SQLitePCL.raw;

namespace AkkaRaft.Tool;

/// <summary>One query: it loads the tables and columns that it reads, and no others, and then runs.</summary>
internal sealed class SqlQuery : IDisposable
{
    readonly SqlDatabase _database;
    readonly string _text;
    readonly Dictionary<string, SqlTable> _tables;
    readonly Dictionary<SqlTable, HashSet<SqlColumn>> _reads = [];
    readonly HashSet<SqlTable> _withStandIns = [];

    sqlite3_stmt? _statement;
    bool _hasRow;

    /// <exception cref="InvalidQueryException">The query does not fit the tables, or does more than read.</exception>
    public SqlQuery(SqlDatabase database, List<SqlTable> tables, string text)
    {
        (_database, _text) = (database, text);
        _tables = tables.ToDictionary(table => table.SqlName, StringComparer.OrdinalIgnoreCase);
        foreach (var table in tables) database.Create(table);
        database.PrepareQuery(text, (name, column) =>
        {
            if (!_tables.TryGetValue(name, out var table)) return;
            _reads.TryAdd(table, []);
            _reads[table].UnionWith(table.Columns.Where(one => one.SqlName == column));
        }).Dispose();

        // SQLite does not report the columns that such a join compares, nor a table of which it reads only those.
        if (!HasWord("using|natural")) return;
        foreach (var table in tables.Where(table =>
            Unquoted(text).Contains(Unquoted(table.SqlName), StringComparison.OrdinalIgnoreCase)))
            _reads[table] = [.. table.Columns];

        static string Unquoted(string sql) => string.Concat(sql.Split('"', '`', '\''));
    }

    public IEnumerable<string> Warnings => _reads.SelectMany(read => read.Key.WarningsFor(read.Value));

    IEnumerable<SqlColumn> Columns => _reads.Values.SelectMany(columns => columns);

    bool ComputesWithDecimals => Columns.Any(column => column.Kind == SqlContent.Decimal)
        && !Columns.Any(column => column.Kind == SqlContent.Float);

    /// <summary>Loads the tables, and runs the query up to its first row.</summary>
    public async Task Start(RaftStoredData data, SqlProgress progress)
    {
        _database.FlagSets.AddRange(_reads.Keys.SelectMany(table => table.FlagSets));
        await Load(_reads.Keys.Where(table => table.Rows > 0), data, progress);
        // The query's own long numbers take part in the order.
        _ = new QueryText(_text, _database.LongNumbers, Columns);
        if (_database.LongNumbers.Reorder()) await Load(_withStandIns, data, progress);
        Run(progress);
        // A query that sorts its sums has computed them all before its first row.
        if (!_database.LongNumbers.Reorder()) return;
        _statement!.Dispose();
        await Load(_withStandIns, data, progress);
        Run(progress);
    }

    /// <returns>The number of rows.</returns>
    public long Print(SqlOutput output, SqlProgress progress)
    {
        var (statement, hasRow) = (_statement!, _hasRow);
        // The names of the columns are those of the query as it was typed.
        using var typed = _database.PrepareQuery(_text, (_, _) => { });
        var positions = Enumerable.Range(0, sqlite3_column_count(statement)).ToArray();
        // SQLite names the origin of only one arm of a union.
        var origins = Array.ConvertAll(positions, at => HasWord("union") ? null : OriginOf(statement, at));
        var scale = Columns.Where(column => column.Kind == SqlContent.Decimal)
            .Select(column => column.Scale).DefaultIfEmpty().Min();
        var rows = 0L;
        // On a terminal, the rows themselves show the progress.
        progress.Show(Console.IsOutputRedirected ? () => $"running the query: {rows} rows so far" : null);
        output.Write(Array.ConvertAll(positions, at => sqlite3_column_name(typed, at).utf8_to_string()), Rows());
        return rows;

        IEnumerable<SqlValue[]> Rows()
        {
            for (; hasRow; hasRow = _database.Step(statement))
            {
                rows++;
                yield return Array.ConvertAll(positions, at => ValueOf(statement, at, origins[at], scale));
            }
        }
    }

    public void Dispose() => _statement?.Dispose();

    static async Task Skip(SavedTable saved, SqlProgress progress)
    {
        var rows = 0L;
        progress.Show(() => $"skipping {saved.Name}: {rows} rows");
        await foreach (var _ in saved.Rows) rows++;
    }

    void Run(SqlProgress progress)
    {
        progress.Show(() => "running the query");
        _statement = _database.Prepare(new QueryText(_text, _database.LongNumbers, Columns));
        _hasRow = _database.Step(_statement);
    }

    async Task Load(IEnumerable<SqlTable> tables, RaftStoredData data, SqlProgress progress)
    {
        var pending = tables.ToDictionary(table => table.Name);
        // A table whose values have changed the type of a column stays pending. The next pass knows all its values.
        while (pending.Count > 0)
        {
            await data.ReadTables(async saved =>
            {
                if (!pending.TryGetValue(saved.Name, out var table)) await Skip(saved, progress);
                else if (await Load(table, saved, progress)) pending.Remove(saved.Name);
                return pending.Count > 0;
            });
        }
    }

    async Task<bool> Load(SqlTable table, SavedTable saved, SqlProgress progress)
    {
        var rows = 0L;
        progress.Show(() => $"loading {table.SqlName}: {rows} of {table.Rows} rows, {100 * rows / table.Rows} %");
        using var loader = new SqlRowLoader(table, [.. _reads[table]], _database)
            { Filter = _reads.Count == 1 ? RowFilter.Of(_text, table) : null };
        await foreach (var row in saved.Rows)
        {
            try
            {
                loader.Add(row);
            }
            catch (JsonException invalid)
            {
                throw new InvalidDataException($"the row {StateMachine.KeyText.Of(row.Key)} of \"{table.Name}\" is "
                    + $"invalid: {invalid.Message}", invalid);
            }

            rows++;
        }

        if (loader.HasStandIns) _withStandIns.Add(table);
        return loader.IsInserting;
    }

    bool HasWord(string pattern) => Regex.IsMatch(_text, $@"\b({pattern})\b", RegexOptions.IgnoreCase);

    SqlColumn? OriginOf(sqlite3_stmt statement, int at) =>
        _tables.GetValueOrDefault(sqlite3_column_table_name(statement, at).utf8_to_string() ?? "")?.Columns
            .Find(column => column.SqlName == sqlite3_column_origin_name(statement, at).utf8_to_string());

    SqlValue ValueOf(sqlite3_stmt statement, int at, SqlColumn? origin, int scale)
    {
        switch (sqlite3_column_type(statement, at))
        {
            case SQLITE_NULL:
                return new(SqlValueKind.Null, "");
            case SQLITE_INTEGER:
                var integer = sqlite3_column_int64(statement, at);
                return origin?.Kind == SqlContent.Boolean
                    ? new(SqlValueKind.Json, integer == 0 ? "false" : "true")
                    : new(SqlValueKind.Number, integer.ToString(CultureInfo.InvariantCulture));
            case SQLITE_FLOAT:
                return NumberOf(sqlite3_column_double(statement, at), origin, scale);
            case SQLITE_BLOB:
                return new(SqlValueKind.Text, Convert.ToBase64String(sqlite3_column_blob(statement, at)));
            default:
                // As bytes, because the text may contain a zero.
                return new(origin?.Kind == SqlContent.Json ? SqlValueKind.Json : SqlValueKind.Text,
                    Encoding.UTF8.GetString(sqlite3_column_blob(statement, at)));
        }
    }

    // Floating point has lost the trailing zeros of 19.90. A decimal gets those of its column, and a computed number
    // those that all decimals of the query have, unless that would claim more digits than floating point has.
    SqlValue NumberOf(double number, SqlColumn? origin, int scale)
    {
        var exact = origin is { IsFloat: true } ? null : _database.LongNumbers.Find(number);
        if (exact is null && (origin?.Kind == SqlContent.Float || Math.Abs(number) is > 1e30 or (> 0 and < 1e-30)))
            return new(double.IsFinite(number) ? SqlValueKind.Number : SqlValueKind.Text,
                number.ToString(CultureInfo.InvariantCulture));

        // The last two digits of arithmetic on decimals are noise, which a repair by row patch would store.
        if (exact is null && origin is null && ComputesWithDecimals)
            number = double.Parse(number.ToString("G15", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
        var text = (exact ?? ExactNumber.Of(number)).ToString();
        var point = text.IndexOf('.', StringComparison.Ordinal);
        var places = origin?.Scale ?? scale;
        // One result of a division must not give all other values of its column dozens of zeros.
        var zeros = places > ExactNumber.SafeDigits ? 0 : places - (point < 0 ? 0 : text.Length - point - 1);
        var isExact = exact is not null || origin is not null
            || text.Count(char.IsAsciiDigit) + zeros <= ExactNumber.SafeDigits;
        return new(SqlValueKind.Number,
            zeros > 0 && isExact ? $"{text}{(point < 0 ? "." : "")}{new string('0', zeros)}" : text);
    }
}
