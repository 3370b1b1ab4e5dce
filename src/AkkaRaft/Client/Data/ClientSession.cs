using AkkaRaft.Collections;

namespace AkkaRaft.Client;

/// <summary>
/// The client's session (thesis 6.3): opens it, numbers and retries its commands, keeps it alive and closes it.
/// The group applies each sequence number once, so an unanswered command can be retried under its number. A command
/// that may be in a log never moves to another session, where it would be applied a second time.
/// </summary>
/// <remarks><c>fail</c> ends a command with an error, and <c>flush</c> has the waiting commands sent.</remarks>
internal sealed class ClientSession(RaftClientSettings settings, OpenOperations open, OperationTable table,
    ClientRouter router, Action<Operation, Exception> fail, Action flush)
{
    const int MaxBackoffDoublings = 4;

    // Sequence numbers are assigned in order and answered in any order. All below the cursor are answered.
    readonly SequenceMap<CommandOrQuery> _unanswered = new();
    long _cursor;
    LogIndex? _id;
    SessionGrant _grant;
    long _nextSequence;

    // No command up to this sequence number can run any more, if the session is ordered.
    long _decided;
    TimeSpan _aliveAt;
    TimeSpan _sentAt;
    TimeSpan _usedAt;
    TimeSpan? _retryScanAt;
    (long RequestId, int Retries, TimeSpan RetryAt) _openRequest;
    (long RequestId, TimeSpan SentAt, long LowestUnanswered) _keepAlive;

    /// <summary>The unanswered request to open a session, or to confirm that it is still open.</summary>
    public Attempt? Opening { get; private set; }

    public BatchSession Header => new(_id!.Value, LowestUnanswered);

    /// <summary>Whether the group could not retain the result of one more command.</summary>
    public bool IsFull => _nextSequence - LowestUnanswered >= _grant.MaxResults;

    /// <summary>Whether the log has decided the last command that has ended: it was not refused or timed out.</summary>
    public bool IsPredecessorDecided => _decided >= LowestUnanswered - 1;

    /// <summary>When a reply last said that the log has decided a command of an ordered session.</summary>
    public TimeSpan DecidedAt { get; private set; }

    // A command that has timed out may still be in the network, and only a later entry of its own session stops it. So
    // an ordered client keeps that session until the group has stored such an entry, or says that the session is gone.
    bool MayLeave => !settings.IsOrdered || IsPredecessorDecided;

    long LowestUnanswered
    {
        get
        {
            while (_cursor < _nextSequence && _unanswered.Find(_cursor) is null) _cursor++;
            return _cursor;
        }
    }

    /// <summary>When an idle session must be kept alive or closed.</summary>
    TimeSpan? KeepAliveAt => _id is null || _unanswered.Count > 0 ? null : _sentAt + (_grant.Timeout / 3);

    /// <summary>True if the session is open. Otherwise asks the leader, which must be known, to open one.</summary>
    public bool EnsureOpen(TimeSpan now)
    {
        // The session may have expired. With no command unanswered, it is safe to start a new one.
        var isStale = _id is not null && _unanswered.Count == 0 && now - _aliveAt >= _grant.Timeout * 2 / 3;
        if (isStale && MayLeave) Forget();
        if (_id is not null && !isStale)
        {
            // Another keep-alive has confirmed it. The answer to this one would say nothing of the next commands.
            Opening = null;
            return true;
        }

        if (Opening is not null && now < _openRequest.RetryAt) return false;

        // A retry keeps its request id, so a reply to any copy will do. Each copy may open a session of its own, which
        // is then closed; hence the backoff.
        var requestId = Opening is null ? table.NextRequestId() : _openRequest.RequestId;
        var retries = Opening is null ? 0 : _openRequest.Retries + 1;
        _openRequest = (requestId, retries, now + Backoff(retries));
        Opening = router.NewAttempt(
            _id is null ? Call(SessionAction.Open, requestId, null) : Call(SessionAction.Keep, requestId, Header), now);
        router.SendToLeader(Opening.Message, now);
        return false;
    }

    public void AbandonOpening() => Opening = null;

    /// <summary>Whether all earlier commands of the session have ended.</summary>
    public bool IsFirstInLine(CommandOrQuery operation) =>
        (operation.IsInSession ? operation.SessionSequence : _nextSequence) == LowestUnanswered;

    /// <summary>Gives a command its sequence number; false if the group could not retain one more result.</summary>
    public bool TryEnter(CommandOrQuery operation)
    {
        if (operation.IsInSession) return true;
        if (IsFull) return false;
        operation.Session = _id!.Value;
        operation.SessionSequence = _nextSequence++;
        _unanswered.Set(operation.SessionSequence, operation);
        return true;
    }

    public void OnSent(ClientBatch batch, TimeSpan now)
    {
        foreach (var (operation, _) in batch.Operations)
        {
            (operation.Retries, operation.SentAt, operation.RetryAt) = (0, now, now + settings.RetryInterval);
            operation.Unrefused = operation.MayBeApplied ? default : RequestCopies.Of(0);
            operation.IsPipelined = settings.IsOrdered && !IsFirstInLine(operation);
        }

        _retryScanAt ??= now + settings.RetryInterval;
        _sentAt = _usedAt = now;
    }

    /// <summary>Lets the group discard the command's result.</summary>
    public void OnEnded(CommandOrQuery operation)
    {
        if (operation.Session == _id) _unanswered.Remove(operation.SessionSequence);
    }

    /// <summary>Handles a reply to an open or keep-alive request; false for any other reply.</summary>
    public bool OnSessionReply(ClientReply reply, NodeId from, ref bool leaderRefused)
    {
        if (Opening is { } opening && reply.RequestId == _openRequest.RequestId)
        {
            OnOpenReply(opening, reply, from, ref leaderRefused);
            return true;
        }

        if (reply is { Outcome: ClientOutcome.Ok, Session: not null })
        {
            if (reply.Index != _id) SendClose(new BatchSession(reply.Index, 1));   // opened by a duplicate request
            return true;
        }

        if (_keepAlive.RequestId == 0 || reply.RequestId != _keepAlive.RequestId) return false;
        if (reply.Outcome == ClientOutcome.SessionExpired) OnExpired(from, reply.Error);
        if (reply.Outcome != ClientOutcome.Ok) return true;
        ConfirmAlive(_keepAlive.SentAt);
        (_decided, _keepAlive) = (Math.Max(_decided, _keepAlive.LowestUnanswered - 1), default);
        return true;
    }

    /// <summary>Sees each reply to a command in the session first; true if nothing is left to do.</summary>
    public bool OnCommandReply(CommandOrQuery operation, ClientReply reply, NodeId from)
    {
        if (reply.Failure is not null || reply.Outcome is ClientOutcome.Ok or ClientOutcome.ResultUnavailable)
        {
            ConfirmAlive(operation.SentAt);
            _decided = Math.Max(_decided, operation.SessionSequence);
            if (settings.IsOrdered) DecidedAt = open.Now;
            return false;
        }

        // The rejection of a retry does not prove that no earlier copy was applied.
        switch (reply.Outcome)
        {
            case ClientOutcome.SessionExpired:
                OnExpired(from, reply.Error);
                return true;
            case ClientOutcome.Overloaded when operation.MayBeApplied:
                return !IsLastRefusal(operation, reply);   // otherwise it is retried, as if the reply was lost
            case ClientOutcome.NotLeader when IsLastRefusal(operation, reply):
                operation.MayBeApplied = false;
                return false;
            case ClientOutcome.Rejected or ClientOutcome.NotAgreed when operation.MayBeApplied:
                fail(operation, ReplyErrors.RetryRejected(from, reply.Error));
                return true;
            default:
                return false;
        }
    }

    public void OnTime(TimeSpan now)
    {
        if (now >= _retryScanAt) RetryUnanswered(now);
        if (now >= OpenRetryAt(now)) flush();
        if (KeepAliveAt is not { } due || now < due) return;
        if (now - _usedAt >= _grant.Timeout && MayLeave)
        {
            Close();
            return;
        }

        _sentAt = now;
        if (router.View.Address is null) return;   // a keep-alive is not worth a search for the leader
        _keepAlive = (table.NextRequestId(), now, LowestUnanswered);
        router.SendToLeader(Call(SessionAction.Keep, _keepAlive.RequestId, Header), now);
    }

    /// <summary>When <see cref="OnTime"/> next has work.</summary>
    public TimeSpan? NextDue(TimeSpan now) => _retryScanAt.OrEarlier(OpenRetryAt(now)).OrEarlier(KeepAliveAt);

    /// <summary>Asks the leader to close the session. If the request is lost, it expires by itself.</summary>
    public void Close()
    {
        if (_id is null) return;
        SendClose(Header);
        Forget();
    }

    // A command is certainly not applied only if every copy of it was refused. A copy that is still in the network
    // could arrive after the refusal, and be admitted. The node names the copies that its refusal covers.
    static bool IsLastRefusal(CommandOrQuery operation, ClientReply reply) =>
        !operation.Unrefused.IsEmpty && (operation.Unrefused = operation.Unrefused.Without(reply.Refused)).IsEmpty;

    // No retry is due without a responsive leader: waiting commands are flushed as soon as one responds.
    TimeSpan? OpenRetryAt(TimeSpan now) =>
        Opening is not null && table.Waiting(commands: true).Count > 0 && router.MaySendToLeader(now)
            ? _openRequest.RetryAt
            : null;

    void OnOpenReply(Attempt opening, ClientReply reply, NodeId from, ref bool leaderRefused)
    {
        Opening = null;
        switch (reply.Outcome)
        {
            case ClientOutcome.Ok when reply.Session is { } grant:
                (_id, _grant, _nextSequence, _cursor, _decided) = (reply.Index, grant, 1, 1, 0);
                _aliveAt = _sentAt = _usedAt = open.Now;
                flush();
                break;
            // The request was a keep-alive. Either answer proves that no earlier command can run any more.
            case ClientOutcome.Ok when _id is not null:
                (_decided, _aliveAt) = (_nextSequence - 1, opening.SentAt);
                flush();
                break;
            case ClientOutcome.SessionExpired when _id is not null:
                OnExpired(from, reply.Error);
                break;
            case ClientOutcome.NotLeader or ClientOutcome.Unknown or ClientOutcome.Ok:
                router.View.OnRefusal(from, reply.Error);
                leaderRefused |= router.View.Leads(opening);
                break;
            default:
                // All waiting commands need a session, so all fail for the same reason.
                foreach (var operation in table.Waiting(commands: true).Values.ToArray())
                    fail(operation, ReplyErrors.Of(operation, reply, from));
                break;
        }
    }

    void OnExpired(NodeId from, string? error)
    {
        var lost = _id!.Value;
        Forget();
        foreach (var operation in table.OfSession(lost))
        {
            if (operation.Attempt is null && !operation.MayBeApplied)
                (operation.Session, operation.SessionSequence) = (LogIndex.Zero, 0);
            else fail(operation, ReplyErrors.SessionExpired(lost, from, error));
        }

        flush();
    }

    void RetryUnanswered(TimeSpan now)
    {
        _retryScanAt = null;
        var unanswered = table.InFlight(_ => true).Where(operation => operation.IsInSession).ToList();
        if (unanswered.Count == 0) return;
        var maySend = router.MaySendToLeader(now);
        _retryScanAt = now + (maySend ? settings.RetryInterval : settings.LeaderPollInterval);
        if (!maySend) return;

        var due = unanswered.FindAll(each => now >= each.RetryAt && each.Attempt!.Node == router.View.Leader);
        for (var sent = 0; sent < due.Count;)
        {
            var batch = ClientBatch.Take(due.Skip(sent), commands: true, this, table, router.View, settings, now);
            sent += batch.Operations.Count;
            var attempt = router.NewAttempt(batch.Message, now);
            foreach (var (operation, requestId) in batch.Operations)
            {
                operation.MayBeApplied = true;
                table.MarkSent(operation, requestId, attempt);
                operation.RetryAt = now + Backoff(++operation.Retries);
                var copy = RequestCopies.Of(operation.Retries);
                operation.Unrefused = operation.Unrefused.IsEmpty || copy.IsEmpty ? default
                    : operation.Unrefused.With(copy);
            }

            _sentAt = _usedAt = now;
            router.SendToLeader(batch.Message, now);
        }
    }

    TimeSpan Backoff(int retries) => settings.RetryInterval * (1 << Math.Min(retries, MaxBackoffDoublings));

    // A request that was sent at this time has been answered, so the session was alive then.
    void ConfirmAlive(TimeSpan sentAt)
    {
        if (sentAt > _aliveAt) _aliveAt = sentAt;
    }

    void SendClose(BatchSession session)
    {
        if (router.View.Address is { } leader)
            router.Send(leader, Call(SessionAction.Close, 0, session), wantsReply: false);
    }

    ProposeBatch Call(SessionAction act, long requestId, BatchSession? session) =>
        new(settings.ClusterId, settings.GroupId, []) { Session = session, Call = new SessionCall(requestId, act) };

    void Forget()
    {
        (_id, _keepAlive, Opening) = (null, default, null);
        _unanswered.Clear();
        _cursor = _nextSequence;
    }
}
