using System.Buffers.Binary;
using System.IO.Hashing;
using SQLitePCL;
using static SQLitePCL.raw;

namespace AkkaRaft.Storage;

/// <summary>
/// The schema and encoding of rows in a SQLite file (docs/internals/formats.md). Each row has a checksum.
/// </summary>
internal static class SqliteRows
{
    // The values are in rowid tables: a table that is ordered by key would read a large value for each comparison.
    public const string Schema = """
        CREATE TABLE head (id INTEGER PRIMARY KEY, bytes BLOB NOT NULL);
        CREATE TABLE live (key BLOB NOT NULL UNIQUE, born INTEGER, form INTEGER, checksum INTEGER, value BLOB);
        CREATE TABLE old (key BLOB NOT NULL, died INTEGER NOT NULL, born INTEGER, form INTEGER, checksum INTEGER,
          value BLOB, UNIQUE (key, died));
        """;

    /// <summary>The columns that <see cref="Read"/> expects. "born" is the version that wrote the row.</summary>
    public const string Columns = "key, born, form, checksum, value";

    const int TableBytes = sizeof(int);

    /// <summary>Binds a key as it is stored: prefixed with the number of its table.</summary>
    public static void BindKey(sqlite3_stmt statement, int index, int table, ReadOnlySpan<byte> key)
    {
        Span<byte> stored = stackalloc byte[TableBytes + key.Length];
        BinaryPrimitives.WriteInt32BigEndian(stored, table);
        key.CopyTo(stored[TableBytes..]);
        statement.Bind(index, stored);
    }

    /// <summary>Binds the <see cref="Columns"/>.</summary>
    public static sqlite3_stmt Bind(sqlite3_stmt statement, int table, Row row, long born)
    {
        BindKey(statement, 1, table, row.Key);
        statement.Bind(2, born);
        statement.Bind(3, row.Form);
        statement.Bind(4, ChecksumOf(table, row, born));
        statement.Bind(5, row.Value.Span);
        return statement;
    }

    /// <exception cref="InvalidDataException">It is not a row that was written to this table.</exception>
    public static Row Read(sqlite3_stmt statement, int table, string path)
    {
        var key = sqlite3_column_blob(statement, 0);
        var row = key.Length is < TableBytes or > ushort.MaxValue ? default
            : Row.Of(key[TableBytes..], (ushort)sqlite3_column_int(statement, 2), sqlite3_column_blob(statement, 4));
        return row.Exists
            && sqlite3_column_int(statement, 3) == ChecksumOf(table, row, sqlite3_column_int64(statement, 1))
                ? row
                : throw new InvalidDataException($"{path} is corrupt: a row of its table {table} has a wrong checksum");
    }

    /// <summary>A tombstone with the key of the current row.</summary>
    public static Row TombstoneOf(sqlite3_stmt statement) =>
        sqlite3_column_blob(statement, 0) is { Length: >= TableBytes and <= ushort.MaxValue } key
            ? Row.Of(key[TableBytes..], Row.Removed, [])
            : Row.Of(KeyRange.All.To, Row.Removed, []);

    static int ChecksumOf(int table, Row row, long born) =>
        (int)XxHash3.HashToUInt64(row.Bytes, ((long)table << 40) ^ born);
}
