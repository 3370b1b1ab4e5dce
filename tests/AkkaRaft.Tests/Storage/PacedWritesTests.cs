using System.Runtime.InteropServices;
using AkkaRaft.Tests.Journals;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace AkkaRaft.Tests.Storage;

public sealed class PacedWritesTests : IDisposable
{
    const int Bytes = 3 * PacedWrites.MaxUnsyncedBytes;

    static readonly string Insert = $"INSERT INTO t VALUES (zeroblob({Bytes}))";

    readonly TempFolder _folder = new();
    readonly SqliteLink _link;

    public PacedWritesTests() => _link = new SqliteLink(Path.Combine(_folder.Path, "paced"),
        SqliteOpenMode.ReadWriteCreate,
        "PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; PRAGMA wal_autocheckpoint = 0; CREATE TABLE t (v)");

    public void Dispose()
    {
        _link.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void A_commit_and_a_checkpoint_leave_only_one_step_unsynced()
    {
        var (wal, database) = (new Spy(_link.WalFile), new Spy(_link.DatabaseFile));

        _link.Execute($"{Insert}; PRAGMA wal_checkpoint(RESTART)");

        foreach (var file in (Spy[])[wal, database])
        {
            file.Syncs.ShouldBeInRange(3, 7);
            file.MostUnsynced.ShouldBeInRange(1, PacedWrites.MaxUnsyncedBytes + PageChecksums.PageBytes);
        }
    }

    [Theory]
    [InlineData("PRAGMA journal_size_limit = 1048576; INSERT INTO t VALUES (1)", 1024 * 1024, 2)]
    [InlineData("PRAGMA wal_checkpoint(TRUNCATE)", 0, 0)]
    public void The_WAL_shrinks_in_steps_but_is_emptied_at_once(string sql, long bytes, int syncs)
    {
        _link.Execute($"{Insert}; PRAGMA wal_checkpoint(RESTART)");
        var wal = new Spy(_link.WalFile);

        _link.Execute(sql);

        new FileInfo(Path.Combine(_folder.Path, "paced-wal")).Length.ShouldBe(bytes);
        // The insert's few bytes may complete a step of writes.
        wal.Syncs.ShouldBeInRange(syncs, syncs == 0 ? 0 : syncs + 1);
    }

    [Fact]
    public void A_failed_sync_fails_the_commit()
    {
        _ = new Spy(_link.WalFile) { Failures = 1 };

        Should.Throw<IOException>(() => _link.Execute(Insert)).Message.ShouldContain($"{raw.SQLITE_IOERR_FSYNC}");

        _link.Number("SELECT count(*) FROM t").ShouldBe(0);
    }

    [Fact]
    public void After_a_failed_sync_the_next_checkpoint_writes_all_pages_again()
    {
        var database = new Spy(_link.DatabaseFile) { Failures = 1 };
        _link.Execute(Insert);
        Should.Throw<IOException>(() => _link.Execute("PRAGMA wal_checkpoint(RESTART)"));
        var before = database.Written;

        _link.Execute("PRAGMA wal_checkpoint(RESTART)");

        (database.Written - before).ShouldBeGreaterThan(Bytes);
    }

    [Fact]
    public void Each_flush_is_paced_once_in_the_WAL_and_once_in_the_database()
    {
        using var file = new SqliteRowFile(Path.Combine(_folder.Path, "tables"), RowFileMode.Create);
        const int ValueBytes = 1024 * 1024;
        for (byte version = 1; version <= 3; version++)
        {
            var before = PacedWrites.Written;

            file.Write(version, [(1, Row.Of([version], 1, new byte[ValueBytes]))], () => null, _ => { });

            // Each page of the WAL also has a header, which counts as half a page.
            ((double)(PacedWrites.Written - before) / ValueBytes).ShouldBeInRange(2.5, 2.8);
        }
    }

    /// <summary>Paces a file, and records the writes and syncs that reach it.</summary>
    sealed class Spy
    {
        readonly SqliteFiles.Transfer _inner;
        long _synced;

        public Spy(nint file)
        {
            var methods = SqliteFiles.Copy(Marshal.ReadIntPtr(file));
            _inner = SqliteFiles.Method<SqliteFiles.Transfer>(methods, SqliteFiles.Write);
            var (write, sync) = (new SqliteFiles.Transfer(Write), new SqliteFiles.Synchronize(Sync));
            SqliteFiles.Replace(methods, SqliteFiles.Write, write);
            SqliteFiles.Replace(methods, SqliteFiles.Sync, sync);
            Marshal.WriteIntPtr(file, methods);
            // From here on, its wrapper keeps both delegates alive.
            PacedWrites.AddTo(file);
            GC.KeepAlive(write);
            GC.KeepAlive(sync);
        }

        public int Failures { get; set; }

        public int Syncs { get; private set; }

        public long Written { get; private set; }

        public long MostUnsynced { get; private set; }

        int Write(nint file, ref byte buffer, int length, long offset)
        {
            Written += length;
            MostUnsynced = Math.Max(MostUnsynced, Written - _synced);
            return _inner(file, ref buffer, length, offset);
        }

        int Sync(nint file, int flags)
        {
            (Syncs, _synced) = (Syncs + 1, Written);
            return Failures-- > 0 ? raw.SQLITE_IOERR_FSYNC : raw.SQLITE_OK;
        }
    }
}
