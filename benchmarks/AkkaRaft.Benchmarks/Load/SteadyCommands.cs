using System.Diagnostics;

namespace AkkaRaft.Benchmarks.Load;

/// <summary>Callers that each send one command after another, until the load is disposed of. None may fail.</summary>
internal sealed class SteadyCommands : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    readonly Lock _lock = new();
    readonly Task _callers;
    volatile bool _hasEnded;
    (long Done, TimeSpan Slowest) _seen;

    public SteadyCommands(RaftClient client, int callers, Func<object> next) =>
        _callers = Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Call(client, next)));

    /// <summary>How long some work takes, and how the commands fare meanwhile.</summary>
    public async Task<LoadInterval> During(Func<Task> work)
    {
        lock (_lock) _seen = default;
        var began = Stopwatch.GetTimestamp();
        await work();
        lock (_lock)
            return new(Stopwatch.GetElapsedTime(began).TotalSeconds, _seen.Done, _seen.Slowest.TotalMilliseconds);
    }

    public async ValueTask DisposeAsync()
    {
        _hasEnded = true;
        await _callers;
    }

    async Task Call(RaftClient client, Func<object> next)
    {
        while (!_hasEnded)
        {
            var began = Stopwatch.GetTimestamp();
            await client.Propose(next(), Patience);
            var took = Stopwatch.GetElapsedTime(began);
            lock (_lock) _seen = (_seen.Done + 1, took > _seen.Slowest ? took : _seen.Slowest);
        }
    }
}

internal sealed record LoadInterval(double Seconds, long Done, double SlowestMilliseconds)
{
    public double Rate => Done / Seconds;

    public override string ToString() =>
        FormattableString.Invariant($"{Rate:0} writes/s for {Seconds:0.0} s, the slowest {SlowestMilliseconds:0} ms");
}
