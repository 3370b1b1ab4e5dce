using Akka.Actor;
using Akka.Event;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary><c>Startup</c> is null while failed journals close, and after the start.</summary>
internal sealed record NodeData(Startup? Startup)
{
    public static readonly NodeData Idle = new(Startup: null);

    public static NodeData Starting(RaftNodeOptions options, RecoveredLog? remembered = null, int failures = 0) =>
        new(new Startup(options.Settings, options.Address, options.DataPath, options.SnapshotStore is not null,
            options.Entropy)
            { Claim = options.Claim, Codec = options.Codec, Remembered = remembered, Failures = failures });
}

/// <summary>How a node starts, starts over after a journal failure, and stops.</summary>
internal sealed partial class RaftNode
{
    /// <summary>Both journals replay and the machine starts; then the node joins as a follower (Raft 5.2).</summary>
    State<RaftRole, NodeData> Recover(Event<NodeData> e)
    {
        switch (e.FsmEvent)
        {
            case TermJournalRecovered when Sender.Equals(_children.TermJournal) && _children.LogJournal.IsNobody():
                SetTimer(OpenLogTimer, OpenLog.Instance, _options.Claim.OthersSpeakFor, repeat: false);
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
            case Written { Input: EntriesPersisted begun } when Sender.Equals(_children.LogJournal):
                return Advance(e.StateData.Startup!, begun);
            case StorageFailed failed when _children.IsStorage(Sender):
                return OnJournalFailed(failed.Fault);
            case Terminated gone:
                return OnChildGone(gone.ActorRef);
            case ReopenJournals:
                _trouble.Retry();
                OpenChildren();
                return Stay().Using(NodeData.Starting(_options, _repairs.Remembered, _trouble.Failures));
            case StopOverdue:
                return OnStopOverdue();
            case StopNode:
                return BeginStopping(null);
            default:
                return OnAnyTime(e.FsmEvent);
        }
    }

