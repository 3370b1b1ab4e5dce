using Akka.Actor;
using Akka.Event;
using AkkaRaft.Metrics;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>The data of the node's FSM. <c>Startup</c> is null unless the journals are being read.</summary>
internal sealed record NodeData(Startup? Startup)
{
    public static readonly NodeData Idle = new(Startup: null);

    public static NodeData Starting(RaftNodeOptions options, RecoveredLog? remembered = null, int failures = 0) =>
        new(new Startup(options.Settings, options.Address, options.DataPath, options.SnapshotStore is not null,
            options.Entropy)
            { Claim = options.Claim, Codec = options.Codec, Remembered = remembered, Failures = failures });
}

/// <summary>
/// A Raft node as an actor. It owns the lifecycle: it recovers from its journals, runs its
/// <see cref="NodeParts"/>, restarts from storage after a fault, and stops. While it runs, its FSM state mirrors the
/// core's role. It contains no rule of Raft. To follow a request, start at <see cref="Drive"/>.
/// </summary>
internal sealed class RaftNode : FSM<RaftRole, NodeData>, INodeTimers
{
    const string ReopenTimer = "reopen";
    const string OpenLogTimer = "open-log";
    const string OverdueTimer = "overdue";
    const string StopDelayTimer = "stop-delay";

    readonly RaftNodeOptions _options;
    readonly RaftSettings _settings;
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly StopStrategy _strategy = new();
    readonly NodeContext _context;
    readonly RetainedState _retained;
    readonly NodeChildren _children;
    readonly JournalFailures _failures;
    readonly NodeReports _reports;

    // Null while the node recovers or stops.
    NodeParts? _active;

    public RaftNode(RaftNodeOptions options)
    {
        (_options, _settings) = (options, options.Settings);
        _context = new NodeContext(options, Context, this, _log);
        (_children, _retained) = (_context.Children, new RetainedState(_context));
        _failures = new JournalFailures(_context);
        _reports = new NodeReports(_context, _retained, _failures.Outage);
        options.Activity.Started(_context.StartedAt);

        StartWith(RaftRole.Recovering, NodeData.Starting(options));
        When(RaftRole.Recovering, Recover);
        When(RaftRole.Follower, Drive);
        When(RaftRole.PreCandidate, Drive);
        When(RaftRole.Candidate, Drive);
        When(RaftRole.Leader, Drive);
        When(RaftRole.InstallingSnapshot, Drive);
        When(RaftRole.Stopping, e => InAnyState(e.FsmEvent));
        OnTransition((_, role) => _context.Metrics.Became(role));
        Initialize();
    }

    public static Props Props(RaftNodeOptions options) => Akka.Actor.Props.Create(typeof(RaftNode), options);

    TimeSpan Now => _context.Now.Monotonic;

    protected override void PreStart()
    {
        base.PreStart();
        RaftMeter.Add(_context.Metrics);
        _options.Rehearsals.Report(_settings.GroupId, Rehearsal.Pending);
        if (_options.Marker is { LastCrash: { } crash } marker)
            _log.Log(marker.IsRepeated ? LogLevel.ErrorLevel : LogLevel.WarningLevel, null, "node {0}: {1}",
                _settings.NodeId, crash);
        // The replay will probably crash this process too, so give the asynchronous logger time to write.
        if (_options.Marker is { ExpectsCrash: true })
            SetTimer(ReopenTimer, ReopenJournals.Instance, TimeSpan.FromSeconds(1), repeat: false);
        else OpenChildren();
    }

    // After an exception, LeaveProtocol has not run.
    protected override void PostStop()
    {
        _active?.Close("it failed, or was stopped from outside");
        RaftMeter.Remove(_context.Metrics);
        _options.Rehearsals.Report(_settings.GroupId, Rehearsal.NotNeeded);
        base.PostStop();
    }

    protected override SupervisorStrategy SupervisorStrategy() => _strategy;

