using SQLitePCL;
using static SQLitePCL.raw;

namespace AkkaRaft.Storage;

/// <summary>
/// Binds parameters, and checks the result. After a failed bind a statement would run with NULL: a read would find no
/// row, and a write would be skipped or lose its value.
/// </summary>
internal static class SqliteParameters
{
    public static void Bind(this sqlite3_stmt statement, int index, ReadOnlySpan<byte> value) =>
        Check(sqlite3_bind_blob(statement, index, value));

    public static void Bind(this sqlite3_stmt statement, int index, long value) =>
        Check(sqlite3_bind_int64(statement, index, value));

    static void Check(int code)
    {
        if (code != SQLITE_OK)
            throw new IOException("SQLite refused a parameter, so a statement on the tables was not run: "
                + $"{sqlite3_errstr(code).utf8_to_string()} (SQLite code {code})");
    }
}
