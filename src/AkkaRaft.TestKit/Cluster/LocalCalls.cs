using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// Calls of simulated clients on the <see cref="RaftGroup.Client"/> of one node process. Its messages to that node are
/// not serialized, so client, node and state machine hold the same objects.
/// </summary>
internal sealed class LocalCalls(SimulatedHost host, RaftClient client)
{
    readonly List<TaskCompletionSource<RaftResult<object?>>> _inFlight = [];

    /// <summary>Runs a call as a step of the node's process: a pause delays it, and a crash drops it.</summary>
    public Task<RaftResult<object?>> Start(Func<RaftClient, Task<RaftResult<object?>>> call)
    {
        var result = new TaskCompletionSource<RaftResult<object?>>(TaskCreationOptions.RunContinuationsAsynchronously);
        _inFlight.Add(result);
        host.Kernel.Ready(host, host.NextTaskKey(), () => _ = Run(call, result));
        return result.Task;
    }

    /// <summary>Ends all calls in flight as unknown: their callers die with the process.</summary>
    public void OnCrashed()
    {
        foreach (var result in _inFlight)
            result.SetException(new OutcomeUnknownException($"The process of {host.Name} ended during the call."));
        _inFlight.Clear();
    }

    async Task Run(Func<RaftClient, Task<RaftResult<object?>>> call, TaskCompletionSource<RaftResult<object?>> result)
    {
        try
        {
            result.SetResult(await call(client));
        }
        catch (Exception failure)
        {
            result.SetException(failure);
        }

        _inFlight.Remove(result);
    }
}