    /// <summary>Both journals replay and the machine starts; then the node joins as a follower (Raft 5.2).</summary>
    State<RaftRole, NodeData> Recover(Event<NodeData> e)
    {
        switch (e.FsmEvent)
        {
            case TermJournalRecovered when Sender.Equals(_children.TermJournal) && _children.LogJournal.IsNobody():
                SetTimer(OpenLogTimer, OpenLog.Instance, _options.Claim.PredecessorLease, repeat: false);
                return Advance(e.StateData.Startup!, e.FsmEvent);
            case TermJournalRecovered { Floor: not null } when Sender.Equals(_children.TermJournal):
                _children.LogJournal.Tell(KeepOldData.Instance);
                return Advance(e.StateData.Startup!, e.FsmEvent);
            case OpenLog:
                _children.OpenLog();
                return Stay();
            case TermJournalRecovered or IdentityStored or LossStored when Sender.Equals(_children.TermJournal):
            case LogJournalRecovered or LogCreated when Sender.Equals(_children.LogJournal):
            case MachineStarted or SnapshotRestored when Sender.Equals(_children.Machine):
            case SnapshotsRecovered or SnapshotUnreadable when Sender.Equals(_children.SnapshotStore):
            case Rewritten when _children.IsStorage(Sender):
                return Advance(e.StateData.Startup!, e.FsmEvent);
            case Written { Input: EntriesPersisted restarted } when Sender.Equals(_children.LogJournal):
                return Advance(e.StateData.Startup!, restarted);
            case StorageFailed failed when _children.IsStorage(Sender):
                return OnJournalFailed(failed.Fault);
            case ReopenJournals:
                _failures.Outage.OnRetry();
                OpenChildren();
                return Stay().Using(
                    NodeData.Starting(_options, _context.Repairs.Remembered, _failures.Outage.Failures));
            case StopNode:
                return BeginStopping(null);
            default:
                return InAnyState(e.FsmEvent);
        }
    }

    State<RaftRole, NodeData> Advance(Startup startup, object answer)
    {
        try
        {
            return StartupDriver.Advance(_context, startup, answer) switch
            {
                StartupStep.Ready ready => Join(ready),
                StartupStep.Retry retry => Restart(retry.Fault),
                StartupStep.Reopen => ReopenAfterRepair(),
                _ => Stay(),
            };
        }
        catch (RaftNodeException refused)
        {
            return BeginStopping(refused);
        }
    }

    void OpenChildren()
    {
        _children.Open();
        _context.Machine.Start();
    }

    State<RaftRole, NodeData> Join(StartupStep.Ready ready)
    {
        _active = new NodeParts(_context, _retained, ready);
        _active.Start();
        var state = _active.Node.State;
        var found = new RaftNodeReady(_settings.NodeId, _options.Address, state.Log.Last, state.Term);
        // During an outage, JournalFailures logs the recovery once the journals have proved to work.
        if (!_failures.Outage.IsOngoing)
            _log.Info("ready: node {0} at {1}, {2}, last index {3}, term {4}", found.Node, found.Address,
                _options.DataPath, found.LastEntry.Index, found.Term);
        _retained.MembershipEvents.ReportOwnMembership(state);
        if (!ready.TakesSnapshots && !_failures.Outage.IsOngoing)
            _log.Info("node {0}: its state machine takes no snapshots, so that its log only grows", _settings.NodeId);
        _context.Publish(new Events.RoleChanged(RaftRole.Recovering, state.Role, found.Term, "its journals are read"));
        _context.Publish(new Events.NodeReady(found.Address, found.Term, found.LastEntry));
        Context.Parent.Tell(new NodeIsReady(found));
        return GoTo(state.Role).Using(NodeData.Idle);
    }

