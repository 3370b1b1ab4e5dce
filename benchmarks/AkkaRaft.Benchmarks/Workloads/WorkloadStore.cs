using System.Diagnostics;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>Three servers that run a workload, with its callers in this process. No transaction may fail.</summary>
internal abstract class WorkloadStore : IAsyncDisposable
{
    public abstract string Title { get; }

    /// <summary>The files in which the servers keep their rows.</summary>
    public abstract IEnumerable<string> TableFiles { get; }

    /// <summary>Starts the servers, and fills the tables.</summary>
    public abstract Task Load();

    /// <summary>Runs transactions while some other work lasts.</summary>
    public async Task<Turn> Run(int callers, Func<Task> during)
    {
        var (cpu, began, work) = (await StartCpuMeter(), Stopwatch.GetTimestamp(), during());
        var all = await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Call(work)));
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await work;
        var used = await cpu();
        double[] latencies = [.. all.SelectMany(one => one).Order()];
        return new(latencies.Length, seconds, used, latencies[(int)(latencies.Length * 0.99)], latencies[^1]);
    }

    /// <summary>Runs an exact number of transactions.</summary>
    public Task Run(int callers, int transactions) => Parallel.ForAsync(0, transactions,
        new ParallelOptions { MaxDegreeOfParallelism = callers }, async (_, _) => await Transact());

    /// <summary>The bytes that some work adds to the log of one server.</summary>
    public abstract Task<double> LogBytes(Func<Task> work);

    /// <summary>Keeps the store's background work out of the other store's turn.</summary>
    public virtual void Pause()
    {
    }

    public virtual Task Resume() => Task.CompletedTask;

    public abstract ValueTask DisposeAsync();

    protected abstract Task Transact();

    /// <returns>A function that reads the CPU time since this call.</returns>
    protected abstract Task<Func<Task<ServerCpu>>> StartCpuMeter();

    async Task<List<double>> Call(Task until)
    {
        List<double> latencies = [];
        do
        {
            var began = Stopwatch.GetTimestamp();
            await Transact();
            latencies.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }
        while (!until.IsCompleted);
        return latencies;
    }
}
