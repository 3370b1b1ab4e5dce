namespace AkkaRaft.Node;

/// <summary>The heartbeats exchanged with one remote process, which list the quiescent (idle) nodes.</summary>
internal sealed class HeartbeatLink(string address)
{
    /// <summary>Heartbeats sent after the last node has woken. If all are lost, the peer waits for a timeout.</summary>
    const int FinalHeartbeats = 3;

    readonly SortedSet<ulong> _advertised = [];

    ulong[]? _payload;
    int _finalHeartbeatsLeft;
    ulong _start;

    public string Address => address;

    public TimeSpan UsedAt { get; set; }

    public TimeSpan SentAt { get; private set; }

    public bool MustSend => _advertised.Count > 0 || _finalHeartbeatsLeft > 0;

    public Arrival Heard { get; private set; }

    public TimeSpan HeardSentAt { get; private set; }

    /// <summary>The sorted incarnations that are quiescent there; the same array until they change.</summary>
    public ulong[] Quiescent { get; private set; } = [];

    public bool IsQuiescent(ulong incarnation) => Array.BinarySearch(Quiescent, incarnation) >= 0;

    public void Add(ulong incarnation)
    {
        if (_advertised.Add(incarnation)) _payload = null;
    }

    public void Remove(ulong incarnation)
    {
        if (!_advertised.Remove(incarnation)) return;
        _payload = null;
        _finalHeartbeatsLeft = FinalHeartbeats;
    }

    public IReadOnlyList<ulong> TakePayload(TimeSpan now)
    {
        SentAt = now;
        _finalHeartbeatsLeft--;
        return _payload ??= [.. _advertised];
    }

    /// <summary>Whether the heartbeat is the latest; always true after a restart, which resets the clock.</summary>
    public bool IsNewer(CoalescedHeartbeat heartbeat) =>
        heartbeat.Start != _start || heartbeat.SentAt > HeardSentAt;

    public void OnHeartbeat(CoalescedHeartbeat heartbeat, Arrival arrival)
    {
        (_start, HeardSentAt, Heard) = (heartbeat.Start, heartbeat.SentAt, arrival);
        if (!heartbeat.Quiescent.SequenceEqual(Quiescent)) Quiescent = [.. heartbeat.Quiescent.Order()];
    }
}
