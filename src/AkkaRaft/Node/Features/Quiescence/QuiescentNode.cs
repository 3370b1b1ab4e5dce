using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>A node of this process that may rest. Only <see cref="HeartbeatCoalescer"/> calls it, under its lock.</summary>
internal sealed class QuiescentNode(IActorRef node, ulong incarnation, TimeSpan timeout)
{
    IReadOnlyList<HeartbeatLink> _links = [];
    bool _isQuiescent;
    TimeSpan _nextTick;
    bool _isTickPending;
    TimeSpan? _pausedAt;

    public IActorRef Node => node;

    /// <summary>On whom the node relies.</summary>
    public List<(HeartbeatLink Link, ulong Incarnation)> Watched { get; } = [];

    bool IsWatched => _isQuiescent || _links.Count > 0;

    public void Advertise(IReadOnlyList<HeartbeatLink> to, bool isQuiescent, TimeSpan now)
    {
        foreach (var link in _links)
        {
            if (!to.Contains(link)) link.Remove(incarnation);
        }

        foreach (var link in to) link.Add(incarnation);
        if ((isQuiescent && !_isQuiescent) || !IsWatched) _nextTick = now + HeartbeatCoalescer.QuiescentTick;
        _links = to;
        _isQuiescent = isQuiescent;
    }

    /// <summary>Until when the process was seen to work without a pause since the node last looked.</summary>
    public TimeSpan TakeRanUntil(TimeSpan now)
    {
        var ran = _pausedAt ?? now;
        _pausedAt = null;
        _isTickPending = false;
        return ran;
    }

    /// <summary>A process on which the node relies is silent.</summary>
    public bool MustWake(TimeSpan now) =>
        _isQuiescent && Watched.Exists(on => now - on.Link.Heard.Latest > timeout);

    /// <summary>A peer on which the node relies no longer isQuiescent.</summary>
    public bool Misses(HeartbeatLink link) =>
        _isQuiescent && Watched.Exists(on => on.Link == link && !link.IsQuiescent(on.Incarnation));

    /// <summary>
    /// Whether the node gets a tick now. One that has not taken the last one hangs, and must keep nobody quiet (B90).
    /// </summary>
    public bool IsDue(TimeSpan now)
    {
        if (!IsWatched || now < _nextTick) return false;
        if (_isTickPending) Advertise([], _isQuiescent, now);
        _nextTick = now + HeartbeatCoalescer.QuiescentTick;
        _isTickPending = true;
        return _isQuiescent;   // an active node has its own timer
    }

    /// <returns>Whether the node rested, and has to look now.</returns>
    public bool OnPause(TimeSpan since, TimeSpan pause)
    {
        if (pause <= timeout) return false;
        _pausedAt ??= since;
        Advertise([], _isQuiescent, since);
        return _isQuiescent;
    }
}
