using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The clients' sessions (thesis 6.3): replicated state, which only committed entries change. It reads no clock and no
/// settings: the time is what leaders stamped on entries, and limits are those of the opening entry (B84). An applied
/// sequence is not forgotten before its session ends or its client has the answer, so that a retry is applied once
/// (B85).
/// </summary>
internal sealed class SessionTable : IStateSection
{
    const int Slack = 1024;

    readonly Dictionary<LogIndex, Session> _sessions = [];

    // Session ids by the earliest time at which each may expire. Using a session does not update this queue.
    PriorityQueue<LogIndex, (DateTimeOffset At, LogIndex Id)> _due = new();

    // Session ids by last use, updated lazily. Created at the first eviction.
    PriorityQueue<LogIndex, (DateTimeOffset Used, LogIndex Id)>? _byLastUse;
    long _epoch;
    DateTimeOffset _now = DateTimeOffset.MinValue;

    public string Name => "sessions";

    public int Count => _sessions.Count;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Advance(LogEntry entry, ReplicatedState state)
    {
        _now = state.Clock;
        while (_due.TryPeek(out var id, out var due) && due.At <= _now)
        {
            _due.Dequeue();
            if (!_sessions.TryGetValue(id, out var session)) continue;
            if (session.Deadline <= _now) _sessions.Remove(id);
            else _due.Enqueue(id, (session.Deadline, id));
        }
    }

    /// <summary>
    /// Opens a session. At the limit, and if <paramref name="evicts"/>, the session that was idle longest is evicted.
    /// If its client is still alive, it gets an error, and nothing is applied twice. Entries of format 1 never evict
    /// (<see cref="ReplayRules.EvictsSessions"/>).
    /// </summary>
    /// <returns>Whether the session was opened.</returns>
    public bool Open(LogIndex id, SessionLimits limits, bool evicts = false)
    {
        if (_sessions.Count >= limits.MaxSessions)
        {
            if (!evicts || _sessions.Count == 0) return false;
            // Only one: a leader with a lower limit than the others must not evict all sessions above that limit.
            Close(LongestIdle());
        }

        var session = new Session(id, limits) { LastActive = _now, Epoch = _epoch };
        _sessions.Add(id, session);
        _due.Enqueue(id, (session.Deadline, id));
        _byLastUse?.Enqueue(id, (session.LastActive, id));
        return true;
    }

    /// <summary>Keeps a session alive, or closes it. False if it is unknown.</summary>
    public bool Keep(LogIndex id, long lowestUnanswered, bool closes)
    {
        if (!_sessions.TryGetValue(id, out var session)) return false;
        if (closes) Close(id);
        else Touch(session, lowestUnanswered);
        return true;
    }

    /// <summary>Whether the handler must run. For a retry, <paramref name="result"/> is the first result.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public EntryVerdict Judge(SessionStamp stamp, out SessionResult? result)
    {
        result = null;
        if (!_sessions.TryGetValue(stamp.Session, out var session)) return EntryVerdict.SessionExpired;
        session = Touch(session, stamp.LowestUnanswered);
        if (stamp.Sequence < session.LowestUnanswered) return EntryVerdict.Answered;
        result = session.Results.Find(stamp.Sequence);
        if (result is not null) return EntryVerdict.Done;
        return stamp.Sequence - session.LowestUnanswered >= session.Limits.MaxResults
            ? EntryVerdict.BeyondLimit
            : EntryVerdict.New;
    }

    /// <summary>Whether <see cref="Judge"/> would let the handler run at this time. It changes nothing.</summary>
    public bool IsNew(SessionStamp stamp, DateTimeOffset now) =>
        _sessions.TryGetValue(stamp.Session, out var session) && session.Deadline > now
        && stamp.Sequence - Math.Max(session.LowestUnanswered, stamp.LowestUnanswered) is >= 0 and var ahead
        && ahead < session.Limits.MaxResults && session.Results.Find(stamp.Sequence) is null;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Record(SessionStamp stamp, SessionResult result)
    {
        var session = Writable(_sessions[stamp.Session]);
        session.Add(stamp.Sequence, result);
        session.ForgetOldest();
    }

