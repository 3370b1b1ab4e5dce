using Akka.Actor;
using Akka.Actor.Internal;
using AkkaRaft.Diagnostics;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.TestKit.Invariants;
using AkkaRaft.TestKit.Kernel;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>The clock and disk of its machine stay; its process comes and goes.</summary>
internal sealed class SimulatedNode : INodeObserver
{
    readonly SimulatedCluster _cluster;
    readonly SimulationRandom _entropy;

    IPayloadCodec? _codec;
    ProtocolTrace? _trace;
    bool _rests;

    // While the invariants check an entry: the timers, outbox and feeds right after it.
    AkkaRaft.StateMachine.ActionView? _checkedView;

    public SimulatedNode(SimulatedCluster cluster, int number, HostClock clock, SimulatedDisk disk)
    {
        _cluster = cluster;
        Number = number;
        Id = new NodeId($"{number}");
        Address = new Address("akka.tcp", HostConfig.SystemName, $"n{number}", 2551);
        Clock = clock;
        Disk = disk;
        View = new NodeView
        {
            Id = Id, Monotonic = () => clock.Monotonic,
            LatestWall = () => clock.LatestUtc, Actions = () => _checkedView ?? Machine?.Replicated.View,
        };
        _entropy = cluster.Random.For($"entropy of node {number}");
    }

    public int Number { get; }

    public NodeId Id { get; }

    public Address Address { get; }

    public HostClock Clock { get; }

    public SimulatedDisk Disk { get; }

    public NodeView View { get; private set; }

    public JudgedHistory History { get; set; } = null!;

    /// <summary>Now or at its next start.</summary>
    public bool RunsNext { get; set; }

    /// <summary>Whether it starts without a configuration, to be added.</summary>
    public bool Joins { get; set; }

    /// <summary>Until it joins again; the others may refuse it.</summary>
    public bool IsWiped { get; set; }

    /// <summary>Whether it has never lost its disk.</summary>
    public bool HasFirstDisk { get; private set; } = true;

    /// <summary>The bootstrap attempts on its disk.</summary>
    public IReadOnlyList<Configuration> Attempts { get; set; } = [];

    /// <summary>A recovery left it behind: it may stop when it starts.</summary>
    public bool IsLeftBehind { get; set; }

    /// <summary>It must be a member again at the end.</summary>
    public bool IsToReturn { get; set; }

    /// <summary>Null while the node is down.</summary>
    public SimulatedHost? Host { get; private set; }

    public RaftGroup? Group { get; private set; }

    /// <summary>Null while the node is down.</summary>
    public LocalCalls? LocalCalls { get; private set; }

    public RaftStateMachine? Machine { get; private set; }

    /// <summary>Null from the moment that the node gives the machine up until the next one is made.</summary>
    public IActorRef? MachineActor { get; private set; }

    /// <summary>Chained results: equal on nodes that applied the same.</summary>
    public ulong AppliedHash { get; private set; }

    /// <summary>
    /// Whether a command at which one release throws may be refused by the other, with the same state.
    /// </summary>
    public bool MayFixHandlers => _cluster.HasNextRelease && Machine!.Replica.HasTables;

    public InjectedFailure Failure { get; } = new();

    /// <summary>Until a planned crash.</summary>
    public int? MessagesToCrash { get; set; }

    /// <summary>The same from the begin of the next snapshot that it gets; survives a crash.</summary>
    public int? MessagesToCrashInInstall { get; set; }

    /// <summary>A snapshot was damaged: the node may stop.</summary>
    public bool IsDamaged { get; set; }

    public NodeCorruption Corruption => field ??=
        new NodeCorruption(this, _cluster.GroupId, _cluster.Random.For($"corruption of node {Number}"));

    /// <summary>Null unless another group shares its log.</summary>
    public NeighborGroup? Neighbor { get; set; }

    /// <summary>The next snapshot that its state machine restores on arrival will not be stored.</summary>
    public bool FailsInstall { get; set; }

    /// <summary>It has refused to start, as its only voter with corrupt data.</summary>
    public bool IsBeyondRepair { get; set; }

    /// <summary>The persistence id of its snapshot directory.</summary>
    public string? SnapshotsId { get; set; }

    public LogIndex AppliedUpTo { get; private set; }

