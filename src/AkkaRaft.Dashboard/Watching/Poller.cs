namespace AkkaRaft.Dashboard.Watching;

/// <summary>
/// Polls all nodes once a second, for all viewers together. Without viewers it is idle, except to
/// <see cref="KeepHistory"/>. Thread-safe.
/// </summary>
internal sealed class Poller(GroupClients groups, TimeProvider time, params RaftDashboardTable[] tables)
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A viewer of the live page asks again as soon as it has an answer.
    static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(5);

    // Shorter than TrafficHistory.LongestStep, so that the charts have no gaps.
    static readonly TimeSpan BackgroundInterval = TimeSpan.FromSeconds(10);

    readonly Lock _changing = new();
    readonly Dictionary<RaftClient, GroupWatch> _watches = [];

    TaskCompletionSource<View> _next = NewView();
    View? _last;
    View? _before;
    long _asked;
    bool _isPolling;

    public TimeProvider Time => time;

    public bool IsQuiescent
    {
        get
        {
            lock (_changing) return !_isPolling;
        }
    }

    /// <summary>The newest view; if that is <paramref name="seen"/>, or old, the next one.</summary>
    public Task<View> GetView(View? seen, CancellationToken cancellationToken)
    {
        lock (_changing)
        {
            _asked = time.GetTimestamp();
            Wake();
            return _last is { } last && last != seen
                ? Task.FromResult(last)
                : _next.Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Polls occasionally without a viewer, so that a page opened after an incident shows it.</summary>
    public async Task KeepHistory(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(BackgroundInterval, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested) return;
            lock (_changing) Wake();
        }
    }

    void Wake()
    {
        if (_isPolling) return;
        _isPolling = true;
        _last = null;
        _ = PollLoop();
    }

    async Task PollLoop()
    {
        // The first viewer does not wait here.
        await Task.CompletedTask.NoContext(ConfigureAwaitOptions.ForceYielding);
        while (true)
        {
            var began = time.GetTimestamp();
            try
            {
                var view = await PollAll().NoContext();
                lock (_changing)
                {
                    _last = view;
                    _next.SetResult(view);
                    _next = NewView();
                    if (time.GetElapsedTime(_asked) > IdleAfter)
                    {
                        _isPolling = false;
                        return;
                    }
                }
            }
            catch (Exception cause)
            {
                // The waiting viewers get the error, and the next viewer restarts the polling.
                lock (_changing)
                {
                    _next.SetException(cause);
                    _ = _next.Task.Exception;   // observed, even if nobody waits
                    _next = NewView();
                    _isPolling = false;
                    return;
                }
            }

            var pause = Interval - time.GetElapsedTime(began);
            if (pause > TimeSpan.Zero) await Task.Delay(pause, time, CancellationToken.None).NoContext();
        }
    }

    async Task<View> PollAll()
    {
        var clients = groups.Now().Values.ToList();
        foreach (var gone in _watches.Keys.Except(clients).ToList()) _watches.Remove(gone);
        foreach (var added in clients.Except(_watches.Keys).ToList())
            _watches.Add(added, new GroupWatch(added, time, tables));

        var all = await Task.WhenAll(_watches.Values.Select(watch => watch.Poll())).NoContext();
        return _before = new View(_before, time.GetUtcNow(),
            [.. all.OrderBy(group => group.Id, StringComparer.Ordinal)]);
    }

    static TaskCompletionSource<View> NewView() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
