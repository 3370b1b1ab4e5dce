namespace AkkaRaft.Coordination.Keys;

/// <summary>Queues the key changes of one watch for its consumer; <see cref="WatchReaders"/> fills it.</summary>
/// <remarks>A channel would use the thread pool, which a simulation cannot allow.</remarks>
internal sealed class Watcher(string prefix, long after, long maxBacklog)
{
    readonly Lock _gate = new();
    readonly Queue<(KeyChanges Changes, long Bytes)> _queue = [];
    TaskCompletionSource? _changed;
    bool _hasEnded;
    long _backlog;

    /// <summary>All matching changes up to this revision have been queued.</summary>
    public long Reached { get; private set; } = after;

    /// <summary>Why the watcher has ended; null if it may resume after <see cref="Reached"/>.</summary>
    public Exception? Failure { get; private set; }

    /// <returns>False if the watcher has ended, because its consumer is too far behind.</returns>
    public bool Offer(KeyChanges revision)
    {
        if (revision.Revision <= Reached) return true;
        var (wanted, bytes) = (0, 0L);
        for (var i = 0; i < revision.Changes.Count; i++)
        {
            if (revision.Changes[i] is var change && !Wants(change)) continue;
            wanted++;
            bytes += KeyLimits.SizeOf(change.Key, change.Entry?.Value.Length ?? 0);
        }

        Reached = revision.Revision;
        if (wanted == 0) return true;
        if (wanted < revision.Changes.Count) revision = revision with { Changes = [.. revision.Changes.Where(Wants)] };
        lock (_gate)
        {
            _queue.Enqueue((revision, bytes));
            _hasEnded = (_backlog += bytes) >= maxBacklog;
            _changed?.TrySetResult();
            return !_hasEnded;
        }
    }

    public void End(Exception? failure)
    {
        lock (_gate)
        {
            (_hasEnded, Failure) = (true, failure);
            _changed?.TrySetResult();
        }
    }

    /// <summary>Makes a waiting <see cref="Next"/> check its cancellation token.</summary>
    public void Wake()
    {
        lock (_gate) _changed?.TrySetResult();
    }

    /// <returns>The next revision's changes; null once the watcher has ended and its queue is empty.</returns>
    public async ValueTask<KeyChanges?> Next(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (_queue.TryDequeue(out var next))
                {
                    _backlog -= next.Bytes;
                    return next.Changes;
                }

                if (_hasEnded) return null;
                changed = (_changed = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            await changed.NoContext();
        }
    }

    bool Wants(KeyChange change) => change.Key.StartsWith(prefix, StringComparison.Ordinal);
}