    /// <summary>
    /// One turn of a running node: <see cref="NodeInbox"/> handles the message, unless it may restart or stop the node,
    /// and <see cref="NodeTurn"/> does what follows from it.
    /// </summary>
    State<RaftRole, NodeData> Drive(Event<NodeData> e)
    {
        if (_active is not { Node: var node } active)
            throw new RaftInvariantException($"a {StateName} takes no part in its group");
        if (e.FsmEvent is Tick && active.Quiescence.SkipsTick) return Stay();
        if (active.Quiescence.IsQuiescent || e.FsmEvent is Tick) active.Quiescence.ReadHeartbeats();
        switch (e.FsmEvent)
        {
            case Tick:
                active.Turn.Tick();
                if (active.Transfers.JournalFault is null) _failures.EndOutageIfHealthy(node);
                break;
            case Handshake handshake when active.PeerTraffic.WhyLeftBehind(handshake.Header) is { } why:
                active.Peers.SendOwnHistory(handshake.Header, Now, Self);
                return BeginStopping(why);
            case Handshake handshake:
                if (active.PeerTraffic.OnHandshake(handshake) is { } missing)
                    return Restart(new NodeFault(JournalKind.Log, FaultType.Transient, missing));
                break;
            case IdentityRefused refused:
                if (active.PeerTraffic.WhyReplaced(refused) is { } replaced) return BeginStopping(replaced);
                break;
            case IGroupRequest stray when _reports.IsStray(stray):
                _reports.RefuseStray(stray, Sender, active);
                break;
            // The usual case: requests, the messages of peers, and the answers of the children.
            case var message when active.Inbox.TryHandle(message, Sender):
                break;
            case SnapshotUnreadable unreadable when Sender.Equals(_children.SnapshotStore):
                var replaceable = unreadable.IsBeingRestored ? null : unreadable.Snapshot;
                if (!_failures.Tolerates(node, unreadable.Fault, replaceable)) return OnJournalFailed(unreadable.Fault);
                break;
            case NodeFault found when Sender.Equals(_children.Scrubber):
                if (!_failures.Tolerates(node, found, null)) return OnJournalFailed(found);
                break;
            case StorageFailed failed when _children.IsStorage(Sender):
                _children.Forget(Sender);
                return OnJournalFailed(failed.Fault);
            case RestartAfterTransfer when active.Transfers.JournalFault is { } fault:
                return Restart(fault);
            case StopNode:
                if (active.DelayStop(ResumeStop) is not { } delay) return BeginStopping(null);
                SetTimer(StopDelayTimer, StopNode.WithoutTransfer, delay, repeat: false);
                break;
            default:
                return InAnyState(e.FsmEvent);
        }

        // A part that has requested an exit may have changed the storage behind the core's back.
        if (node.Exit is null) active.Turn.Finish();
        var role = node.State is { Role: RaftRole.Follower, IsInstalling: true }
            ? RaftRole.InstallingSnapshot
            : node.State.Role;
        return node.TakeExit() switch
        {
            NodeExit.Stop stop => BeginStopping(stop.Cause),
            NodeExit.Replay replay => Replay(node, replay.Why),
            NodeExit.StorageFault storage => OnJournalFailed(storage.Fault),
            _ => role == StateName ? Stay() : GoTo(role),
        };
    }

    State<RaftRole, NodeData> InAnyState(object message)
    {
        switch (message)
        {
            case Terminated gone:
                return OnChildTerminated(gone.ActorRef);
            case StopOverdue when _active is null:
                _log.Warning("node {0}: {1} did not end within stop-timeout = {2}; the node stops it, and waits until "
                    + "it has ended. A handler of the state machine that never returns blocks the node forever.",
                    _settings.NodeId, _children.Overdue, _settings.StopTimeout);
                _children.StopOverdue();
                break;
            case TransferBeforeStop transfer:
                transfer.Done.TrySetResult();
                break;
            case PeerAddressHint hint:
                _context.Hints.Set(hint.Node, hint.Address);
                _active?.Peers.OnHint(hint.Node, Now, Self);
                break;
            default:
                _reports.Answer(message, Sender, StateName, _active);
                break;
        }

        return Stay();
    }

