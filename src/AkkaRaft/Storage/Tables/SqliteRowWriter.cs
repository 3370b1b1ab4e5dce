using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>The write connection of a <see cref="SqliteRowFile"/>: transactions and garbage collection.</summary>
internal sealed class SqliteRowWriter(string path, bool creates) : IDisposable
{
    const int RowsPerStep = 20_000;

    /// <summary>How much one garbage collection step shrinks the file: 16 MiB.</summary>
    const int PagesPerStep = 2048;

    static readonly string Creation = $"PRAGMA page_size = {PageChecksums.PageBytes}; "
        + $"PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; BEGIN; {SqliteRows.Schema} COMMIT;";

    // The timeout is how long a checkpoint waits for readers.
    const string Settings = "PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA cache_size = -16384; "
        + "PRAGMA wal_autocheckpoint = 0; PRAGMA journal_size_limit = 67108864; PRAGMA temp_store = MEMORY; "
        + "PRAGMA secure_delete = OFF; PRAGMA busy_timeout = 200;";

    readonly SqliteLink _link = creates ? new(path, SqliteOpenMode.ReadWriteCreate, Creation + Settings)
        : new(path, SqliteOpenMode.ReadWrite, Settings);

    // Statistics of the SQL table "old", which holds replaced rows. What an earlier process left there is garbage.
    long _lastVersion;
    long _addedRows = 1;
    long _keptRows;
    long _oldestKept;
    long _rewrittenAt;
    bool _isShrinking;

    public void Write(long version, IEnumerable<(int Table, Row Row)> rows, Func<byte[]?> head) => Transact(() =>
    {
        _lastVersion = version;
        foreach (var (table, row) in rows) Write(table, row, version);
        if (head() is not { } bytes) return;
        var replace = _link.Prepared("REPLACE INTO head VALUES (1, ?1)");
        replace.Bind(1, bytes);
        _link.Step(replace);
    });

    public bool CollectGarbage(IReadOnlySet<long> versions, IReadOnlySet<int> tables)
    {
        var hasMore = false;
        Transact(() =>
        {
            DeleteOld(versions);
            hasMore = DeleteTables(tables) || Shrink();
        }, isCollecting: true);
        return hasMore;
    }

    /// <inheritdoc cref="IRowFile.TryRewrite" />
    public bool TryRewrite(long version)
    {
        lock (_link.Gate)
        {
            if (_rewrittenAt < version) Rewrite(version);
            // Until then, the WAL and the end of the file still have old pages.
            return _link.Number("PRAGMA wal_checkpoint(TRUNCATE)") == 0;
        }
    }

    public void Dispose() => _link.Dispose();

    // secure_delete would not do: it misses what was deleted before, and the copies that splitting a page leaves.
    void Rewrite(long version)
    {
        Transact(() => _link.Execute(
            string.Create(CultureInfo.InvariantCulture, $"DELETE FROM old WHERE died <= {version}")));
        try
        {
            // VACUUM builds a temporary copy, which may exceed the memory.
            _link.Execute("PRAGMA temp_store = FILE; VACUUM");
            _rewrittenAt = version;
        }
        finally
        {
            _link.Execute("PRAGMA temp_store = MEMORY");
            Checkpoint(truncates: true);
        }
    }

    void Transact(Action work, bool isCollecting = false)
    {
        lock (_link.Gate)
        {
            var isCommitted = false;
            try
            {
                _link.Execute("BEGIN IMMEDIATE");
                PacedWrites.AddTo(_link.WalFile);
                PacedWrites.AddTo(_link.DatabaseFile);
                work();
                _link.Execute("COMMIT");
                isCommitted = true;
            }
            finally
            {
                if (_link.IsInTransaction) _link.Execute("ROLLBACK");
                // The rollback has brought back the rows that the statistics count as deleted.
                if (!isCommitted) (_addedRows, _keptRows) = (1, 0);
                // A write that has filled the disk must not keep the space that the log needs. A flush's WAL is
                // too large to be freed at once, so the next step of the collection does that.
                Checkpoint(truncates: (isCollecting && _isShrinking) || !isCommitted);
            }
        }
    }

    // Read transactions are short, so the WAL can restart after each write.
    void Checkpoint(bool truncates)
    {
        try
        {
            _link.Execute(truncates ? "PRAGMA wal_checkpoint(TRUNCATE)" : "PRAGMA wal_checkpoint(RESTART)");
        }
        catch (IOException)
        {
            // A commit is durable in the WAL, and the next checkpoint writes it again.
        }
    }

    void Write(int table, Row row, long version)
    {
        if (!row.IsTombstone)
        {
            var insert = _link.Prepared("INSERT OR IGNORE INTO live VALUES (?1, ?2, ?3, ?4, ?5)");
            _link.Step(SqliteRows.Bind(insert, table, row, version));
            if (_link.Changes > 0) return;
        }

        var keep = _link.Prepared(
            "INSERT OR IGNORE INTO old SELECT key, ?2, born, form, checksum, value FROM live WHERE key = ?1");
        SqliteRows.BindKey(keep, 1, table, row.Key);
        keep.Bind(2, version);
        _link.Step(keep);
        _addedRows++;
        if (row.IsTombstone)
        {
            var delete = _link.Prepared("DELETE FROM live WHERE key = ?1");
            SqliteRows.BindKey(delete, 1, table, row.Key);
            _link.Step(delete);
            return;
        }

        var update = _link.Prepared("UPDATE live SET born = ?2, form = ?3, checksum = ?4, value = ?5 WHERE key = ?1");
        _link.Step(SqliteRows.Bind(update, table, row, version));
    }

    void DeleteOld(IReadOnlySet<long> versions)
    {
        var oldest = versions.Min();
        // A long reader keeps many rows. Searching them after each flush would take quadratic time.
        if (_addedRows + _keptRows == 0 || (_addedRows < _keptRows && oldest == _oldestKept)) return;
        _link.Execute(oldest >= _lastVersion ? "DELETE FROM old" : "DELETE FROM old WHERE " + string.Join(" AND ",
            versions.Select(kept =>
                string.Create(CultureInfo.InvariantCulture, $"(born > {kept} OR died <= {kept})"))));
        (_addedRows, _keptRows, _oldestKept) = (0, _link.Number("SELECT count(*) FROM old"), oldest);
    }

    bool DeleteTables(IReadOnlySet<int> kept)
    {
        var (from, budget) = (0, RowsPerStep);
        foreach (var table in kept.Order())
        {
            var delete = _link.Prepared(
                "DELETE FROM live WHERE rowid IN (SELECT rowid FROM live WHERE key >= ?1 AND key < ?2 LIMIT ?3)");
            SqliteRows.BindKey(delete, 1, from, []);
            SqliteRows.BindKey(delete, 2, table, []);
            delete.Bind(3, budget);
            _link.Step(delete);
            if ((budget -= _link.Changes) == 0) return true;
            from = table + 1;
        }

        return false;
    }

    // Some free pages are kept, because the next flush would allocate them again.
    bool Shrink()
    {
        var free = _link.Number("PRAGMA freelist_count");
        _isShrinking = free > (_isShrinking ? 0 : Math.Max(PagesPerStep, _link.Number("PRAGMA page_count") / 10));
        if (_isShrinking) _link.Execute($"PRAGMA incremental_vacuum({PagesPerStep})");
        return _isShrinking;
    }
}
