using AkkaRaft.Coordination.Leases;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination.Locks;

/// <summary>One attempt to get a lock, and then its ownership.</summary>
internal sealed class Claim(LockSession session, long request)
{
    public LockSession Session => session;

    public long Request => request;

    /// <summary>The fencing token; 0 if the claim ended first.</summary>
    public TaskCompletionSource<long> Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LossSignal Loss { get; } = new();

    /// <summary>For this package alone, so that no callback of the application can delay it.</summary>
    public LossSignal PrivateLoss { get; } = new();

    public Task<ClaimResult>? Sent { get; set; }

    /// <summary>Whether only the claimant can take the next step.</summary>
    public bool IsAnswered => Granted.Task.IsCompleted
        || Sent is not ({ IsCompleted: false } or { IsCompletedSuccessfully: true, Result.State: ClaimState.Queued });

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
