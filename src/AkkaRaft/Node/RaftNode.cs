using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using AkkaRaft.Journals;
using AkkaRaft.Metrics;
using AkkaRaft.Protocol;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// A Raft node around <see cref="RaftCore"/>. Its FSM states are the roles. It passes each input to the core, carries
/// out the effects in order, and takes the role that the core decided. No rule of Raft is here.
/// </summary>
internal sealed partial class RaftNode : FSM<RaftRole, NodeData>
{
    const string TickTimer = "tick";
    const string ReopenTimer = "reopen";
    const string OpenLogTimer = "open-log";
    const string OverdueTimer = "overdue";

    readonly RaftNodeOptions _options;
    readonly RaftSettings _settings;
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly StopStrategy _strategy = new();
    readonly NodeChildren _children;
    readonly Effects _effects = new();
    readonly AddressHints _hints;
    readonly JournalTrouble _trouble;
    readonly NodeRepairs _repairs;
    readonly NodeMetrics _metrics;
    readonly TracedCommands _traced;
    readonly ulong _incarnation;
    readonly string _address;

    RaftCore? _core;
    PeerAdmission? _admission;
    PeerLinks? _peers;
    ClientRequests? _requests;
    TimeSpan _readySince;

    public RaftNode(RaftNodeOptions options)
    {
        _options = options;
        _settings = options.Settings;
        _address = options.Address;
        _incarnation = options.Entropy();
        _hints = new AddressHints { Moved = options.Addresses?.Moved ?? [] };
        _children = new NodeChildren(Context, options);
        _repairs = new NodeRepairs(options, _children, _log);
        _trouble = new JournalTrouble(_settings);
        _metrics = new NodeMetrics(_settings) { Activity = options.Activity, CorruptionsFound = () => _repairs.Faults };
        _traced = new TracedCommands(_settings, () => Now);
        _latency = new JournalLatency { Metrics = _metrics };
        _connections = new ClientConnections(_settings.MaxInflightAnswerBytes, _settings.AppendMaxBytes,
            2 * _settings.MaxPendingReads);

        _startedAt = Now;
        options.Activity.Started(_startedAt);

        StartWith(RaftRole.Recovering, NodeData.Starting(options));
        When(RaftRole.Recovering, Recover);
        When(RaftRole.Follower, Drive);
        When(RaftRole.PreCandidate, Drive);
        When(RaftRole.Candidate, Drive);
        When(RaftRole.Leader, Drive);
        When(RaftRole.InstallingSnapshot, Drive);
        When(RaftRole.Stopping, FinishStopping);
        OnTransition((_, role) => _metrics.Became(role));
        Initialize();
    }

    public static Props Props(RaftNodeOptions options) => Akka.Actor.Props.Create(typeof(RaftNode), options);

    protected override void PreStart()
    {
        base.PreStart();
        RaftMeter.Add(_metrics);
        _children.Open();
    }

    // A node that throws skips LeaveProtocol. "Not appended" is still true: ClientRequests learns of a proposal before
    // it is written or sent.
    protected override void PostStop()
    {
        LeaveRest();
        EndTransfers("it broke or was stopped from outside");
        EndMembershipRequests("it broke or was stopped from outside");
        _backups?.End($"node {_settings.NodeId} broke or was stopped from outside", Self);
        _requests?.OnStopping("it broke or was stopped from outside");
        SendLastReplies();
        RaftMeter.Remove(_metrics);
        base.PostStop();
    }

    protected override SupervisorStrategy SupervisorStrategy() => _strategy;

    Instant Now => new(_options.Time.GetElapsedTime(0), _options.Time.GetUtcNow());

    LeaderHint Leader => _core is { State: var state } && state.Leader is { } leader
        ? new LeaderHint(state.Term, leader, _peers!.AddressOf(leader)) { Format = SharedFormat }
        : Nobody;

    LeaderHint Nobody => LeaderHint.Nobody(_core?.State.TermAndVote.DurableTerm ?? Term.Zero);

