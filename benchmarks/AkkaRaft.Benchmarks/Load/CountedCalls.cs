using System.Diagnostics;

namespace AkkaRaft.Benchmarks.Load;

/// <summary>Begins calls without waiting for earlier ones, and counts how they end.</summary>
internal sealed class CountedCalls(Func<Task> call)
{
    long _acknowledged;
    long _refused;
    long _others;

    public long Begun { get; private set; }

    public long Acknowledged => Volatile.Read(ref _acknowledged);

    /// <summary>The calls that were neither acknowledged nor refused as overload.</summary>
    public long Others => Volatile.Read(ref _others);

    public void Begin(long calls)
    {
        for (var i = 0; i < calls; i++, Begun++)
        {
            // An await would throw each refusal, on the cores that the nodes need.
            _ = call().ContinueWith(Count, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }
    }

    /// <summary>Begins calls at a steady rate, on a thread of its own.</summary>
    /// <returns>The acknowledgements per second meanwhile.</returns>
    public Task<double> Offer(double perSecond, TimeSpan time) => Task.Factory.StartNew(() =>
    {
        var (clock, begun, acknowledged) = (Stopwatch.StartNew(), Begun, Acknowledged);
        while (clock.Elapsed < time)
        {
            Thread.Sleep(2);
            Begin(begun + (long)(perSecond * Math.Min(clock.Elapsed.TotalSeconds, time.TotalSeconds)) - Begun);
        }

        return (Acknowledged - acknowledged) / clock.Elapsed.TotalSeconds;
    }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public async Task Drain()
    {
        while (Acknowledged + Volatile.Read(ref _refused) + Others < Begun) await Task.Delay(10);
    }

    void Count(Task ended) => Interlocked.Increment(ref ended.IsCompletedSuccessfully ? ref _acknowledged
        : ref ended.Exception?.InnerException is OverloadedException ? ref _refused : ref _others);
}
