using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Coordination.Leases;

/// <summary>
/// Notifies the application that it has lost a lock or a lease. A callback that blocks or throws delays no other.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and its token outlives any owner.")]
internal sealed class LossSignal
{
    readonly CancellationTokenSource _source = new();

    public CancellationToken Token => _source.Token;

    /// <summary>The token is canceled at once; its callbacks run on the thread pool.</summary>
    public void Set() => Connection.Observed(_source.CancelAsync());
}
