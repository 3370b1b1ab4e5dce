using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using AkkaRaft.Transport;

namespace AkkaRaft.Client;

/// <summary>
/// Finds the leader, sends it the operations in batches, and ends each with what is known. A command that may be in a
/// log is sent again only in its session, under its number.
/// </summary>
internal sealed partial class RaftClientActor : UntypedActor, IWithTimers
{
    static readonly TimeSpan ShortestTimer = TimeSpan.FromMilliseconds(1);

    readonly RaftClientSettings _settings;
    readonly OpenOperations _intake;
    readonly Func<NodeAddress, ICanTell> _resolve;
    readonly Bundler _bundler = Bundler.Of(Context.System);
    readonly PartialMessages _partial = new(Context.System);
    readonly string _nodesSystem;
    readonly LeaderView _view = new();
    readonly ForeignNodes _foreign = new();
    readonly LeaderSearch _search;
    readonly ContactDiscovery? _discovery;
    readonly OperationTable _table = new();
    readonly NodeReads _nodeReads;
    readonly DeadlineQueue _deadlines = new();
    readonly AnswerDelivery _delivery = new();
    readonly OperationMetrics _metrics;
    TimeSpan? _wakeAt;
    bool _flushing;

    public RaftClientActor(RaftClientSettings settings, OpenOperations intake, Func<NodeAddress, ICanTell> resolve,
        ContactDiscovery? discovery)
    {
        _discovery = discovery;
        _settings = settings;
        _intake = intake;
        _resolve = resolve;
        _nodesSystem = settings.SystemName.Length > 0 ? settings.SystemName : Context.System.Name;
        _search = new LeaderSearch(settings);
        _session = new ClientSession(settings);
        _nodeReads = new NodeReads(settings, _table, _search, PlaceOf);
        _metrics = new OperationMetrics(settings, intake);
    }

    public static Props Props(RaftClientSettings settings, OpenOperations intake,
        Func<NodeAddress, ICanTell> resolve, ContactDiscovery? discovery) =>
        Akka.Actor.Props.Create(() => new RaftClientActor(settings, intake, resolve, discovery));

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        foreach (var type in WatchedEvents) Context.System.EventStream.Subscribe(Self, type);
        // A shared client stops right after the application's actors, and tries to close its session.
        var application = ((ExtendedActorSystem)Context.System).Guardian;
        if (!Context.Parent.Equals(application)) Context.Watch(application);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _partial.Report(hasInFlight: false);
        _delivery.Send();
        CloseSession();
        foreach (var operation in _intake.Close())
        {
            var closed = operation.Closed;
            _metrics.Ended(operation, closed);
            operation.Fail(closed);
        }

