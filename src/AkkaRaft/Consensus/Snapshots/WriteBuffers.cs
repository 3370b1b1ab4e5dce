namespace AkkaRaft.Consensus;

/// <summary>
/// What a state machine with tables on disk has in memory only. A full buffer makes a flush due, and two stop the
/// feed, so a slow or full disk causes backpressure. With tables in memory it stays empty.
/// </summary>
internal sealed class WriteBuffers(CoreOptions options)
{
    long _active;
    long _frozen;

    /// <summary>
    /// Set after a flush has failed: the feed may be stopped, so no entry would make the next one due.
    /// </summary>
    public TimeSpan? RetryAt { get; private set; }

    public bool AreFull => _active + _frozen >= 2.0 * options.SnapshotBytes;

    /// <summary>The machine waits for a flush, and the last one has failed.</summary>
    public bool AreStuck => AreFull && RetryAt is not null;

    public bool IsFlushDue(double share, TimeSpan now) => _active >= options.SnapshotBytes * share || now >= RetryAt;

    /// <param name="applied">The machine's report.</param>
    /// <param name="flushed">The entry of the last flush. A report up to it is about the frozen buffer.</param>
    public void OnApplied(Applied applied, LogIndex flushed)
    {
        if (options.TablesOnDisk && applied.Index > flushed) _active = applied.StateBytes;
    }

    public void OnFlushBegun() => (_frozen, _active, RetryAt) = (_frozen + _active, 0, null);

    public void OnFlushed() => _frozen = 0;

    public void OnFlushFailed(TimeSpan now) => RetryAt = _frozen > 0 ? now + options.ElectionTimeoutMax : null;

    public void OnRestoring() => (_frozen, _active, RetryAt) = (0, 0, null);
}
