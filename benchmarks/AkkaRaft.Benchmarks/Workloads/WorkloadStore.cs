using System.Diagnostics;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>One measured interval. The CPU time is that of all servers, without the client's.</summary>
internal sealed record Turn(int Done, double Seconds, double CpuSeconds, double P99Milliseconds)
{
    public double Rate => Done / Seconds;

    public double PerCpuSecond => Done / CpuSeconds;

    /// <summary>Its p99 is the worst of the turns.</summary>
    public static Turn Total(Turn[] turns) => new(turns.Sum(turn => turn.Done), turns.Sum(turn => turn.Seconds),
        turns.Sum(turn => turn.CpuSeconds), turns.Max(turn => turn.P99Milliseconds));

    public override string ToString() =>
        FormattableString.Invariant($"{Rate:0}/s, {PerCpuSecond:0} per CPU second, p99 {P99Milliseconds:0} ms");
}

/// <summary>Three servers that run a workload, with its callers in this process. No transaction may fail.</summary>
internal abstract class WorkloadStore : IAsyncDisposable
{
    public abstract string Title { get; }

    /// <summary>Starts the servers, and fills the tables.</summary>
    public abstract Task Load();

    /// <summary>Runs transactions while some other work lasts.</summary>
    public async Task<Turn> Run(int callers, Func<Task> during)
    {
        var (cpu, began, work) = (await CpuSeconds(), Stopwatch.GetTimestamp(), during());
        var all = await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Call(work)));
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await work;
        cpu = await CpuSeconds() - cpu;
        double[] latencies = [.. all.SelectMany(one => one).Order()];
        return new(latencies.Length, seconds, cpu, latencies[(int)(latencies.Length * 0.99)]);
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

    protected abstract Task<double> CpuSeconds();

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
