using Akka.Coordination;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination.Tests;

/// <summary>A <see cref="RaftLease"/> whose first answer is held back until the lease is lost and the loss is reported.
/// </summary>
public sealed class OvertakenLease(LeaseSettings settings, ActorSystem system) : Lease(settings)
{
    readonly RaftLease _real = new(settings, system);
    readonly TaskCompletionSource _told = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override Task<bool> Acquire() => Acquire(null);

    public override async Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        var answer = await _real.Acquire(error =>
        {
            leaseLostCallback?.Invoke(error);
            _told.TrySetResult();
        });
        if (_told.Task.IsCompleted) return answer;

        var client = Raft.Get(system).Group("coordination").Client;
        var grant = await client.Changes<LockChanged>(CoordinationMachine.LockFeed)
            .FirstAsync(change => change.Value.Name == Settings.LeaseName);
        await client.Propose(new EndLease(grant.Value.Lease));
        await _told.Task;
        return answer;
    }

    public override Task<bool> Release() => _real.Release();

    public override bool CheckLease() => _real.CheckLease();
}
