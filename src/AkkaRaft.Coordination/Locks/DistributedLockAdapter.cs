using AkkaRaft.Coordination.Leases;
using Medallion.Threading;

namespace AkkaRaft.Coordination.Locks;

/// <summary>A lock for code that was written for DistributedLock's other providers.</summary>
internal sealed class DistributedLockAdapter(RaftLocks locks, Connection group, string name) : IDistributedLock
{
    public string Name => name;

    public async ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        await locks.TryAcquire(name, timeout, null, cancellationToken).NoContext()
            is { } held ? new Handle(held) : null;

    public async ValueTask<IDistributedSynchronizationHandle> AcquireAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        new Handle(await locks.Acquire(name, timeout, null, cancellationToken).NoContext());

    // Detached, since the blocked thread may be the only one of its scheduler.
    public IDistributedSynchronizationHandle? TryAcquire(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        group.Detach(() => TryAcquireAsync(timeout, cancellationToken).AsTask()).GetAwaiter().GetResult();

    public IDistributedSynchronizationHandle Acquire(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        group.Detach(() => AcquireAsync(timeout, cancellationToken).AsTask()).GetAwaiter().GetResult();

    /// <summary>As with the other providers, a release does not cancel its token.</summary>
    sealed class Handle : IDistributedSynchronizationHandle
    {
        readonly RaftLock _held;
        readonly LossSignal _loss = new();
        readonly CancellationTokenRegistration _link;
        volatile bool _isDisposed;

        public Handle(RaftLock held) => (_held, _link) = (held, held.Lost.Register(_loss.Set));

        public CancellationToken HandleLostToken =>
            _isDisposed ? throw new ObjectDisposedException(_held.Name) : _loss.Token;

        public void Dispose() => Unlinked().Dispose();

        public ValueTask DisposeAsync() => Unlinked().DisposeAsync();

        RaftLock Unlinked()
        {
            _isDisposed = true;
            _link.Unregister();
            return _held;
        }
    }
}
