using AkkaRaft.Coordination.Leases;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination.Locks;

/// <summary>The client's state of one lock request, from queueing through ownership to release.</summary>
internal sealed class Claim(LockSession session, long request)
{
    public LockSession Session => session;

    public long Request => request;

    /// <summary>The fencing token; 0 if the claim ended first.</summary>
    public TaskCompletionSource<long> Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LossSignal Loss { get; } = new();

    /// <summary>A second loss signal for this package, which the application's callbacks cannot delay.</summary>
    public LossSignal PrivateLoss { get; } = new();

    public Task<ClaimResult>? Sent { get; set; }

    /// <summary>Whether the group has answered, so that the claim now waits only for its caller.</summary>
    public bool IsAnswered => Granted.Task.IsCompleted
        || Sent is not ({ IsCompleted: false } or { IsCompletedSuccessfully: true, Result.State: ClaimState.Queued });

    /// <summary>Whether the caller has received the lock, and must release it.</summary>
    public bool IsTaken { get; set; }

    public int UntakenRenewals { get; set; }

    public bool IsValid => !Loss.Token.IsCancellationRequested && session.Lease.IsValid;

    public void End()
    {
        Loss.Set();
        PrivateLoss.Set();
        Granted.TrySetResult(0);
    }
}