    State<RaftRole, NodeData> Drive(Event<NodeData> e)
    {
        if (_rests || e.FsmEvent is Tick) HearPulses();
        switch (e.FsmEvent)
        {
            case Tick tick:
                Step(tick);
                _metrics.Look(_core!.State);
                _options.Activity.Gather(Now.Utc);
                _peers!.Watch(Now.Monotonic, _core!.State.Role == RaftRole.Leader, Self);
                if (_hints.Moved.Count > 0) SettleMoves();
                _backups!.OnTick(Now.Monotonic, Self);
                WatchClients();
                TellFormat();
                _repairs.KeepBasis(_core.State, _admission!.OwnHistory ?? 0);
                Agree();
                TellWhenJournalsWork();
                break;
            case PeerMessage { Header: var header, Message: var message }:
                if (!Accepts(header) || message.From != header.From) break;
                _agreement!.Hear(header);
                _admission!.Note(header, message);
                if (!MayFeed(header, message)) break;
                _memory.Hear(header, message);
                Step(_admission.IsUnnamed(header) ? message with { FromStorage = header.FromStorage } : message);
                break;
            case Greeting greeting when WhyLeftBehind(greeting.Header) is { } why:
                // The sender then logs why.
                _peers!.TellHistory(greeting.Header, Now.Monotonic, Self);
                return BeginStopping(why);
            case Greeting greeting:
                if (!Accepts(greeting.Header, greeting.IsReply)) break;
                if (WhatIsMissing(greeting) is { } missing)
                    return StartOver(new NodeFault(JournalKind.Log, FaultType.Transient, missing));
                Step(new PeerSpoke(greeting.Header.From));
                _agreement!.Hear(greeting.Header, greeting.Abilities);
                _peers!.OnGreeting(greeting, _memory.BeforeStartOf(greeting.Header), Self);
                break;
            case IdentityRefused refused:
                if (WhyReplaced(refused) is { } replaced) return BeginStopping(replaced);
                break;
            case Written written when IsStorage(Sender):
                if (written.Event is { } stored) _options.Observer?.Stored(stored);
                TellOfSnapshot(written.Input);
                if (written.Input is EntriesPersisted persisted)
                {
                    _latency.Confirmed(persisted.WriteId, Now.Monotonic);
                    _traced.Stored(persisted.Last.Index);
                }

                Step(written.Input);
                break;
            case HistoryKept kept when Sender.Equals(_children.LogJournal):
                _keptHistory = kept.History;
                break;
            case EntriesApplied applied when Sender.Equals(_children.Machine):
                _agreement!.Agreed = applied.Agreed;
                _requests!.OnApplied(applied, Now.Monotonic);
                _metrics.Applied(applied.UpTo - _core!.State.Applied);
                Step(new Applied(applied.UpTo) { HasDeadlines = applied.HasDeadlines });
                break;
            case QueriesAnswered { Answers: var answers } when Sender.Equals(_children.Machine):
                foreach (var answered in answers) _requests!.OnAnswered(answered);
                _hasRoom = true;
                break;
            case IGroupRequest stray when IsStray(stray):
                OnStray(stray);
                break;
            case IClientBatch batch:
                OnRequests(batch);
                break;
            case Flush:
                OnFlush();
                break;
            case SnapshotUnreadable unreadable when Sender.Equals(_children.SnapshotStore):
                if (OnCorruption(unreadable.Fault, unreadable.IsBeingRestored ? null : unreadable.Snapshot) is { } next)
                    return next;
                break;
            case NodeFault found when Sender.Equals(_children.Scrubber):
                if (OnCorruption(found, null) is { } following) return following;
                break;
            case StorageFailed failed when IsStorage(Sender):
                _children.Forget(Sender);
                return OnJournalFailed(failed.Fault);
            case LedWithFailure when _failed is { } failure:
                return StartOver(failure);
            case Terminated gone:
                return OnChildGone(gone.ActorRef);
            case StopNode { MayTransfer: true } when CanTransferBeforeStop:
                OnTransferBeforeStop(null);
                break;
            case StopNode:
                return BeginStopping(null);
            case TransferBeforeStop { Done: var done } when CanTransferBeforeStop:
                OnTransferBeforeStop(done);
                break;
            case TransferOverdue:
                EndTransferBeforeStop();
                break;
            case TransferRequest request:
                OnTransferRequest(request);
                break;
            case MembershipRequest request:
                OnMembershipRequest(request);
                break;
            case BackupRequest request:
                OnBackupRequest(request);
                break;
            case BackupChunkRequest request:
                OnBackupChunkRequest(request);
                break;
            case ActorIdentity answer when _peers!.IsAnswered(answer.MessageId):
                break;
            case ActorIdentity taken:
                _connections.OnAnswered(taken.MessageId, Now.Monotonic);
                _hasRoom = true;
                break;
            case AssociationEvent or QuarantinedEvent:
                OnClientGone(e.FsmEvent);
                break;
            case WhoLeadsRequest request:
                Step(CheckLeadership.Instance);
                OnAnyTime(request);
                _askers.Remember(Sender, Now.Monotonic);
                break;
            default:
                if (OnSnapshotEvent(e.FsmEvent)) break;
                return OnAnyTime(e.FsmEvent);
        }

        SettleBackups();
        SettleTransferBeforeStop();
        // Another process may have gone on as this node: a read could be stale.
        if (_options.Claim.IsCurrent) SendReplies(Leader);
        if (_hasRoom) RunDelayed();
        var shown = _core!.State is { Role: RaftRole.Follower, IsInstalling: true }
            ? RaftRole.InstallingSnapshot
            : _core.State.Role;
        return shown == StateName ? Stay() : GoTo(shown);
    }

