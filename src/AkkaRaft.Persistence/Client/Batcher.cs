namespace AkkaRaft.Persistence.Client;

/// <summary>Batches the writes of many persistent actors into one Raft command, but never waits to fill it.</summary>
internal sealed class Batcher(GroupLink link, TimeProvider time)
{
    /// <summary>
    /// The most commands in flight; further operations accumulate. When a batch completes, its actors write again: a
    /// second command would leave at once with only the first of these writes.
    /// </summary>
    const int Window = 1;

    /// <summary>The most commands in flight when a full batch is queued, which gains nothing by waiting.</summary>
    const int WindowOfFull = 16;

    readonly Lock _lock = new();
    readonly Queue<Waiting> _queue = [];

    long _queuedCost;
    int _inFlight;

    public long Now => time.GetTimestamp();

    /// <param name="id">The persistence id.</param>
    /// <param name="operation">It is not ordered with other operations in flight.</param>
    /// <param name="since">What <see cref="Now"/> was when it began to wait.</param>
    /// <param name="removedBytes">What it removes, which the machine also holds in memory during the command.</param>
    /// <exception cref="WriterFencedException">The actor is stale: it has not seen the id's last event.</exception>
    public Task Send(string id, ReadOnlyMemory<byte> operation, long since, long removedBytes = 0)
    {
        var waiting = new Waiting(id, operation, since, operation.Length + sizeof(int) + removedBytes / 64);
        if (waiting.Cost > link.BatchBytes)
        {
            // Outside the window, so that small writes pass it.
            _ = Propose([waiting]);
            return waiting.Task;
        }

        lock (_lock)
        {
            _queue.Enqueue(waiting);
            _queuedCost += waiting.Cost;
            if (!MaySend()) return waiting.Task;
            _inFlight++;
        }

        _ = Drain();
        return waiting.Task;
    }

    bool MaySend() => _inFlight < (_queuedCost >= link.BatchBytes ? WindowOfFull : Window);

    async Task Drain()
    {
        while (Next() is { } batch) await Propose(batch).NoContext();
    }

    List<Waiting>? Next()
    {
        lock (_lock)
        {
            _inFlight--;
            if (_queue.Count == 0 || !MaySend()) return null;
            _inFlight++;
            List<Waiting> batch = [];
            var budget = (long)link.BatchBytes;
            do
            {
                batch.Add(_queue.Dequeue());
                (budget, _queuedCost) = (budget - batch[^1].Cost, _queuedCost - batch[^1].Cost);
            }
            while (_queue.TryPeek(out var next) && next.Cost <= budget);
            return batch;
        }
    }

    async Task Propose(List<Waiting> batch)
    {
        var now = Now;
        batch.RemoveAll(waiting => time.GetElapsedTime(waiting.Since, now) > link.Timeouts.Request
            && waiting.TrySetException(new TimeoutException($"A write waited more than {link.Timeouts.Request} for "
                + "earlier ones, and was not sent. The persistence group is overloaded or has no majority.")));
        if (batch.Count == 0) return;
        try
        {
            var refused = await link.Write(batch.ConvertAll(waiting => waiting.Operation)).NoContext();
            foreach (var (ordinal, waiting) in batch.Index())
            {
                if (refused.Contains(ordinal)) waiting.SetException(new WriterFencedException(waiting.Id));
                else waiting.SetResult();
            }
        }
        catch (Exception error)
        {
            foreach (var waiting in batch) waiting.TrySetException(error);
        }
    }

    /// <summary>A queued operation. Its continuations run inline: they only send Akka's confirmations.</summary>
    sealed class Waiting(string id, ReadOnlyMemory<byte> operation, long since, long cost) : TaskCompletionSource
    {
        public string Id => id;

        public ReadOnlyMemory<byte> Operation => operation;

        public long Since => since;

        public long Cost => cost;
    }
}
