using System.Collections.Concurrent;

namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>Two callers reserve new seats at the running hosts in turn, and note what was acknowledged.</summary>
internal sealed class SeatLoad : IAsyncDisposable
{
    readonly Machines _machines;
    readonly ConcurrentQueue<(long Seat, DateTime At)> _acknowledged = [];
    readonly Task[] _callers;

    volatile bool _isOver;
    long _next;

    public SeatLoad(Machines machines, long afterSeat = 0)
    {
        (_machines, _next) = (machines, afterSeat);
        _callers = [Task.Run(Call), Task.Run(Call)];
    }

    public int Acknowledged => _acknowledged.Count;

    public Task WhenMoreAreAcknowledged()
    {
        var before = Acknowledged;
        return Eventually.Holds("more acknowledged writes", () => Acknowledged > before + 20);
    }

    /// <summary>The seats that were acknowledged before a time.</summary>
    public List<long> SeatsBefore(DateTime time) =>
        [.. _acknowledged.Where(write => write.At < time).Select(write => write.Seat)];

    public Task VerifyAt(int host, DateTime? before = null) => Parallel.ForEachAsync(
        SeatsBefore(before ?? DateTime.MaxValue),
        new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (seat, _) =>
        {
            // An error is problem details, and an empty answer a lost write.
            var buyer = await Eventually.Holds($"seat {seat}", () =>
                _machines.Ask(host, HttpMethod.Get, $"default/{seat}"),
                answer => answer is "" or "ann");
            buyer.ShouldBe("ann", $"seat {seat} was acknowledged");
        });

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        await Task.WhenAll(_callers);
    }

    async Task Call()
    {
        // A rate that leaves the machine's cores to five nodes.
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(Soak.IsRunning ? 40 : 100));
        while (!_isOver && await pace.WaitForNextTickAsync())
        {
            var (seat, hosts) = (Interlocked.Increment(ref _next), _machines.Running.ToList());
            if (hosts.Count > 0
                && await _machines.Ask(hosts[(int)(seat % hosts.Count)], HttpMethod.Put, $"default/{seat}") == "true")
                _acknowledged.Enqueue((seat, DateTime.UtcNow));
        }
    }
}
