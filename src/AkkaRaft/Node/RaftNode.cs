using Akka.Actor;
using Akka.Event;
using AkkaRaft.Metrics;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// A Raft node as an actor. Its FSM states are the roles: it recovers, takes the role that the core of its
/// <see cref="ActiveNode"/> decides on, starts over after a fault, and stops. No rule of Raft is here.
/// </summary>
internal sealed partial class RaftNode : FSM<RaftRole, NodeData>
{
    const string ReopenTimer = "reopen";
    const string OpenLogTimer = "open-log";
    const string OverdueTimer = "overdue";

    readonly RaftNodeOptions _options;
    readonly RaftSettings _settings;
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly StopStrategy _strategy = new();
    readonly NodeContext _context;
    readonly NodeChildren _children;
    readonly NodeRepairs _repairs;
    readonly JournalOutage _trouble;
    readonly NodeReports _reports;

    // Null while the node recovers or stops.
    ActiveNode? _active;

    public RaftNode(RaftNodeOptions options)
    {
        (_options, _settings) = (options, options.Settings);
        _context = new NodeContext(options, Context, this, _log);
        (_children, _repairs) = (_context.Children, _context.Repairs);
        _trouble = new JournalOutage(_settings);
        _reports = new NodeReports(_context, _trouble);
        options.Activity.Started(_context.StartedAt);

        StartWith(RaftRole.Recovering, NodeData.Starting(options));
        When(RaftRole.Recovering, Recover);
        When(RaftRole.Follower, Drive);
        When(RaftRole.PreCandidate, Drive);
        When(RaftRole.Candidate, Drive);
        When(RaftRole.Leader, Drive);
        When(RaftRole.InstallingSnapshot, Drive);
        When(RaftRole.Stopping, FinishStopping);
        OnTransition((_, role) => _context.Metrics.Became(role));
        Initialize();
    }

    public static Props Props(RaftNodeOptions options) => Akka.Actor.Props.Create(typeof(RaftNode), options);

    protected override void PreStart()
    {
        base.PreStart();
        RaftMeter.Add(_context.Metrics);
        if (_options.Marker is { LastCrash: { } crash } marker)
            _log.Log(marker.IsRepeated ? LogLevel.ErrorLevel : LogLevel.WarningLevel, null, "node {0}: {1}",
                _settings.NodeId, crash);
        // Loggers are asynchronous, and the replay is about to end this process too.
        if (_options.Marker is { IsRepeated: true })
            SetTimer(ReopenTimer, ReopenJournals.Instance, TimeSpan.FromSeconds(1), repeat: false);
        else OpenChildren();
    }

    // A node that throws skips LeaveProtocol.
    protected override void PostStop()
    {
        _active?.Close("it broke or was stopped from outside");
        RaftMeter.Remove(_context.Metrics);
        base.PostStop();
    }

    protected override SupervisorStrategy SupervisorStrategy() => _strategy;

    Instant Now => _context.Now;

