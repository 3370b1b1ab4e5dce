using AkkaRaft.Settings;

namespace AkkaRaft.Node;

/// <summary>
/// The composition root of a running node: it creates the core and the features, and sets the order of their hooks.
/// Only the node actor holds it. A feature gets its dependencies as constructor arguments, so they form no cycle.
/// </summary>
internal sealed class NodeFeatures
{
    public NodeFeatures(NodeContext context, RetainedState retained, StartupStep.Ready ready)
    {
        var core = CreateCore(context, ready);
        // Features live as long as the node, and must not keep entries that the log has dropped.
        ready = ready with { Recovered = ready.Recovered with { Entries = [] } };
        var types = ready.Admitted;
        var node = Node = new ActiveNode(core, () => context.Now, All);

        // Features that others depend on, and shared parts. Each uses only those above it.
        var budget = new ProposalBudget(context.Settings.MaxPendingProposalBytes);
        var waiting = new WaitingProposals(budget);
        var proposals = new ProposalQueue(node, waiting);
        var requests = new OwnRequests(node);
        var agreement = new Agreement(context.Id, types)
        {
            Agreed = ready.Agreed,
            IsTransactional = ready.IsTransactional,
            // In a simulation, only the format tells two releases apart.
            Build = MachineBuild.IdentifyForPeers(types.Machine.Type) ^ (ulong)context.Options.HighestFormat,
        };
        var peerAdmission = new PeerAdmission(ready.Identity, context.Options.DataPath) { History = ready.History };
        var fatal = retained.FatalHandlers;
        var peers = Peers = CreatePeerLinks(context, ready.Identity, peerAdmission, agreement, fatal);
        var history = new HistoryTracker(context, node, peers, peerAdmission, ready);
        var hints = LeaderHints = new LeaderHints(context, node, peers, agreement, retained.LeaderSubscribers);
        var members = new MembershipRequests(context, node, peers, hints);
        var autoJoin = new AutoJoin(context, node, peers, peerAdmission, hints, ready,
            new AutoBootstrap(context, node, peerAdmission, history, ready),
            new JoinRequests(context, node, peers, peerAdmission, members));
        PeerTraffic = new PeerTraffic(context, node, peers, peerAdmission, history, agreement, autoJoin,
            retained.PeerMemory, ready.Recovered, fatal);
        Quiescence = new QuiescenceDriver(context, node, peers);
        Transfers = new TransferRequests(context, node, hints);
        var handover = new BuildHandover(context, node, agreement);
        var clocks = new ClockWatch(context, node, peers);
        var clock = new MajorityClock(context, node, clocks);
        var indexes = new IndexUpkeep(context, node, proposals, clock, agreement, types.Machine);
        var majority = new MigrationMajority(context, node, agreement, peers);
        var trial = new TrialTurn(context, node, agreement, majority);
        var migration = new LeaderMigration(context, node, agreement, waiting, budget, Transfers, majority, fatal,
            trial);
        Standby = new Standby(context, node, agreement, peers, fatal, majority, trial);
        var resync = new Resync(context, node, peers, hints, retained);
        Snapshots = new SnapshotTraffic(context, node, PeerTraffic, resync, Transfers, retained);
        var digests = new ReplicaDigests(context, node);
        var checks = new StateChecks(context, node, proposals, peers, hints, agreement, digests, types.Machine,
            all => DeterministicReplica.DigestOf(all, context.Options.Machine.Type, types));
        var deterministic = new DeterministicReplica(context, node, retained.Deterministic, types,
            proposals, requests, peers, checks, digests, resync, Transfers);
        var replies = new ClientReplies(context, retained.Connections, node.State.Seed);
        var writes = new PendingWrites(context, replies, retained.Connections, waiting, deterministic);
        var reads = new PendingReads(context, node, replies, retained.Connections, handover, retained.HandlerStops,
            new QueryScheduler(context, node, () => waiting.Count + waiting.Buffered),
            new LongQueryScheduler(context, node, types.Machine));
        var stalls = new StallWatch(context, node, peers, fatal, retained.HandlerStops, retained.StallBackoff);
        var placement = new LeaderPlacement(context, node, peers, agreement, clocks, stalls, Standby, handover, reads,
            Transfers);
        var upgrades = new GroupUpgrades(context, node, agreement, peers, proposals, Transfers, handover, migration,
            Standby, placement);
        var large = new LargeRequests(context, replies, budget);
        var admission = new Admission(context, types, retained.Connections, replies, writes, reads, large, upgrades);
        var fragments = new FragmentFeed(context, node, proposals, writes, budget);
        var unreadable = new UnreadableRows(context, node, types.Machine);
        var health = new MachineHealth(context, node, deterministic, checks, stalls, Standby, fatal,
            () => Standby.Problem ?? deterministic.Problem ?? Snapshots.Problem ?? fatal.Problem ?? unreadable.Problem
                ?? reads.Problem ?? checks.Problem ?? indexes.Problem ?? retained.HandlerStops.Problem);
        var lookahead = new LogLookahead(retained.KnownCommitted, deterministic.OnCommitted);

        // Every hook runs in this order. FeatureOrder says where it matters, and why.
        All.Register(
            new NodeTelemetry(context, core, retained.MembershipEvents),
            Quiescence,
            new StorageDriver(context, node, peerAdmission, resync, Snapshots, ready),
            history,
            autoJoin,
            PeerTraffic,
            hints,
            new LeaderWatch(context, node, peers),
            new CutOffWatch(context, node, peers),
            proposals,
            requests,
            members,
            upgrades,
            writes,
            stalls,
            reads,
            new DirectQueries(context, node, agreement, peers, reads, types.Machine),
            large,
            admission,
            new ApplyDriver(context, node, writes, lookahead, deterministic),
            new ResourceWatch(context),
            deterministic.Confirmations,
            unreadable,
            health,
            new MachineOutput(context, All, deterministic.Gate, health, reads),
            deterministic.Witness,
            new BackupTraffic(context, node, requests, hints, deterministic),
            new ArchiveFeed(context, node, requests, peers),
            Transfers,
            deterministic.Failures,
            fragments,
            checks,
            digests,
            deterministic.Replay,
            deterministic.Doubt,
            resync,
            new NodeActions(context, node, proposals, peers, hints, upgrades, types, fatal, clock,
                retained.SurvivedAttempts),
            indexes,
            new ExtraSnapshots(context, node, requests, deterministic),
            Snapshots,
            migration,
            clocks,
            new PlacementHooks(Standby, handover, placement, migration),
            new LeaderEvaluation(context, node, waiting, budget, handover, fatal, migration, indexes),
            new ClientTraffic(context, node, proposals, hints, Transfers, upgrades, admission, writes, reads,
                new WriteFlush(context, node, writes, proposals, upgrades, fragments, deterministic), replies,
                retained.Connections, Quiescence));
    }

    public FeatureSet All { get; } = new();

    public ActiveNode Node { get; }

    // The rest is what the node actor consults to decide on a restart or a stop.
    public PeerLinks Peers { get; }

    public PeerTraffic PeerTraffic { get; }

    public LeaderHints LeaderHints { get; }

    public QuiescenceDriver Quiescence { get; }

    public TransferRequests Transfers { get; }

    public SnapshotTraffic Snapshots { get; }

    public Standby Standby { get; }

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
            ReconnectAfter = context.Options.ReconnectAfter,
        };
}
