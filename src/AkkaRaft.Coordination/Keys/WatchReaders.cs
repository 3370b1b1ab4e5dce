using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Coordination.Leases;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination.Keys;

/// <summary>Reads the change feed of keys once for all the watches of a store, however many there are.</summary>
/// <remarks>
/// A watcher joins only a reader that has not passed its revision, so it misses nothing. If there is none, it starts
/// one, and two readers that have reached the same revision merge. A reader never waits for a consumer: a watcher that
/// falls behind ends, and its consumer joins again when it has caught up with its queue.
/// </remarks>
internal sealed class WatchReaders(Connection group)
{
    readonly Lock _gate = new();
    readonly List<Reader> _readers = [];

    /// <exception cref="RevisionCompactedException">The revision predates a restore, or is in the future.</exception>
    public async Task<Watcher> Join(string prefix, long after, CancellationToken cancellationToken)
    {
        var start = await group.QueryWithRetries(new GetWatchStart(after), cancellationToken).NoContext();
        var position = start.Position ?? throw new RevisionCompactedException(after);
        var watcher = new Watcher(prefix, after, group.Options.MaxWatchBacklog);
        lock (_gate)
        {
            if (_readers.Where(reader => reader.Reached <= after).MaxBy(reader => reader.Reached) is not { } joined)
            {
                var started = joined = new Reader { Reached = after };
                _readers.Add(started);
                _ = group.Detach(() => Read(started, position));
            }

            joined.Watchers.Add(watcher);
        }

        return watcher;
    }

    public void Leave(Watcher watcher)
    {
        lock (_gate)
        {
            if (_readers.Find(reader => reader.Watchers.Remove(watcher)) is not { Watchers: [] } unused) return;
            _readers.Remove(unused);
            _ = group.Detach(() =>
            {
                unused.Ended.Cancel();
                return Task.CompletedTask;
            });
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "The watchers' consumers get the error.")]
    async Task Read(Reader reader, ChangePosition position)
    {
        List<KeyChange> changes = [];
        ArrayBufferWriter<byte> row = new();
        try
        {
            await foreach (var read in
                group.Changes<byte[]>(CoordinationMachine.KeyFeed, position, reader.Ended.Token).NoContext())
            {
                var change = new KeyChanged(read.Value);
                row.Write(change.Part);
                if (change.Continues) continue;
                var key = change.Key;
                changes.Add(new KeyChange(
                    key, row.WrittenCount == 0 ? null : new StoredKey(row.WrittenSpan.ToArray()).At(key)));
                row.ResetWrittenCount();
                if (!change.EndsRevision) continue;
                if (!Deliver(reader, new KeyChanges(change.Revision, [.. changes]))) return;
                changes.Clear();
            }
        }
        catch (Exception error)
        {
            Fail(reader, error);
        }
    }

    /// <returns>Whether the reader is still needed.</returns>
    bool Deliver(Reader reader, KeyChanges revision)
    {
        lock (_gate)
        {
            reader.Reached = revision.Revision;
            reader.Watchers.RemoveAll(watcher => !watcher.Offer(revision));
            if (_readers.Find(other => other != reader && other.Reached == reader.Reached) is { } twin)
            {
                twin.Watchers.AddRange(reader.Watchers);
                reader.Watchers.Clear();
            }

            if (reader.Watchers.Count == 0) _readers.Remove(reader);
            return reader.Watchers.Count > 0;
        }
    }

    void Fail(Reader reader, Exception error)
    {
        lock (_gate)
        {
            _readers.Remove(reader);
            foreach (var watcher in reader.Watchers)
            {
                // The changes after a later revision than the reader's may still be retained.
                if (error is not ChangesUnavailableException) watcher.End(error);
                else if (watcher.Reached > reader.Reached) watcher.End(null);
                else watcher.End(new RevisionCompactedException(watcher.Reached, error));
            }
        }
    }

    /// <summary>One position in the feed. The gate guards it.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "The source has no timer.")]
    sealed class Reader
    {
        public List<Watcher> Watchers { get; } = [];

        public CancellationTokenSource Ended { get; } = new();

        public long Reached { get; set; }
    }
}
