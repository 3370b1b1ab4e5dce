using AkkaRaft.Coordination.Locks;

namespace AkkaRaft.Coordination;

/// <summary>A lock that this process holds. Dispose it to release it.</summary>
/// <remarks>
/// A process can be paused between a check and its next write, and lose the lock meanwhile. Only
/// <see cref="FencingToken"/> protects a store from that.
/// </remarks>
public sealed class RaftLock : IAsyncDisposable, IDisposable
{
    readonly Claim _claim;

    internal RaftLock(Claim claim, string name, long token) => (_claim, Name, FencingToken) = (claim, name, token);

    /// <summary>The name of the lock.</summary>
    public string Name { get; }

    /// <summary>Greater than that of each earlier holder. Let your store refuse writes with a lower one.</summary>
    public long FencingToken { get; }

    /// <summary>
    /// Whether no other process can hold the lock at this instant. It reads the monotonic clock, so it is false at once
    /// after a long pause. It never becomes true again.
    /// </summary>
    public bool IsHeld => _claim.IsValid;

    /// <summary>Canceled when the lock is lost or released, before another process can hold it.</summary>
    public CancellationToken Lost => _claim.Loss.Token;

    /// <summary>Like <see cref="Lost"/>, but the application's callbacks cannot delay it.</summary>
    internal CancellationToken PrivatelyLost => _claim.PrivateLoss.Token;

    /// <summary>
    /// Releases the lock, and waits until the group has applied that or the lease is lost. It never throws.
    /// </summary>
    public async ValueTask DisposeAsync() => await _claim.Session.Withdraw(_claim).NoContext();

    /// <summary>The same as <see cref="DisposeAsync"/>, but it blocks.</summary>
    public void Dispose() => _claim.Session.Withdraw(_claim).GetAwaiter().GetResult();
}

/// <summary>Who holds a lock.</summary>
/// <param name="Name">The name of the lock.</param>
/// <param name="Owner">The holder's description of itself, such as its address.</param>
/// <param name="FencingToken">The token of its grant.</param>
public sealed record LockHolder(string Name, string Owner, long FencingToken);
