using AkkaRaft.Coordination.Leases;
using Medallion.Threading;

namespace AkkaRaft.Coordination.Locks;

/// <summary>Adapts a Raft lock to <see cref="IDistributedLock"/> of the DistributedLock library.</summary>
internal sealed class DistributedLockAdapter(RaftLocks locks, Connection group, string name) : IDistributedLock
{
    public string Name => name;

    public async ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        await locks.TryAcquire(name, timeout, null, cancellationToken).NoContext()
            is { } held ? new Handle(group, held) : null;

    public async ValueTask<IDistributedSynchronizationHandle> AcquireAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        new Handle(group, await locks.Acquire(name, timeout, null, cancellationToken).NoContext());

    // Runs outside the caller's scheduler: blocking that scheduler's only thread would deadlock.
    public IDistributedSynchronizationHandle? TryAcquire(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        group.Detach(() => TryAcquireAsync(timeout, cancellationToken).AsTask()).GetAwaiter().GetResult();

    public IDistributedSynchronizationHandle Acquire(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        group.Detach(() => AcquireAsync(timeout, cancellationToken).AsTask()).GetAwaiter().GetResult();

    /// <summary>A held lock. As with other providers, releasing it does not cancel HandleLostToken.</summary>
    sealed class Handle : IDistributedSynchronizationHandle
    {
        readonly Connection _group;
        readonly RaftLock _held;
        readonly LossSignal _loss = new();
        readonly CancellationTokenRegistration _link;
        volatile bool _isDisposed;

        public Handle(Connection group, RaftLock held) =>
            (_group, _held, _link) = (group, held, held.Lost.Register(_loss.Set));

        // The application may have dropped the handle but still watch HandleLostToken, so cancel it before releasing.
        ~Handle()
        {
            _loss.Set();
            _ = _held.DisposeAsync().AsTask();
            _group.Warn($"A handle of the lock \"{_held.Name}\" was garbage collected without being disposed, so the "
                + "lock is released. Keep the handle while you need the lock, and then dispose it.");
        }

        public CancellationToken HandleLostToken =>
            _isDisposed ? throw new ObjectDisposedException(_held.Name) : _loss.Token;

        public void Dispose()
        {
            GC.SuppressFinalize(this);
            Unlinked().Dispose();
        }

        public ValueTask DisposeAsync()
        {
            GC.SuppressFinalize(this);
            return Unlinked().DisposeAsync();
        }

        RaftLock Unlinked()
        {
            _isDisposed = true;
            _link.Unregister();
            return _held;
        }
    }
}
