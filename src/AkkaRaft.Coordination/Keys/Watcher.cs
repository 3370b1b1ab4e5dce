using System.Threading.Channels;

namespace AkkaRaft.Coordination.Keys;

/// <summary>The revisions that wait for the consumer of one watch.</summary>
internal sealed class Watcher(string prefix, long after, long maxBacklog)
{
    readonly Channel<(KeyChanges Changes, long Bytes)> _queue =
        Channel.CreateUnbounded<(KeyChanges, long)>(new UnboundedChannelOptions { SingleReader = true });

    long _backlog;

    /// <summary>Up to this revision, all that it wants has been queued.</summary>
    public long Reached { get; private set; } = after;

    /// <summary>Why it has ended; null if it may resume after <see cref="Reached"/>.</summary>
    public Exception? Failure { get; private set; }

    /// <returns>False if it has ended, since its consumer is too far behind.</returns>
    public bool Offer(KeyChanges revision)
    {
        if (revision.Revision <= Reached) return true;
        var (wanted, bytes) = (0, 0L);
        for (var place = 0; place < revision.Changes.Count; place++)
        {
            if (revision.Changes[place] is var change && !Wants(change)) continue;
            wanted++;
            bytes += KeyLimits.SizeOf(change.Key, change.Entry?.Value.Length ?? 0);
        }

        Reached = revision.Revision;
        if (wanted == 0) return true;
        var isFull = Interlocked.Add(ref _backlog, bytes) >= maxBacklog;
        if (wanted < revision.Changes.Count) revision = revision with { Changes = [.. revision.Changes.Where(Wants)] };
        _queue.Writer.TryWrite((revision, bytes));
        if (isFull) End(null);
        return !isFull;
    }

    public void End(Exception? failure)
    {
        Failure = failure;
        _queue.Writer.TryComplete();
    }

    /// <returns>Null after its end.</returns>
    public async ValueTask<KeyChanges?> Next(CancellationToken cancellationToken)
    {
        if (!await _queue.Reader.WaitToReadAsync(cancellationToken) || !_queue.Reader.TryRead(out var next))
            return null;
        Interlocked.Add(ref _backlog, -next.Bytes);
        return next.Changes;
    }

    bool Wants(KeyChange change) => change.Key.StartsWith(prefix, StringComparison.Ordinal);
}
