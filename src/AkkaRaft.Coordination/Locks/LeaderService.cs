using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Coordination;

/// <summary>
/// A hosted service that works on only one process at a time: the one that holds the election's lock. Register it with
/// <c>AddHostedService</c> in every process.
/// </summary>
/// <param name="locks">The locks of this process.</param>
/// <param name="election">The name of the lock. <see cref="RaftLocks.Observe"/> shows the leader.</param>
[SuppressMessage("Design", "CA1033", Justification = "A derived class has StartAsync and StopAsync for its own work.")]
public abstract class LeaderService(RaftLocks locks, string election) : BackgroundService, IHostedLifecycleService
{
    /// <summary>
    /// What observers see of this process, such as its address. Null to use <see cref="CoordinationOptions.Owner"/>.
    /// </summary>
    protected virtual string? Owner => null;

    // Releases the lock before any hosted service stops. Once the ActorSystem has stopped that is impossible, and a
    // successor would have to wait for the lease to expire.
    Task IHostedLifecycleService.StoppingAsync(CancellationToken cancellationToken) =>
        base.StopAsync(cancellationToken);

    Task IHostedLifecycleService.StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Runs each time this process is elected. If it returns early, the process stays the leader. If it throws, the
    /// process resigns and the service fails like any <see cref="BackgroundService"/>.
    /// </summary>
    /// <param name="leadership">Has the fencing token.</param>
    /// <param name="cancellationToken">Canceled when the leadership is lost, or the host stops.</param>
    protected abstract Task Lead(RaftLock leadership, CancellationToken cancellationToken);

    /// <inheritdoc />
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var leadership = await locks.Acquire(election, null, Owner, stoppingToken).NoContext();
            await using var resigning = leadership.NoContext();
            using var term = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, leadership.PrivatelyLost);
            try
            {
                await Lead(leadership, term.Token).NoContext();
                await new TaskCompletionSource().Task.WaitAsync(term.Token).NoContext();
            }
            catch (OperationCanceledException) when (term.IsCancellationRequested || !leadership.IsHeld)
            {
                // Campaign again.
            }
        }
    }
}
