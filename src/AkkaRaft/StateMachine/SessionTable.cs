using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

internal enum SessionVerdict
{
    /// <summary>New: the handler must run, and its result be recorded.</summary>
    Apply,

    /// <summary>Applied before: the first result answers this copy too.</summary>
    Duplicate,

    /// <summary>Not applied now: the client had stopped waiting. Whether it ever was applied is forgotten.</summary>
    Answered,

    /// <summary>Not applied: the session is not known, or no longer.</summary>
    Expired,

    /// <summary>Not applied: the session has too many unanswered commands.</summary>
    BeyondLimit,
}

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

    // By the earliest time at which each may expire; using a session does not move it here.
    PriorityQueue<LogIndex, (DateTimeOffset At, LogIndex Id)> _due = new();

    // By last use, or earlier. Made when the first session has to make room.
    PriorityQueue<LogIndex, (DateTimeOffset Used, LogIndex Id)>? _silent;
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
    /// If all sessions are in use and <paramref name="makesRoom"/>, the one that was silent longest ends. If its client
    /// is not gone, it learns that, and nothing is applied twice. Nodes of 0.1.0 never make room, so all members must
    /// agree on this at each entry.
    /// </summary>
    /// <returns>Whether the session was opened.</returns>
    public bool Open(LogIndex id, SessionLimits limits, bool makesRoom = false)
    {
        if (_sessions.Count >= limits.MaxSessions)
        {
            if (!makesRoom || _sessions.Count == 0) return false;
            // Only one: a leader with a lower limit than the others must not end all sessions above it.
            Close(LongestSilent());
        }

        var session = Session.Opened(id, limits, _now, _epoch);
        _sessions.Add(id, session);
        _due.Enqueue(id, (session.Deadline, id));
        _silent?.Enqueue(id, (session.LastActive, id));
        return true;
    }

    /// <returns>Whether the session is known.</returns>
    public bool Keep(LogIndex id, long lowestUnanswered, bool closes)
    {
        if (!_sessions.ContainsKey(id)) return false;
        if (closes) Close(id);
        else Touch(id, lowestUnanswered);
        return true;
    }

    /// <summary>Whether the handler must run. The <paramref name="result"/> answers a duplicate.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public SessionVerdict Judge(SessionStamp stamp, out SessionResult? result)
    {
        result = null;
        if (!_sessions.ContainsKey(stamp.Session)) return SessionVerdict.Expired;
        var session = Touch(stamp.Session, stamp.LowestUnanswered);
        if (stamp.Sequence < session.LowestUnanswered) return SessionVerdict.Answered;
        if (session.Results.TryGetValue(stamp.Sequence, out result)) return SessionVerdict.Duplicate;
        return stamp.Sequence - session.LowestUnanswered >= session.Limits.MaxResults
            ? SessionVerdict.BeyondLimit
            : SessionVerdict.Apply;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Record(SessionStamp stamp, SessionResult result)
    {
        var session = Own(stamp.Session);
        session.Add(stamp.Sequence, result);
        session.ForgetOldest();
    }

    /// <summary>The command failed on its leader, whatever it did here. A retry must hear that from any node.</summary>
    public void Fail(FailedCommand failed)
    {
        if (failed.Stamp is not { } stamp || !_sessions.TryGetValue(stamp.Session, out var known)
            || !known.Results.ContainsKey(stamp.Sequence)) return;
        Own(stamp.Session).Forget(stamp.Sequence);
        Record(stamp, new SessionResult(failed.Index, null, null) { Failure = failed.Failure });
    }

    /// <summary>Whether a result alone is more than its session keeps.</summary>
    public bool IsTooLarge(SessionStamp stamp, SessionResult result) =>
        result.Size > _sessions[stamp.Session].Limits.MaxResultBytes;

    /// <summary>Sorted by id. No later entry changes them.</summary>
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
        (_silent, _now) = (null, state.Clock);
    }

    public void Restore(ReadOnlySpan<byte> message)
    {
        var session = SavedSessionFormat.Read(message);
        if (!_sessions.TryAdd(session.Id, session)) throw WireChecks.Bad($"it has session {session.Id} twice");
        _due.Enqueue(session.Id, (session.Deadline, session.Id));
    }

    /// <summary>The clock has begun again at this time: each session counts as just used.</summary>
    public void RestartClock(DateTimeOffset now)
    {
        foreach (var id in _sessions.Keys.ToList()) Own(id).LastActive = now;
        _silent = null;
        QueueAnew();
    }

    // Of equally silent ones the oldest, so that a node with the table from a snapshot chooses the same one.
    LogIndex LongestSilent()
    {
        _silent ??= BySilence();
        while (true)
        {
            _silent.TryPeek(out var id, out var silent);
            if (!_sessions.TryGetValue(id, out var session)) _silent.Dequeue();
            else if (session.LastActive != silent.Used) _silent.DequeueEnqueue(id, (session.LastActive, id));
            else return id;
        }
    }

    PriorityQueue<LogIndex, (DateTimeOffset, LogIndex)> BySilence() =>
        new(_sessions.Values.Select(session => (session.Id, (session.LastActive, session.Id))));

    Session Touch(LogIndex id, long lowestUnanswered)
    {
        var session = Own(id);
        session.LastActive = _now;
        session.Answered(lowestUnanswered);
        return session;
    }

    // A copy of the table must not change: the first change after it goes to another object.
    Session Own(LogIndex id)
    {
        var session = _sessions[id];
        if (session.Epoch == _epoch) return session;
        session = session.CopyFor(_epoch);
        _sessions[id] = session;
        return session;
    }

    void Close(LogIndex id)
    {
        _sessions.Remove(id);
        if (_silent?.Count >= (2 * _sessions.Count) + Slack) _silent = BySilence();
        if (_due.Count >= (2 * _sessions.Count) + Slack) QueueAnew();
    }

    void QueueAnew() =>
        _due = new PriorityQueue<LogIndex, (DateTimeOffset, LogIndex)>(
            _sessions.Values.Select(session => (session.Id, (session.Deadline, session.Id))));
}
