using Microsoft.Data.Sqlite;
using static SQLitePCL.raw;

namespace AkkaRaft.Storage;

/// <summary>
/// Rows in a SQLite file. The writer, the state machine and the readers of older versions each have a connection, so
/// that none waits for another.
/// </summary>
internal sealed class SqliteRowFile : IRowFile
{
    const int PageBytes = 64 * 1024;

    const string Live = $"SELECT {SqliteRows.Columns} FROM live WHERE key >= ?1 AND key < ?2";

    // With the rows of other versions, as tombstones: a condition would let one step search the whole table.
    const string AsOf = "SELECT key, born, form, checksum, iif(born <= ?3, value, NULL), born <= ?3 FROM live "
        + "WHERE key >= ?1 AND key < ?2 UNION ALL SELECT key, born, form, checksum, "
        + "iif(born <= ?3 AND died > ?3, value, NULL), born <= ?3 AND died > ?3 FROM old WHERE key >= ?1 AND key < ?2";

    const int IsVisibleColumn = 5;

    readonly string _path;
    readonly SqliteLink _machine;
    readonly SqliteLink _viewer;
    readonly SqliteRowWriter _writer;

    public SqliteRowFile(string path, RowFileMode mode)
    {
        _path = path;
        // The last connection to close moves the WAL into the file, which a read-only one cannot.
        var reading = mode == RowFileMode.ReadOnly ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWrite;
        _machine = new SqliteLink(path, reading, "PRAGMA busy_timeout = 5000; PRAGMA cache_size = -16384");
        _viewer = new SqliteLink(path, reading, "PRAGMA busy_timeout = 5000");
        _writer = new SqliteRowWriter(path, creates: mode == RowFileMode.Create);
    }

    /// <summary>The names of the file and of those that SQLite keeps beside it.</summary>
    public static string[] NamesOf(string name) => [$"{name}-wal", $"{name}-shm", $"{name}-journal", name];

    public byte[]? ReadHead()
    {
        lock (_viewer.Gate)
        {
            var select = _viewer.Prepared("SELECT bytes FROM head");
            var head = _viewer.Step(select) ? sqlite3_column_blob(select, 0).ToArray() : null;
            sqlite3_reset(select);
            return head;
        }
    }

    public Row Find(int table, ReadOnlySpan<byte> key)
    {
        lock (_machine.Gate)
        {
            BeginReads();
            var select = _machine.Prepared($"SELECT {SqliteRows.Columns} FROM live WHERE key = ?1");
            try
            {
                SqliteRows.BindKey(select, 1, table, key);
                var row = _machine.Step(select) ? SqliteRows.Read(select, table, _path) : default;
                return !row.Exists || row.Key.SequenceEqual(key) ? row : throw Misplaced(table);
            }
            finally
            {
                sqlite3_reset(select);
            }
        }
    }

    public bool Read(int table, KeyRange range, long version, int most, List<Row> page)
    {
        var link = version == IRowFile.Latest ? _machine : _viewer;
        lock (link.Gate)
        {
            if (link == _machine) BeginReads();
            var select = link.Prepared(link == _machine
                ? range.IsDescending ? $"{Live} ORDER BY key DESC" : $"{Live} ORDER BY key"
                : range.IsDescending ? $"{AsOf} ORDER BY key DESC" : $"{AsOf} ORDER BY key");
            try
            {
                SqliteRows.BindKey(select, 1, table, range.From);
                SqliteRows.BindKey(select, 2, table, range.To);
                if (link == _viewer) select.Bind(3, version);
                return Fill(page, link, select, table, range, most);
            }
            finally
            {
                sqlite3_reset(select);
            }
        }
    }

    public void EndReads()
    {
        lock (_machine.Gate)
        {
            if (_machine.IsInTransaction) _machine.Step(_machine.Prepared("COMMIT"));
        }
    }

    public void Write(long version, IEnumerable<(int Table, Row Row)> rows, Func<byte[]?> head,
        Action<Exception?> done)
    {
        _writer.Write(version, rows, head);
        done(null);
    }

    public bool Tidy(IReadOnlySet<long> versions, IReadOnlySet<int> tables) => _writer.Tidy(versions, tables);

    public void Dispose()
    {
        _machine.Dispose();
        _viewer.Dispose();
        _writer.Dispose();
    }

    bool Fill(List<Row> page, SqliteLink link, SQLitePCL.sqlite3_stmt select, int table, KeyRange range, int most)
    {
        for (var bytes = 0L; link.Step(select);)
        {
            var row = link == _machine || sqlite3_column_int(select, IsVisibleColumn) == 1
                ? SqliteRows.Read(select, table, _path)
                : SqliteRows.TombstoneOf(select);
            var order = page is [.., var last] ? row.Key.SequenceCompareTo(last.Key) * (range.IsDescending ? -1 : 1)
                : 1;
            // A corrupt page can lead to intact rows of another place.
            if (!range.Has(row.Key) || order < 0 || (order == 0 && !row.IsTombstone && !page[^1].IsTombstone))
                throw Misplaced(table);
            // All versions of a key are in one page.
            if (order > 0 && (page.Count == most || bytes >= PageBytes)) return true;
            if (order > 0) page.Add(row);
            else if (!row.IsTombstone) page[^1] = row;
            bytes += row.Bytes.Length;
            if (link == _machine && (page.Count == most || bytes >= PageBytes)) return true;
        }

        return false;
    }

    // One transaction for many reads: beginning one takes system calls.
    void BeginReads()
    {
        if (!_machine.IsInTransaction) _machine.Step(_machine.Prepared("BEGIN"));
    }

    InvalidDataException Misplaced(int table) => new($"{_path} is corrupt: a row of its table {table} is misplaced");
}
