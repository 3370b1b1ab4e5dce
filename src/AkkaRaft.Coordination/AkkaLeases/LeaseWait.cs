using Akka.Coordination;
using AkkaRaft.Coordination.Leases;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>One wait for a lease: until it is granted, or another owner is seen to be alive.</summary>
internal sealed class LeaseWait(RaftLocks locks, LeaseSettings settings)
{
    static readonly TimeSpan BetweenPolls = TimeSpan.FromMilliseconds(250);

    /// <summary>The interval between requests for the lock. A live owner renews slightly more often.</summary>
    TimeSpan BetweenClaims => settings.TimeoutSettings.HeartbeatTimeout / 5;

    /// <returns>Null if another owner is alive.</returns>
    /// <exception cref="LeaseTimeoutException">Neither happened in time, or the wait was abandoned.</exception>
    public async Task<RaftLock?> Run(CancellationToken abandoned)
    {
        var limit = settings.TimeoutSettings.HeartbeatTimeout + settings.TimeoutSettings.OperationTimeout;
        using var deadline = new CancellationTokenSource(limit, TimeProvider.System);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, abandoned);
        // The first renewal that is seen may have been in flight when its owner died, so it takes two.
        HashSet<long> renewals = [];
        Exception? lastError = null;
        try
        {
            for (; ; await Task.Delay(BetweenPolls, TimeProvider.System, end.Token).NoContext())
            {
                try
                {
                    var (held, seen) =
                        await locks.Take(settings.LeaseName, TimeSpan.Zero, settings.OwnerName, end.Token).NoContext();
                    if (held is not null || (seen != 0 && renewals.Add(seen) && renewals.Count > 2)) return held;
                    lastError = null;
                    await UntilWorthAClaim(hasHolder: seen != 0, end.Token).NoContext();
                }
                catch (Exception error) when (Connection.IsTransient(error))
                {
                    // Wait for a leader: Akka would treat an exception as a denied lease.
                    lastError = error;
                }
            }
        }
        catch (OperationCanceledException)
        {
            throw new LeaseTimeoutException($"The lease \"{settings.LeaseName}\" was not granted within {limit}. "
                + (lastError?.Message ?? "The coordination group has no leader or was just restored, or the owner has "
                    + "a longer heartbeat-timeout."));
        }
    }

    /// <summary>Delays the next lock request, which costs a log entry, unless a read shows no holder.</summary>
    async Task UntilWorthAClaim(bool hasHolder, CancellationToken cancellationToken)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(started) + BetweenPolls < BetweenClaims
            && !(hasHolder && await locks.GetHolder(settings.LeaseName, cancellationToken).NoContext() is null))
            await Task.Delay(BetweenPolls, TimeProvider.System, cancellationToken).NoContext();
    }
}