    State<RaftRole, NodeData> Advance(Startup startup, object answer)
    {
        try
        {
            if (answer is MachineStarted machine) _context.Machine.Admit(machine);
            if (answer is SnapshotRestored restored)
                (_context.Machine.Check, _context.Machine.Actions) = (restored.Check, restored.Actions);
            switch (startup.On(answer))
            {
                case StartupStep.MarkLog mark:
                    _children.LogJournal.Tell(new CreateLog(mark.Storage));
                    return Stay();
                case StartupStep.RestartTheLog restart:
                    _log.Warning("node {0}: its log ends before its snapshot, which came from a leader shortly before "
                        + "a crash; the log continues after {1}",
                        _settings.NodeId, restart.Base);
                    _children.LogJournal.Tell(new Write(new RestartLog(0, restart.Base)));
                    _children.LogJournal.Tell(new Write(new CompactLog(restart.Base)));
                    return Stay();
                case StartupStep.RestoreTheMachine restore:
                    _context.Machine.Restore(restore.Snapshot);
                    return Stay();
                case StartupStep.RecordLoss loss:
                    _children.TermJournal.Tell(new StoreLoss(loss.Lost));
                    return Stay();
                case StartupStep.Store store:
                    _children.TermJournal.Tell(new StoreIdentity(store.Identity));
                    return Stay();
                case StartupStep.Rewrite rewrite:
                    if (rewrite.Request is RewriteTerm) _repairs.Begin(rewrite.Plan);
                    _children.Of(rewrite.Where).Tell(rewrite.Request);
                    return Stay();
                case StartupStep.Reopen:
                    return ReopenRewritten();
                case StartupStep.Retry retry:
                    return StartOver(retry.Fault);
                case StartupStep.Ready ready:
                    return Join(ready);
                default:
                    return Stay();
            }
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
        _active = new ActiveNode(_context, ready);
        _active.Begin(ready);
        var state = _active.State;
        var found = new RaftNodeReady(_settings.NodeId, _options.Address, state.Log.Last, state.Term);
        // After a failure, TellWhenJournalsWork says so.
        if (!_trouble.IsOn)
            _log.Info("ready: node {0} at {1}, {2}, last index {3}, term {4}", found.Node, found.Address,
                _options.DataPath, found.LastEntry.Index, found.Term);
        _context.MembershipEvents.TellOfMembership(state);
        if (!ready.TakesSnapshots && !_trouble.IsOn)
            _log.Info("node {0}: its state machine takes no snapshots, so that its log only grows", _settings.NodeId);
        _context.Publish(new Events.RoleChanged(RaftRole.Recovering, state.Role, found.Term, "its journals are read"));
        _context.Publish(new Events.NodeReady(found.Address, found.Term, found.LastEntry));
        Context.Parent.Tell(new NodeIsReady(found));
        return GoTo(state.Role).Using(NodeData.Idle);
    }

    State<RaftRole, NodeData> OnChildGone(IActorRef child)
    {
        var cause = _strategy.TakeCause(child);
        var what = _children.OnTerminated(child);
        if (what is not null)
        {
            if (cause is ReplayRequiredException && _active is { } node) return Replay(node, cause.Message);
            // If the file is corrupt, the next start knows it, and repairs it.
            if (cause is Storage.TablesUnreadableException)
                return StartOver(new NodeFault(JournalKind.Snapshots, FaultType.Transient, "its tables cannot be read",
                    cause.InnerException));
            if (child.Equals(_children.Machine))
                return _active?.Snapshots.CanRenewMachine(cause) == true
                    ? Stay()
                    : BeginStopping(WhyMachineEnded(cause));
            return OnJournalFailed(NodeFault.Of(JournalKind.Log, $"{what} ended", cause));
        }

        if (!_children.AllGone) return Stay();
        CancelTimer(OverdueTimer);
        if (StateName == RaftRole.Stopping) return Stop();
        SetTimer(ReopenTimer, ReopenJournals.Instance, _trouble.Wait(Now.Monotonic), repeat: false);
        return Stay();
    }

    // Akka's own message of a constructor that throws does not say why.
    Exception WhyMachineEnded(Exception? cause) => cause is null or ActorInitializationException
        ? new RaftNodeException(RaftNodeFailure.MachineEnded, $"Node \"{_settings.NodeId}\" stops: its state machine "
            + (cause is null ? "ended by itself" : $"cannot be made: {cause.GetBaseException().Message.TrimEnd('.')}")
            + ". Its journals are kept.", cause)
        : cause;

    /// <summary>Finishes running writes, and answers waiting requests with what is known.</summary>
    State<RaftRole, NodeData> BeginStopping(Exception? cause)
    {
        if (cause is not null)
        {
            Context.Parent.Tell(new NodeFailed(cause));
            _active?.Peers.TellWhyStopped(cause.Message, Self);
        }

        LeaveProtocol(cause is null ? "it was asked to stop" : "it cannot go on", RaftRole.Stopping);
        CancelTimer(ReopenTimer);
        return _children.AllGone ? Stop() : GoTo(RaftRole.Stopping).Using(NodeData.Idle);
    }

    State<RaftRole, NodeData> FinishStopping(Event<NodeData> e)
    {
        switch (e.FsmEvent)
        {
            case Terminated gone:
                return OnChildGone(gone.ActorRef);
            case StopOverdue:
                return OnStopOverdue();
            default:
                return OnAnyTime(e.FsmEvent);
        }
    }

    State<RaftRole, NodeData> OnStopOverdue()
    {
        _log.Warning("node {0}: {1} did not end within stop-timeout = {2}; the node stops it, and waits until it has "
            + "ended. A handler of the state machine that never returns blocks the node forever.",
            _settings.NodeId, _children.Overdue, _settings.StopTimeout);
        _children.StopOverdue();
        return Stay();
    }

    /// <summary>Ends every request. From here on the node sends nothing to its peers.</summary>
    void LeaveProtocol(string why, RaftRole next)
    {
        CancelTimer(OpenLogTimer);
        var node = _active;
        _active = null;
        if (StateName != next)
            _context.Publish(new Events.RoleChanged(StateName, next, node?.Nobody.Term ?? Term.Zero, why));
        if (node is not null) _options.Observer?.Left();
        node?.Close(why);
        _children.Close();
        SetTimer(OverdueTimer, StopOverdue.Instance, _settings.StopTimeout, repeat: false);
    }
}