    State<RaftRole, NodeData> Drive(Event<NodeData> e)
    {
        if (_active is not { } node) throw new RaftInvariantException($"a {StateName} takes no part in its group");
        if (e.FsmEvent is Tick && node.Quiescence.SkipsTick) return Stay();
        if (node.Quiescence.Rests || e.FsmEvent is Tick) node.Quiescence.HearHeartbeats();
        switch (e.FsmEvent)
        {
            case Tick:
                node.OnTick();
                TellWhenJournalsWork(node);
                break;
            case Handshake handshake when node.FromPeers.WhyLeftBehind(handshake.Header) is { } why:
                // The sender then logs why.
                node.Peers.TellHistory(handshake.Header, Now.Monotonic, Self);
                return BeginStopping(why);
            case Handshake handshake:
                if (node.FromPeers.OnHandshake(handshake) is { } missing)
                    return StartOver(new NodeFault(JournalKind.Log, FaultType.Transient, missing));
                break;
            case IdentityRefused refused:
                if (node.FromPeers.WhyReplaced(refused) is { } replaced) return BeginStopping(replaced);
                break;
            case IGroupRequest stray when IsStray(stray):
                OnStray(stray);
                break;
            case var message when node.Receive(message, Sender):
                break;
            case SnapshotUnreadable unreadable when Sender.Equals(_children.SnapshotStore):
                var replaceable = unreadable.IsBeingRestored ? null : unreadable.Snapshot;
                if (OnCorruption(node, unreadable.Fault, replaceable) is { } next) return next;
                break;
            case NodeFault found when Sender.Equals(_children.Scrubber):
                if (OnCorruption(node, found, null) is { } following) return following;
                break;
            case StorageFailed failed when _children.IsStorage(Sender):
                _children.Forget(Sender);
                return OnJournalFailed(failed.Fault);
            case LedWithFailure when node.Transfers.Failed is { } failure:
                return StartOver(failure);
            case Terminated gone:
                return OnChildGone(gone.ActorRef);
            case StopNode:
                return BeginStopping(null);
            default:
                return OnAnyTime(e.FsmEvent);
        }

        if (node.Resync.IsStored) return Replay(node, "its state was replaced by another node's");
        // Another node may be able to serve.
        if (node.State.Buffers.AreStuck && node.Transfers is { LeadsOthers: true, Failed: null })
            return OnJournalFailed(new NodeFault(JournalKind.Snapshots, FaultType.Transient,
                "it cannot flush its tables"));
        node.Settle();
        if (node.Doubt.WhyReplay() is { } doubt) return Replay(node, doubt);
        var shown = node.State is { Role: RaftRole.Follower, IsInstalling: true }
            ? RaftRole.InstallingSnapshot
            : node.State.Role;
        return shown == StateName ? Stay() : GoTo(shown);
    }

    /// <summary>Messages that the node answers in every state.</summary>
    State<RaftRole, NodeData> OnAnyTime(object message)
    {
        switch (message)
        {
            case IGroupRequest stray when IsStray(stray):
                OnStray(stray);
                break;
            case WhoLeadsRequest:
                Sender.Tell(_active?.LeaderReply ?? new LeaderReply(_settings.NodeId, LeaderHint.Nobody()));
                break;
            case StatusRequest:
                Sender.Tell(new StatusReply(_reports.Status(StateName, _active)));
                break;
            case ExplainRequest:
                Sender.Tell(new ExplainReply(_reports.Explanation(StateName, _active)));
                break;
            case ActivityRequest:
                Sender.Tell(new ActivityReply(_options.Activity.Report(_settings.NodeId, Now)));
                break;
            case TellProgress progress:
                progress.Answer.TrySetResult(_reports.Progress(StateName, _active));
                break;
            case BackupChunkRequest when StateName != RaftRole.Stopping:
                break;   // it may have the snapshot again in a moment
            case IRefusable request:
                Sender.Tell(request.Refuse(_settings.NodeId, _active?.Leader ?? LeaderHint.Nobody(),
                    $"Node {_settings.NodeId} is {StateName.ToString().ToLowerInvariant()}."));
                break;
            case TransferBeforeStop handOver:
                handOver.Done.TrySetResult();
                break;
            case PeerAddressHint hint:
                _context.Hints.Hear(hint.Node, hint.Address);
                _active?.Peers.OnHint(hint.Node, Now.Monotonic, Self);
                break;
            case UnreadableMessage unreadable:
                _log.Debug("Node {0} got a message \"{1}\" that it cannot read: {2}", _settings.NodeId,
                    unreadable.Manifest, unreadable.Reason);
                _active?.Peers.Drop($"unreadable \"{unreadable.Manifest}\"",
                    $"A message \"{unreadable.Manifest}\" could not be read and was dropped: {unreadable.Reason}");
                break;
        }

        return Stay();
    }

    bool IsStray(IGroupRequest request) => StrayRequest.Is(request, _settings.ClusterId, _settings.GroupId);

    void OnStray(IGroupRequest request)
    {
        _active?.Peers.Drop("request for another cluster",
            $"{StrayRequest.What(request)}, sent by {Sender}, was refused: this is node {_settings.NodeId} of group "
            + $"\"{_settings.GroupId}\" in cluster \"{_settings.ClusterId}\". Check the client's addresses and "
            + "cluster id.");
        if (StrayRequest.Answer(request, _settings.NodeId, _settings.ClusterId, _settings.GroupId) is { } answer)
            Sender.Tell(answer);
    }
}