        _intake.Closed();
    }

    // A restarted actor would not know what is under way. PostStop has ended all of it.
    protected override void PostRestart(Exception reason) => Context.Stop(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case OperationsArrived:
                BeginArrived();
                break;
            case CancelOperation cancel:
                BeginArrived();   // it may be among them
                if (End(cancel.Operation, OperationMetrics.Canceled)) cancel.Operation.Cancel(cancel.Token);
                break;
            case Flush:
                Send();
                break;
            case Wake:
                _wakeAt = null;
                break;
            case ClientReplyBatch replies:
                OnReplies(replies);
                break;
            case LeaderReply { IsOtherCluster: true } reply:
                _foreign.Hear(reply, _intake.Now);
                break;
            case LeaderReply reply:
                if (reply.WhyNone is { } why) _view.LastRefusal = ClientErrors.Quoted(reply.From, why);
                _search.Learn(reply.Members);
                if (reply.Members.Count > 0) _intake.Members = reply.Members;
                OnHint(reply.From, reply.Leader);
                break;
            case Discovered found:
                foreach (var address in _search.Discover(found.Addresses)) AskWhoLeads(address);
                break;
            case PieceRequest request:
                Sender.Tell(request.AnswerFrom((_nodeReads.InFlight(request.Id)
                    ?? _table.InFlight(request.Id))?.Body.Large));
                OnHeard(request.Node);
                break;
            case INodeReply reply:
                OnReply(reply);
                break;
            case DisassociatedEvent gone:
                OnNodeGone(gone.RemoteAddress);
                break;
            case AssociationErrorEvent gone:
                OnNodeGone(gone.RemoteAddress);
                break;
            case QuarantinedEvent gone:
                OnNodeGone(gone.Address);
                break;
            case Terminated:
                Context.Stop(Self);
                return;
            case AllDeadLetters { Message: MessageBundle bundle }:
                foreach (var bundled in bundle.Messages) OnUndelivered(bundled.Message);
                break;
            case AllDeadLetters letter:
                OnUndelivered(letter.Message);
                break;
            default:
                Unhandled(message);
                return;
        }

        _delivery.Send();
        Settle();
    }

    static readonly Type[] WatchedEvents = [typeof(DisassociatedEvent), typeof(AssociationErrorEvent),
        typeof(QuarantinedEvent), typeof(AllDeadLetters)];

    void BeginArrived()
    {
        foreach (var operation in _intake.TakeArrived()) Begin(operation);
    }

    void Begin(Operation operation)
    {
        _deadlines.Add(operation);
        _metrics.Began(operation);
        if (operation.Node is { } node && PlaceOf(operation) is null)
        {
            Fail(operation, ClientErrors.UnknownNode(node, _settings));
            return;
        }

        switch (operation)
        {
            case CommandOrQuery state when state.From != ReadFrom.Leader:
                _nodeReads.Begin(state);
                ScheduleFlush();
                break;
            case CommandOrQuery state:
                _table.Wait(state);
                ScheduleFlush();
                break;
            case RequestOperation request:
                _requests.Add(request);
                if (request.Node is not null) Ask(request);
                break;
        }
    }

    // False if the operation had ended before. The error is null for an answer.
    bool End(Operation operation, Exception? error)
    {
        if (operation.IsOver) return false;
        switch (operation)
        {
            case CommandOrQuery state when state.From != ReadFrom.Leader:
                _nodeReads.End(state);
                break;
            case CommandOrQuery state:
                _table.Remove(state);
                _session.Ended(state);
                if (_table.HasWaiting) ScheduleFlush();   // there may be room for it now
                break;
            case RequestOperation request:
                _requests.Remove(request);
                break;
        }

        _intake.Release(operation);
        _deadlines.Ended();
        _metrics.Ended(operation, error);
        return true;
    }

    // The message comes behind those in the mailbox, so their operations share a batch.
    void ScheduleFlush()
    {
        if (_flushing) return;
        _flushing = true;
        Self.Tell(Flush.Instance);
    }

    void Send()
    {
        BeginArrived();
        _flushing = false;
        foreach (var (to, queries) in _nodeReads.Send(_intake.Now, _intake.Format)) Tell(to, queries);

        if (!MayAskLeader(_intake.Now) || _view is not { Leader: { } leader, Address: { } address }) return;

        AskLeader(leader, address);
        foreach (var commands in (ReadOnlySpan<bool>)[true, false])
        {
            if (commands && _settings.Sessions)
            {
                SendInSession(leader, address);
                continue;
            }

            var waiting = _table.Waiting(commands);
            while (waiting.Count > 0 && MaySend(commands))
            {
                var batch = ClientBatch.Take(waiting.Values, commands, _table, _settings, _intake.Format);
                var attempt = new Attempt(leader, address, _view.Term, batch.Message) { SentAt = _intake.Now };
                foreach (var (operation, requestId) in batch.Operations) _table.TakeOff(operation, requestId, attempt);
                _search.Sent(_intake.Now);
                Tell(address, batch.Message);
            }
        }
    }

    void Tell(NodeAddress to, object message) => _bundler.Tell(_resolve(to), message, Self, _intake.Format);

    // Older messages may be lost and hold nothing up. Half of the bytes are enough, for the next operation may not fit.
    bool MaySend(bool commands) =>
        _table.MessagesInFlight(commands, since: _intake.Now - _settings.SilenceBeforeProbe)
            < _partial.Limit(_intake.HasLarge)
        || _table.Waiting(commands).Count >= _settings.MaxBatchRequests
        || _table.Waiting(commands).Bytes >= _settings.MaxBatchBytes / 2;

    void OnReplies(ClientReplyBatch batch)
    {
        // Before the hint, which may end as unknown what is still under way.
        var refused = false;
        foreach (var reply in batch.Replies)
        {
            if (OnSessionReply(reply, batch.From, ref refused)) continue;
            if ((_nodeReads.InFlight(reply.RequestId) ?? _table.InFlight(reply.RequestId)) is not { } operation)
                continue;
            if (operation.From != ReadFrom.Leader)
            {
                OnNodeReply(operation, reply, batch.From);
                continue;
            }

            if (reply.Failure is { } failure)
            {
                if (operation.IsInSession) _session.Confirmed(operation.SentAt);
                Fail(operation, ClientErrors.HandlerThrew(failure, reply.Index));
                continue;
            }

            if (operation.IsInSession && OnCopysReply(operation, reply, batch.From)) continue;

            if (reply.Outcome == ClientOutcome.NotLeader
                || (reply.Outcome == ClientOutcome.Unknown && (!operation.IsCommand || operation.IsInSession)))
            {
                if (operation.IsInSession && reply.Outcome == ClientOutcome.Unknown) operation.MayBeApplied = true;
                if (reply.Error is { } why) _view.LastRefusal = ClientErrors.Quoted(batch.From, why);
                refused |= _view.Leads(operation.Attempt!);
                _table.Wait(operation);
            }
            else
            {
                OnOutcome(operation, reply, batch.From);
            }
        }

        if (refused) _view.Lose();
        // The node refuses and yet names itself as the leader: the search asks it again, at its own pace.
        if (refused && batch.Leader.Leader == batch.From) return;
        OnHint(batch.From, batch.Leader);
    }

    void OnNodeReply(CommandOrQuery operation, ClientReply reply, NodeId from)
    {
        if (reply.Outcome is ClientOutcome.NotLeader or ClientOutcome.Unknown
            || (reply.Outcome == ClientOutcome.TooStale && _nodeReads.HasOthers(reply.RequestId)))
            _nodeReads.OnRefused(reply.RequestId, ClientErrors.FromNode(from, reply.Error, "It cannot answer now."),
                _intake.Now);
        else OnOutcome(operation, reply, from);
    }

    void OnOutcome(CommandOrQuery operation, ClientReply reply, NodeId from)
    {
        if (reply.Outcome == ClientOutcome.Ok)
        {
            Answer(operation, new StateAnswer(reply.Value, reply.Index, from)
            {
                Large = PayloadReference.In(reply.Value) is null ? null : new LargeAnswer(operation, PlaceOf(from)),
            });
            return;
        }

        Fail(operation, reply.Outcome switch
        {
            ClientOutcome.Overloaded =>
                new OverloadedException(ClientErrors.FromNode(from, reply.Error,
                    "It is overloaded. Definitely not applied. Retry later."), reply.RetryAfter),
            ClientOutcome.Rejected when operation.IsCommand =>
                new CommandRejectedException(ClientErrors.FromNode(from, reply.Error,
                    "It cannot accept the command in this form. Definitely not "
                    + "applied.")) { IsTooLarge = reply.IsTooLarge },
            ClientOutcome.NotAgreed when operation.IsCommand =>
                new CommandNotAgreedException(ClientErrors.FromNode(from, reply.Error,
                    "Not all nodes can apply it yet. Definitely not applied.")),
            ClientOutcome.Rejected or ClientOutcome.QueryFailed or ClientOutcome.NotAgreed =>
                new QueryFailedException(ClientErrors.FromNode(from, reply.Error,
                    "The query failed. Nothing was changed."))
                    { IsTooLarge = reply.IsTooLarge, AwaitsUpgrade = reply.Outcome == ClientOutcome.NotAgreed },
            ClientOutcome.TooStale =>
                new TooStaleException(ClientErrors.FromNode(from, reply.Error,
                    "It is older than the query allows. Nothing was changed."), from, reply.Index),
            ClientOutcome.ResultUnavailable =>
                new ResultUnavailableException(ClientErrors.FromNode(from, reply.Error,
                    "It was done, but its result cannot be sent."), reply.Index) { IsQuery = !operation.IsCommand },
            _ => new OutcomeUnknownException(ClientErrors.FromNode(from, reply.Error, ClientErrors.UnknownByNode)),
        });
    }

    void OnHint(NodeId from, LeaderHint hint)
    {
        _intake.Format = Math.Max(_intake.Format, hint.Format);
        OnHeard(from);
        if (_view.Hear(from, hint, _search.AddressOf))
        {
            LeaveLostSession(from);
            OnNewLeader();
        }

        if (from != _view.Leader || hint.Leader != from || hint.Term != _view.Term || _requests.Count == 0) return;
        foreach (var waiting in _requests.Where(request => request.AwaitsLeader).ToArray())
            Answer(waiting, _view.LastKnown!);
    }

    void OnHeard(NodeId from)
    {
        if (from != _view.Leader) return;
        _search.Heard(_intake.Now, owesMore: IsOwedMore);
        if (_table.HasWaiting) ScheduleFlush();
    }

    void OnNewLeader()
    {
        // The new leader's log decides about them, and the new leader does not know our request ids.
        AttemptsLost(attempt => !_view.Leads(attempt), attempt => ClientErrors.Deposed(attempt, _view));
        _search.Heard(_intake.Now, owesMore: IsOwedMore);
        ScheduleFlush();
    }

    void OnNodeGone(Address? remote)
    {
        if (remote is null) return;
        AttemptsLost(attempt => attempt.Address.IsOf(remote, _nodesSystem), ClientErrors.NodeGone);
        if (_view.Address?.IsOf(remote, _nodesSystem) == true) _view.Lose();
        _nodeReads.OnNodeGone(address => address.IsOf(remote, _nodesSystem), _intake.Now);
    }

    // Akka returns only what it has surely not delivered.
    void OnUndelivered(object message)
    {
        foreach (var request in _requests.Where(request => ReferenceEquals(request.Attempt?.Message, message)))
            request.OnUndelivered();
        if (message is not (ProposeBatch or QueryBatch)) return;
        if (_session.Opening is { } opening && ReferenceEquals(opening.Message, message))
        {
            if (opening.Node == _view.Leader) _view.Lose();
            _session.StopOpening();
        }

        if (message is QueryBatch queries) _nodeReads.OnUndelivered(queries, _intake.Now);
        foreach (var operation in _table.InFlight(f => ReferenceEquals(f.Message, message)))
        {
            if (operation.Attempt!.Node == _view.Leader) _view.Lose();
            _table.Wait(operation);
        }
    }

    void AttemptsLost(Func<Attempt, bool> which, Func<Attempt, Exception> error)
    {
        foreach (var operation in _table.InFlight(which)) AttemptLost(operation, error);
        if (_session.Opening is { } opening && which(opening)) _session.StopOpening();
        foreach (var request in _requests)
        {
            if (request is { Attempt: { } attempt, AwaitsLeader: false } && which(attempt)) request.OnAttemptLost();
        }
    }

    // No reply will come. Queries and commands in a session may go again; any other command may be in a log.
    void AttemptLost(CommandOrQuery operation, Func<Attempt, Exception> error)
    {
        if (operation.IsInSession) operation.MayBeApplied = true;
        else if (operation.IsCommand)
        {
            Fail(operation, error(operation.Attempt!));
            return;
        }

        _table.Wait(operation);
        ScheduleFlush();
    }

    void Settle()
    {
        var now = _intake.Now;
        while (_deadlines.Due(now) is { } late) Fail(late, Explained(Late(late), now - late.Timeout));

        if (_discovery is not null && (MustSearch(now) || _nodeReads.IsBusy)) _discovery.LookUp(Self, now);
        if (MustSearch(now) && now >= _search.NextAskAt)
        {
            foreach (var address in _search.Ask(_view, now)) AskWhoLeads(address);
        }

        foreach (var request in _requests)
        {
            if (request.Node is not null && request.SendAt <= now) Ask(request);
        }

        OnTimeOfSession(now);
        if (_nodeReads.OnTime(now) || _nodeReads.HasReady
            || (MayAskLeader(now) && _requests.Exists(request => request.MayGoToLeader(now)))) ScheduleFlush();

        _partial.Report(_table.HasInFlight);
        Arm(now);
    }

    void AskWhoLeads(NodeAddress address)
    {
        if (MisnamedSystems.Of(Context.System).NameAt(dialed => address.IsOf(dialed, _nodesSystem)) is { } other)
            _foreign.Meet(address, other, _intake.Now);
        Tell(address, new WhoLeadsRequest(_settings.ClusterId, _settings.GroupId));
    }

    Exception Explained(Exception error, TimeSpan began) => error is not NotLeaderException none ? error
        : _foreign.Explain(none, began, _intake.Members is [_, ..] known ? known.Count : _search.ContactPoints.Count);

    Exception Late(Operation operation) => operation switch
    {
        CommandOrQuery { IsCommand: true, IsInSession: false } state when _session.Opening is { } opening =>
            ClientErrors.NoSession(state, opening, _view),
        { Node: { } node } when PlaceOf(operation) is null => ClientErrors.UnknownNode(node, _settings),
        CommandOrQuery state when state.From != ReadFrom.Leader => _nodeReads.Late(state),
        CommandOrQuery state => ClientErrors.Late(state, _view, _settings),
        _ => operation.Late(PlaceOf(operation))
            ?? ClientErrors.NoLeader(operation.Timeout, _view, _settings, "Nothing was changed."),
    };

    bool MustSearch(TimeSpan now) =>
        _requests.Exists(request => request.AwaitsLeader) || (IsBusy && (_view.Leader is null || IsSilent(now)));

    // The leader may be dead. What is not sent to it can still go to the next one, surely not applied.
    bool MayAskLeader(TimeSpan now) => _view.Leader is not null && !IsSilent(now);

    bool IsSilent(TimeSpan now) => _view.Leader is not null && now >= _search.SilentAt;

    bool IsBusy => _table.HasWaiting || _table.HasInFlight || _requests.Exists(request => request.Node is null);

    bool IsOwedMore =>
        _table.HasInFlight || _requests.Exists(request => request is { Attempt: not null, AwaitsLeader: false });

    NodeAddress? PlaceOf(Operation operation) =>
        operation.Address ?? (operation.Node is { } node ? PlaceOf(node) : null);

    NodeAddress? PlaceOf(NodeId node) => node == _view.Leader ? _view.Address : _search.AddressOf(node);

    void Arm(TimeSpan now)
    {
        var next = NextOfSession(_deadlines.Next() ?? TimeSpan.MaxValue);
        if (MustSearch(now)) next = Earlier(next, _search.NextAskAt);
        else if (IsBusy && _search.SilentAt is { } silentAt) next = Earlier(next, silentAt);
        if (_nodeReads.NextAt is { } again) next = Earlier(next, again);
        foreach (var request in _requests)
        {
            if (request.SendAt > now) next = Earlier(next, request.SendAt);
        }

        if (next == TimeSpan.MaxValue || _wakeAt <= next) return;

        _wakeAt = next;
        var delay = next - now;
        // Rounded up: a timer that fires too early would only be set again.
        var rounded = TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds));
        Timers.StartSingleTimer(Wake.Instance, Wake.Instance, rounded < ShortestTimer ? ShortestTimer : rounded);
    }

    static TimeSpan Earlier(TimeSpan left, TimeSpan right) => left < right ? left : right;

    sealed class Flush : INoSerializationVerificationNeeded
    {
        public static readonly Flush Instance = new();
    }

    sealed class Wake : INoSerializationVerificationNeeded
    {
        public static readonly Wake Instance = new();
    }
}
