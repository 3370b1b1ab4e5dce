using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using AkkaRaft.Diagnostics;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>
/// A node while it takes part in its group: from the end of its recovery until it starts over or stops. It passes each
/// input to the core, and carries out the effects in order. No rule of Raft is here.
/// </summary>
internal sealed class ActiveNode
{
    readonly NodeContext _context;
    readonly RaftCore _core;
    readonly Effects _effects = new();
    readonly LogLookahead _lookahead;
    readonly LargeRequests _large;
    readonly MachineHealth _health;

    // When the current step began. Reads that it refuses then wait here.
    bool _wasTransferring;

    public ActiveNode(NodeContext context, StartupStep.Ready ready)
    {
        _context = context;
        var (options, settings) = (context.Options, context.Settings);
        _core = new RaftCore(context.Id,
            settings.ToCoreOptions() with
            {
                TakesSnapshots = ready.TakesSnapshots, Obsolete = ready.Obsolete,
                TablesOnDisk = settings.TableStore == RaftTableStore.Disk && ready.Admitted.Machine.TablesSince > 0,
                QuiesceAfter = options.Heartbeats is null ? null : settings.RestAfter,
                MaxFormat = Math.Min(settings.MaxFormat, options.HighestFormat),
                ClusterHash = System.IO.Hashing.XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(settings.ClusterId.Value)),
            },
            ready.Recovered with
            {
                OthersSpeakFor = options.Claim.OthersSpeakFor, Seed = new UInt128(options.Entropy(), options.Entropy()),
            },
            settings.ElectionSeed(options.Entropy), context.Now);
        // The parts below live as long as the node, and must not keep entries that the log has dropped.
        ready = ready with { Recovered = ready.Recovered with { Entries = [] } };
        (ReadySince, OpenedWith) = (State.Now.Monotonic, State.Log.Durable);
        Agreement = new Agreement(context.Id, ready.Admitted) { Agreed = ready.Agreed };
        Admission = new PeerAdmission(ready.Identity, options.DataPath) { History = ready.History };
        Peers = new PeerLinks(ready.Identity, Admission, context.Address, context.Incarnation, settings, options.NodeAt,
            context.Log, context.Publish)
        {
            Bundler = context.Bundler,
            Hints = context.Hints,
            Capabilities = Agreement.Mine,
            HighestFormat = options.HighestFormat,
            IsFirstNotice = Notices.Of(context.System).IsNew,
            Reconnect = options.Reconnect,
            ReconnectAfter = options.ReconnectAfter,
        };
        Latency = new JournalLatency { Metrics = context.Metrics };
        Upgrades = new GroupUpgrades(context, this);
        _lookahead = new LogLookahead(context.KnownCommitted);
        _large = new LargeRequests(context, this);
        Requests = new ClientRequests(context.Id, settings, options.Codec, ready.Admitted, context.Connections)
        {
            WhyNotYet = Upgrades.WhyNotYet,
            OnLarge = _large.Begin,
            IsStateSuspect = () => State.IsStateSuspect,
            IsOutboxFull = () => context.Machine.Actions.Outbox.IsFullUnder(settings),
            Lent = new LentAnswers(settings.MaxInflightAnswerBytes, (long)(State.Seed >> 66), () => Now),
            Metrics = context.Metrics,
            Traced = context.Traced,
        };
        Fragments = new FragmentFeed(context, this);
        Failures = new CommandFailures(context, this);
        Confirmations = new FailureConfirmations(context, this);
        Witness = new FailureWitness(context, this);
        Doubt = new StateDoubt(context, this);
        Gate = new OutputGate(context, this);
        _health = new MachineHealth(context, this);
        ExtraSnapshots = new ExtraSnapshots(context, this);
        Checks = new StateChecks(context, this, ready.Admitted.Machine);
        Digests = new ReplicaDigests(context, this);
        Resync = new Resync(context, this);
        Actions = new NodeActions(context, this, ready.Admitted);
        FromPeers = new PeerTraffic(context, this, ready);
        Clients = new ClientTraffic(context, this);
        Snapshots = new SnapshotTraffic(context, this);
        Backups = new BackupTraffic(context, this);
        Transfers = new TransferRequests(context, this);
        Members = new MembershipRequests(context, this);
        Quiescence = new QuiescenceDriver(context, this);
        AutoJoin = new AutoJoin(context, this, ready);
    }

    public NodeState State => _core.State;

    public TimeSpan ReadySince { get; }

    /// <summary>The durable end of the log when the node joined.</summary>
    public LogIndex OpenedWith { get; }

    public Agreement Agreement { get; }

    public PeerAdmission Admission { get; }

    public PeerLinks Peers { get; }

    public JournalLatency Latency { get; }

    public ClientRequests Requests { get; }

    public OwnRequests Own { get; } = new();

    public GroupUpgrades Upgrades { get; }

    public PeerTraffic FromPeers { get; }

    public ClientTraffic Clients { get; }

    public SnapshotTraffic Snapshots { get; }

    public BackupTraffic Backups { get; }

    public TransferRequests Transfers { get; }

    public MembershipRequests Members { get; }

    public QuiescenceDriver Quiescence { get; }

    public AutoJoin AutoJoin { get; }

    public FragmentFeed Fragments { get; }

    public CommandFailures Failures { get; }

    public FailureConfirmations Confirmations { get; }

    public FailureWitness Witness { get; }

    public StateDoubt Doubt { get; }

    public OutputGate Gate { get; }

    public ExtraSnapshots ExtraSnapshots { get; }

    public StateChecks Checks { get; }

    public ReplicaDigests Digests { get; }

    public Resync Resync { get; }

    public NodeActions Actions { get; }

    /// <summary>Whether it leads, knows all that earlier leaders committed, and its log may grow.</summary>
    public bool MayPropose => State.Leadership is { Transfer: null } leader && State.Applied >= leader.FirstIndex;

    public LeaderHint Leader => State.Leader is { } leader
        ? new LeaderHint(State.Term, leader, Peers.AddressOf(leader)) { Format = Upgrades.SharedFormat }
        : Nobody;

    public LeaderHint Nobody => LeaderHint.Nobody(State.TermAndVote.DurableTerm);

    // This node may know a new address before the log has it.
    public LeaderReply LeaderReply => new(_context.Id, Leader)
    {
        Members = [.. State.Configuration.Members.Select(member =>
            new RaftMember(member.Id, Peers.HostAndPortOf(member.Id) ?? member.Address))],
    };

    TimeSpan Now => _context.Now.Monotonic;

    NodeChildren Children => _context.Children;

    public void Begin(StartupStep.Ready ready)
    {
        _context.Machine.Version = Agreement.Mine.Version;
        _context.Repairs.Joined(ready);
        // The part of the log that told the history may be lost.
        if (ready.Recovered.Floor is not null) FromPeers.Keep(ready.Basis!.Value.History);
        FromPeers.FollowConfiguration();
        AutoJoin.Begin();
        _context.MembershipEvents.Joined(State);
        _context.Options.Observer?.Joined(_core);
        Peers.SendHandshakes(ReadySince, _context.Self);
        Quiescence.Begin();
    }

    /// <summary>Ends every request. "Not appended" is true for all that the core has not taken.</summary>
    public void Close(string why)
    {
        Quiescence.End();
        Transfers.End(why);
        Members.End(why);
        Backups.End($"node {_context.Id} leaves its group: {QuotedError.Short(why)}");
        Checks.OnLeadershipLost();
        Actions.Close();
        Requests.OnStopping(why);
        Clients.SendLastReplies();
        _context.Connections.Clear();
    }

    public void OnTick()
    {
        Step(Tick.Instance);
        _context.Metrics.Look(State);
        _context.Options.Activity.Gather(_context.Now.Utc);
        Peers.Watch(Now, State.Role == RaftRole.Leader, _context.Self);
        if (_context.Hints.Moved.Count > 0) Members.SettleMoves();
        AutoJoin.OnTick();
        Backups.OnTick();
        Clients.WatchClients();
        _context.MembershipEvents.TellFormat(State);
        _context.Repairs.KeepBasis(State, Admission.OwnHistory ?? 0);
        Upgrades.Agree();
        _large.OnTick();
        Requests.Lent.OnTick();
        Failures.OnTick();
        Confirmations.OnTick();
        _health.OnTick();
        ExtraSnapshots.OnTick();
        Checks.OnTick();
        Resync.OnTick();
        Actions.OnTick();
    }

    /// <summary>Takes a message that cannot end the node's part in its group.</summary>
    /// <returns>False if it is of another kind.</returns>
    public bool Receive(object message, IActorRef sender)
    {
        switch (message)
        {
            case PeerMessage peer:
                FromPeers.OnMessage(peer.Header, peer.Message);
                break;
            case Written written when Children.IsStorage(sender):
                OnWritten(written);
                break;
            case HistoryKept kept when sender.Equals(Children.LogJournal):
                FromPeers.KeptHistory = kept.History;
                break;
            case JoinProbe probe:
                AutoJoin.OnProbe(probe);
                break;
            case AttemptsStored stored when sender.Equals(Children.TermJournal):
                AutoJoin.OnStored(stored);
                break;
            case Discovered found:
                AutoJoin.OnDiscovered(found.Addresses);
                break;
            case EntriesApplied or QueriesAnswered or WriteSnapshot when sender.Equals(Children.Machine):
                Gate.Add(message);
                break;
            case IClientBatch batch:
                Clients.OnRequests(batch, sender);
                break;
            case Flush:
                Clients.OnFlush();
                break;
            case StopNode { MayTransfer: true } when Transfers.CanTransferBeforeStop:
                Transfers.OnTransferBeforeStop(null);
                break;
            case StopNode:
                return Actions.TryDelayStop() || ExtraSnapshots.TryDelayStop();
            case TransferBeforeStop { Done: var done } when Transfers.CanTransferBeforeStop:
                Transfers.OnTransferBeforeStop(done);
                break;
            case TransferOverdue:
                Transfers.EndTransferBeforeStop();
                break;
            case TransferRequest request:
                Transfers.OnRequest(request, sender);
                break;
            case MembershipRequest request:
                Members.OnRequest(request, sender);
                break;
            case BackupRequest request:
                Backups.OnRequest(request, sender);
                break;
            case BackupChunkRequest request:
                Backups.OnRequest(request, sender);
                break;
            case Piece piece:
                _large.OnPiece(piece, sender);
                break;
            case PieceRequest request:
                sender.Tell(Requests.Lent.Read(request));
                break;
            case VerifyRequest request:
                Checks.OnRequest(request, sender);
                break;
            case OutcomeRequest request:
                Witness.OnRequest(request);
                break;
            case OutcomeReply reply:
                Confirmations.OnReply(reply);
                break;
            case DigestRequest request:
                Digests.OnRequest(request.Range, sender);
                break;
            case DigestMade made:
                Digests.OnMade(made);
                break;
            case DigestReply digest:
                Checks.OnDigest(digest);
                break;
            case ResyncRequest request:
                Resync.OnRequest(request, sender);
                break;
            case BackupReply reply:
                Resync.OnReply(reply);
                break;
            case BackupChunk chunk:
                Resync.OnChunk(chunk);
                break;
            case ActorIdentity answer:
                if (!Peers.IsAnswered(answer.MessageId)) Clients.OnTaken(answer);
                break;
            case AssociationEvent or QuarantinedEvent:
                Clients.OnClientGone(message);
                break;
            case WhoLeadsRequest:
                Step(CheckLeadership.Instance);
                sender.Tell(LeaderReply);
                _context.Askers.Remember(sender, Now);
                break;
            default:
                return Actions.Receive(message, sender) || Snapshots.OnMessage(message, sender);
        }

        return true;
    }

    /// <summary>Runs after each message: the work that must not run within a step of the core.</summary>
    public void Settle()
    {
        Confirmations.Settle();
        _health.Settle();
        Gate.Settle();
        Witness.Settle();
        Backups.Settle();
        Transfers.Settle();
        Failures.Settle();
        Fragments.Settle();
        Checks.Settle();
        if (!State.IsStateSuspect) Actions.Settle();
        Clients.FlushSoon();
        // Another process may have gone on as this node: a read could be stale.
        if (_context.Options.Claim.IsCurrent) Clients.SendReplies(Leader);
        Clients.RunDelayed();
    }

    /// <summary>Proposes an entry of the node's own.</summary>
    public void Propose(Proposal proposal, Action<Effect>? onOutcome = null) =>
        Step(new Propose([proposal with { ProposalId = Own.Add(onOutcome) }]));

    public void Step(Input input)
    {
        _wasTransferring = input is TransferLeadership || State.Leadership is { Transfer: not null };
        _core.Step(_context.Now, input, _effects);
        _context.Metrics.Stepped(State);
        _context.Traced.Committed(State.CommitIndex);
        Quiescence.ReportQuiescence();
        _context.Options.Observer?.Stepped(_core, input, _effects.All);
        FromPeers.FollowConfiguration();
        foreach (var effect in _effects.All)
        {
            if (!Own.TryEnd(effect)) Execute(effect);
        }

        _effects.Clear();
        _context.Machine.RunQueries();
        _context.MembershipEvents.TellConfiguration(State);
    }

    // Another process may have gone on as this node.
    public void SendToPeer(NodeId to, RaftMessage message)
    {
        if (_context.Options.Claim.IsCurrent) Peers.Send(to, message, Now, _context.Self, Upgrades.SharedFormat);
    }

    public void OnApplied(EntriesApplied applied)
    {
        Agreement.Agreed = applied.Agreed;
        Requests.OnApplied(Failures.OnApplied(applied), Now);
        _context.Metrics.Applied(applied.UpTo - State.Applied);
        Step(new Applied(applied.UpTo) { HasDeadlines = applied.HasDeadlines, StateBytes = applied.StateBytes ?? 0 });
        Actions.OnApplied(applied.Actions, applied.Output);
        ExtraSnapshots.OnApplied(applied);
        Checks.OnApplied(applied);
        Digests.OnApplied(applied);
        Doubt.OnEqualAt(applied.Check.EqualAt);
        _health.Settle();
    }

    void OnWritten(Written written)
    {
        if (Resync.OnStore(written.Input)) return;
        if (written.Event is { } stored) _context.Options.Observer?.Stored(stored);
        Snapshots.TellOfSnapshot(written.Input);
        if (written.Input is EntriesPersisted persisted)
        {
            Latency.Confirmed(persisted.WriteId, Now);
            _context.Traced.Stored(persisted.Last.Index);
        }

        Step(written.Input);
    }

    void Execute(Effect effect)
    {
        switch (effect)
        {
            case Send send:
                SendToPeer(send.To, send.Message);
                break;
            case PersistTerm persist:
                Children.TermJournal.Tell(new Write(persist));
                break;
            case PersistFloor floor:
                _context.Repairs.Store(floor, State.Log.Last);
                break;
            case AppendToLog append:
                Latency.Began(append.WriteId, Now);
                _context.Metrics.Appended(append, State);
                Children.LogJournal.Tell(new Write(append));
                break;
            case ApplyCommitted apply:
                var entries = Requests.WithWaiting(apply);
                _lookahead.Annotate(entries, State);
                _context.Machine.Apply(entries);
                break;
            case ProposalAppended appended:
                Requests.OnAppended(appended);
                break;
            case ProposalRefused refused:
                Requests.OnRefused(refused.ProposalId, refused.Reason);
                break;
            case ReadReady ready:
                if (Requests.OnReady(ready) is { } query) _context.Machine.Add(query);
                break;
            case ReadRefused { Reason: RequestRefusal.NotLeader } held when _wasTransferring:
                Requests.Hold(held.ReadId);
                break;
            case TransferEnded ended:
                Transfers.OnEnded(ended);
                break;
            case MembershipEnded ended:
                Members.OnEnded(ended);
                break;
            case ReadRefused refused:
                Requests.OnRefused(refused);
                break;
            case TellRole changed:
                OnRoleChanged(changed);
                break;
            case TellLeader changed:
                if (changed.Leader is { } leader)
                    _context.Log.Info("node {0}: node {1} leads term {2}", _context.Id, leader, changed.Term);
                else _context.Log.Info("node {0}: no leader is known in term {1}", _context.Id, changed.Term);
                _context.Publish(new Events.LeaderChanged(changed.Leader, changed.Term,
                    changed.Leader is { } known ? Peers.AddressOf(known) : null));
                if (changed.Leader is null) break;
                _context.Metrics.Follows(changed.Term);
                foreach (var asker in _context.Askers.Take(Now)) asker.Tell(LeaderReply);
                break;
            default:
                Snapshots.Execute(effect);
                break;
        }
    }

    void OnRoleChanged(TellRole changed)
    {
        if (changed.From == changed.To) return;
        _context.Log.Info("node {0}: {1} -> {2} in term {3}: {4}", _context.Id, changed.From, changed.To, changed.Term,
            changed.Reason);
        _context.Publish(new Events.RoleChanged(changed.From, changed.To, changed.Term, changed.Reason));
        if (changed.To == RaftRole.Leader) Peers.ExpectAnswers(Now);
        if (changed.From != RaftRole.Leader) return;
        // A client that hears of the next leader gives up its requests, so the last replies must not be overtaken.
        _context.Bundler.Run();
        Requests.OnLeadershipLost(changed.Reason);
        Failures.OnLeadershipLost();
        Fragments.OnLeadershipLost();
        Actions.OnLeadershipLost();
        Checks.OnLeadershipLost();
    }
}
