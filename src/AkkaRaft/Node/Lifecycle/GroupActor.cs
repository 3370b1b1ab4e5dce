using Akka.Actor;
using Akka.Event;
using AkkaRaft.Metrics;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>
/// Supervises the node of one group, and replaces it by a <see cref="StoppedNode"/> when it ends. A failed node is not
/// restarted: an operator must examine its data or code.
/// </summary>
internal sealed class GroupActor : UntypedActor
{
    readonly RaftSettings _settings;
    readonly Props _props;
    readonly NodeActivity _activity;
    readonly IDisposable? _storage;
    readonly TaskCompletionSource<RaftNodeReady> _ready;
    readonly TaskCompletionSource<RaftNodeStopped> _stopped;
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly StopStrategy _strategy = new();

    IActorRef _child = ActorRefs.Nobody;
    Exception? _cause;

    public GroupActor(
        RaftSettings settings, Props props, NodeActivity activity, IDisposable? storage,
        TaskCompletionSource<RaftNodeReady> ready, TaskCompletionSource<RaftNodeStopped> stopped)
    {
        _settings = settings;
        _props = props;
        _activity = activity;
        _storage = storage;
        _ready = ready;
        _stopped = stopped;
    }

    public static Props Props(
        RaftSettings settings, Props props, NodeActivity activity, IDisposable? storage,
        TaskCompletionSource<RaftNodeReady> ready, TaskCompletionSource<RaftNodeStopped> stopped) =>
        Akka.Actor.Props.Create(typeof(GroupActor), settings, props, activity, storage, ready, stopped);

    protected override SupervisorStrategy SupervisorStrategy() => _strategy;

    protected override void PreStart() => _child = Context.Watch(Context.ActorOf(_props, NodePath.NodeName));

    protected override void PostStop() => Ended(null);

    // A restart would run a node whose folder PostStop has released.
    protected override void PostRestart(Exception reason) => Context.Stop(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case NodeIsReady { Ready: var ready }:
                _ready.TrySetResult(ready);
                break;
            case NodeFailed { Cause: var cause }:
                _cause = cause;
                break;
            case StopNode or TransferBeforeStop or PeerAddressHint or TellProgress:
                _child.Tell(message);
                break;
            case Terminated gone when gone.ActorRef.Equals(_child):
                Ended(_strategy.TakeCause(_child) ?? _cause);
                _child = Context.ActorOf(StoppedNode.Props(_settings, _cause, _activity), NodePath.NodeName);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    void Ended(Exception? cause)
    {
        _cause ??= cause;
        _storage?.Dispose();
        if (!_stopped.Task.IsCompleted)
        {
            if (cause is not null) _log.Error(cause, "node {0} has stopped: {1}", _settings.NodeId, cause.Message);
            var stopped = new Events.NodeStopped(cause)
            {
                Cluster = _settings.ClusterId, Group = _settings.GroupId, Node = _settings.NodeId,
                At = RaftSetup.Of(Context.System).TimeProvider.GetUtcNow(),
            };
            _activity.Note(stopped);
            Context.System.EventStream.Publish(stopped);
        }

        _stopped.TrySetResult(new RaftNodeStopped(_settings.NodeId, cause));
        if (cause is not null) _ready.TrySetException(cause);
        else _ready.TrySetCanceled();
    }
}

/// <summary>Refuses requests for a stopped node, so that clients fail over at once. It ignores peers.</summary>
internal sealed class StoppedNode : UntypedActor
{
    readonly RaftSettings _settings;
    readonly string _stopped;
    readonly NodeActivity _activity;
    readonly TimeProvider _time = RaftSetup.Of(Context.System).TimeProvider;

    public StoppedNode(RaftSettings settings, string stopped, NodeActivity activity)
    {
        _settings = settings;
        _stopped = stopped;
        _activity = activity;
    }

    public static Props Props(RaftSettings settings, Exception? cause, NodeActivity activity) =>
        Akka.Actor.Props.Create(typeof(StoppedNode), settings,
            $"Node {settings.NodeId} has stopped{(cause is null ? "." : $": {cause.Message}")}", activity);

    // Akka.Remote caches the actor of a path per thread, so requests may still go to the terminated node.
    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(AllDeadLetters));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // Such a dead letter does not name its recipient, but a remote sender can only have meant this node.
            case AllDeadLetters { Message: IGroupRequest request, Sender.Path.Address.HasGlobalScope: true } lost
                when !StrayRequest.Is(request, _settings.ClusterId, _settings.GroupId):
                Self.Tell(request, lost.Sender);
                break;
            case IGroupRequest stray when StrayRequest.Is(stray, _settings.ClusterId, _settings.GroupId):
                if (StrayRequest.Answer(stray, _settings.NodeId, _settings.ClusterId, _settings.GroupId) is { } answer)
                    Sender.Tell(answer);
                break;
            case ExplainRequest:
                Sender.Tell(new ExplainReply(Explanation));
                break;
            case StatusRequest:
                Sender.Tell(new StatusReply(Explanation.Status));
                break;
            case ActivityRequest:
                Sender.Tell(new ActivityReply(_activity.Report(_settings.NodeId,
                    new Instant(_time.GetElapsedTime(0), _time.GetUtcNow()))));
                break;
            case IRefusable request:
                Sender.Tell(request.Refuse(_settings.NodeId, LeaderHint.Nobody(), _stopped));
                break;
            case TellProgress progress:
                progress.Answer.TrySetResult(new NodeProgress(Explanation.Status, null, null));
                break;
            case TransferBeforeStop transfer:
                transfer.Done.TrySetResult();
                break;
        }
    }

    RaftExplanation Explanation => new(
        new RaftStatus(_settings.NodeId, RaftRole.Stopping, Term.Zero, null, EntryId.Zero, LogIndex.Zero, LogIndex.Zero,
            LogIndex.Zero)
        {
            Cluster = _settings.ClusterId, Group = _settings.GroupId,
            Release = new RaftReleaseStatus(RaftReleaseStatus.Current, Formats.Newest, 0),
        })
    {
        ElectionTimeoutMin = _settings.ElectionTimeoutMin,
        ElectionTimeoutMax = _settings.ElectionTimeoutMax,
        WhyStopped = QuotedError.Short(_stopped),
    };
}
