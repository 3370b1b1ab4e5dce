namespace AkkaRaft.Node;

/// <summary>What this process and another one tell each other.</summary>
internal sealed class HeartbeatLink(string address)
{
    /// <summary>So often it says that nobody rests any more: a lost pulse costs the other side its patience.</summary>
    const int LastWords = 3;

    readonly SortedSet<ulong> _told = [];

    ulong[]? _words;
    int _wordsLeft;
    ulong _start;

    public string Address => address;

    public TimeSpan UsedAt { get; set; }

    public TimeSpan SentAt { get; private set; }

    public bool HasWords => _told.Count > 0 || _wordsLeft > 0;

    public Arrival Heard { get; private set; }

    public TimeSpan HeardSentAt { get; private set; }

    /// <summary>The starts of nodes that rest there, sorted; the same array while it does not change.</summary>
    public ulong[] Resting { get; private set; } = [];

    public bool Rests(ulong incarnation) => Array.BinarySearch(Resting, incarnation) >= 0;

    public void Add(ulong incarnation)
    {
        if (_told.Add(incarnation)) _words = null;
    }

    public void Remove(ulong incarnation)
    {
        if (!_told.Remove(incarnation)) return;
        _words = null;
        _wordsLeft = LastWords;
    }

    public IReadOnlyList<ulong> TakeWords(TimeSpan now)
    {
        SentAt = now;
        _wordsLeft--;
        return _words ??= [.. _told];
    }

    /// <summary>A process that was started again has a clock of its own.</summary>
    public bool IsFirstNotice(CoalescedHeartbeat heartbeat) => heartbeat.Start != _start || heartbeat.SentAt > HeardSentAt;

    public void Hear(CoalescedHeartbeat heartbeat, Arrival arrival)
    {
        (_start, HeardSentAt, Heard) = (heartbeat.Start, heartbeat.SentAt, arrival);
        if (!heartbeat.Quiescent.SequenceEqual(Resting)) Resting = [.. heartbeat.Quiescent.Order()];
    }
}
