namespace AkkaRaft.Client;

/// <summary>The client's session (thesis 6.3): none, being opened, or open. It numbers the commands.</summary>
internal sealed class ClientSession(RaftClientSettings settings)
{
    /// <summary>Each retry waits twice as long, up to this many retry intervals.</summary>
    public const int MaxRetryFactor = 16;

    // Commands begin in order and end in any order. The lowest unanswered number is searched from the front.
    readonly HashSet<long> _unanswered = [];
    readonly Queue<long> _begun = [];
    int _asked;
    SessionGrant _grant;
    long _next;
    TimeSpan _confirmed;
    TimeSpan _sent;
    TimeSpan _used;
    TimeSpan _keepSent;

    public LogIndex? Id { get; private set; }

    /// <summary>The term of the leader that opened the session.</summary>
    public Term Term { get; private set; }

    /// <summary>Groups with members of format 1 name a session by the index of the entry that opened it.</summary>
    public bool IsNamedByIndex => Id is { } id && id < Proposals.LowestDrawnName;

    public Attempt? Opening { get; private set; }

    public long OpeningId { get; private set; }

    public TimeSpan OpenAgainAt { get; private set; }

    /// <summary>The newest request to keep the session; 0 if none is under way.</summary>
    public long KeepingId { get; private set; }

    public bool HasUnanswered => _unanswered.Count > 0;

    public BatchSession InBatch => new(Id!.Value, LowestUnanswered);

    /// <summary>When an unused session must be kept or closed.</summary>
    public TimeSpan? NextKeepAt => Id is null ? null : _sent + (_grant.Timeout / 3);

    long LowestUnanswered
    {
        get
        {
            while (_begun.TryPeek(out var oldest) && !_unanswered.Contains(oldest)) _begun.Dequeue();
            return _begun.TryPeek(out var lowest) ? lowest : _next;
        }
    }

    public void Opens(long requestId, Attempt attempt, TimeSpan now)
    {
        // Each copy may open a session of its own, so a slow leader is asked ever more slowly.
        _asked = OpeningId == requestId ? _asked + 1 : 0;
        OpeningId = requestId;
        Opening = attempt;
        OpenAgainAt = now + (settings.RetryInterval * Math.Min(1 << Math.Min(_asked, 30), MaxRetryFactor));
    }

    public void StopOpening() => (Opening, OpeningId) = (null, 0);

    public void Opened(LogIndex id, SessionGrant grant, Term term, TimeSpan now)
    {
        StopOpening();
        Term = term;
        Id = id;
        _grant = grant;
        _next = 1;
        _confirmed = _sent = _used = now;
    }

    /// <summary>Gives a command its number; false if the session has no room until others are answered.</summary>
    public bool TryEnter(CommandOrQuery operation)
    {
        if (operation.IsInSession) return true;
        if (_next - LowestUnanswered >= _grant.MaxResults) return false;
        operation.Session = Id!.Value;
        operation.SessionSequence = _next++;
        _unanswered.Add(operation.SessionSequence);
        _begun.Enqueue(operation.SessionSequence);
        return true;
    }

    /// <summary>The group may forget the command's result.</summary>
    public void Ended(CommandOrQuery operation)
    {
        if (operation.Session == Id) _unanswered.Remove(operation.SessionSequence);
    }

    public void Sent(TimeSpan now, bool isUse)
    {
        _sent = now;
        if (isUse) _used = now;
    }

    public void Keeps(long requestId, TimeSpan now) => (KeepingId, _keepSent) = (requestId, now);

    /// <summary>A message sent at this time was answered, so the session was alive then.</summary>
    public void Confirmed(TimeSpan sentAt)
    {
        if (sentAt > _confirmed) _confirmed = sentAt;
    }

    public void Kept()
    {
        KeepingId = 0;
        Confirmed(_keepSent);
    }

    public bool IsUnused(TimeSpan now) => now - _used >= _grant.Timeout;

    /// <summary>The session may have expired. Commands that were never sent go into a new one.</summary>
    public bool IsDoubtful(TimeSpan now) => now - _confirmed >= _grant.Timeout * 2 / 3;

    public void Forget()
    {
        Id = null;
        KeepingId = 0;
        _unanswered.Clear();
        _begun.Clear();
    }
}
