using Microsoft.Data.Sqlite;
using SQLitePCL;
using static SQLitePCL.raw;

namespace AkkaRaft.Storage;

/// <summary>
/// A lazily opened SQLite connection with its prepared statements. It bypasses ADO.NET, whose commands copy each value.
/// Callers must hold its <see cref="Gate"/>.
/// </summary>
internal sealed class SqliteLink(string path, SqliteOpenMode mode, string setup) : IDisposable
{
    const int CorruptFileSystem = SQLITE_IOERR | (33 << 8);

    readonly Dictionary<string, sqlite3_stmt> _statements = new(ReferenceEqualityComparer.Instance);
    SqliteConnection? _connection;
    bool _isClosed;

    public Lock Gate { get; } = new();

    public bool IsInTransaction => _connection is { Handle: { } open } && sqlite3_get_autocommit(open) == 0;

    /// <summary>The number of rows that the last statement changed.</summary>
    public int Changes => sqlite3_changes(Handle);

    /// <summary>The sqlite3_file of the database; see <see cref="SqliteFiles"/>.</summary>
    public nint DatabaseFile => SqliteFiles.DatabaseOf(Handle);

    /// <inheritdoc cref="SqliteFiles.WalOf" />
    public nint WalFile => SqliteFiles.WalOf(Handle);

    sqlite3 Handle => _connection?.Handle ?? Open();

    /// <summary>Loads the native library at startup. Otherwise a problem would show only at the first flush.</summary>
    /// <exception cref="RaftStorageException">It cannot be used.</exception>
    public static void RequireLibrary(NodeId node)
    {
        try
        {
            using var probe = new SqliteConnection("Data Source=:memory:");
            probe.Open();
            SqliteFiles.RequireSupport();
        }
        catch (Exception unusable)
        {
            throw new RaftStorageException($"Node \"{node}\" refuses to start: tables on disk need SQLite, which "
                + $"cannot be loaded: {FileErrors.MessageOf(unusable.GetBaseException())}. No data was changed. Deploy "
                + "the native library e_sqlite3 with the application; with glibc it needs version 2.34 or later. A "
                + "node that has no tables on disk yet can use akka.raft.table-store = memory.", unusable);
        }
    }

    /// <summary>The cached statement for a constant SQL text, reset for reuse.</summary>
    public sqlite3_stmt Prepared(string sql)
    {
        if (_statements.TryGetValue(sql, out var known))
        {
            // Its result only repeats that of the last step, which was checked.
            sqlite3_reset(known);
            return known;
        }

        Check(sqlite3_prepare_v2(Handle, sql, out var statement));
        return _statements[sql] = statement;
    }

    /// <returns>Whether the step returned a row.</returns>
    public bool Step(sqlite3_stmt statement) => Check(sqlite3_step(statement)) == SQLITE_ROW;

    public void Execute(string sql) => Check(sqlite3_exec(Handle, sql));

    public long Number(string sql)
    {
        var statement = Prepared(sql);
        var number = Step(statement) ? sqlite3_column_int64(statement, 0) : 0;
        sqlite3_reset(statement);
        return number;
    }

    public void Dispose()
    {
        lock (Gate)
        {
            _isClosed = true;
            foreach (var statement in _statements.Values) statement.Dispose();
            _statements.Clear();
            _connection?.Dispose();
            _connection = null;
        }
    }

    sqlite3 Open()
    {
        if (_isClosed) throw new IOException($"{path} is closed, since its node has stopped or has replaced it");
        if (mode == SqliteOpenMode.ReadWriteCreate) PrivateFiles.Prepare(path);
        else if (!FileErrors.Exists(path)) throw new InvalidDataException($"{path} is gone");
        var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder { DataSource = path, Mode = mode, Pooling = false }.ToString());
        try
        {
            connection.Open();
            PageChecksums.AddTo(connection.Handle!);
            var code = sqlite3_exec(connection.Handle, setup);
            if (code != SQLITE_OK) throw Failure(connection.Handle!);
            (_connection, connection) = (connection, null);
            return _connection.Handle!;
        }
        catch (SqliteException refused)
        {
            throw new IOException($"{path} cannot be opened: {refused.Message}", refused);
        }
        finally
        {
            connection?.Dispose();
        }
    }

    int Check(int code) => code is SQLITE_OK or SQLITE_ROW or SQLITE_DONE ? code : throw Failure(Handle);

    Exception Failure(sqlite3 connection)
    {
        var (code, text) = (sqlite3_extended_errcode(connection), sqlite3_errmsg(connection).utf8_to_string());
        return (code & byte.MaxValue) switch
        {
            _ when code == PageChecksums.Mismatch =>
                new InvalidDataException($"{path} is corrupt: a page has a wrong checksum"),
            // The statements are constants, so an error in one is an error in the stored schema.
            SQLITE_NOTADB or SQLITE_ERROR => new InvalidDataException($"{path} is corrupt: {text}"),
            // SQLite also reports EIO as corruption, and that may be transient.
            _ when (code & byte.MaxValue) == SQLITE_CORRUPT || code is SQLITE_IOERR_READ or CorruptFileSystem =>
                new ReadErrorException($"{path} cannot be read: {text}"),
            _ => new IOException($"{path} cannot be used: {text} (SQLite code {code})"),
        };
    }
}
