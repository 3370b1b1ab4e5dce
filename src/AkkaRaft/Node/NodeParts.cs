using AkkaRaft.Settings;

namespace AkkaRaft.Node;

/// <summary>
/// Creates, starts and closes the core and the other parts of a node that takes part in its group. They live until the
/// node restarts or stops. A part gets its dependencies as constructor arguments, so they form no cycle.
/// </summary>
/// <remarks>
/// Three classes call the parts: <see cref="NodeInbox"/> for a message, <see cref="NodeEffects"/> for what the core
/// wants done, and <see cref="NodeTurn"/> for everything that follows.
/// </remarks>
internal sealed class NodeParts
{
    readonly NodeContext _context;
    readonly RetainedState _retained;
    readonly MachineTypes _types;
    readonly ProposalBudget _budget;
    readonly WaitingProposals _waiting;
    readonly MigrationMajority _majority;
    readonly TrialTurn _trial;

    public NodeParts(NodeContext context, RetainedState retained, StartupStep.Ready ready)
    {
        var core = CreateCore(context, ready);
        // The parts must not keep entries that the log has dropped.
        ready = ready with { Recovered = ready.Recovered with { Entries = [] } };
        _context = context;
        _retained = retained;
        _types = ready.Admitted;
        var (machine, fatal) = (_types.Machine, retained.FatalHandlers);

        var node = Node = new ActiveNode(core, () => context.Now, new NodeEffects(this));
        Proposals = new ProposalQueue(node);
        OwnRequests = new OwnRequests(node);
        Telemetry = new NodeTelemetry(context, core, retained.MembershipEvents);
        Resources = new ResourceWatch(context);

        // The other members.
        Agreement = CreateAgreement(context, ready);
        var peerAdmission = new PeerAdmission(ready.Identity, context.Options.DataPath) { History = ready.History };
        Peers = CreatePeerLinks(context, ready.Identity, peerAdmission, Agreement, fatal);
        History = new HistoryTracker(context, node, Peers, peerAdmission, ready);
        LeaderHints = new LeaderHints(context, node, Peers, Agreement, retained.LeaderSubscribers);
        Membership = new MembershipRequests(context, node, Peers, LeaderHints);
        AutoJoin = new AutoJoin(context, node, Peers, peerAdmission, LeaderHints, ready,
            new AutoBootstrap(context, node, peerAdmission, History, ready),
            new JoinRequests(context, node, Peers, peerAdmission, Membership));
        PeerTraffic = new PeerTraffic(context, node, Peers, peerAdmission, History, Agreement, AutoJoin,
            retained.PeerMemory, ready.Recovered, fatal);
        Quiescence = new QuiescenceDriver(context, node, Peers);
        LeaderWatch = new LeaderWatch(context, node, Peers);
        CutOffWatch = new CutOffWatch(context, node, Peers);
        Clocks = new ClockWatch(context, node, Peers);

        // This replica: its storage and its state machine.
        Resync = new Resync(context, node, Peers, LeaderHints, retained.Snapshots);
        Snapshots = new SnapshotTraffic(context, node, PeerTraffic, Resync, retained.Snapshots);
        Storage = new StorageDriver(context, node, peerAdmission, Resync, Snapshots, ready);
        Purge = new NodePurge(context, node, OwnRequests);
        Digests = new ReplicaDigests(context, node);
        Divergence = new DivergenceWatch(context, node);
        CheckSchedule = new CheckSchedule(context, node, Peers, Agreement, Digests, machine);
        Deterministic = new DeterministicReplica(context, node, retained.Deterministic, _types, Proposals, OwnRequests,
            Peers, CheckSchedule, Digests, Resync);
        _majority = new MigrationMajority(context, node, Agreement, Peers);
        _trial = new TrialTurn(context, node, Agreement, _majority);
        Standby = new Standby(context, node, Agreement, Peers, fatal, _majority, _trial);
        Builds = new BuildHandover(context, node, Agreement);
        Keys = new KeyRecorder(context);
        Backups = new BackupTraffic(context, node, OwnRequests, LeaderHints, Deterministic);
        Archive = new ArchiveFeed(context, node, OwnRequests, Peers);
        FeedReaders = new FeedReaders(context, node, Peers, machine.Actions);
        SurvivedAttempts = new SurvivedAttempts(context, node, Peers, retained.SurvivedAttempts);
        Indexes = new IndexReports(context, node, machine);
        Apply = new ApplyDriver(context, node, new LogLookahead(retained.KnownCommitted, Deterministic.OnCommitted),
            Deterministic);
        Output = new MachineOutput(context, Deterministic.Gate);
        ExtraSnapshots = new ExtraSnapshots(context, node, OwnRequests, Deterministic);
        UnreadableRows = new UnreadableRows(context, node, machine);
        Stalls = new StallWatch(context, node, Peers, fatal, retained.HandlerStops, retained.StallBackoff);
        Health = new MachineHealth(context, node, Deterministic, Divergence, Stalls, Standby, fatal, GravestWarning);

        // The requests of clients.
        _budget = new ProposalBudget(context.Settings.MaxPendingProposalBytes);
        _waiting = new WaitingProposals(_budget);
        var connections = retained.Connections;
        var replies = new ClientReplies(context, connections, node.State.Seed);
        Writes = new PendingWrites(context, Agreement, replies, connections, _waiting, Deterministic);
        Watches = new WatchedQueries(context, node, Agreement, FeedReaders);
        Reads = new PendingReads(context, node, replies, connections, Builds, retained.HandlerStops,
            new QueryScheduler(context, node, () => _waiting.Count + _waiting.Buffered),
            new LongQueryScheduler(context, node, machine), Watches);
        DirectQueries = new DirectQueries(context, node, Agreement, Peers, Reads, machine);
        LargeRequests = new LargeRequests(context, replies, _budget);
        Admission = new Admission(context, node, _types, Agreement, Builds, connections, replies, Writes, Reads,
            LargeRequests);
        Clients = new ClientTraffic(context, node, LeaderHints, Admission, Writes, Reads, replies, connections,
            Quiescence);

        // Who should lead.
        Transfers = new TransferRequests(context, node, LeaderHints);
        Placement = new LeaderPlacement(context, node, Peers, Agreement, Clocks, Stalls, Standby, Builds, Reads,
            Transfers);

        Turn = new NodeTurn(context, this);
        Inbox = new NodeInbox(context, this);
    }

