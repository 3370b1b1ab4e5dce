using AkkaRaft.Coordination.Leases;

namespace AkkaRaft.Coordination;

/// <summary>
/// Keeps keys alive while this process runs: it is renewed in the background. The keys are deleted when it is disposed,
/// or one duration after its last renewal.
/// </summary>
public sealed class KeyLease : IAsyncDisposable
{
    readonly RenewedLease _lease;
    readonly LossSignal _loss = new();
    volatile bool _isDisposed;

    internal KeyLease(Connection group, RenewedLease lease)
    {
        _lease = lease;
        lease.StartRenewing(() =>
        {
            _loss.Set();
            if (!_isDisposed)
                group.Warn($"The lease {Id} could not be renewed, so its keys are deleted. A key of Register is "
                    + "written again automatically. For any other, grant a new lease and write it again.");
        }, isUnused: () => false);
    }

    /// <summary>Its number in <see cref="KeyEntry.Lease"/>.</summary>
    public long Id => _lease.Id;

    /// <summary>Canceled before the group deletes the keys. A lease that is lost is never renewed again.</summary>
    public CancellationToken Lost => _loss.Token;

    /// <summary>Ends the lease. If the group is unreachable, the lease expires instead; this never throws.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _lease.End().NoContext();
    }
}
