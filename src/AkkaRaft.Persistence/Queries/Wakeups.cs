using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Machine;

namespace AkkaRaft.Persistence.Queries;

/// <summary>Wakes the live queries of an ActorSystem, with one reader of the machine's feed.</summary>
internal sealed class Wakeups(GroupLink link, CancellationToken terminated)
{
    const int AnyBit = 64;

    static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(200);

    readonly TaskCompletionSource?[] _signals = new TaskCompletionSource?[AnyBit + 1];
    readonly Lock _lock = new();

    bool _isFollowing;

    /// <summary>
    /// Completes after the next write, and sometimes without one. Call it before a read, so that no write falls
    /// between the two.
    /// </summary>
    /// <param name="name">An id or tag; null for all.</param>
    public Task Next(string? name)
    {
        TaskCompletionSource signal;
        lock (_lock)
        {
            signal = _signals[name is null ? AnyBit : Names.WakeBit(name)]
                ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_isFollowing) return signal.Task;
            _isFollowing = true;
        }

        _ = Follow();
        return signal.Task;
    }

    async Task Follow()
    {
        try
        {
            var client = await link.Client(terminated);
            var start = await client.Query(new GetFeedStart(), cancellationToken: terminated);
            Wake(ulong.MaxValue);
            await foreach (var change in client.Changes<byte[]>(PersistenceMachine.Feed, start.Position, terminated))
                Wake(new ByteReader(change.Value).Fixed());
        }
        catch (Exception)
        {
            // Whatever it was, the queries read again: they catch up or meet the error, and start a new reader.
            await Task.Delay(Backoff, TimeProvider.System, CancellationToken.None);
        }

        lock (_lock) _isFollowing = false;
        Wake(ulong.MaxValue);
    }

    void Wake(ulong mask)
    {
        lock (_lock)
        {
            for (var bit = 0; bit <= AnyBit; bit++)
            {
                if (bit != AnyBit && (mask >> bit & 1) == 0) continue;
                _signals[bit]?.SetResult();
                _signals[bit] = null;
            }
        }
    }
}
