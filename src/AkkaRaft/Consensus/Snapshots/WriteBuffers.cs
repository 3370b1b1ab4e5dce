namespace AkkaRaft.Consensus;

/// <summary>
/// Tracks the size of the changes that a state machine with tables on disk has in memory only. A full buffer makes a
/// flush due; with two, no entries are applied, so a slow or full disk causes backpressure. Unused for tables in
/// memory.
/// </summary>
/// <remarks>
/// What a migration has written does not count toward the two buffers. It is in memory already, so holding back the
/// commands behind it would save nothing, and they would wait for the flush of a whole table.
/// </remarks>
internal sealed class WriteBuffers(CoreOptions options)
{
    long _active;
    long _frozen;

    // The parts of those two that were there at the end of a migration.
    long _activeMigrated;
    long _frozenMigrated;

    /// <summary>When to retry a failed flush. Applying may have stopped, so no entry would trigger it.</summary>
    public TimeSpan? RetryAt { get; private set; }

    public bool AreFull => _active + _frozen - _activeMigrated - _frozenMigrated >= 2.0 * options.SnapshotBytes;

    /// <summary>The machine waits for a flush, and the last one has failed.</summary>
    public bool AreStuck => AreFull && RetryAt is not null;

    public bool IsFlushDue(double share, TimeSpan now) => _active >= options.SnapshotBytes * share || now >= RetryAt;

    /// <param name="applied">The machine's report.</param>
    /// <param name="flushed">The entry of the last flush. A report up to it is about the buffer being flushed.</param>
    public void OnApplied(Applied applied, LogIndex flushed)
    {
        if (!options.TablesOnDisk || applied.Index <= flushed) return;
        _active = applied.StateBytes;
        var hasMigrated = applied.Obsolete > LogIndex.Zero;
        _activeMigrated = hasMigrated ? _active : Math.Min(_activeMigrated, _active);
    }

    public void OnFlushBegun()
    {
        (_frozen, _active, RetryAt) = (_frozen + _active, 0, null);
        (_frozenMigrated, _activeMigrated) = (_frozenMigrated + _activeMigrated, 0);
    }

    public void OnFlushed() => (_frozen, _frozenMigrated) = (0, 0);

    public void OnFlushFailed(TimeSpan now) => RetryAt = _frozen > 0 ? now + options.ElectionTimeoutMax : null;

    public void OnRestoring()
    {
        (_frozen, _active, RetryAt) = (0, 0, null);
        (_frozenMigrated, _activeMigrated) = (0, 0);
    }
}