    /// <summary>Records that the command failed on its leader, so that every node answers a retry alike.</summary>
    public void Fail(FailedCommand failed)
    {
        if (failed.Stamp is not { } stamp || !_sessions.TryGetValue(stamp.Session, out var known)
            || known.Results.Find(stamp.Sequence) is null) return;
        Writable(known).Forget(stamp.Sequence);
        Record(stamp, new SessionResult(failed.Index, null, null) { Failure = failed.Failure });
    }

    /// <summary>Forgets all results, but not that their commands were applied.</summary>
    public void ForgetResults()
    {
        foreach (var session in _sessions.Values.Where(session => session.Bytes > 0).ToList())
            Writable(session).ForgetDownTo(0);
    }

    /// <summary>Whether one result alone exceeds its session's byte limit.</summary>
    public bool IsTooLarge(SessionStamp stamp, SessionResult result) =>
        result.Size is > 0 and var size && size > _sessions[stamp.Session].Limits.MaxResultBytes;

    /// <summary>The sessions, sorted by id. No later entry changes them.</summary>
    public IReadOnlyList<Session> Copy()
    {
        _epoch++;
        return [.. _sessions.Values.OrderBy(session => session.Id)];
    }

    public SectionImage Capture()
    {
        var sessions = Copy();
        return new SectionImage(sessions.Count, sessions.Select(SavedSessionFormat.Write));
    }

    public void Reset(ReplicatedState state)
    {
        _sessions.Clear();
        _due.Clear();
        (_byLastUse, _now) = (null, state.Clock);
    }

    public void Restore(ReadOnlySpan<byte> message)
    {
        var session = SavedSessionFormat.Read(message);
        if (!_sessions.TryAdd(session.Id, session)) throw WireChecks.Bad($"it has session {session.Id} twice");
        _due.Enqueue(session.Id, (session.Deadline, session.Id));
    }

    /// <summary>Marks each session as just used, after the clock was reset to this time.</summary>
    public void RestartClock(DateTimeOffset now)
    {
        foreach (var session in _sessions.Values.ToList()) Writable(session).LastActive = now;
        _byLastUse = null;
        RebuildDue();
    }

    // Ties go to the oldest session, so that a node that restored the table from a snapshot chooses the same one.
    LogIndex LongestIdle()
    {
        _byLastUse ??= ByLastUse();
        while (true)
        {
            _byLastUse.TryPeek(out var id, out var idle);
            if (!_sessions.TryGetValue(id, out var session)) _byLastUse.Dequeue();
            else if (session.LastActive != idle.Used) _byLastUse.DequeueEnqueue(id, (session.LastActive, id));
            else return id;
        }
    }

    PriorityQueue<LogIndex, (DateTimeOffset, LogIndex)> ByLastUse() =>
        new(_sessions.Values.Select(session => (session.Id, (session.LastActive, session.Id))));

    Session Touch(Session known, long lowestUnanswered)
    {
        var session = Writable(known);
        session.LastActive = _now;
        session.Answered(lowestUnanswered);
        return session;
    }

    // Copy-on-write: a captured copy of the table must not change (B58).
    Session Writable(Session session)
    {
        if (session.Epoch == _epoch) return session;
        session = session.CopyFor(_epoch);
        _sessions[session.Id] = session;
        return session;
    }

    void Close(LogIndex id)
    {
        _sessions.Remove(id);
        if (_byLastUse?.Count >= (2 * _sessions.Count) + Slack) _byLastUse = ByLastUse();
        if (_due.Count >= (2 * _sessions.Count) + Slack) RebuildDue();
    }

    void RebuildDue() =>
        _due = new PriorityQueue<LogIndex, (DateTimeOffset, LogIndex)>(
            _sessions.Values.Select(session => (session.Id, (session.Deadline, session.Id))));
}