    State<RaftRole, NodeData> OnChildTerminated(IActorRef child)
    {
        var cause = _strategy.TakeCause(child);
        if (_children.OnTerminated(child) is { } name)
        {
            if (cause is ReplayRequiredException && _active is not null) return Replay(_active.Node, cause.Message);
            // If the file is corrupt, the next start detects and repairs that.
            if (cause is TablesUnreadableException)
                return Restart(new NodeFault(JournalKind.Snapshots, FaultType.Transient, "its tables cannot be read",
                    cause.InnerException));
            // The peers learn of it with the reason for the stop.
            if (_context.Machine.Activity is { IsAborted: true } aborted)
                _retained.FatalHandlers.CountCurrentRun(aborted);
            if (child.Equals(_children.Machine))
                return _active?.Snapshots.TryRenewMachine(cause) == true
                    ? Stay()
                    : BeginStopping(_context.Machine.WhyEnded(cause));
            return OnJournalFailed(NodeFault.Of(JournalKind.Log, $"{name} ended", cause));
        }

        if (!_children.AllGone) return Stay();
        CancelTimer(OverdueTimer);
        if (StateName == RaftRole.Stopping) return Stop();
        SetTimer(ReopenTimer, ReopenJournals.Instance, _failures.Outage.ScheduleRetry(Now), repeat: false);
        return Stay();
    }

    /// <summary>
    /// A leader first transfers leadership, which saves its followers an election timeout. Meanwhile it leads without a
    /// disk, which Raft allows: only what its followers store counts.
    /// </summary>
    State<RaftRole, NodeData> OnJournalFailed(NodeFault fault)
    {
        if (_active?.Transfers.JournalFault is not null) return Stay();
        if (_active is not { Transfers.LeadsOthers: true } || fault.Cause is RaftInvariantException
            || !_options.Claim.IsCurrent) return Restart(fault);

        _active.Transfers.OnJournalFailed(fault);
        return Stay();
    }

    /// <summary>
    /// The failed write may or may not be on disk, so nothing in memory can be trusted: the node recovers from its
    /// journals, as after a crash. It stops instead if the fault is permanent, or has recurred too often.
    /// </summary>
    State<RaftRole, NodeData> Restart(NodeFault fault) => _failures.Record(fault, _active?.Node) is { } fatal
        ? BeginStopping(fatal)
        : BeginRecovering("its journal failed");

    State<RaftRole, NodeData> ReopenAfterRepair() => _context.Repairs.MayReopen()
        ? BeginRecovering("it has rewritten corrupt data")
        : Restart(new NodeFault(JournalKind.Log, FaultType.Transient, "what it repairs is corrupt again"));

    /// <summary>The storage is intact, but the machine's state is not: the node restores it and replays.</summary>
    State<RaftRole, NodeData> Replay(ActiveNode node, string why)
    {
        _log.Warning("node {0}: restarts from its snapshot and its log: {1}", _settings.NodeId, why);
        if (node.State.Log.TryGetId(node.State.CommitIndex, out var committed)) _retained.KnownCommitted = committed;
        return BeginRecovering(why);
    }

    State<RaftRole, NodeData> BeginRecovering(string why)
    {
        LeaveProtocol(why, RaftRole.Recovering);
        return GoTo(RaftRole.Recovering).Using(NodeData.Idle);
    }

    void ResumeStop()
    {
        CancelTimer(StopDelayTimer);
        Self.Tell(StopNode.WithoutTransfer);
    }

    /// <summary>Lets the journals finish their writes, and answers pending requests with what is known.</summary>
    State<RaftRole, NodeData> BeginStopping(Exception? cause)
    {
        if (cause is not null)
        {
            Context.Parent.Tell(new NodeFailed(cause));
            _active?.Peers.SendStopReason(cause.Message, Self);
        }

        LeaveProtocol(cause is null ? "it was asked to stop" : "it cannot continue", RaftRole.Stopping);
        CancelTimer(ReopenTimer);
        return _children.AllGone ? Stop() : GoTo(RaftRole.Stopping).Using(NodeData.Idle);
    }

    /// <summary>Ends every request. From here on the node sends nothing to its peers.</summary>
    void LeaveProtocol(string why, RaftRole next)
    {
        CancelTimer(OpenLogTimer);
        var active = _active;
        _active = null;
        if (StateName != next)
            _context.Publish(new Events.RoleChanged(StateName, next, active?.LeaderHints.Nobody.Term ?? Term.Zero,
                why));
        if (active is not null) _options.Observer?.Left();
        active?.Close(why);
        _strategy.Dismiss(_children.Machine);
        _children.Close();
        SetTimer(OverdueTimer, StopOverdue.Instance, _settings.StopTimeout, repeat: false);
    }
}
