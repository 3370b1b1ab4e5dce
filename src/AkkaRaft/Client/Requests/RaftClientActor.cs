using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using AkkaRaft.Transport;

namespace AkkaRaft.Client;

/// <summary>
/// Finds the leader, sends it the operations in batches, and completes each with its outcome. A command that may be in
/// a log is retried only in its session, under its sequence number.
/// </summary>
internal sealed class RaftClientActor : UntypedActor, IWithTimers
{
    static readonly Flush FlushMessage = new();
    static readonly Wake WakeMessage = new();
    static readonly Type[] WatchedEvents = [typeof(DisassociatedEvent), typeof(AssociationErrorEvent),
        typeof(QuarantinedEvent), typeof(AllDeadLetters)];

    readonly RaftClientSettings _settings;
    readonly OpenOperations _open;
    readonly ContactDiscovery? _discovery;
    readonly ClientRouter _router;
    readonly ClientSession _session;
    readonly CommandOrder? _order;
    readonly NodeReads _nodeReads;
    readonly DirectReads _direct;
    readonly LeaderRoute _leader;

    // The first one that accepts an operation gets it.
    readonly IRoute[] _routes;
    readonly ClientOverload _overload;
    readonly CanceledQueries _canceled;
    readonly WatchingNodes _watches;
    readonly OperationMetrics _metrics;
    readonly RefusalDetails _details;
    readonly SystemClients _clients = SystemClients.Of(Context.System);
    readonly ForeignNodes _foreign = new(AccessControl.Of(Context.System));
    readonly OperationTable _table = new();
    readonly List<RequestOperation> _requests = [];
    readonly PostponedOperations _postponed = new();
    readonly DeadlineQueue _deadlines = new();
    readonly AnswerDelivery _delivery = new();
    TimeSpan? _wakeAt;
    bool _flushing;
    bool _isCountedBusy;

