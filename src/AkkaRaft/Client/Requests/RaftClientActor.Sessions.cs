using Akka.Actor;

namespace AkkaRaft.Client;

/// <content>
/// Commands in a session (thesis 6.3). The group applies each number once, so an unanswered command is sent again under
/// its number. If its session is lost, a command that was sent never goes into another one.
/// </content>
internal sealed partial class RaftClientActor
{
    readonly ClientSession _session;
    TimeSpan? _retryScanAt;

    void SendInSession(NodeId leader, NodeAddress address)
    {
        var waiting = _table.Waiting(commands: true);
        if (waiting.Count == 0) return;
        var now = _intake.Now;
        if (_session.Id is not null && !_session.HasUnanswered && _session.IsDoubtful(now)) _session.Forget();
        if (_session.Id is null)
        {
            if (_session.Opening is null || now >= _session.OpenAgainAt)
                AskForSession(new Attempt(leader, address, _view.Term, Calling(SessionAct.Open, OpeningNumber())), now);
            return;
        }

        while (waiting.Count > 0 && MaySend(commands: true))
        {
            var batch = ClientBatch.TakeInSession(waiting.Values, _table, _session, _settings, _intake.Format);
            if (batch.Operations.Count == 0) return;
            var attempt = new Attempt(leader, address, _view.Term, batch.Message) { SentAt = now };
            foreach (var (operation, requestId) in batch.Operations)
            {
                _table.TakeOff(operation, requestId, attempt);
                operation.Retries = 0;
                operation.SentAt = now;
                operation.RetryAt = now + _settings.RetryInterval;
            }

            _retryScanAt ??= now + _settings.RetryInterval;
            TellInSession(address, batch.Message, now);
        }
    }

    // The same number again: a reply to either copy will do. If the other copy opens a session too, it is closed.
    long OpeningNumber() => _session.Opening is null ? _table.NextRequestId() : _session.OpeningId;

    void AskForSession(Attempt attempt, TimeSpan now)
    {
        _session.Opens(((ProposeBatch)attempt.Message).Call!.Value.RequestId, attempt, now);
        _search.Sent(now);
        Tell(attempt.Address, attempt.Message);
    }

    ProposeBatch Calling(SessionAct act, long requestId) => new(_settings.ClusterId, _settings.GroupId, [])
    {
        Session = act == SessionAct.Open ? null : _session.InBatch, Call = new SessionCall(requestId, act),
    };

    void TellInSession(NodeAddress address, object message, TimeSpan now)
    {
        _session.Sent(now, isUse: true);
        _search.Sent(now);
        Tell(address, message);
    }

    /// <summary>True if the reply concerns the session itself.</summary>
    bool OnSessionReply(ClientReply reply, NodeId from, ref bool refused)
    {
        if (_session.Opening is { } opening && reply.RequestId == _session.OpeningId)
        {
            OnOpeningReply(opening, reply, from, ref refused);
            return true;
        }

        if (reply is { Outcome: ClientOutcome.Ok, Session: not null })
        {
            if (reply.Index != _session.Id) Close(new BatchSession(reply.Index, 1));
            return true;
        }

        if (_session.KeepingId == 0 || reply.RequestId != _session.KeepingId) return false;
        if (reply.Outcome == ClientOutcome.Ok) _session.Kept();
        else if (reply.Outcome == ClientOutcome.SessionExpired) OnSessionExpired(from, reply.Error);
        return true;
    }

    void OnOpeningReply(Attempt opening, ClientReply reply, NodeId from, ref bool refused)
    {
        switch (reply.Outcome)
        {
            case ClientOutcome.Ok when reply.Session is { } grant:
                _session.Opened(reply.Index, grant, opening.Term, _intake.Now);
                LeaveLostSession(from);
                ScheduleFlush();
                break;
            case ClientOutcome.NotLeader or ClientOutcome.Unknown or ClientOutcome.Ok:
                if (reply.Error is { } why) _view.LastRefusal = ClientErrors.Quoted(from, why);
                refused |= _view.Leads(opening);
                _session.StopOpening();
                break;
            default:
                // All waiting commands need a session, so all fail for the same reason.
                _session.StopOpening();
                foreach (var operation in _table.Waiting(commands: true).Values.ToArray())
                    OnOutcome(operation, reply, from);
                break;
        }
    }

