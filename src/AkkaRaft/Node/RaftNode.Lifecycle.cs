using Akka.Actor;
using Akka.Event;
using AkkaRaft.Protocol;
using AkkaRaft.Journals;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary><c>Startup</c> is null while failed journals close, and after the start.</summary>
internal sealed record NodeData(Startup? Startup)
{
    public static readonly NodeData Idle = new(Startup: null);

    public static NodeData Starting(RaftNodeOptions options, RecoveredLog? remembered = null, int failures = 0) =>
        new(new Startup(options.Settings, options.Address, options.DataPlace, options.SnapshotStore is not null,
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
            case Rewritten when IsStorage(Sender):
                return Advance(e.StateData.Startup!, e.FsmEvent);
            case Written { Input: EntriesPersisted begun } when Sender.Equals(_children.LogJournal):
                return Advance(e.StateData.Startup!, begun);
            case StorageFailed failed when IsStorage(Sender):
                return OnJournalFailed(failed.Fault);
            case Terminated gone:
                return OnChildGone(gone.ActorRef);
            case ReopenJournals:
                _trouble.Retry();
                _children.Open();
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
            if (answer is MachineStarted machine) Admit(machine);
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
                    RestoreMachine(restore.Snapshot);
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

    void Admit(MachineStarted machine)
    {
        try
        {
            _options.Codec.Admit(machine.Types);
        }
        catch (ArgumentException refused)
        {
            throw new RaftNodeException(RaftNodeFailure.RefusedToStart,
                $"Node \"{_settings.NodeId}\" refuses to start: its state machine has a handler for a type that "
                + $"cannot be sent or stored: {QuotedError.WithoutOutcome(refused.Message)} Nothing was changed.",
                refused);
        }

        if (machine.WhyNoSnapshots is { } why)
            throw new RaftNodeException(RaftNodeFailure.RefusedToStart,
                $"Node \"{_settings.NodeId}\" refuses to start: the state of its state machine cannot be stored in "
                + $"snapshots: {QuotedError.WithoutOutcome(why)} Nothing was changed.");
    }

    State<RaftRole, NodeData> Join(StartupStep.Ready ready)
    {
        var now = Now;
        var recovered = ready.Recovered with { OthersSpeakFor = _options.Claim.OthersSpeakFor };
        _core = new RaftCore(_settings.NodeId,
            _settings.ToCoreOptions() with
            {
                TakesSnapshots = ready.TakesSnapshots, Obsolete = ready.Obsolete,
                RestAfter = _options.Pulses is null ? null : _settings.RestAfter,
                MaxFormat = Math.Min(_settings.MaxFormat, _options.Reads),
            },
            recovered, _settings.ElectionSeed(_options.Entropy), now);
        _begunWith = ready.Recovered;
        _agreement = new Agreement(_settings.NodeId, ready.Admitted) { Agreed = ready.Agreed };
        _admission = new PeerAdmission(ready.Identity, _options.DataPlace) { History = _keptHistory = ready.History };
        _peers = new PeerLinks(
            ready.Identity, _admission, _address, _incarnation, _settings, _options.NodeAt, _log, Publish)
        {
            Hints = _hints,
            Abilities = _agreement.Mine,
            Reads = _options.Reads,
            IsNews = Notices.Of(Context.System).IsNew,
            Reconnect = _options.Reconnect,
            ReconnectAfter = _options.ReconnectAfter,
        };
        _repairs.Joined(ready);
        // The part of the log that told the history may be lost.
        if (ready.Recovered.Floor is not null) Keep(ready.Basis!.Value.History);
        FollowConfiguration();
        _told = _followed;
        _options.Observer?.Joined(_core);
        _requests = new ClientRequests(_settings.NodeId, _settings, _options.Codec, ready.Admitted, _connections)
            { WhyNotYet = WhyNotYet, Metrics = _metrics, Traced = _traced };
        _backups = new BackupRequests(_settings.NodeId, _settings.SnapshotChunkBytes);
        _peers.GreetAll(now.Monotonic, Self);
        _readySince = now.Monotonic;
        _openedWith = _core.State.Log.Durable;
        _sleeper = _options.Pulses?.Enter(Self, _incarnation, _settings.HeartbeatInterval,
            _core.State.Options.PulsePatience);
        SetTimer(TickTimer, Tick.Instance, _settings.TickInterval, repeat: true);

        var found = new RaftNodeReady(_settings.NodeId, _address, _core.State.Log.Last, _core.State.Term);
        // After a failure, TellWhenJournalsWork says so.
        if (!_trouble.IsOn)
            _log.Info("ready: node {0} at {1}, {2}, last index {3}, term {4}", found.Node, found.Address,
                _options.DataPlace, found.LastEntry.Index, found.Term);
        TellOfMembership();
        if (!ready.TakesSnapshots && !_trouble.IsOn)
            _log.Info("node {0}: its state machine takes no snapshots, so that its log only grows", _settings.NodeId);
        Publish(new Events.RoleChanged(RaftRole.Recovering, _core.State.Role, found.Term, "its journals are read"));
        Publish(new Events.NodeReady(found.Address, found.Term, found.LastEntry));
        Context.Parent.Tell(new NodeIsReady(found));
        return GoTo(_core.State.Role).Using(NodeData.Idle);
    }

    State<RaftRole, NodeData> OnChildGone(IActorRef child)
    {
        var cause = _strategy.TakeCause(child);
        var what = _children.OnTerminated(child);
        if (what is not null)
        {
            if (child.Equals(_children.Machine))
                return CanRenewMachine(child, cause) ? Stay() : BeginStopping(WhyMachineEnded(cause));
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
        if (cause is not null) Context.Parent.Tell(new NodeFailed(cause));
        _failed = null;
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
        CancelTimer(TickTimer);
        LeaveRest();
        CancelTimer(OpenLogTimer);
        if (StateName != next)
            Publish(new Events.RoleChanged(StateName, next, _core?.State.TermAndVote.DurableTerm ?? Term.Zero, why));
        if (_core is not null) _options.Observer?.Left();
        EndTransfers(why);
        EndMembershipRequests(why);
        _backups?.End($"node {_settings.NodeId} leaves its group: {QuotedError.Short(why)}", Self);
        _backups = null;
        _requests?.OnStopping(why);
        SendLastReplies();
        _connections.Clear();
        _core = null;
        _peers = null;
        _requests = null;
        // What this journal did not confirm, the next one will not either.
        _latency = new JournalLatency { Metrics = _metrics };
        _flushing = false;
        _children.Close();
        SetTimer(OverdueTimer, StopOverdue.Instance, _settings.StopTimeout, repeat: false);
    }
}