    public NodeInbox Inbox { get; }

    public NodeTurn Turn { get; }

    public ActiveNode Node { get; }

    /// <summary>The leader's duties. Null unless this node leads, and has applied its first entry.</summary>
    public Leadership? Leadership { get; private set; }

    public ProposalQueue Proposals { get; }

    public OwnRequests OwnRequests { get; }

    public NodeTelemetry Telemetry { get; }

    public ResourceWatch Resources { get; }

    public Agreement Agreement { get; }

    public PeerLinks Peers { get; }

    public HistoryTracker History { get; }

    public LeaderHints LeaderHints { get; }

    public MembershipRequests Membership { get; }

    public AutoJoin AutoJoin { get; }

    public PeerTraffic PeerTraffic { get; }

    public QuiescenceDriver Quiescence { get; }

    public LeaderWatch LeaderWatch { get; }

    public CutOffWatch CutOffWatch { get; }

    public ClockWatch Clocks { get; }

    public Resync Resync { get; }

    public SnapshotTraffic Snapshots { get; }

    public StorageDriver Storage { get; }

    public NodePurge Purge { get; }

    public ReplicaDigests Digests { get; }

    public DivergenceWatch Divergence { get; }

    public CheckSchedule CheckSchedule { get; }

    public DeterministicReplica Deterministic { get; }

    public Standby Standby { get; }

    public BuildHandover Builds { get; }

