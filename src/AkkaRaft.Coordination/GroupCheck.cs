using AkkaRaft.Hosting;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Coordination;

/// <summary>Fails the start of a host that has no coordination group. Its locks would wait for one forever.</summary>
internal sealed class GroupCheck(IRaft<CoordinationMachine> raft) : IHostedLifecycleService
{
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await raft.GetClient(TimeSpan.FromMilliseconds(1), cancellationToken).NoContext();
        }
        catch (GroupNotRunningException missing)
        {
            throw new InvalidOperationException("AddRaftCoordination was called, but this host does not have exactly "
                + "one coordination group. In AddAkka, call either WithRaftCoordination or WithRaftCoordinationClient.",
                missing);
        }
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
