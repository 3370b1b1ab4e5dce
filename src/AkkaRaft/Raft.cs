using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Diagnostics;
using AkkaRaft.Dispatch;
using AkkaRaft.Journals;
using AkkaRaft.Metrics;
using AkkaRaft.Node;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;
using AkkaRaft.Storage;
using AkkaRaft.Transport;

namespace AkkaRaft;

/// <summary>The Akka extension that runs replicated state machines.</summary>
/// <remarks><c>Raft.Get(system).Start(Props.Create(() => new Counter()), RaftSettings.Create(system))</c></remarks>
public sealed class Raft : IExtension
{
    readonly ExtendedActorSystem _system;
    readonly RaftSetup _setup;
    readonly ILoggingAdapter _log;
    readonly Lock _starting = new();
    readonly RunningGroups _groups;
    readonly LeaderCensus _census = new();
    readonly ProcessRehearsals _rehearsals = new();
    readonly Lazy<GroupId> _configured;
    readonly Lazy<HeartbeatCoalescer> _heartbeats;
    readonly Lazy<ProcessWatch> _processes;
    IActorRef? _directory;

    internal Raft(ExtendedActorSystem system)
    {
        RegisteredSerializers.Ensure(system);
        _system = system;
        _setup = RaftSetup.Of(system);
        _log = Logging.GetLogger(system, typeof(Raft));
        _groups = new RunningGroups(system.Name, system.WhenTerminated);
        _configured = new Lazy<GroupId>(() => RaftSettings.Create(system).GroupId);
        _heartbeats = new Lazy<HeartbeatCoalescer>(StartHeartbeats);
        _processes = new Lazy<ProcessWatch>(() => ProcessWatch.Start(system,
            NodeSetup.Of(system).IsRefused ?? (remote => PortProbe.IsRefused(remote, system.Settings.Config))));
    }

    /// <summary>The extension of a system. The first call also registers the library's serializers there.</summary>
    /// <param name="system">The application's actor system.</param>
    public static Raft Get(ActorSystem system) => system.WithExtension<Raft, RaftProvider>();

    /// <summary>The reference configuration: every key of <c>akka.raft</c> with its default.</summary>
    public static Config DefaultConfig() => RaftSettings.ReferenceConfig;

    /// <summary>The Akka.Remote settings for nodes and clients (hocon/remoting.conf). Use them as a fallback.</summary>
    public static Config RemotingConfig() => ConfigurationFactory.FromResource<Raft>("AkkaRaft.remoting.conf");

    /// <summary>Starts this process's node of a group and returns at once.</summary>
    /// <param name="stateMachine">Makes the <see cref="RaftStateMachine"/>. After a journal failure a new one gets the
    /// whole log.</param>
    /// <param name="settings">The node's settings.</param>
    /// <exception cref="ArgumentException">The Props do not make a <see cref="RaftStateMachine"/>.</exception>
    /// <exception cref="RaftSettingsException">The settings or the system's remoting cannot work; lists all
    /// errors.</exception>
    /// <exception cref="RaftStorageException">The data folder is in use, belongs to another node, or loses
    /// writes.</exception>
    /// <exception cref="ConfigurationException">The journal plug-in is missing or would lose data.</exception>
    /// <exception cref="InvalidOperationException">The group was started in this system before. A stopped node needs a
    /// new system.</exception>
    public RaftGroup Start(Props stateMachine, RaftSettings settings) =>
        Start(stateMachine, settings, new OutboxHandlers());

    /// <inheritdoc cref="Start(Props, RaftSettings)" />
    /// <param name="stateMachine">Makes the state machine.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="outbox">A handler for each outbox that the state machine declares.</param>
    public RaftGroup Start(Props stateMachine, RaftSettings settings, OutboxHandlers outbox) =>
        StartWith(stateMachine, settings, outbox);

    /// <inheritdoc cref="Start(Props, RaftSettings)" />
    /// <param name="stateMachine">Makes the state machine.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="outbox">A handler for each outbox that the state machine declares; null if it has none.</param>
    /// <param name="services">Provides the services that handlers take as parameters. Dispose it after the node has
    /// stopped.</param>
    public RaftGroup Start(Props stateMachine, RaftSettings settings, OutboxHandlers? outbox, IServiceProvider services)
    {
        ArgumentNullException.ThrowIfNull(services);
        return StartWith(stateMachine, settings, outbox ?? new OutboxHandlers(), services: services);
    }