    /// <summary>
    /// True if the reply to a command in a session is handled, or does not tell what became of the command.
    /// </summary>
    bool OnCopysReply(CommandOrQuery operation, ClientReply reply, NodeId from)
    {
        switch (reply.Outcome)
        {
            case ClientOutcome.SessionExpired:
                OnSessionExpired(from, reply.Error);
                return true;
            case ClientOutcome.Overloaded when operation.MayBeApplied:
                return true;   // as if the reply was lost
            case ClientOutcome.Rejected or ClientOutcome.NotAgreed when operation.MayBeApplied:
                Fail(operation, ClientErrors.RefusedAfterSent(from, reply.Error));
                return true;
            case ClientOutcome.Ok:
                _session.Confirmed(operation.SentAt);
                return false;
            default:
                return false;
        }
    }

    void OnSessionExpired(NodeId from, string? error)
    {
        var lost = _session.Id!.Value;
        _session.Forget();
        foreach (var operation in _table.OfSession(lost))
        {
            if (operation.Attempt is null && !operation.MayBeApplied)
                (operation.Session, operation.SessionSequence) = (LogIndex.Zero, 0);
            else Fail(operation, ClientErrors.SessionExpired(lost, from, error));
        }

        ScheduleFlush();
    }

    /// <summary>
    /// The group was recovered, as only the terms show. The entry that opened the session may be lost, and its index
    /// may name another client's session.
    /// </summary>
    void LeaveLostSession(NodeId from)
    {
        var isRecovered = _view.Term.Value - _session.Term.Value >= ManualRecovery.TermsAhead / 2;
        if (isRecovered && _session.IsNamedByIndex) OnSessionExpired(from, "The group was recovered since then.");
    }

    void OnTimeOfSession(TimeSpan now)
    {
        if (now >= _retryScanAt) SendAgain(now);
        if (WaitsForSession(now) && now >= _session.OpenAgainAt) ScheduleFlush();
        if (now < _session.NextKeepAt || _session.NextKeepAt is null || _session.HasUnanswered) return;

        if (_session.IsUnused(now))
        {
            CloseSession();
            return;
        }

        _session.Sent(now, isUse: false);
        if (_view.Address is not { } address) return;   // no search only for this
        _session.Keeps(_table.NextRequestId(), now);
        _search.Sent(now);
        Tell(address, Calling(SessionAct.Keep, _session.KeepingId));
    }

    void SendAgain(TimeSpan now)
    {
        _retryScanAt = null;
        var unanswered = _table.InFlight(_ => true).Where(operation => operation.IsInSession).ToList();
        if (unanswered.Count == 0) return;
        if (_view.Address is not { } address || IsSilent(now))
        {
            _retryScanAt = now + _settings.LeaderPollInterval;
            return;
        }

        _retryScanAt = now + _settings.RetryInterval;

        var due = unanswered.Where(operation => now >= operation.RetryAt && operation.Attempt!.Node == _view.Leader)
            .ToList();
        for (var from = 0; from < due.Count;)
        {
            var batch = ClientBatch.Again(due.Skip(from), _session, _settings, _intake.Format);
            from += batch.Operations.Count;
            foreach (var (operation, _) in batch.Operations)
            {
                operation.MayBeApplied = true;
                _table.SendAgain(operation, batch.Message, now);
                operation.Retries++;
                operation.RetryAt = now
                    + (_settings.RetryInterval * Math.Min(1 << Math.Min(operation.Retries, 30),
                        ClientSession.MaxRetryFactor));
            }

            TellInSession(address, batch.Message, now);
        }
    }

    /// <summary>If the message is lost, the session expires.</summary>
    void CloseSession()
    {
        if (_session.Id is null) return;
        Close(_session.InBatch);
        _session.Forget();
    }

    void Close(BatchSession session)
    {
        if (_view.Address is not { } address) return;
        _bundler.Tell(_resolve(address), new ProposeBatch(_settings.ClusterId, _settings.GroupId, [])
            { Session = session, Call = new SessionCall(0, SessionAct.Close) }, ActorRefs.NoSender, _intake.Format);
    }

    // Without a leader, or with a silent one, nothing is sent: a leader that answers gets all that waits.
    bool WaitsForSession(TimeSpan now) =>
        _session.Opening is not null && _table.Waiting(commands: true).Count > 0 && MayAskLeader(now);

    TimeSpan NextOfSession(TimeSpan next)
    {
        if (_retryScanAt is { } scan) next = Earlier(next, scan);
        if (WaitsForSession(_intake.Now)) next = Earlier(next, _session.OpenAgainAt);
        if (_session.NextKeepAt is { } keep && !_session.HasUnanswered) next = Earlier(next, keep);
        return next;
    }
}
