using System.Collections.Concurrent;
using System.Threading.Channels;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>Persistent actors that write what they are ordered to. One that fails is started again.</summary>
internal sealed class EventLoad : IAsyncDisposable
{
    public const int Writers = 32;

    readonly Channel<(int Count, int Bytes)> _orders = Channel.CreateUnbounded<(int, int)>();
    readonly CancellationTokenSource _end = new();
    readonly ConcurrentQueue<TestEvent> _acknowledged = [];
    readonly Task[] _writers;
    int _restarts;

    /// <summary>The clients share the writers.</summary>
    public EventLoad(params JournalClient[] clients) => _writers =
        [.. Enumerable.Range(0, Writers).Select(writer => Write(clients[writer % clients.Length], writer))];

    public int Ordered { get; private set; }

    public IReadOnlyCollection<TestEvent> Acknowledged => _acknowledged;

    public int Restarts => Volatile.Read(ref _restarts);

    /// <summary>In atomic writes of all sizes up to a hundredth of the order, and at most 40 events.</summary>
    public void Order(int events, int bytes = TestEvent.UsualBytes)
    {
        Ordered += events;
        for (var (left, i) = (events, 0); left > 0; i++)
        {
            var count = Math.Min(left, 1 + (i % Math.Clamp(events / 100, 1, 40)));
            _orders.Writer.TryWrite((count, bytes));
            left -= count;
        }
    }

    /// <summary>Waits until this many events are acknowledged; by default all that were ordered.</summary>
    public Task Reach(int? events = null) => Eventually.Holds($"{events ?? Ordered} acknowledged events", async () =>
    {
        if (Array.Find(_writers, writer => writer.IsFaulted) is { } failed) await failed;
        return _acknowledged.Count;
    }, count => count >= (events ?? Ordered), 3 * ClusterTest.Patience);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_writers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    async Task Write(JournalClient client, int writer)
    {
        // xunit's context has few threads, which other tests share.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var (scribe, serial) = (client.StartScribe(writer), 0);
        await foreach (var (count, bytes) in _orders.Reader.ReadAllAsync(_end.Token))
        {
            while (true)
            {
                var answer = scribe.Actor.Ask<TestEvent[]>(new Scribe.Write(serial, count, bytes), _end.Token);
                serial += count;
                if (await Task.WhenAny(answer, scribe.Stopped) == answer)
                {
                    foreach (var one in await answer) _acknowledged.Enqueue(one);
                    break;
                }

                Interlocked.Increment(ref _restarts);
                scribe = client.StartScribe(writer);
            }
        }
    }
}