    internal RaftGroup StartWith(Props stateMachine, RaftSettings settings, StateMachine.IOutboxSender outbox,
        long archiveBytes = 0, IServiceProvider? services = null,
        IReadOnlyList<StateMachine.ProjectionSource>? projections = null)
    {
        ArgumentNullException.ThrowIfNull(outbox);
        ArgumentNullException.ThrowIfNull(stateMachine);
        ArgumentNullException.ThrowIfNull(settings);
        RequireStateMachine(stateMachine);
        ConfigWarnings.Tell(_system, settings.Warnings);   // first: they may explain a failed start
        settings.Validate();
        settings = RemotingChecks.FitToFrame(_system.Settings.Config, settings);
        foreach (var warning in RemotingChecks.Check(_system, settings).Where(Notices.Of(_system).IsNew))
            _log.Warning("{0}", warning);
        lock (_starting)
        {
            if (_groups.Knows(settings.GroupId))
            {
                throw new InvalidOperationException($"Group \"{settings.GroupId}\" was started in actor system "
                    + $"\"{_system.Name}\" before. A system runs one node of a group; to start a stopped one again, "
                    + "make a new system.");
            }

            PayloadTypes.Get(_system).Register([.. settings.PayloadTypeNames.Select(PayloadTypes.TypeNamed)]);
            var stores = NodeStores.Open(_system, settings, _setup.TimeProvider);
            var group = Start(stateMachine, settings, outbox, stores, archiveBytes, services, projections ?? []);
            _groups.Add(settings.GroupId, group);
            // Only the tool asks for it, and that never runs in a simulation.
            if (!_setup.IsSimulated)
                _directory ??= _system.SystemActorOf(GroupDirectory.Props(_groups.Nodes), NodePath.DirectoryName);
            if (FailoverRehearsal.DelayOf(_system, settings) is { } delay)
                FailoverRehearsal.Schedule(_system, delay, _log);
            if (settings.DataDir.Length > 0 && DurableFolder.Warning(settings.DataDir) is { } unsynced
                && Notices.Of(_system).IsNew(unsynced)) _log.Warning("{0}", unsynced);
            return group;
        }
    }

    /// <summary>A group that runs in this system: <c>Raft.Get(Context.System).Group("orders")</c>.</summary>
    /// <param name="groupId">The group's name.</param>
    /// <exception cref="GroupNotRunningException">It was not started in this system, or has stopped.</exception>
    public RaftGroup Group(string groupId)
    {
        ArgumentException.ThrowIfNullOrEmpty(groupId);
        return _groups.Get(new GroupId(groupId));
    }

    /// <inheritdoc cref="Group(string)" />
    public RaftGroup Group(GroupId groupId) => Group(groupId.Value);

    /// <summary>The group that <c>akka.raft.group</c> names; <c>default</c> unless set.</summary>
    /// <exception cref="GroupNotRunningException">It was not started in this system, or has stopped.</exception>
    public RaftGroup Group() => Group(_configured.Value);

    /// <summary>Completes when the group is started. A failed start does not end the wait.</summary>
    /// <param name="groupId">The group's name.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Fails with <see cref="GroupNotRunningException"/> if the group has stopped or the system
    /// terminates.</returns>
    public Task<RaftGroup> WhenStarted(string groupId, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(groupId);
        return _groups.WhenStarted(new GroupId(groupId), cancellationToken);
    }

    /// <inheritdoc cref="WhenStarted(string, CancellationToken)" />
    public Task<RaftGroup> WhenStarted(GroupId groupId, CancellationToken cancellationToken = default) =>
        WhenStarted(groupId.Value, cancellationToken);

    /// <inheritdoc cref="WhenStarted(string, CancellationToken)" />
    /// <remarks>The group is that of <see cref="Group()"/>.</remarks>
    public Task<RaftGroup> WhenStarted(CancellationToken cancellationToken = default) =>
        WhenStarted(_configured.Value, cancellationToken);

    // Another kind of actor would not answer the node's first message, and the recovery would never end. A producer may
    // declare a base type.
    internal static void RequireStateMachine(Props props)
    {
        if (typeof(RaftStateMachine).IsAssignableFrom(props.Type)
            || props.Type.IsAssignableFrom(typeof(RaftStateMachine))) return;
        throw new ArgumentException($"The Props make a {props.Type}, which is not a {nameof(RaftStateMachine)}. "
            + "Nothing was started. Derive the state machine from it.", nameof(props));
    }

    TraceFile? OpenTrace(RaftSettings settings)
    {
        if (settings.TraceFile.Length == 0) return null;
        try
        {
            return TraceFile.Open(settings.TraceFile, _setup.TimeProvider, message => _log.Warning("{0}", message));
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException
            or NotSupportedException)
        {
            throw new RaftSettingsException($"{settings.Refusal} its trace cannot be written. Nothing was started.",
                [$"{settings.PathOf(SettingKeys.TraceFile)} = \"{settings.TraceFile}\": {unusable.Message} It must be "
                    + "a file of this node's own, or empty."]);
        }
    }

    StateMachine.HandlerMarker? OpenMarker(RaftSettings settings, Type machine)
    {
        if (string.IsNullOrWhiteSpace(settings.DataDir) || StorageSetup.Of(_system).DataFolder is not null)
            return null;
        // Nodes with journals in a database may share a data folder, which nothing has created yet.
        var name = settings.JournalPluginId.Length > 0 ? $"running~{settings.ClusterId}~{settings.NodeId}" : "running";
        try
        {
            var folder = GroupFolder.PathOf(settings.DataDir, settings.GroupId);
            DurableFolder.Create(folder);
            // Only transactions have deaths to forget, and identifying a build loads all of its libraries.
            return new StateMachine.HandlerMarker(Path.Combine(folder, name),
                machine.IsSubclassOf(typeof(TransactionalStateMachine)) ? (long)MachineBuild.Identify(machine) : 0);
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException)
        {
            _log.Warning("node {0}: cannot map the file that names the running handler: {1} The node works without "
                + "it, but cannot name or avoid a handler that has crashed its process.", settings.NodeId,
                unusable.Message);
            return null;
        }
    }

