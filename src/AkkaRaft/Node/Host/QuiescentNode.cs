using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// A local node that may be quiescent (idle). Only <see cref="HeartbeatCoalescer"/> calls it, under its lock.
/// </summary>
internal sealed class QuiescentNode(IActorRef node, ulong incarnation, TimeSpan timeout)
{
    IReadOnlyList<HeartbeatLink> _links = [];
    bool _isQuiescent;
    TimeSpan _nextTick;
    bool _isTickPending;
    TimeSpan? _pausedAt;

    public IActorRef Node => node;

    /// <summary>The peers whose heartbeats keep the node quiescent.</summary>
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

    /// <summary>Until when the process has run without a pause, since the last call.</summary>
    public TimeSpan TakeRanUntil(TimeSpan now)
    {
        var ran = _pausedAt ?? now;
        _pausedAt = null;
        _isTickPending = false;
        return ran;
    }

    /// <summary>Whether a watched process has been silent for too long.</summary>
    public bool MustWake(TimeSpan now) =>
        _isQuiescent && Watched.Exists(on => now - on.Link.Heard.Latest > timeout);

    /// <summary>Whether a watched peer is no longer quiescent.</summary>
    public bool Misses(HeartbeatLink link) =>
        _isQuiescent && Watched.Exists(on => on.Link == link && !link.IsQuiescent(on.Incarnation));

    /// <summary>
    /// Whether the node gets a tick now. One that has not handled the last tick hangs, and is no longer listed, so that
    /// its peers wake (B90).
    /// </summary>
    public bool IsDue(TimeSpan now)
    {
        if (!IsWatched || now < _nextTick) return false;
        if (_isTickPending) Advertise([], _isQuiescent, now);
        _nextTick = now + HeartbeatCoalescer.QuiescentTick;
        _isTickPending = true;
        return _isQuiescent;   // an active node has its own timer
    }

    /// <returns>Whether the node is quiescent, and needs a tick now.</returns>
    public bool OnPause(TimeSpan since, TimeSpan pause)
    {
        if (pause <= timeout) return false;
        _pausedAt ??= since;
        Advertise([], _isQuiescent, since);
        return _isQuiescent;
    }
}
