namespace AkkaRaft.Client;

/// <summary>Learns how long callers really wait, if they cancel their calls before the timeout.</summary>
/// <remarks>
/// A cancellation token has no deadline that the client could read. If callers cancel after one second, and an
/// overloaded leader serves each request after three, then all its work is for callers who have left. So when most
/// calls are canceled for a while, later calls that can be canceled ask for an earlier answer.
/// </remarks>
internal sealed class CallerPatience
{
    const int FewestCanceled = 16;

    /// <summary>One job that cancels all its calls at once says nothing about other callers.</summary>
    static readonly TimeSpan ShortestSeries = TimeSpan.FromSeconds(1);

    static readonly TimeSpan ShortestPatience = TimeSpan.FromMilliseconds(100);

    /// <summary>Short, because the next callers may be more patient than those of the overload.</summary>
    static readonly TimeSpan KeptAfterOverload = TimeSpan.FromMilliseconds(500);

    (TimeSpan Since, int Canceled, int Answered, TimeSpan Waited) _series;
    (TimeSpan Patience, TimeSpan Until) _learned;
    TimeSpan _canceledAt;

    /// <summary>How long a new call that can be canceled is expected to wait; null for its whole timeout.</summary>
    public TimeSpan? At(TimeSpan now) => now < _learned.Until ? _learned.Patience : null;

    public void OnAnswered()
    {
        if (++_series.Answered > _series.Canceled) _series = default;
    }

    public void OnOverloaded(TimeSpan now)
    {
        if (now < _learned.Until) Keep(_learned.Patience, now);
    }

    public void OnCanceled(TimeSpan waited, TimeSpan now)
    {
        if (waited < ShortestPatience) return;
        if (_series.Canceled == 0 || now - _canceledAt > ShortestSeries) _series = (now, 0, 0, TimeSpan.Zero);
        (_series.Canceled, _series.Waited, _canceledAt) = (_series.Canceled + 1, _series.Waited + waited, now);
        if (_series.Canceled < FewestCanceled || now - _series.Since < ShortestSeries) return;
        Keep(_series.Waited / _series.Canceled, now);
        _series = default;
    }

    // The next refusal may come only when a call has used up this patience.
    void Keep(TimeSpan patience, TimeSpan now) => _learned = (patience, now + patience + KeptAfterOverload);
}