    HeartbeatCoalescer StartHeartbeats()
    {
        var heartbeats = new HeartbeatCoalescer(Address, _setup.Entropy());
        _system.SystemActorOf(RaftDispatcher.Run(HeartbeatActor.Props(heartbeats, _setup.TimeProvider,
            address => NodePath.ResolveHeartbeats(_system, address))), NodePath.HeartbeatsName);
        return heartbeats;
    }

    MachineCodec NewCodec()
    {
        var types = PayloadTypes.Get(_system);
        if (AccessControl.Of(_system) is not { } access) return new MachineCodec(types);
        access.Protect(types.Codec);
        return new MachineCodec(types) { OnUnsafe = access.RefuseRestricted };
    }

    string Address => $"{_system.Provider.DefaultAddress.Host}:{_system.Provider.DefaultAddress.Port}";

    RaftGroup Start(Props stateMachine, RaftSettings settings, StateMachine.IOutboxSender outbox, NodeStores stores,
        long archiveBytes, IServiceProvider? services, IReadOnlyList<StateMachine.ProjectionSource> projections)
    {
        TraceFile? trace = null;
        var marker = OpenMarker(settings, stateMachine.Type);
        try
        {
            trace = OpenTrace(settings);
            var (activity, hooks) = (new NodeActivity(), NodeSetup.Of(_system));
            AccessControl.Of(_system)?.AddNode(settings.GroupId, settings.NodeId);
            var liveness = new MachineLiveness(settings);
            var replica = new Client.OwnReplica(new RaftMember(settings.NodeId, Address));
            var node = RaftNode.Props(new RaftNodeOptions
            {
                Settings = settings,
                Address = Address,
                Machine = RaftDispatcher.Run(stateMachine),
                TermJournal = RaftDispatcher.Run(stores.TermJournal),
                LogJournal = RaftDispatcher.Run(stores.LogJournal),
                SnapshotStore = stores.SnapshotStore is { } snapshots ? RaftDispatcher.Run(snapshots) : null,
                SnapshotPath = stores.SnapshotPath,
                HasSnapshotFiles = stores.HasSnapshotFiles,
                Codec = NewCodec(),
                Outbox = outbox,
                Projections = projections,
                Services = services,
                NodeAt = address => NodePath.Resolve(_system, address, settings.GroupId),
                Reconnect = address => NodePath.Reconnect(_system, address),
                TrafficWith = PeerConnections.Of(_system).TrafficWith,
                ReconnectAfter = SocketSettings.StalledAfterOf(_system.Settings.Config),
                Time = _setup.TimeProvider,
                Entropy = _setup.Entropy,
                Observer = NodeObservers.Of(hooks.Observer, trace is null ? null : new ProtocolTrace(trace)),
                Resources = hooks.Resources
                    ?? (_setup.IsSimulated ? () => RaftResources.Unknown : new ResourceGauge(stores.Folder).Read),
                PlainPeers = () => TlsTransport.PlainPeersOf(_system),
                DataPath = stores.DataPath,
                Addresses = stores.Addresses,
                Activity = activity,
                Marker = marker,
                Liveness = liveness,
                Replica = replica,
                OtherGroups = () => _groups.WithAutoJoin(except: settings.GroupId),
                Discovery = ContactDiscovery.Of(_system, settings.Discovery, settings.PathOf(SettingKeys.Discovery)),
                Census = _census,
                Rehearsals = _rehearsals,
                Claim = stores.Claim,
                BeginScrub = stores.BeginScrub,
                FoundAtOpen = stores.FoundAtOpen,
                // With journals in a database, another process may claim this node at any time. The node must keep
                // polling for that, so it cannot be quiescent.
                Heartbeats = stores.Claim.IsWatched ? null : _heartbeats.Value,
                Processes = _processes.Value,
                HighestFormat = hooks.HighestFormat,
                ArchiveBytes = archiveBytes,
            });
            var group = new RaftGroup(_system, settings, replica, RaftDispatcher.Run(node), activity,
                new NodeFiles(trace, marker, stores), liveness);
            GroupShutdown.Register(_system, group);
            return group;
        }
        catch
        {
            trace?.Dispose();
            marker?.Dispose();
            stores.Dispose();
            throw;
        }
    }
}

/// <summary>Makes the <see cref="Raft"/> extension.</summary>
public sealed class RaftProvider : ExtensionIdProvider<Raft>
{
    /// <inheritdoc />
    public override Raft CreateExtension(ExtendedActorSystem system) => new(system);
}
