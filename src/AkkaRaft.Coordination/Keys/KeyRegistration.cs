using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Coordination.Leases;

namespace AkkaRaft.Coordination;

/// <summary>Keeps a key in the store until it is disposed or this process ends, also across outages.</summary>
/// <remarks>
/// It writes the key again when its lease is lost, and within one duration if the key is deleted. It then never
/// overwrites the value of another writer, such as this process's successor.
/// </remarks>
[SuppressMessage("Usage", "CA2213", Justification = "The source has no timer, and a second dispose uses it.")]
public sealed class KeyRegistration : IAsyncDisposable
{
    static readonly TimeSpan BetweenFailures = TimeSpan.FromSeconds(1);

    readonly CancellationTokenSource _disposed = new();
    readonly KeyValueStore _keys;
    readonly Connection _group;
    readonly KeyOperation _put;
    readonly TimeSpan _duration;
    readonly Task _keeping;
    KeyLease _lease;
    long _boundTo;

    KeyRegistration(KeyValueStore keys, Connection group, KeyOperation put, TimeSpan duration, KeyLease lease)
    {
        (_keys, _group, _put, _duration, _lease, _boundTo) = (keys, group, put, duration, lease, lease.Id);
        _keeping = group.Detach(() => Keep(_disposed.Token));
    }

    /// <summary>Deletes the key. If the group is unreachable, the key expires instead; this never throws.</summary>
    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync().NoContext();
        await _keeping.NoContext(ConfigureAwaitOptions.SuppressThrowing);
    }

    internal static async Task<KeyRegistration> Start(KeyValueStore keys, Connection group, KeyOperation put,
        TimeSpan duration, CancellationToken cancellationToken)
    {
        var lease = await keys.GrantLease(duration, cancellationToken).NoContext();
        try
        {
            await keys.Put(put.Key, put.Value, lease, cancellationToken).NoContext();
            return new KeyRegistration(keys, group, put, duration, lease);
        }
        catch
        {
            _ = lease.DisposeAsync().AsTask();
            throw;
        }
    }

    async Task Keep(CancellationToken disposed)
    {
        try
        {
            while (true)
            {
                using var due = CancellationTokenSource.CreateLinkedTokenSource(disposed, _lease.Lost);
                await Task.Delay(_duration, _group.Time, due.Token).NoContext(ConfigureAwaitOptions.SuppressThrowing);
                disposed.ThrowIfCancellationRequested();
                while (!await TryRestore(disposed).NoContext())
                    await Task.Delay(BetweenFailures, _group.Time, disposed).NoContext();
            }
        }
        finally
        {
            // A write that is still in flight is either deleted with this lease, or refused.
            await _lease.DisposeAsync().NoContext();
        }
    }

    async Task<bool> TryRestore(CancellationToken disposed)
    {
        try
        {
            if (_lease.Lost.IsCancellationRequested) _lease = await _keys.GrantLease(_duration, disposed).NoContext();
            var entry = await _keys.Get(_put.Key, ReadConsistency.Linearizable, disposed).NoContext();
            // A key that has outlived its lost lease moves to the new one, so that watchers see no deletion.
            var isDue = entry is null || (entry.Lease == _boundTo && _boundTo != _lease.Id);
            if (isDue
                && !await _keys.CompareAndSet(_put.Key, entry?.Revision ?? 0, _put.Value, _lease, disposed).NoContext())
                return false;
            _boundTo = _lease.Id;
            return true;
        }
        catch (Exception error) when (error is not (OperationCanceledException or ObjectDisposedException))
        {
            await _group.Pause(error, disposed).NoContext();
            return false;
        }
    }
}