    /// <summary>
    /// With tables on disk, a restart now and then tries the switch to memory, and the next one back.
    /// </summary>
    public bool SwitchesToMemory() => View.Incarnation > 0
        && _cluster.Random.For($"table store of node {Number} in life {View.Incarnation}").Chance(0.15);

    /// <summary>Call it before the node starts.</summary>
    public void TraceTo(ITraceSink sink) => _trace = new ProtocolTrace(sink);

    public RaftMember Member => new(Id, $"{Address.Host}:{Address.Port}");

    public void Boot(RaftSettings settings, Func<RaftStateMachine> machine)
    {
        View.Incarnation++;
        Host = new SimulatedHost(_cluster.Kernel, Address, Clock, _cluster.Network) 
        {
            Trace = OnTrace,
            SharesCode = _cluster.SharesCode,
        };
        _cluster.Network.Attach(Host);
        var system = Host.Boot(HostConfig.SystemName, HostConfig.Bootstrap,
            RaftSetup.Create().WithTimeProvider(Host.Time).WithEntropy(_entropy.Bits)
                .WithObserver(NodeObservers.Of(_trace, this)!).WithOwnJournals(!_cluster.SharedDatabase)
                .WithDataFolder(DataFolder)
                .WithHighestFormat(_cluster.UpgradesLibrary && !RunsNext ? Formats.Upgrades : Formats.Newest),
                new SimulatedDiskSetup(Disk));
        PayloadTypes.Get(system).Register([.. _cluster.KnownTypes]);
        _codec = PayloadCodec.Get(system);
        _cluster.Kernel.RunAs(Host,
            () => Group = Raft.Get(system).StartWith(
                Props.CreateBy(new MachineProducer(this, machine)), settings, _cluster.Actions.SenderOf(this)));
        LocalCalls = new LocalCalls(Host, Group!.Client);
        StartNeighbor();
    }

    public void StartNeighbor()
    {
        if (Host is { } host && DataFolder is not null)
            _cluster.Kernel.RunAs(host, () => Neighbor?.StartIn(host.System!));
    }

    SimulatedDataFolder? DataFolder => _cluster.HasDataFolders ? Disk.Data : null;

    /// <summary>Whether the release of the application that runs here could send this command or query.</summary>
    public bool Knows(object input) => View.State is not null
        && Machine!.Definition is var known
        && known.Commands.Types.Concat(known.Queries.Types).Contains(input.GetType());

    void OnTrace(TraceLine line)
    {
        if (line.Message is ProposeBatch) Host!.MachineStall.OnCommands();
        _cluster.OnTrace(line, View.State);
    }

    /// <summary>Runs an offline tool on the disk of a node that is down.</summary>
    public SimulatedHost BootOffline(Action<ActorSystem> work)
    {
        var host = new SimulatedHost(_cluster.Kernel, Address, Clock, _cluster.Network)
            { Trace = line => _cluster.OnTrace(line, null), SharesCode = _cluster.SharesCode };
        _cluster.Network.Attach(host);
        var system = host.Boot(HostConfig.SystemName, HostConfig.Bootstrap,
            RaftSetup.Create().WithTimeProvider(host.Time).WithEntropy(_entropy.Bits)
                .WithOwnJournals(!_cluster.SharedDatabase).WithDataFolder(DataFolder), new SimulatedDiskSetup(Disk));
        _cluster.Kernel.RunAs(host, () => work(system));
        return host;
    }

    public void EndOffline(SimulatedHost host)
    {
        host.Crash();
        _cluster.Network.Detach(host);
        Disk.Crash();
    }

    /// <summary>The node must be down.</summary>
    public void Wipe()
    {
        Disk.Wipe();
        SnapshotsId = null;
        IsDamaged = IsBeyondRepair = false;
        Corruption.Forget();
        Neighbor?.Forget();
        (IsWiped, HasFirstDisk, Attempts) = (true, false, []);
        View = new NodeView
        {
            Id = Id, Incarnation = View.Incarnation, Monotonic = View.Monotonic,
            LatestWall = View.LatestWall, Actions = View.Actions,
        };
    }

    public void Crash()
    {
        Host!.Crash();
        _cluster.Network.Detach(Host);
        Disk.Crash();
        View.State = null;
        MessagesToCrash = null;
        Host = null;
        Group = null;
        LocalCalls!.OnCrashed();
        LocalCalls = null;
        MachineActor = null;
    }

