namespace AkkaRaft.Client;

/// <summary>Learns how long callers really wait, if they cancel their calls before the timeout.</summary>
/// <remarks>
/// A cancellation token has no deadline that the client could read. If callers cancel after one second, and an
/// overloaded leader serves each request after three, then all its work is for callers who have left. So when calls are
/// canceled for a while and none is answered, later calls that can be canceled ask for an earlier answer.
/// </remarks>
internal sealed class CallerPatience
{
    const int FewestCanceled = 16;

    /// <summary>One job that cancels all its calls at once says nothing about other callers.</summary>
    static readonly TimeSpan ShortestSeries = TimeSpan.FromSeconds(1);

    static readonly TimeSpan ShortestPatience = TimeSpan.FromMilliseconds(100);
    static readonly TimeSpan KeptAfterOverload = TimeSpan.FromSeconds(5);

    (int Count, TimeSpan Since, TimeSpan Last, TimeSpan Waited) _series;
    (TimeSpan Patience, TimeSpan Until) _learned;

    /// <summary>How long a new call that can be canceled is expected to wait; null for its whole timeout.</summary>
    public TimeSpan? At(TimeSpan now) => now < _learned.Until ? _learned.Patience : null;

    public void OnAnswered() => _series = default;

    public void OnFailed(CommandOrQuery call, Exception error, TimeSpan now)
    {
        if (error is OverloadedException && now < _learned.Until) _learned.Until = now + KeptAfterOverload;
        else if (error is OperationCanceledException) OnCanceled(now - call.BeganAt, now);
    }

    void OnCanceled(TimeSpan waited, TimeSpan now)
    {
        if (waited < ShortestPatience) return;
        if (_series.Count == 0 || now - _series.Last > ShortestSeries) _series = (0, now, now, TimeSpan.Zero);
        _series = (_series.Count + 1, _series.Since, now, _series.Waited + waited);
        if (_series.Count >= FewestCanceled && now - _series.Since >= ShortestSeries)
            _learned = (_series.Waited / _series.Count, now + KeptAfterOverload);
    }
}