    public KeyRecorder Keys { get; }

    public BackupTraffic Backups { get; }

    public ArchiveFeed Archive { get; }

    public FeedReaders FeedReaders { get; }

    public SurvivedAttempts SurvivedAttempts { get; }

    public IndexReports Indexes { get; }

    public ApplyDriver Apply { get; }

    public MachineOutput Output { get; }

    public ExtraSnapshots ExtraSnapshots { get; }

    public UnreadableRows UnreadableRows { get; }

    public StallWatch Stalls { get; }

    public MachineHealth Health { get; }

    public PendingWrites Writes { get; }

    public PendingReads Reads { get; }

    public WatchedQueries Watches { get; }

    public DirectQueries DirectQueries { get; }

    public LargeRequests LargeRequests { get; }

    public Admission Admission { get; }

    public ClientTraffic Clients { get; }

    public TransferRequests Transfers { get; }

    public LeaderPlacement Placement { get; }

    public void Start()
    {
        Telemetry.Start();
        Quiescence.Start();
        Storage.Start();
        // The first handshakes must carry the history of the configuration, or of an accepted bootstrap attempt.
        History.Start();
        AutoJoin.Start();
        PeerTraffic.Start();
        _context.Machine.Version = Agreement.Mine.Version;
        Resources.Measure();
        Deterministic.Start();
        Standby.Start();
        Health.Update();
    }

    /// <summary>Creates the leader's duties. A new one is created here, and called from <c>Leadership</c>.</summary>
    public void BeginLeadership()
    {
        var (context, node, fatal) = (_context, Node, _retained.FatalHandlers);
        var acceptance = new CommandAcceptance(context, node, Agreement, Standby);
        var evaluated = new EvaluatedWrites(context, node, Proposals, Writes, _waiting, _budget, acceptance, Builds,
            Indexes, fatal, Agreement);
        var logged = Agreement.IsTransactional ? null
            : new LoggedWrites(context, node, Proposals, Writes, _waiting, _budget, acceptance, Deterministic);
        var writes = new LeaderWrites(node, acceptance, evaluated, logged);
        var migration = new LeaderMigration(context, node, Proposals, Agreement, _waiting, _budget, _majority, fatal,
            _trial);
        var upgrades = new GroupUpgrades(node, writes, Agreement, Keys, migration);
        var clock = new MajorityClock(context, node, Clocks);
        var commands = new OwnCommands(context.Options.Codec, _types);
        var actions = new LeaderActions(context, node, writes, FeedReaders, SurvivedAttempts,
            new TimerFiring(context, node, writes, clock, fatal),
            new OutboxDelivery(context, node, writes, upgrades, Agreement, Builds, _types, fatal, commands),
            new FeedRetention(context, node, writes));
        Leadership = new Leadership(writes, migration, upgrades, actions,
            new ActionRequests(context, node, writes, LeaderHints),
            new StateChecks(context, node, writes, Peers, LeaderHints, Agreement, CheckSchedule, Digests,
                all => DeterministicReplica.DigestOf(all, context.Options.Machine.Type, _types)),
            new IndexUpkeep(context, node, writes, Indexes, clock, Agreement, _types.Machine),
            new RestoreWaitWatch(context, node, _types.Machine.Actions.RestoreWait),
            [.. context.Options.Projections.Select(one => new LeaderProjection(context, node, writes, commands, one))]);
    }

    /// <summary>The node has stepped down, or leaves its group in any role. This may run inside a step.</summary>
    public void EndLeadership(string why)
    {
        var ended = Leadership;
        Leadership = null;
        Writes.OnLeadershipLost(why);
        ended?.End();

        // These act for a leader from its election on, and have state that outlives it.
        Archive.OnLeadershipLost();
        Deterministic.OnLeadershipLost();
        Builds.OnLeadershipLost();
        Standby.OnLeadershipLost();
        Placement.Balancing.ForgetFitness();
    }

