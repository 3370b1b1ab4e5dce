using Microsoft.Data.Sqlite;
using static SQLitePCL.raw;

namespace AkkaRaft.Storage;

/// <summary>
/// The <see cref="IRowFile"/> that stores a state machine's tables in SQLite. The writer, the state machine and the
/// readers of older versions each have a connection, so that none waits for another.
/// </summary>
internal sealed class SqliteRowFile : IRowFile
{
    const int PageBytes = 64 * 1024;

    const string Live = $"SELECT {SqliteRows.Columns} FROM live WHERE key >= ?1 AND key < ?2";

    // Returns the rows of other versions too, as tombstones: with a filter, one step could scan the entire table.
    const string AsOf = "SELECT key, born, form, checksum, iif(born <= ?3, value, NULL), born <= ?3 FROM live "
        + "WHERE key >= ?1 AND key < ?2 UNION ALL SELECT key, born, form, checksum, "
        + "iif(born <= ?3 AND died > ?3, value, NULL), born <= ?3 AND died > ?3 FROM old WHERE key >= ?1 AND key < ?2";

    const int IsVisibleColumn = 5;

    readonly string _path;
    readonly SqliteLink _machine;
    readonly SqliteLink _versioned;
    readonly SqliteRowWriter _writer;
    readonly CacheWarmer _warmer;

    public SqliteRowFile(string path, RowFileMode mode)
    {
        _path = path;
        // The last connection to close checkpoints the WAL, which a read-only one cannot do.
        var reading = mode == RowFileMode.ReadOnly ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWrite;
        // A cache of 256 MiB gains little: with random keys, nearly every row is on a page of its own.
        _machine = new SqliteLink(path, reading, "PRAGMA busy_timeout = 5000; PRAGMA cache_size = -16384");
        _versioned = new SqliteLink(path, reading, "PRAGMA busy_timeout = 5000");
        _writer = new SqliteRowWriter(path, creates: mode == RowFileMode.Create);
        _warmer = new CacheWarmer(path);
    }

    /// <summary>The names of the file and of those that SQLite keeps beside it.</summary>
    public static string[] NamesOf(string name) => [$"{name}-wal", $"{name}-shm", $"{name}-journal", name];

    public byte[]? ReadHead()
    {
        lock (_versioned.Gate)
        {
            var select = _versioned.Prepared("SELECT bytes FROM head");
            var head = _versioned.Step(select) ? sqlite3_column_blob(select, 0).ToArray() : null;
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
        var link = version == IRowFile.Latest ? _machine : _versioned;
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
                if (link == _versioned) select.Bind(3, version);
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

    public bool CollectGarbage(IReadOnlySet<long> versions, IReadOnlySet<int> tables) =>
        _writer.CollectGarbage(versions, tables);

    public bool TryRewrite(long version) => _writer.TryRewrite(version);

    public void WarmCache() => _warmer.Start();

    public void Dispose()
    {
        _warmer.Dispose();
        _machine.Dispose();
        _versioned.Dispose();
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
            // A corrupt page can point to intact rows elsewhere in the file.
            if (!range.Has(row.Key) || order < 0 || (order == 0 && !row.IsTombstone && !page[^1].IsTombstone))
                throw Misplaced(table);
            // A page of results never ends between two versions of a key.
            if (order > 0 && (page.Count == most || bytes >= PageBytes)) return true;
            if (order > 0) page.Add(row);
            else if (!row.IsTombstone) page[^1] = row;
            bytes += row.Bytes.Length;
            if (link == _machine && (page.Count == most || bytes >= PageBytes)) return true;
        }

        return false;
    }

    // Many reads share one transaction, because beginning one takes system calls.
    void BeginReads()
    {
        if (!_machine.IsInTransaction) _machine.Step(_machine.Prepared("BEGIN"));
    }

    InvalidDataException Misplaced(int table) => new($"{_path} is corrupt: a row of its table {table} is misplaced");
}
