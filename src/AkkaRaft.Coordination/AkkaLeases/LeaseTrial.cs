using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Coordination;
using Akka.Event;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>
/// Acquires and releases a lease at startup. The split-brain resolver first uses its lease during a partition, when a
/// wrong setup would down the cluster.
/// </summary>
/// <param name="system">Its address names the lease.</param>
/// <param name="locks">The locks of the real leases.</param>
/// <param name="limit">How long a real acquire waits. A trial that takes longer is reported, and continues.</param>
[SuppressMessage("Design", "CA1031", Justification = "Any failure is the trial's result.")]
internal sealed class LeaseTrial(ExtendedActorSystem system, RaftLocks locks, TimeSpan limit)
{
    /// <summary>What a failure means and what to check, without its cause.</summary>
    public const string Consequence = "No Raft lease can be acquired, so singletons and shards do not run here, and an "
        + "unreachable member would make the resolver down this side. Check the coordination group's name and "
        + "addresses, and that a majority of its voters runs.";

    static readonly TimeSpan BetweenTries = TimeSpan.FromSeconds(1);

    readonly TaskCompletionSource _passed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    volatile string _cause = "The group has not answered yet.";

    string Name => $"lease trial of {system.Provider.DefaultAddress}";

    public async Task Run()
    {
        var log = Logging.GetLogger(system, typeof(RaftLease));
        var (started, isReported) = (TimeProvider.System.GetTimestamp(), false);
        while (!await TryOnce().NoContext())
        {
            await Task.Delay(BetweenTries, TimeProvider.System).NoContext();
            if (system.WhenTerminated.IsCompleted) return;
            if (isReported || TimeProvider.System.GetElapsedTime(started) < limit) continue;
            isReported = true;
            log.Error("{0}", Explained(_cause));
        }

        _passed.SetResult();
        log.Info("A trial lease was acquired and released: the coordination group works.");
    }

    /// <exception cref="LeaseTimeoutException">It has not passed within the limit.</exception>
    public async Task Passed(CancellationToken cancellationToken)
    {
        try
        {
            await _passed.Task.WaitAsync(limit, TimeProvider.System, cancellationToken).NoContext();
        }
        catch (TimeoutException)
        {
            throw new LeaseTimeoutException(Explained(_cause));
        }
    }

    /// <summary>Throws if no lease can be acquired. After the trial passes, a read is enough to check.</summary>
    public async Task Check(CancellationToken cancellationToken)
    {
        if (!_passed.Task.IsCompleted) throw new LeaseException(_cause);
        await locks.GetHolder(Name, cancellationToken).NoContext();
    }

    static string Explained(string cause) => $"{Consequence} {cause}";

    async Task<bool> TryOnce()
    {
        try
        {
            if (await locks.TryAcquire(Name).NoContext() is { } held)
            {
                await held.DisposeAsync().NoContext();
                return true;
            }

            _cause = "The group was just restored, or an earlier process at this address still holds the trial lease.";
        }
        catch (Exception error)
        {
            _cause = error.Message;
        }

        return false;
    }
}
