namespace AkkaRaft.Node;

/// <summary>What this process and another one tell each other.</summary>
internal sealed class HeartbeatLink(string address)
{
    /// <summary>So often it says that nobody rests any more: a lost pulse costs the other side its patience.</summary>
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

    /// <summary>The starts of nodes that rest there, sorted; the same array while it does not change.</summary>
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

    /// <summary>A process that was started again has a clock of its own.</summary>
    public bool IsNewer(CoalescedHeartbeat heartbeat) =>
        heartbeat.Start != _start || heartbeat.SentAt > HeardSentAt;

    public void OnHeartbeat(CoalescedHeartbeat heartbeat, Arrival arrival)
    {
        (_start, HeardSentAt, Heard) = (heartbeat.Start, heartbeat.SentAt, arrival);
        if (!heartbeat.Quiescent.SequenceEqual(Quiescent)) Quiescent = [.. heartbeat.Quiescent.Order()];
    }
}