    public RaftClientActor(RaftClientSettings settings, OpenOperations open, Func<NodeAddress, ICanTell> resolve,
        ContactDiscovery? discovery, OwnReplica? replica)
    {
        (_settings, _open, _discovery) = (settings, open, discovery);
        _router = new ClientRouter(settings, resolve, Bundler.Of(Context.System), Self);
        _session = new ClientSession(settings, open, _table, _router, Fail, ScheduleFlush);
        _order = settings.IsOrdered ? new CommandOrder(settings.RequestTimeout, _session, _router.View, open) : null;
        _overload = new ClientOverload(settings, _table, _router);
        _leader = new LeaderRoute(settings, _table, _router, _session, _overload);
        _nodeReads = new NodeReads(settings, _table, _router, _leader, replica);
        _direct = new DirectReads(settings, _table, _leader, replica, Self);
        _routes = [_nodeReads, _direct, _leader];
        _canceled = new CanceledQueries(settings, _router);
        _watches = new WatchingNodes(settings, _router, _canceled);
        _metrics = new OperationMetrics(settings, open);
        _details = new RefusalDetails(Serialization.PayloadCodec.Get(Context.System),
            Logging.GetLogger(Context.System, typeof(RaftClient)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public TimeSpan Now => _open.Now;

    public TimeSpan NextPoll => _open.Now + _settings.LeaderPollInterval;

    LeaderView View => _router.View;

    LeaderSearch Search => _router.Search;

    public void Answer<T>(Operation<T> operation, T answer)
    {
        if (End(operation, null)) operation.Succeed(answer, _delivery);
    }

    public void Fail(Operation operation, Exception error)
    {
        if (End(operation, error)) operation.Fail(error);
    }

    public void OnNotLeader(Attempt asked)
    {
        if (View.Leads(asked)) View.Lose();
    }

    /// <summary>Keeps an operation that needs an unfinished index for a later retry at the leader.</summary>
    public bool TryPostpone(CommandOrQuery operation, ClientReply reply)
    {
        // A command's retry would be a new command, and run after its successors. A query's would hold them up.
        if (_order is not null) return false;
        if (reply is not ({ AwaitsIndex: true } or { Failure.Type: UnfinishedIndex.FailureType })
            || !_postponed.TryAdd(operation, _open.Now)) return false;
        Detach(operation);
        operation.Renew(_leader);
        return true;
    }

    public void Complete(CommandOrQuery operation, ClientReply reply, NodeId from)
    {
        if (reply.Failure is { } failure)
        {
            Fail(operation, ReplyErrors.HandlerThrew(failure, reply.Index, _details.Read));
            return;
        }

        if (reply.Outcome != ClientOutcome.Ok)
        {
            if (reply is { Outcome: ClientOutcome.Overloaded, AwaitsIndex: false })
                _overload.OnRefused(operation, _open.Now);
            Fail(operation, ReplyErrors.Of(operation, reply, from, _details.Read));
            return;
        }

        if (reply.WatchStamp != 0 && operation.Watch is { } watch)
            _watches.OnConfirmed(watch, reply, operation.Attempt!, _open.Now);

        // A large result is fetched within the command's timeout, which this reply has restarted.
        if (_order?.LaterDeadline(operation, _open.Now) is { } deadline) operation.Prolong(deadline, _open.Now);
        var large = PayloadReference.In(reply.Value) is { } reference
            ? new LargeAnswer(operation, reference, from, _router.AddressOf(from))
            : null;
        Answer(operation, new StateAnswer(reply.Value, reply.Index, from)
            { Large = large, Shared = reply.Shared, IsQuery = !operation.IsCommand });
    }

    // The flush queues behind the messages in the mailbox, so their operations share a batch.
    public void ScheduleFlush()
    {
        if (_flushing) return;
        _flushing = true;
        Self.Tell(FlushMessage);
    }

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
        ReportBusy(false);
        _open.Overload.CloseUpTo(TimeSpan.Zero);
        _delivery.Send();
        _session.Close();
        foreach (var operation in _open.Close())
        {
            var closed = operation.ClosedError;
            _metrics.Ended(operation, closed);
            operation.Fail(closed);
        }

        _watches.Close();
        _open.Closed();
    }

    // A restarted actor would not know what is in flight. PostStop has ended all operations.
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
                if (_canceled.Add(cancel.Operation)) ScheduleFlush();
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
            case WatchNotice notice:
                _watches.OnNotice(notice, _open.Now);
                break;
            case ReleaseWatch release:
                _watches.Release(release.Call);
                ScheduleFlush();
                break;
            case LeaderReply { IsOtherCluster: true } reply:
                _foreign.OnReply(reply, _open.Now);
                break;
            case LeaderReply reply:
                View.OnRefusal(reply.From, reply.WhyNone);
                Search.Learn(reply.Members);
                if (reply.Members.Count > 0) _open.Members = reply.Members;
                OnHint(reply.From, reply.Leader);
                break;
            case Discovered found:
                foreach (var address in Search.Discover(found.Addresses)) AskWhoLeads(address);
                break;
            case PieceRequest request:
                Sender.Tell(request.AnswerFrom(InFlight(request.Id)?.Body.Large));
                OnHeard(request.Node);
                break;
            case RequestDenied denial:
                foreach (var request in _requests.ToArray()) request.OnDenied(denial, this);
                OnHeard(denial.From);
                break;
            case INodeReply reply:
                // Before the reply's leader hint is applied, which may cause requests in flight to be retried.
                foreach (var request in _requests.ToArray()) request.OnReply(reply, this);
                if (reply.Leader is { } hint) OnHint(reply.From, hint);
                else OnHeard(reply.From);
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
        RunDueWork();
    }

    void BeginArrived()
    {
        if (_open.TakeArrived() is not [_, ..] arrived) return;
        var now = _open.Now;
        foreach (var operation in arrived)
        {
            if (operation is CommandOrQuery call) _overload.OnBegun(call, now);
            Begin(operation);
        }
    }

    void Begin(Operation operation)
    {
        _deadlines.Add(operation);
        _metrics.Began(operation);
        if (operation.Node is { } node && _router.AddressOf(operation) is null)
        {
            Fail(operation, ClientErrors.UnknownNode(node, _settings));
            return;
        }

        switch (operation)
        {
            case CommandOrQuery call:
                foreach (var route in _routes)
                {
                    if (route.TryBegin(call)) break;
                }

                ScheduleFlush();
                break;
            case RequestOperation request:
                _requests.Add(request);
                if (request.Node is not null) SendToNode(request);
                break;
        }
    }

    void Detach(Operation operation)
    {
        switch (operation)
        {
            case CommandOrQuery { Route: { } route } call:
                route.End(call);
                // The pipeline or the session may have capacity now.
                if (route == _leader && _table.HasWaiting) ScheduleFlush();
                break;
            case RequestOperation request:
                _requests.Remove(request);
                break;
        }
    }

    // False if the operation had ended before. The error is null for an answer.
    bool End(Operation operation, Exception? error)
    {
        if (operation.IsOver) return false;
        Detach(operation);
        if (operation is CommandOrQuery call)
        {
            if (error is null) _overload.OnAnswered(call);
            else if (error == OperationMetrics.Canceled) _overload.OnCanceled(call, _open.Now);
        }

        _open.Release(operation);
        _deadlines.Ended();
        _metrics.Ended(operation, error);
        return true;
    }

    void Send()
    {
        BeginArrived();
        _flushing = false;
        var now = _open.Now;
        _canceled.Send();
        _direct.Send(now);
        _nodeReads.Send(now);
        if (!_router.MaySendToLeader(now)) return;
        if (_requests.Count > 0) SendRequests(now);
        SendBatches(commands: true, _settings.Sessions ? _session : null, now);
        SendBatches(commands: false, null, now);
    }

    void SendRequests(TimeSpan now)
    {
        foreach (var request in _requests.Where(each => each.MayGoToLeader(now)).OrderBy(each => each.GoesLast))
        {
            request.RequestId = _table.NextRequestId();
            request.Attempt = _router.NewAttempt(request.NextMessage(_settings), now);
            _router.SendToLeader(request.Attempt.Message, now);
        }
    }

    void SendBatches(bool commands, ClientSession? session, TimeSpan now)
    {
        var waiting = _table.Waiting(commands);
        if (waiting.Count == 0 || session?.EnsureOpen(now) == false) return;
        var order = commands ? _order : null;
        while (order is null && waiting.Oldest is { } late && _overload.IsLate(late, session?.IsFull == true, now))
        {
            _overload.OnRefused(late, now);
            Fail(late, ClientErrors.Backlogged());
        }

        while (waiting.Count > 0 && MaySendBatch(commands, now))
        {
            var batch = ClientBatch.Take(order?.Sendable(waiting, now) ?? waiting.Values, commands, session, _table,
                View, _settings, now);
            if (batch.Operations.Count == 0) return;
            var attempt = _router.NewAttempt(batch.Message, now);
            foreach (var (operation, requestId) in batch.Operations) _table.MarkSent(operation, requestId, attempt);
            session?.OnSent(batch, now);
            _router.SendToLeader(batch.Message, now);
        }
    }

    // When the pipeline is full, only full batches are sent; otherwise many callers in a loop would cause one message
    // per call. Old batches may be lost and do not count. Half of the bytes is full: the next operation may not fit.
    bool MaySendBatch(bool commands, TimeSpan now) =>
        _table.MessagesInFlight(commands, now - _settings.SilenceBeforeProbe) < _clients.PipelineDepth(_open.HasLarge)
        || _table.Waiting(commands).Count >= _settings.MaxBatchRequests
        || _table.Waiting(commands).Bytes >= _settings.MaxBatchBytes / 2;

    void SendToNode(RequestOperation request)
    {
        request.SendAt = _open.Now + (request.RetryInterval ?? _settings.LeaderPollInterval);
        if (_router.AddressOf(request) is { } node) _router.Send(node, request.NextMessage(_settings));
    }

    CommandOrQuery? InFlight(long requestId)
    {
        foreach (var route in _routes)
        {
            if (route.InFlight(requestId) is { } operation) return operation;
        }

        return null;
    }

    void OnReplies(ClientReplyBatch batch)
    {
        // Before the reply's leader hint is applied, which may end commands in flight with an unknown outcome.
        var refused = false;
        foreach (var each in batch.Replies)
        {
            var reply = each.IsDenied ? each with { Error = batch.Replies[0].Error } : each;
            if (_session.OnSessionReply(reply, batch.From, ref refused)) continue;
            if (InFlight(reply.RequestId) is { Route: { } route } operation)
                refused |= route.OnReply(operation, reply, batch, this);
        }

        if (refused) View.Lose();
        // The node refuses and yet names itself as the leader: the search asks it again, at its own pace.
        if (refused && batch.Leader.Leader == batch.From) return;
        OnHint(batch.From, batch.Leader);
    }

    void OnHint(NodeId from, LeaderHint hint)
    {
        OnHeard(from);
        if (View.OnHint(from, hint, Search.AddressOf)) OnNewLeader();
        if (from != View.Leader || hint.Leader != from || hint.Term != View.Term || _requests.Count == 0) return;
        foreach (var waiting in _requests.Where(request => request.AwaitsLeader).ToArray())
            Answer(waiting, View.LastKnown!);
    }

    void OnHeard(NodeId from)
    {
        if (from != View.Leader) return;
        Search.OnHeard(_open.Now, owesMore: AwaitsLeaderReply);
        if (_table.HasWaiting) ScheduleFlush();
    }

    void OnNewLeader()
    {
        // Attempts at earlier leaders get no reply: the new leader decides their fate, but lacks our request ids.
        AttemptsLost(attempt => !View.Leads(attempt), attempt => ClientErrors.Deposed(attempt, View));
        Search.OnHeard(_open.Now, owesMore: AwaitsLeaderReply);
        ScheduleFlush();
    }

    void OnNodeGone(Address? remote)
    {
        if (remote is null) return;
        AttemptsLost(attempt => attempt.Address.IsOf(remote, NodesSystem), ClientErrors.NodeGone);
        if (View.Address is { } leader && leader.IsOf(remote, NodesSystem))
        {
            View.Lose();
            // The next leader may be elected before the search has found a live node. One that is asked announces it.
            foreach (var other in IsBusy ? Search.AllBut(leader) : []) AskWhoLeads(other);
        }

        _watches.OnNodeGone(address => address.IsOf(remote, NodesSystem));
        _nodeReads.OnNodeGone(address => address.IsOf(remote, NodesSystem), _open.Now);
    }

    void OnUndelivered(object message)
    {
        foreach (var request in _requests.Where(request => ReferenceEquals(request.Attempt?.Message, message)))
            request.OnUndelivered();
        if (message is not IClientBatch batch) return;
        foreach (var route in _routes)
        {
            if (route.OnUndelivered(batch, _open.Now)) ScheduleFlush();
        }
    }

    void AttemptsLost(Func<Attempt, bool> which, Func<Attempt, Exception> error)
    {
        foreach (var operation in _table.InFlight(which)) AttemptLost(operation, error);
        if (_session.Opening is { } opening && which(opening)) _session.AbandonOpening();
        foreach (var request in _requests)
        {
            if (request is { Attempt: { } attempt, AwaitsLeader: false } && which(attempt)) request.OnAttemptLost();
        }
    }

    // No reply will come. Queries and commands in a session can be retried; any other command may be in a log.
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

    void RunDueWork()
    {
        var now = _open.Now;
        while (_deadlines.Due(now) is { } late)
        {
            if (late is CommandOrQuery call && _order?.LaterDeadline(call, now) is { } deadline)
                _deadlines.Extend(call, deadline, now);
            else Fail(late, Explained(TimeoutError(late), now - late.Timeout));
        }

        while (_postponed.TakeDue(now) is { } retry)
        {
            _table.Wait(retry);
            ScheduleFlush();
        }

        if (_discovery is not null && (MustSearch(now) || _nodeReads.IsBusy)) _discovery.LookUp(Self, now);
        if (MustSearch(now) && now >= Search.NextAskAt)
        {
            foreach (var address in Search.Ask(View, now)) AskWhoLeads(address);
        }

        foreach (var request in _requests)
        {
            if (request.Node is not null && request.SendAt <= now) SendToNode(request);
        }

        _session.OnTime(now);
        _watches.OnTime(now);
        if (_nodeReads.OnTime(now)) ScheduleFlush();
        if (_router.MaySendToLeader(now) && _requests.Exists(request => request.MayGoToLeader(now))) ScheduleFlush();

        _overload.Update(_open.Overload, _session, now);
        ReportBusy(_table.HasInFlight);
        SetTimer(now);
    }

    void ReportBusy(bool isBusy)
    {
        if (isBusy != _isCountedBusy) _clients.AddBusy(isBusy ? 1 : -1);
        _isCountedBusy = isBusy;
    }

    void AskWhoLeads(NodeAddress address)
    {
        if (MisnamedSystems.Of(Context.System).NameAt(dialed => address.IsOf(dialed, NodesSystem)) is { } other)
            _foreign.OnOtherSystem(address, other, _open.Now);
        _router.Send(address, new WhoLeadsRequest(_settings.ClusterId, _settings.GroupId));
    }

    Exception Explained(Exception error, TimeSpan began) => error is not NotLeaderException none ? error
        : _foreign.Explain(none, began, _open.Members is [_, ..] known ? known.Count : Search.ContactPoints.Count);

    Exception TimeoutError(Operation operation) => operation switch
    {
        { Node: { } node } when _router.AddressOf(operation) is null => ClientErrors.UnknownNode(node, _settings),
        CommandOrQuery { Route: { } route } call => route.TimeoutError(call, _open.Now),
        _ => operation.TimeoutError(_router.AddressOf(operation))
            ?? ClientErrors.NoLeader(operation.Timeout, View, _settings, "Nothing was changed."),
    };

    bool MustSearch(TimeSpan now) =>
        _requests.Exists(request => request.AwaitsLeader) || (IsBusy && !_router.MaySendToLeader(now));

    string NodesSystem => _settings.SystemNameIn(Context.System);

    bool IsBusy => _table.HasWaiting || _table.HasInFlight || _requests.Exists(request => request.Node is null);

    bool AwaitsLeaderReply =>
        _table.HasInFlight || _requests.Exists(request => request is { Attempt: not null, AwaitsLeader: false });

    void SetTimer(TimeSpan now)
    {
        var next = _deadlines.Next().OrEarlier(_session.NextDue(now)).OrEarlier(_nodeReads.NextAt)
            .OrEarlier(_postponed.NextAt).OrEarlier(_watches.NextAt)
            .OrEarlier(MustSearch(now) ? Search.NextAskAt : IsBusy ? Search.SilentAt : null);
        foreach (var request in _requests)
        {
            if (request.SendAt > now) next = next.OrEarlier(request.SendAt);
        }

        if (next is not { } at || at == TimeSpan.MaxValue || _wakeAt <= at) return;
        _wakeAt = at;
        // Rounded up: a timer that fires too early would only be set again.
        var delay = TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling((at - now).TotalMilliseconds)));
        Timers.StartSingleTimer(WakeMessage, WakeMessage, delay);
    }

    sealed class Flush : INoSerializationVerificationNeeded;

    sealed class Wake : INoSerializationVerificationNeeded;
}
