using System.Runtime.CompilerServices;
using AkkaRaft.Coordination.Leases;
using AkkaRaft.Coordination.Locks;
using AkkaRaft.Coordination.Machine;
using Medallion.Threading;

namespace AkkaRaft.Coordination;

/// <summary>
/// Distributed locks and leader election (docs/locks.md). Locks are fair and not reentrant. Use one instance for a
/// process: it is thread-safe, and renews all its locks together.
/// </summary>
public sealed class RaftLocks : IDistributedLockProvider, IDisposable, IAsyncDisposable
{
    const int HoldersPerPage = 250;

    readonly Lock _gate = new();
    readonly Connection _group;
    Task<LockSession>? _session;
    bool _isDisposed;

    /// <summary>Uses a group of <see cref="CoordinationMachine"/>. In a host, inject the locks instead.</summary>
    public RaftLocks(RaftClient client, CoordinationOptions? options = null) : this(new Connection(client, options))
    {
    }

    internal RaftLocks(Connection group) => _group = group;

    /// <summary>Waits for a lock, also through failovers and outages.</summary>
    /// <param name="name">1 to 1,024 bytes in UTF-8.</param>
    /// <param name="timeout">Default: no limit.</param>
    /// <param name="owner">What observers see of this holder. Default <see cref="CoordinationOptions.Owner"/>.</param>
    /// <param name="cancellationToken">Ends the wait, and leaves the queue.</param>
    /// <exception cref="TimeoutException">Another holder kept it for the whole timeout.</exception>
    /// <exception cref="RaftException">The group was unavailable at the timeout.</exception>
    public async Task<RaftLock> Acquire(string name, TimeSpan? timeout = null, string? owner = null,
        CancellationToken cancellationToken = default) =>
        await TryAcquire(name, timeout ?? Timeout.InfiniteTimeSpan, owner, cancellationToken).NoContext()
        ?? throw new TimeoutException($"The lock \"{name}\" did not become free within {timeout}. This call "
        + "did not get it. GetHolder names the holder, which may be this process: locks are not reentrant.");

    /// <summary>Takes a lock if it is free, or becomes free within a timeout.</summary>
    /// <param name="name">1 to 1,024 bytes in UTF-8.</param>
    /// <param name="timeout">Default: it does not wait for another holder. It always waits for the group's
    /// answer.</param>
    /// <param name="owner">What observers see of this holder. Default <see cref="CoordinationOptions.Owner"/>.</param>
    /// <param name="cancellationToken">Ends the wait, and leaves the queue.</param>
    /// <returns>Null if the lock is taken.</returns>
    /// <exception cref="RaftException">The group was unavailable at the timeout.</exception>
    public async Task<RaftLock?> TryAcquire(string name, TimeSpan timeout = default, string? owner = null,
        CancellationToken cancellationToken = default) =>
        (await Take(name, timeout, owner, cancellationToken).NoContext()).Lock;

    /// <summary>The holder of a lock, as the group knows it; null if it is free.</summary>
    public async Task<LockHolder?> GetHolder(string name, CancellationToken cancellationToken = default) =>
        HolderIn(await _group.Query(new GetHolders(KeyLimits.Checked(name), 1), cancellationToken).NoContext(), name);

