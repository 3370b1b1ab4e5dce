using AkkaRaft.Storage;
using Google.Protobuf;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The state machine's side of tables on disk: their file, and the flush in flight. A flush is an incremental snapshot:
/// it writes the changed rows to the file as a new version.
/// </summary>
internal sealed class DiskTables(ICollection<StoredTable> tables, KeptWrites kept)
{
    /// <summary>The least amount of freed disk space that is worth an extra flush.</summary>
    const long MinShrinkBytes = 16 * 1024 * 1024;

    TableFile? _file;
    long _flushedBytes;
    TableFlush? _flush;
    int _lastId;
    (LogIndex Entry, UInt128 Leadership) _check;

    /// <summary>The log index of the last flush (incremental snapshot), which may still be in flight.</summary>
    public long Version { get; private set; }

    /// <inheritdoc cref="TableFile.Fault" />
    public Exception? Fault => _file?.Fault;

    public long BufferedBytes => tables.Sum(table => table.Rows.BufferedBytes);

    /// <summary>Whether a flush would free a significant amount of disk space.</summary>
    public bool HasShrunk => _flushedBytes - Bytes >= MinShrinkBytes;

    long Bytes => tables.Sum(table => table.Rows.Bytes);

    /// <summary>Ends the read transaction, and drops a committed flush's buffers. Called between messages.</summary>
    public void EndReads()
    {
        // First: a read transaction that began before the commit would not see the rows of the dropped buffers.
        _file?.EndReads();
        if (_flush?.WrittenTo is not { } file) return;
        (_file, _flush) = (file, null);
        // The undo log may have the rows of a cleared table, which belong to this flush too.
        kept.RollBack();
        foreach (var table in tables) table.Rows.EndFlush(file);
    }

    public TableFlush Flush(ReplicatedState group)
    {
        EndReads();
        kept.RollBack();
        if (group.Checks.Status.CheckedAt >= _check.Entry || group.Seed != _check.Leadership) _file?.Unpin(this);
        (Version, _flushedBytes) = (group.Applied.Value, Bytes);
        List<(TablePart, RowTree.Frozen)> changed = [];
        foreach (var table in tables)
        {
            // A snapshot has no empty tables, so the file deletes this one entirely.
            if (table.Rows.Count == 0) table.Rows = new TableRows();
            else changed.Add(table.Rows.BeginFlush(NextId, TableSnapshots.HeaderOf(table.Freeze()).ToByteArray()));
        }

        return _flush = new TableFlush(_file, NextId(),
            SnapshotLayout.Capture(group).Prepend(TableSnapshots.Header(changed.Count)), changed);
    }

    /// <summary>Keeps this version readable until the comparison of replicas ends or the leader changes.</summary>
    public void KeepFor(LogIndex check, ReplicatedState group)
    {
        _check = (check, group.Seed);
        Pin(this);
    }

    /// <summary>Keeps this version readable until the holder unpins it.</summary>
    /// <returns>The file; null before the first flush has ended.</returns>
    public TableFile? Pin(object holder)
    {
        _file?.Pin(holder, Version, tables.Select(table => table.Rows.Id).Where(id => id > 0));
        return _file;
    }

    /// <summary>Forgets the file and the flush. A replica comparison reading that file keeps its version.</summary>
    public void Reset(TableVersion? version)
    {
        _file?.EndReads();
        (_file, _flush, Version) = (version?.File, null, version?.Index ?? 0);
        _flushedBytes = version?.Parts.Skip(1).Sum(part => part.Bytes) ?? 0;
        _lastId = version?.Parts.Max(part => part.Id) ?? 0;
    }

    int NextId() => checked(++_lastId);
}
