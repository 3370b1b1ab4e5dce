using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>A node of this process that may rest. Only <see cref="HeartbeatCoalescer"/> calls it, under its lock.</summary>
internal sealed class QuiescentNode(IActorRef node, ulong incarnation, TimeSpan patience)
{
    IReadOnlyList<HeartbeatLink> _told = [];
    bool _rests;
    TimeSpan _nextTick;
    bool _isAsked;
    TimeSpan? _stoodStillAt;

    public IActorRef Node => node;

    /// <summary>On whom the node relies.</summary>
    public List<(HeartbeatLink Link, ulong Incarnation)> Watched { get; } = [];

    bool IsWatched => _rests || _told.Count > 0;

    public void Say(IReadOnlyList<HeartbeatLink> to, bool rests, TimeSpan now)
    {
        foreach (var link in _told)
        {
            if (!to.Contains(link)) link.Remove(incarnation);
        }

        foreach (var link in to) link.Add(incarnation);
        if ((rests && !_rests) || !IsWatched) _nextTick = now + HeartbeatCoalescer.QuiescentTick;
        _told = to;
        _rests = rests;
    }

    /// <summary>Until when the process was seen to work without a pause since the node last looked.</summary>
    public TimeSpan TakeRanUntil(TimeSpan now)
    {
        var ran = _stoodStillAt ?? now;
        _stoodStillAt = null;
        _isAsked = false;
        return ran;
    }

    /// <summary>A process on which the node relies is silent.</summary>
    public bool MustWake(TimeSpan now) => _rests && Watched.Exists(on => now - on.Link.Heard.Latest > patience);

    /// <summary>A peer on which the node relies no longer rests.</summary>
    public bool Misses(HeartbeatLink link) =>
        _rests && Watched.Exists(on => on.Link == link && !link.Rests(on.Incarnation));

    /// <summary>
    /// Whether the node gets a tick now. One that has not taken the last one hangs, and must keep nobody quiet (B90).
    /// </summary>
    public bool IsDue(TimeSpan now)
    {
        if (!IsWatched || now < _nextTick) return false;
        if (_isAsked) Say([], _rests, now);
        _nextTick = now + HeartbeatCoalescer.QuiescentTick;
        _isAsked = true;
        return _rests;   // else it has a timer of its own
    }

    /// <returns>Whether the node rested, and has to look now.</returns>
    public bool StoodStill(TimeSpan since, TimeSpan pause)
    {
        if (pause <= patience) return false;
        _stoodStillAt ??= since;
        Say([], _rests, since);
        return _rests;
    }
}
