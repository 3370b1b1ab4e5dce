using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using SQLitePCL;

namespace AkkaRaft.Storage;

/// <summary>Syncs a SQLite file after every few megabytes, by wrapping its writes and truncations.</summary>
/// <remarks>
/// SQLite syncs only at the end of a commit or checkpoint, and the disk then gets hundreds of megabytes at once. The
/// syncs of the Raft log would wait behind all of them, and so would every command. Freeing that much space at once
/// stalls them too.
/// </remarks>
internal sealed class PacedWrites
{
    public const int MaxUnsyncedBytes = 4 * 1024 * 1024;

    // A shorter write, such as that of a frame's header in the WAL, still makes the kernel write a whole block.
    const int BlockBytes = 4096;

    // SQLITE_SYNC_NORMAL | SQLITE_SYNC_DATAONLY. Durability still comes from SQLite's own sync at the end.
    const int SyncFlags = 0x12;

    // Keyed by the wrapped table of methods and by the wrapper's own, so that no file is wrapped twice.
    static readonly ConcurrentDictionary<nint, PacedWrites> Wrappers = new();

    // A commit or checkpoint writes one file on one thread, so the thread's count can stand for the file's.
    [ThreadStatic]
    static long _written;

    readonly nint _methods;
    readonly (SqliteFiles.Transfer Write, SqliteFiles.Resize Truncate) _inner;
    readonly (SqliteFiles.Transfer Write, SqliteFiles.Resize Truncate) _outer;
    readonly SqliteFiles.Synchronize _sync;
    readonly SqliteFiles.Measure _size;

    PacedWrites(nint inner)
    {
        _methods = SqliteFiles.Copy(inner);
        _inner = (SqliteFiles.Method<SqliteFiles.Transfer>(inner, SqliteFiles.Write),
            SqliteFiles.Method<SqliteFiles.Resize>(inner, SqliteFiles.Truncate));
        _sync = SqliteFiles.Method<SqliteFiles.Synchronize>(inner, SqliteFiles.Sync);
        _size = SqliteFiles.Method<SqliteFiles.Measure>(inner, SqliteFiles.Size);
        _outer = (Write, Truncate);
        SqliteFiles.Replace(_methods, SqliteFiles.Write, _outer.Write);
        SqliteFiles.Replace(_methods, SqliteFiles.Truncate, _outer.Truncate);
        Wrappers[_methods] = this;
    }

    /// <summary>The bytes that this thread has written to paced files.</summary>
    public static long Written => _written;

    /// <summary>Paces a sqlite3_file, unless it is paced already or is not open.</summary>
    public static void AddTo(nint file)
    {
        if (Marshal.ReadIntPtr(file) is var methods and not 0)
            Marshal.WriteIntPtr(file, Wrappers.GetOrAdd(methods, inner => new(inner))._methods);
    }

    int Write(nint file, ref byte buffer, int length, long offset)
    {
        var before = _written;
        _written += Math.Max(length, BlockBytes);
        // The kernel reports a failed sync only once, so SQLite's own sync would succeed. The write must fail instead.
        var code = _written / MaxUnsyncedBytes > before / MaxUnsyncedBytes ? _sync(file, SyncFlags) : raw.SQLITE_OK;
        return code == raw.SQLITE_OK ? _inner.Write(file, ref buffer, length, offset) : code;
    }

    int Truncate(nint file, long size)
    {
        var code = _size(file, out var length);
        // A WAL that is being emptied is still valid. After a crash, its remainder would replay old commits over newer
        // ones, so it must go in one step. Any other truncation removes only bytes that are no longer valid.
        while (code == raw.SQLITE_OK && size > 0 && (length -= MaxUnsyncedBytes) > size)
        {
            code = _inner.Truncate(file, length);
            if (code == raw.SQLITE_OK) code = _sync(file, SyncFlags);
        }

        return code == raw.SQLITE_OK ? _inner.Truncate(file, size) : code;
    }
}
