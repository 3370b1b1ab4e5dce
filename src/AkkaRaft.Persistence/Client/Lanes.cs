namespace AkkaRaft.Persistence.Client;

/// <summary>
/// Runs the requests of each persistence id one after another, since concurrent commands have no order. So an actor
/// that restarts during a write also recovers that write.
/// </summary>
internal sealed class Lanes
{
    readonly Lock _lock = new();
    readonly Dictionary<string, Task> _last = [];

    public Task Run(string id, Func<Task> request) => Run(id, async () =>
    {
        await request().NoContext();
        return true;
    });

    public async Task<T> Run<T>(string id, Func<Task<T>> request)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task? previous;
        lock (_lock) (previous, _last[id]) = (_last.GetValueOrDefault(id), done.Task);
        if (previous is not null) await previous.NoContext();
        try
        {
            return await request().NoContext();
        }
        finally
        {
            lock (_lock)
            {
                if (_last[id] == done.Task) _last.Remove(id);
            }

            done.SetResult();
        }
    }
}