    /// <summary>Lets the parts finish work before a clean stop. It is asked again when a delay has ended.</summary>
    /// <param name="resume">Ends the delay early.</param>
    /// <returns>The longest delay; null if the node may stop now.</returns>
    public TimeSpan? DelayStop(Action resume)
    {
        Node.IsStopping = true;
        // The outbox appends its last entries first, so that the final snapshot covers them.
        return Leadership?.Actions.DelayStop(resume) ?? ExtraSnapshots.DelayStop(resume);
    }

    /// <summary>The node stops or restarts: ends all pending requests, without stepping the core.</summary>
    public void Close(string why)
    {
        EndLeadership(why);
        Quiescence.Close();
        LeaderWatch.Close();
        CutOffWatch.Close();
        Membership.Close(why);
        Writes.Close();
        Reads.Close();
        Watches.Close();
        DirectQueries.Close();
        Backups.Close(why);
        Transfers.Close(why);
        FeedReaders.Close();
        Clocks.Close();
        Placement.Balancing.Close();
        // Last, because it sends the replies with which the others have ended their requests.
        Clients.Close();
    }

    string? GravestWarning() => Standby.Problem
        ?? Deterministic.Problem
        ?? Snapshots.Problem
        ?? _retained.FatalHandlers.Problem
        ?? UnreadableRows.Problem
        ?? Reads.Problem
        ?? Leadership?.Checks.Problem
        ?? Indexes.Latest.Problem
        ?? _retained.HandlerStops.Problem;

    static Agreement CreateAgreement(NodeContext context, StartupStep.Ready ready) => new(context.Id, ready.Admitted)
    {
        Agreed = ready.Agreed,
        IsTransactional = ready.IsTransactional,
        // In a simulation, only the format tells two releases apart.
        Build = MachineBuild.IdentifyForPeers(ready.Admitted.Machine.Type) ^ (ulong)context.Options.HighestFormat,
    };

    static RaftCore CreateCore(NodeContext context, StartupStep.Ready ready)
    {
        var (options, settings) = (context.Options, context.Settings);
        var configured = settings.ToCoreOptions() with { ArchiveBytes = options.ArchiveBytes };
        return new RaftCore(context.Id,
            ResourceWatch.FitToHeap(configured, options.Resources().HeapLimit) with
            {
                TakesSnapshots = ready.TakesSnapshots, Obsolete = ready.Obsolete,
                BeginsTransactional = ready.Admitted.Machine.TransactionsSince == 1,
                TablesOnDisk = settings.TableStore == RaftTableStore.Disk && ready.Admitted.Machine.TablesSince > 0,
                QuiesceAfter = options.Heartbeats is null ? null : settings.RestAfter,
                ElectsEarly = options.Processes is not null,
                MaxFormat = Math.Min(settings.MaxFormat, options.HighestFormat),
                ClusterHash = System.IO.Hashing.XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(settings.ClusterId.Value)),
            },
            ready.Recovered with
            {
                PredecessorLease = options.Claim.PredecessorLease,
                Seed = new UInt128(options.Entropy(), options.Entropy()),
            },
            options.Entropy(), context.Now);
    }

    static PeerLinks CreatePeerLinks(NodeContext context, NodeIdentity identity, PeerAdmission admission,
        Agreement agreement, FatalHandlers fatal) =>
        new(identity, admission, context.Address, context.Incarnation, context.Settings, context.Options.NodeAt,
            context.Log, context.Publish)
        {
            Bundler = context.Bundler,
            Hints = context.Hints,
            Capabilities = agreement.Mine,
            Build = agreement.Build,
            Deaths = () => fatal.Own,
            HighestFormat = context.Options.HighestFormat,
            IsFirstNotice = Notices.Of(context.System).IsNew,
            Reconnect = context.Options.Reconnect,
            TrafficWith = context.Options.TrafficWith,
            ReconnectAfter = context.Options.ReconnectAfter,
        };
}
