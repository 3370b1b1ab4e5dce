namespace AkkaRaft.Node;

/// <summary>Limits an action, such as a warning, to once per interval. The first attempt always passes.</summary>
internal sealed class Throttle(TimeSpan interval)
{
    TimeSpan? _passedAt;

    public bool TryPass(TimeSpan now)
    {
        if (now - _passedAt < interval) return false;
        _passedAt = now;
        return true;
    }
}
