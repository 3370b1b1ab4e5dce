namespace AkkaRaft.Node;

/// <summary>Watches the requests of one queue until their turn, and sheds those that would be answered late.</summary>
/// <remarks>
/// <para>A request is withdrawn when its caller's remaining time no longer covers the work. That needs no forecast, so
/// a burst that the node can work off is never refused, whatever came before it.</para>
/// <para>A withdrawn request proves an overload. From then on the wait of each new request is forecast from the
/// queue's length and pace, and the excess is refused on arrival. That ends when the queue is short again.</para>
/// </remarks>
/// <param name="refuse">Ends a withdrawn request.</param>
internal sealed class LoadShedder(Action<PendingRequest> refuse)
{
    /// <summary>Under overload, the share of its longest wait that a request is expected to use at most.</summary>
    const double Headroom = 0.75;

    /// <summary>Deadlines differ, so the queue is searched at this interval, and its head at each message.</summary>
    static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(25);

    static readonly TimeSpan LatestSweep = TimeSpan.FromSeconds(1);

    readonly Queue<Waiting> _waiting = [];
    long _served;
    TimeSpan _sweptAt;

    // While the queue is younger than this, no request can have waited too long in it.
    TimeSpan _sweepFrom;

    // The longest wait that has proved too short; zero without an overload.
    TimeSpan _missedWait;

    public bool IsIdle => _waiting.Count == 0;

    public void Add(PendingRequest request, TimeSpan now)
    {
        if (IsIdle) _sweepFrom = LatestSweep;
        if (request.Deadline is { IsSet: true, GrantedWait: var granted } && granted < _sweepFrom) _sweepFrom = granted;
        _waiting.Enqueue(new Waiting(request, now, _served));
    }

    /// <summary>The wait that a new request would have, if that is too long for it; otherwise null.</summary>
    public TimeSpan? ExcessiveWait(Deadline deadline, RequestCost cost)
    {
        if (_missedWait == TimeSpan.Zero || !deadline.IsSet) return null;
        var longest = deadline.LongestWait(cost.Latency);
        // Callers with short timeouts prove nothing about those that can wait much longer.
        return longest <= 2 * _missedWait && Forecast(deadline.ArrivedAt) is { } wait && wait > longest * Headroom
            ? wait
            : null;
    }

    /// <summary>Forgets the requests that have had their turn, and refuses those that cannot wait any longer.</summary>
    public void Shed(TimeSpan now)
    {
        while (_waiting.TryPeek(out var first) && !KeepsWaiting(first, now)) _waiting.Dequeue();
        if (_waiting.TryPeek(out var oldest) && now - oldest.Since >= _sweepFrom && now - _sweptAt >= SweepInterval)
        {
            _sweptAt = now;
            _waiting.RemoveAll(each => !KeepsWaiting(each, _sweptAt));
        }

        if (_missedWait > TimeSpan.Zero && (_waiting.Count == 0 || Forecast(now) < _missedWait / 4))
            _missedWait = TimeSpan.Zero;
    }

    // A stalled queue has no pace. It may move again at any moment, or its requests may go to a new leader.
    TimeSpan? Forecast(TimeSpan now) => _waiting.TryPeek(out var oldest) && _served > oldest.ServedBefore
        ? (now - oldest.Since) * ((double)_waiting.Count / (_served - oldest.ServedBefore))
        : null;

    bool KeepsWaiting(Waiting waiting, TimeSpan now)
    {
        var request = waiting.Request;
        if (request.BeganAt is null)
        {
            if (request.HasFailed) return false;
            if (request is not { Deadline: { IsSet: true } deadline, Cost: { } cost }) return true;
            var longest = deadline.LongestWait(cost.Latency);
            if (now - deadline.ArrivedAt <= longest) return true;
            if (request.TryWithdraw())
            {
                if (longest > _missedWait) _missedWait = longest;
                refuse(request);
                return false;
            }
        }

        _served++;
        return false;
    }

    readonly record struct Waiting(PendingRequest Request, TimeSpan Since, long ServedBefore);
}
