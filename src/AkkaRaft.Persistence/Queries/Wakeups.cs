using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Machine;

namespace AkkaRaft.Persistence.Queries;

/// <summary>Wakes an ActorSystem's live queries, by following the change feed of written ids and tags.</summary>
internal sealed class Wakeups(GroupLink link, CancellationToken terminated)
{
    /// <summary>The key of the queries that every write wakes. No name has this hash.</summary>
    const long Any = -1;

    static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(200);

    readonly Dictionary<long, TaskCompletionSource> _signals = [];
    readonly Lock _lock = new();

    bool _isFollowing;

    /// <summary>
    /// Completes after the next write, and sometimes without one. Call it before a read, so that no write falls
    /// between the two.
    /// </summary>
    /// <param name="name">An id or tag; null for all.</param>
    /// <param name="stopped">Cancel it before <see cref="Forget"/>, so that no signal is added after that.</param>
    public Task Next(string? name, CancellationToken stopped = default)
    {
        var key = name is null ? Any : Names.Hash(name);
        TaskCompletionSource? signal;
        lock (_lock)
        {
            stopped.ThrowIfCancellationRequested();
            if (!_signals.TryGetValue(key, out signal))
                _signals[key] = signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_isFollowing) return signal.Task;
            _isFollowing = true;
        }

        _ = Follow();
        return signal.Task;
    }

    /// <summary>Frees the signal of a query that has ended. Other queries of the name read, and ask again.</summary>
    public void Forget(string name)
    {
        lock (_lock) Signal(Names.Hash(name));
    }

    async Task Follow()
    {
        try
        {
            var client = await link.Client(terminated).NoContext();
            var start = await client.Query(new GetFeedStart(), cancellationToken: terminated).NoContext();
            Wake(WrittenNames.All);
            await foreach (var change in
                client.Changes<byte[]>(PersistenceMachine.Feed, start.Position, terminated).NoContext())
                Wake(change.Value);
        }
        catch (Exception)
        {
            // After any error the queries read again: they catch up or get the error, and start a new reader.
            await Task.Delay(Backoff, TimeProvider.System, CancellationToken.None).NoContext();
        }

        lock (_lock) _isFollowing = false;
        Wake(WrittenNames.All);
    }

    void Wake(byte[] change)
    {
        lock (_lock)
        {
            Signal(Any);
            foreach (var key in WrittenNames.Read(change) ?? [.. _signals.Keys]) Signal(key);
        }
    }

    void Signal(long key)
    {
        if (_signals.Remove(key, out var signal)) signal.SetResult();
    }
}
