using System.Runtime.InteropServices;
using SQLitePCL;
using static SQLitePCL.raw;

namespace AkkaRaft.Tool;

/// <summary>The query is not one valid SELECT statement.</summary>
internal sealed class InvalidQueryException(string message) : Exception(message);

/// <summary>A temporary SQLite database. Its file has no name, so it cannot outlive the process.</summary>
internal sealed class SqlDatabase : IDisposable
{
    public const string Library = "e_sqlite3";

    public const string SpaceRemedy =
        "Nothing was changed. Set TMPDIR (on Windows, TMP) to a writable folder with space for twice the state.";

    const string OnlySelect = "Only a query that reads is allowed, such as SELECT. Nothing was changed.";

    readonly sqlite3 _handle;

    GCHandle _longNumbers;

    public SqlDatabase()
    {
        Batteries_V2.Init();
        Check(sqlite3_open_v2("", out _handle, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, null));
        // ATTACH and VACUUM INTO are the statements that open other files, and both need a further database.
        sqlite3_limit(_handle, SQLITE_LIMIT_ATTACHED, 0);
        _longNumbers = GCHandle.Alloc(LongNumbers);
        Check(ExactSum.AddTo(_handle, _longNumbers));
        Check(SqlCollation.AddTo(_handle));
        Check(sqlite3_create_function(_handle, "has_flag", 2, null, (context, _, values) => HasFlag(context, values)));
        // The transaction never ends: nothing needs to be durable.
        Execute("pragma page_size = 16384; pragma journal_mode = off; pragma cache_size = -32768; begin");
    }

    public LongNumbers LongNumbers { get; } = new();

    /// <summary>The enums that <c>has_flag</c> knows.</summary>
    public List<FlagSet> FlagSets { get; } = [];

    /// <summary>Creates the table, or replaces it by an empty one with the current types of its columns.</summary>
    public void Create(SqlTable table) => Execute($"drop table if exists {SqlNames.Quoted(table.SqlName)}; create "
        + $"table {SqlNames.Quoted(table.SqlName)} ({string.Join(", ", table.Columns.Select(one => one.Definition))})");

    public sqlite3_stmt PrepareInsert(SqlTable table, IReadOnlyList<SqlColumn> columns)
    {
        var values = columns.Count == 0 ? "default values"
            : $"({string.Join(", ", columns.Select(column => SqlNames.Quoted(column.SqlName)))}) "
            + $"values ({string.Join(", ", columns.Select(_ => "?"))})";
        Check(sqlite3_prepare_v2(_handle, $"insert into {SqlNames.Quoted(table.SqlName)} {values}", out var insert));
        return insert;
    }

    /// <summary>Finds a typing error before any data is copied.</summary>
    public void CheckSyntax(string query)
    {
        try
        {
            PrepareQuery(query, (_, _) => { }).Dispose();
        }
        catch (InvalidQueryException invalid) when (invalid.Message.Contains("no such table", StringComparison.Ordinal))
        {
            // There are no tables yet.
        }
    }

    /// <param name="query">The user's text.</param>
    /// <param name="reads">Gets each table and column that it names. The column is empty for a count of rows.</param>
    /// <exception cref="InvalidQueryException">It is not one statement that only reads.</exception>
    public sqlite3_stmt PrepareQuery(string query, Action<string, string> reads)
    {
        // SQLite counts these statements as read-only, and a pragma may act while it is prepared.
        Check(sqlite3_set_authorizer(_handle, (object _, int action, string table, string column, string _, string _) =>
        {
            if (action == SQLITE_READ) reads(table, column);
            return action is SQLITE_ATTACH or SQLITE_DETACH or SQLITE_PRAGMA or SQLITE_TRANSACTION or SQLITE_SAVEPOINT
                ? SQLITE_DENY
                : SQLITE_OK;
        }, null));
        try
        {
            var code = sqlite3_prepare_v2(_handle, query, out var statement, out var rest);
            var fault = code == SQLITE_AUTH ? OnlySelect
                : code != SQLITE_OK ? $"The query is invalid: {LastError}. Without a query, sql lists the tables and "
                    + "their columns. Put text in single quotes, and an unusual name in double quotes."
                : statement.IsInvalid ? "The query is empty. To list the tables, give no query."
                : sqlite3_stmt_readonly(statement) == 0 || sqlite3_column_count(statement) == 0 ? OnlySelect
                : sqlite3_bind_parameter_count(statement) > 0
                    ? "The query has a parameter, which nothing would set. Write its value into the query."
                : !IsBlank(rest) ? "The query has more than one statement. Give one at a time."
                : null;
            if (fault is null) return statement;
            statement.Dispose();
            throw new InvalidQueryException(fault);
        }
        finally
        {
            sqlite3_set_authorizer(_handle, (delegate_authorizer?)null, null);
        }
    }

    /// <summary>Prepares a query that has passed <see cref="PrepareQuery"/>.</summary>
    public sqlite3_stmt Prepare(QueryText query)
    {
        Check(sqlite3_prepare_v2(_handle, query.Sql, out var statement));
        foreach (var (at, number) in query.Parameters.Index()) Check(sqlite3_bind_double(statement, at + 1, number));
        return statement;
    }

    /// <returns>Whether the step returned a row.</returns>
    public bool Step(sqlite3_stmt statement) => Check(sqlite3_step(statement)) == SQLITE_ROW;

    public int Check(int code) => code switch
    {
        SQLITE_OK or SQLITE_ROW or SQLITE_DONE => code,
        SQLITE_FULL or SQLITE_IOERR or SQLITE_CANTOPEN =>
            throw new RaftStorageException($"The temporary database cannot be written: {LastError}. {SpaceRemedy}"),
        _ => throw new RaftStorageException($"The query has failed: {LastError}. Any output is incomplete."),
    };

    public void Dispose()
    {
        _handle.Dispose();
        if (_longNumbers.IsAllocated) _longNumbers.Free();
    }

    string LastError => sqlite3_errmsg(_handle).utf8_to_string();

    void Execute(string sql) => Check(sqlite3_exec(_handle, sql));

    // The result is null unless it is set.
    void HasFlag(sqlite3_context context, sqlite3_value[] values)
    {
        if (sqlite3_value_text(values[0]).utf8_to_string() is not { } value
            || sqlite3_value_text(values[1]).utf8_to_string() is not { } flag) return;
        try
        {
            sqlite3_result_int(context, FlagSet.Test(FlagSets, value, flag) ? 1 : 0);
        }
        catch (InvalidQueryException invalid)
        {
            // An exception must not pass through SQLite's native code.
            sqlite3_result_error(context, invalid.Message);
        }
    }

    bool IsBlank(string? rest)
    {
        if (string.IsNullOrWhiteSpace(rest)) return true;
        var code = sqlite3_prepare_v2(_handle, rest, out var next);
        using (next) return code == SQLITE_OK && next.IsInvalid;
    }
}