    /// <summary>
    /// Streams the holder of a lock, such as an elected leader, and then each change; null while it is free. It
    /// continues through failovers until it is canceled. A reader that is far behind skips to the current holder.
    /// </summary>
    public async IAsyncEnumerable<LockHolder?> Observe(string name,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        KeyLimits.Checked(name);
        while (true)
        {
            var current = await _group.QueryWithRetries(new GetHolders(name, 1), cancellationToken).NoContext();
            yield return HolderIn(current, name);
            var feed = _group.Changes<LockChanged>(CoordinationMachine.LockFeed, current.Position, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
            await using var closing = feed.NoContext();
            while (await TryMoveNext(feed).NoContext())
            {
                if (feed.Current.Value.Name == name) yield return feed.Current.Value.Holder;
            }
        }
    }

    /// <summary>Lists the holders of all locks by name, a page at a time.</summary>
    public async IAsyncEnumerable<LockHolder> ListHolders(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        // The last holder of a full page begins the next one.
        for (var (from, limit) = ("", HoldersPerPage + 1); ;)
        {
            (var page, limit) = await _group.QueryPage(most => new GetHolders(from, most), limit, 2, cancellationToken)
                .NoContext();
            foreach (var holder in page.Found.Take(limit - 1)) yield return holder;
            if (page.Found.Length < limit) yield break;
            from = page.Found[^1].Name;
        }
    }

    /// <summary>
    /// The lock as DistributedLock's interface, which has no fencing token. As with its other providers, a handle that
    /// is garbage collected releases the lock.
    /// </summary>
    /// <param name="name">Any text. One that <see cref="Acquire"/> would refuse is replaced by its hash.</param>
    public IDistributedLock CreateLock(string name) =>
        new DistributedLockAdapter(this, _group, KeyLimits.ValidOrHashed(name));

    /// <summary>
    /// Stops the renewals. All locks are lost at once, and are freed when they are disposed or expire.
    /// </summary>
    public void Dispose()
    {
        Task<LockSession>? session;
        lock (_gate) (_isDisposed, session) = (true, _session);
        session?.ContinueWith(opened => opened.Result.Lease.Lose(), CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
            _group.Options.Scheduler);
    }

    /// <summary>
    /// Like <see cref="Dispose"/>. If every lock has been disposed, it also ends the lease, so that no request of this
    /// process stays in a queue. Call it before the process exits. If the group is unreachable, the lease expires.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        Dispose();
        // A lease that is still being granted has no requests.
        if (_session is { IsCompletedSuccessfully: true } opened)
            await (await opened.NoContext()).EndUnlessHeld().NoContext();
    }

    /// <returns>The lock; or else <see cref="ClaimResult.HolderSeen"/>, if the timeout is zero.</returns>
    internal async Task<(RaftLock? Lock, long HolderSeen)> Take(string name, TimeSpan timeout, string? owner,
        CancellationToken cancellationToken)
    {
        KeyLimits.Checked(name);
        owner = owner is null ? _group.Options.Owner : KeyLimits.Checked(owner);
        if (timeout != Timeout.InfiniteTimeSpan) ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        // Beyond the range of a timer, such as TimeSpan.MaxValue.
        if (timeout.TotalMilliseconds > int.MaxValue) timeout = Timeout.InfiniteTimeSpan;
        using var deadline = new CancellationTokenSource(timeout, _group.Time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Claim? claim = null;
            try
            {
                claim = await Open(cancellationToken).NoContext();
                var result = await claim.Session.Send(claim, name, owner, !deadline.IsCancellationRequested)
                    .WaitAsync(cancellationToken).NoContext();
                if (result.State == ClaimState.Busy) return (null, result.HolderSeen);
                var granted = claim.Granted;
                using var onTimeout = waiting.Token.Register(() => granted.TrySetCanceled(waiting.Token));
                // After a lost lease it starts again, at the end of the queue.
                if (await granted.Task.NoContext() is not (not 0 and var token) || !claim.Session.TryTake(claim))
                    continue;
                var held = new RaftLock(claim, name, token);
                claim = null;
                return (held, 0);
            }
            catch (OperationCanceledException) when (waiting.IsCancellationRequested)
            {
                cancellationToken.ThrowIfCancellationRequested();
                return (null, 0);
            }
            catch (Exception error) when (Connection.IsTransient(error) && !deadline.IsCancellationRequested)
            {
                await _group.Pause(error, cancellationToken).NoContext();
            }
            finally
            {
                _ = claim?.Session.Withdraw(claim);
            }
        }
    }

    static LockHolder? HolderIn(Holders holders, string name) => Array.Find(holders.Found, found => found.Name == name);

    static async ValueTask<bool> TryMoveNext(IAsyncEnumerator<Change<LockChanged>> feed)
    {
        try
        {
            return await feed.MoveNextAsync().NoContext();
        }
        catch (ChangesUnavailableException)
        {
            return false;
        }
    }

    /// <summary>Opens a lock request in the current session. Concurrent callers share one lease grant.</summary>
    async Task<Claim> Open(CancellationToken cancellationToken)
    {
        for (Task<LockSession>? ended = null; ;)
        {
            Task<LockSession> session;
            lock (_gate)
            {
                ObjectDisposedException.ThrowIf(_isDisposed, this);
                if (_session is null or { Exception: not null } || _session == ended)
                    _session = _group.Detach(NewSession);
                session = _session;
            }

            if ((await session.WaitAsync(cancellationToken).NoContext()).TryOpen() is { } claim) return claim;
            ended = session;
        }
    }

    async Task<LockSession> NewSession() =>
        new(_group, await RenewedLease.Grant(_group, _group.Options.LeaseDuration, CancellationToken.None).NoContext());
}
