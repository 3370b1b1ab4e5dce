using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>Reads a file of tables from its start, so that the operating system has it in its page cache.</summary>
/// <remarks>
/// The state machine reads one page at a time, which is very slow while each page comes from the disk. The warmer's
/// connection runs no statement, so it holds no lock and does not delay a checkpoint.
/// </remarks>
internal sealed class CacheWarmer(string path) : IDisposable
{
    public const int StepBytes = 64 * 1024;

    readonly SqliteLink _link = new(path, SqliteOpenMode.ReadOnly, "");
    volatile bool _isStopped;

    /// <summary>Reads as much as fits into the free memory, on a thread of its own.</summary>
    public void Start()
    {
        // Both figures are those of the container, if it has a limit.
        var memory = GC.GetGCMemoryInfo();
        var free = memory.HighMemoryLoadThresholdBytes - memory.MemoryLoadBytes;
        try
        {
            new Thread(() => Run(free)) { IsBackground = true, Name = "raft-cache-warmer" }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The process may have no further thread. A cold cache is only slower.
        }
    }

    /// <summary>Reads until the file ends, the limit is reached, a read fails or the warmer is disposed.</summary>
    /// <returns>The number of bytes that were read.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "A cold cache is only slower. Real reads report failures.")]
    public long Run(long maxBytes)
    {
        var (buffer, offset) = (new byte[StepBytes], 0L);
        try
        {
            while (!_isStopped && offset + StepBytes <= maxBytes && TryRead(buffer, offset)) offset += StepBytes;
            return offset;
        }
        catch (Exception)
        {
            return offset;
        }
    }

    /// <summary>Waits for one read at most.</summary>
    public void Dispose()
    {
        _isStopped = true;
        _link.Dispose();
    }

    bool TryRead(byte[] buffer, long offset)
    {
        lock (_link.Gate)
        {
            var file = _link.DatabaseFile;
            var read = SqliteFiles.Method<SqliteFiles.Transfer>(Marshal.ReadIntPtr(file), SqliteFiles.Read);
            return read(file, ref buffer[0], buffer.Length, offset) == SQLitePCL.raw.SQLITE_OK;
        }
    }
}
