namespace AkkaRaft.Consensus;

/// <summary>
/// Tracks the size of the changes that a state machine with tables on disk has in memory only. A full buffer makes a
/// flush due; with two, no entries are applied, so a slow or full disk causes backpressure. Unused for tables in
/// memory.
/// </summary>
internal sealed class WriteBuffers(CoreOptions options)
{
    long _active;
    long _frozen;

    /// <summary>When to retry a failed flush. Applying may have stopped, so no entry would trigger it.</summary>
    public TimeSpan? RetryAt { get; private set; }

    public bool AreFull => _active + _frozen >= 2.0 * options.SnapshotBytes;

    /// <summary>The machine waits for a flush, and the last one has failed.</summary>
    public bool AreStuck => AreFull && RetryAt is not null;

    public bool IsFlushDue(double share, TimeSpan now) => _active >= options.SnapshotBytes * share || now >= RetryAt;

    /// <param name="applied">The machine's report.</param>
    /// <param name="flushed">The entry of the last flush. A report up to it is about the buffer being flushed.</param>
    public void OnApplied(Applied applied, LogIndex flushed)
    {
        if (options.TablesOnDisk && applied.Index > flushed) _active = applied.StateBytes;
    }

    public void OnFlushBegun() => (_frozen, _active, RetryAt) = (_frozen + _active, 0, null);

    public void OnFlushed() => _frozen = 0;

    public void OnFlushFailed(TimeSpan now) => RetryAt = _frozen > 0 ? now + options.ElectionTimeoutMax : null;

    public void OnRestoring() => (_frozen, _active, RetryAt) = (0, 0, null);
}
