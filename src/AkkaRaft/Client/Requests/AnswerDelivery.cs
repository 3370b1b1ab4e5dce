namespace AkkaRaft.Client;

/// <summary>
/// Gives the answers of one message to their callers on one thread of the pool: a work item for each costs more than
/// the query. The callers' code runs there, so when it is slow or blocks, each further answer gets its own work item.
/// </summary>
internal sealed class AnswerDelivery
{
    /// <summary>After a caller has blocked, the answers of so many messages go one by one from the beginning.</summary>
    const int WaryMessages = 4;

    static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(2);

    readonly List<IThreadPoolWorkItem> _gathered = [];
    readonly Lock _gate = new();
    readonly List<AnswerRound> _watched = [];
    int _wary;

    /// <summary>Whether what the caller does after its await runs on the pool anyway.</summary>
    public static bool SuitsCaller =>
        SynchronizationContext.Current is null && TaskScheduler.Current == TaskScheduler.Default;

    /// <summary>Only the client's actor calls this and <see cref="Send"/>.</summary>
    public void Add(IThreadPoolWorkItem answered) => _gathered.Add(answered);

    public void Send()
    {
        if (_gathered.Count == 0) return;
        var round = new AnswerRound([.. _gathered]);
        if (_gathered.Count > 1 && TryWatch(round)) ThreadPool.UnsafeQueueUserWorkItem(round, preferLocal: false);
        else round.Spread();
        _gathered.Clear();
    }

    bool TryWatch(AnswerRound round)
    {
        lock (_gate)
        {
            if (_wary > 0)
            {
                _wary--;
                return false;
            }

            _watched.Add(round);
            if (_watched.Count == 1) _ = Watch();
            return true;
        }
    }

    // By the real clock: a blocked thread of the pool stays blocked while a virtual one stands. Callers on a scheduler
    // of their own never get here (SuitsCaller), and no outcome depends on it.
    async Task Watch()
    {
        while (true)
        {
            await Task.Delay(Patience, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            lock (_gate)
            {
                foreach (var round in _watched.Where(round => !round.IsOver && round.RunsFor > Patience))
                {
                    round.Spread();
                    _wary = WaryMessages;
                }

                _watched.RemoveAll(round => round.IsOver);
                if (_watched.Count == 0) return;
            }
        }
    }
}