    public void Joined(RaftCore core)
    {
        View.State = core.State;
        _cluster.TellClientsOfTypes(Machine!);
        _cluster.OnJoined(this);
    }

    public void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects)
    {
        _cluster.OnInput(input);
        if (input is Applied applied) Failure.OnApplied(applied.Index);
        if (core.State.Quiescence.IsQuiescent && !_rests) _cluster.OnQuiesced();
        _rests = core.State.Quiescence.IsQuiescent;
        foreach (var effect in effects)
        {
            _cluster.OnEffect(this, effect);
            if (effect is RenewMachine) MachineActor = null;
            if (FailsInstall && effect is StoreSnapshotChunk
                && core.State.Incoming is { FeedsMachine: true } incoming && incoming.Next == incoming.Snapshot.Length)
                _cluster.OnInstallToFail(this);
            if (effect is not BeginReceiving || MessagesToCrashInInstall is not { } messages) continue;
            (MessagesToCrash, MessagesToCrashInInstall) = (messages, null);
        }
    }

    public void Stored(AppendToLog stored)
    {
    }

    public void Left() => View.State = null;

    public void Applied(LogEntry entry, object? result)
    {
        if (IsFromReplacedMachine) return;
        ReadOnlyMemory<byte> bytes;
        try
        {
            bytes = result switch
            {
                null => default,
                CommandFailure when MayFixHandlers || _cluster.HasInjectedFailureAt(entry.Id) =>
                    StateMachineSafety.AnyResult,
                CommandFailure => "the command failed"u8.ToArray(),
                _ => _codec!.Encode(result, Formats.Newest).Bytes,
            };
        }
        catch (PayloadUnwritableException unknown)
        {
            _cluster.FailForType($"{Machine!.GetType()} answered a command, entry {entry.Id}, with what no client can "
                + $"be sent: {unknown.Message}");
            return;
        }

        AppliedUpTo = entry.Index;
        AppliedHash = StableHash.Mix(AppliedHash, (ulong)entry.Index.Value);
        foreach (var octet in MayFixHandlers ? [] : bytes.Span) AppliedHash = StableHash.Mix(AppliedHash, octet);
        History.Chains.Add(entry.Index, AppliedHash);
        var view = Machine!.Replicated.View;
        Failure.Check(() =>
        {
            _checkedView = view;
            _cluster.OnApplied(this, entry, bytes);
            _checkedView = null;
        });
        _cluster.Look(this);
    }

    // From here its results must equal those of nodes that applied all entries.
    public void Restored(EntryId last)
    {
        if (IsFromReplacedMachine) return;
        Failure.Discard();
        AppliedUpTo = last.Index;
        AppliedHash = History.Chains.At(last.Index);
        _cluster.OnRestored(this, last);
    }

    public void HandlerRuns(CommandEntry entry) => Failure.Check(() => _cluster.OnHandlerRuns(this, entry));

    public void HandlerReturns(CommandEntry entry)
    {
        // In its own term an only voter decides alone, so the failure would be the group's and not one replica's.
        if (Failure is { IsArmed: true, Pending: null } && !IsFromReplacedMachine && Machine!.Replica.HasTables
            && View.State is { } state && (!state.IsOnlyVoter || entry.Term < state.Term)
            && _cluster.TryInjectFailure(this, entry.Id)) throw Failure.At(entry.Index);
    }

    static IActorRef RunningActor => InternalCurrentActorCellKeeper.Current!.Self;

    // A slow machine may finish its work after the node has replaced it. The node ignores that, too.
    bool IsFromReplacedMachine => !RunningActor.Equals(MachineActor);

    RaftStateMachine Made(RaftStateMachine machine)
    {
        Machine = machine;
        MachineActor = RunningActor;
        View.Machines++;
        Failure.Discard();
        AppliedHash = 0;
        AppliedUpTo = LogIndex.Zero;
        return machine;
    }

    sealed class MachineProducer(SimulatedNode node, Func<RaftStateMachine> machine) : IIndirectActorProducer
    {
        public Type ActorType => typeof(RaftStateMachine);

        public ActorBase Produce() => node.Made(machine());

        public void Release(ActorBase actor)
        {
        }
    }
}
