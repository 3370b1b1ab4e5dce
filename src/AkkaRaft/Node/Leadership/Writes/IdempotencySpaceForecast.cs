using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Estimates the space that idempotency keys will take if they keep arriving at the present rate.</summary>
/// <remarks>The new keys of a window are spread over its whole length, even if it has only begun. So a short burst
/// counts for little, while a rate far above the limit shows within seconds.</remarks>
internal sealed class IdempotencySpaceForecast(TimeSpan retention)
{
    readonly long _windowTicks = Math.Min(retention.Ticks, 5 * TimeSpan.TicksPerMinute);
    long _window;
    IdempotencyUsage _current, _previous;

    public void Add(IdempotencyUsage usage, TimeSpan now)
    {
        Advance(now);
        _current = _current.Then(usage);
    }

    /// <summary>The size of the keys now, or after one retention if that is more; 0 without recent new keys.</summary>
    public double BytesAt(TimeSpan now)
    {
        Advance(now);
        var perWindow = Math.Max(_previous.AddedBytes, _current.AddedBytes);
        return Math.Max(_previous.Then(_current).LiveBytes, (double)perWindow * retention.Ticks / _windowTicks);
    }

    void Advance(TimeSpan now)
    {
        var window = now.Ticks / _windowTicks;
        if (window == _window) return;
        (_previous, _current, _window) = (window == _window + 1 ? _current : default, default, window);
    }
}
