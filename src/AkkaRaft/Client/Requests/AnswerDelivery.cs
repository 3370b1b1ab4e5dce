namespace AkkaRaft.Client;

/// <summary>
/// Completes the tasks of one reply message on one pool thread, because a work item per task costs more than a query.
/// The callers' continuations run on that thread, so if one is slow or blocks, each remaining task gets its own work
/// item.
/// </summary>
internal sealed class AnswerDelivery
{
    /// <summary>After a caller has blocked, this many messages are delivered without batching.</summary>
    const int UnbatchedAfterBlock = 4;

    static readonly TimeSpan MaxBatchTime = TimeSpan.FromMilliseconds(2);

    readonly List<IThreadPoolWorkItem> _pending = [];
    readonly Lock _gate = new();
    readonly List<AnswerBatch> _watched = [];
    int _unbatchedLeft;

    /// <summary>Whether the caller's continuation would run on the thread pool anyway.</summary>
    public static bool SuitsCaller =>
        SynchronizationContext.Current is null && TaskScheduler.Current == TaskScheduler.Default;

    /// <summary>Queues an answer for the next <see cref="Send"/>. Only the client's actor calls either.</summary>
    public void Add(IThreadPoolWorkItem answered) => _pending.Add(answered);

    public void Send()
    {
        if (_pending.Count == 0) return;
        var batch = new AnswerBatch([.. _pending]);
        if (_pending.Count > 1 && TryWatch(batch)) ThreadPool.UnsafeQueueUserWorkItem(batch, preferLocal: false);
        else batch.Spread();
        _pending.Clear();
    }

    bool TryWatch(AnswerBatch batch)
    {
        lock (_gate)
        {
            if (_unbatchedLeft > 0)
            {
                _unbatchedLeft--;
                return false;
            }

            _watched.Add(batch);
            if (_watched.Count == 1) _ = Watch();
            return true;
        }
    }

    // Uses the real clock, because a pool thread can block while a virtual clock stands still. Callers with their own
    // scheduler never get here (SuitsCaller), and no outcome depends on this time.
    async Task Watch()
    {
        while (true)
        {
            await Task.Delay(MaxBatchTime, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            lock (_gate)
            {
                foreach (var batch in _watched.Where(batch => !batch.IsOver && batch.RunsFor > MaxBatchTime))
                {
                    batch.Spread();
                    _unbatchedLeft = UnbatchedAfterBlock;
                }

                _watched.RemoveAll(batch => batch.IsOver);
                if (_watched.Count == 0) return;
            }
        }
    }
}