    bool IsStorage(IActorRef sender) =>
        sender.Equals(_children.TermJournal) || sender.Equals(_children.LogJournal)
        || sender.Equals(_children.SnapshotStore);

    void Step(Input input)
    {
        _wasTransferring = input is TransferLeadership || _core!.State.Leadership is { Transfer: not null };
        _core!.Step(Now, input, _effects);
        _metrics.Stepped(_core.State);
        _traced.Committed(_core.State.CommitIndex);
        TellRest();
        _options.Observer?.Stepped(_core, input, _effects.All);
        var reconfigured = FollowConfiguration();
        foreach (var effect in _effects.All) Execute(effect);
        _effects.Clear();
        RunQueries();
        if (reconfigured) TellConfiguration();
    }

    void Execute(Effect effect)
    {
        switch (effect)
        {
            case Send send:
                SendToPeer(send.To, send.Message);
                break;
            case PersistTerm persist:
                _children.TermJournal.Tell(new Write(persist));
                break;
            case PersistFloor floor:
                _repairs.Store(floor, _core!.State.Log.Last);
                break;
            case AppendToLog append:
                _latency.Began(append.WriteId, Now.Monotonic);
                _metrics.Appended(append, _core!.State);
                _children.LogJournal.Tell(new Write(append));
                break;
            case ApplyCommitted apply:
                _children.Machine.Tell(_requests!.WithWaiting(apply));
                break;
            case ProposalAppended appended:
                _requests!.OnAppended(appended);
                break;
            case ProposalRefused refused:
                _requests!.OnRefused(refused.ProposalId, refused.Reason);
                break;
            case ReadReady ready when BackupRequests.IsRead(ready.ReadId):
                _backups!.OnRead(ready);
                break;
            case ReadRefused refused when BackupRequests.IsRead(refused.ReadId):
                OnBackupReadRefused(refused);
                break;
            case ReadReady ready:
                if (_requests!.OnReady(ready) is { } query) _queries.Add(query);
                break;
            case ReadRefused { Reason: RequestRefusal.NotLeader } held when _wasTransferring:
                _requests!.Hold(held.ReadId);
                break;
            case TransferEnded ended:
                OnTransferEnded(ended);
                break;
            case MembershipEnded ended:
                OnMembershipEnded(ended);
                break;
            case ReadRefused refused:
                _requests!.OnRefused(refused);
                break;
            case TellRole changed:
                OnRoleChanged(changed);
                break;
            case TellLeader changed:
                if (changed.Leader is { } leader)
                    _log.Info("node {0}: node {1} leads term {2}", _settings.NodeId, leader, changed.Term);
                else _log.Info("node {0}: no leader is known in term {1}", _settings.NodeId, changed.Term);
                Publish(new Events.LeaderChanged(changed.Leader, changed.Term,
                    changed.Leader is { } known ? _peers!.AddressOf(known) : null));
                if (changed.Leader is null) break;
                _metrics.Follows(changed.Term);
                TellAskers();
                break;
            default:
                ExecuteOfSnapshots(effect);
                break;
        }
    }

    // Another process may have gone on as this node.
    void SendToPeer(NodeId to, RaftMessage message)
    {
        if (_options.Claim.IsCurrent) _peers!.Send(to, message, Now.Monotonic, Self);
    }

    void OnRoleChanged(TellRole changed)
    {
        if (changed.From == changed.To) return;
        _log.Info("node {0}: {1} -> {2} in term {3}: {4}", _settings.NodeId, changed.From, changed.To, changed.Term,
            changed.Reason);
        Publish(new Events.RoleChanged(changed.From, changed.To, changed.Term, changed.Reason));
        if (changed.From == RaftRole.Leader) _requests!.OnLeadershipLost(changed.Reason);
        if (changed.To == RaftRole.Leader) _peers!.ExpectAnswers(Now.Monotonic);
    }
}
