using Akka.Actor;
using Akka.Actor.Internal;
using AkkaRaft.Diagnostics;
using AkkaRaft.Node;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Invariants;
using AkkaRaft.TestKit.Kernel;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// A node's clock and disk, which survive crashes, and its current process. Reports the node's events to the
/// invariants.
/// </summary>
internal sealed class SimulatedNode : INodeObserver
{
    readonly SimulatedWorld _world;
    readonly SimulationRandom _entropy;
    readonly TransactionWatcher _transactions;

    IPayloadCodec? _codec;
    ProtocolTrace? _trace;
    IActorRef? _newestMachine;
    bool _isQuiescent;
    bool _wasRehearsed;

    // While the invariants check an entry: the timers, outbox and feeds right after it.
    AkkaRaft.StateMachine.ActionView? _checkedView;

    public SimulatedNode(SimulatedWorld world, int number, HostClock clock, SimulatedDisk disk)
    {
        _world = world;
        Number = number;
        Id = new NodeId($"{number}");
        Address = new Address("akka.tcp", HostConfig.SystemName, $"n{number}", 2551);
        Clock = clock;
        Disk = disk;
        _transactions = new TransactionWatcher(world, this);
        var indexes = new IndexWatcher(world, this);
        View = new NodeView
        {
            Id = Id, Monotonic = () => clock.Monotonic, Rows = _transactions.Rows,
            Indexes = indexes.Images, ExpiringReads = indexes.ExpiringReads,
            LatestWall = () => clock.LatestUtc, Actions = () => _checkedView ?? Machine?.Replicated.View,
        };
        _entropy = world.Random.For($"entropy of node {number}");
    }

    public int Number { get; }

    public string Name => Address.Host!;

    public NodeId Id { get; }

    public Address Address { get; }

    public HostClock Clock { get; }

    public SimulatedDisk Disk { get; }

    public NodeView View { get; private set; }

    public CheckedHistory History { get; set; } = null!;

    /// <summary>Whether it runs the application's next release, now or from its next start.</summary>
    public bool RunsNext { get; set; }

    /// <summary>How its settings differ from those of the cluster.</summary>
    public List<Func<RaftSettings, RaftSettings>> OwnSettings { get; } = [];

    /// <summary>Whether it starts without a configuration, to be added.</summary>
    public bool Joins { get; set; }

    /// <summary>True from a disk wipe until it joins again. The others may refuse it meanwhile.</summary>
    public bool IsWiped { get; set; }

    /// <summary>Whether it has never lost its disk.</summary>
    public bool HasFirstDisk { get; private set; } = true;

    /// <summary>The first configurations that it has accepted and stored while auto-join forms the cluster.</summary>
    public IReadOnlyList<Configuration> Attempts { get; set; } = [];

    /// <summary>Whether a forced recovery excluded this node, so that it may stop when it starts.</summary>
    public bool IsLeftBehind { get; set; }

    /// <summary>Whether a recovery excluded this node, and it must be a member again at the end.</summary>
    public bool IsToReturn { get; set; }

    /// <summary>The node's current process; null while it is down.</summary>
    public SimulatedHost? Host { get; private set; }

    public RaftGroup? Group { get; private set; }

    /// <summary>Calls through the node's own client; null while it is down.</summary>
    public LocalCalls? LocalCalls { get; private set; }

    public RaftStateMachine? Machine { get; private set; }

    /// <summary>Whether its build fits the state; null while the node is down or starts.</summary>
    public FitnessKind? Fitness => View.State is null ? null : Machine?.Replica.Entries.Activity.Fitness.Kind;

    /// <summary>The state machine's actor; null while the node replaces its machine.</summary>
    public IActorRef? MachineActor { get; private set; }

    /// <summary>A running hash of the results: equal on nodes that applied the same entries.</summary>
    public ulong AppliedHash { get; private set; }

    /// <summary>
    /// Whether a command at which one release throws may be refused by the other, with the same state.
    /// </summary>
    public bool MayFixHandlers => _world.HasNextRelease && Machine!.Replica.HasTables;

    public InjectedFailure Failure { get; } = new();

    public InjectedStop Stop { get; } = new();

    /// <summary>The messages that it handles before a planned crash.</summary>
    public int? MessagesToCrash { get; set; }

    /// <summary>
    /// Like <see cref="MessagesToCrash"/>, counted from the start of the next snapshot transfer. It survives a crash.
    /// </summary>
    public int? MessagesToCrashInInstall { get; set; }

    /// <summary>Its snapshot was corrupted on purpose, so the node may stop.</summary>
    public bool HasCorruptSnapshot { get; set; }

    public NodeCorruption Corruption => field ??=
        new NodeCorruption(this, _world.GroupId, _world.Random.For($"corruption of node {Number}"));

    /// <summary>Another group that shares this node's write-ahead log; null if none.</summary>
    public NeighborGroup? Neighbor { get; set; }

    /// <summary>If set, runs at the last chunk of a snapshot that the machine restores as it arrives.</summary>
    public Action? FailInstall { get; set; }

    /// <summary>Whether it refused to start because it is the only voter and its data is corrupt.</summary>
    public bool IsBeyondRepair { get; set; }

    /// <summary>The persistence id of the row that lists its snapshots.</summary>
    public string? SnapshotsId { get; set; }

    public LogIndex AppliedUpTo { get; private set; }

    /// <summary>Whether this restart keeps tables in memory instead of on disk, as some do at random.</summary>
    public bool SwitchesToMemory() => View.Incarnation > 0
        && _world.Random.For($"table store of node {Number} in life {View.Incarnation}").Chance(0.15);

    /// <summary>Records the node's protocol events. Call it before the node starts.</summary>
    public void TraceTo(ITraceSink sink) => _trace = new ProtocolTrace(sink);

    /// <summary>What the node measures in place of the real heap and disk.</summary>
    public RaftResources Resources { get; set; } = RaftResources.Unknown;

    public RaftMember Member => new(Id, $"{Address.Host}:{Address.Port}");

    public void Boot(RaftSettings settings, Func<RaftStateMachine> machine, IOutboxSender outbox)
    {
        View.Incarnation++;
        var hasOldLibrary = _world.HasNextRelease && _world.Options.UpgradesLibrary && !RunsNext;
        var host = Host = _world.NewHost(Address, Clock, OnTrace);
        var system = Boot(Host, new NodeSetup
        {
            Observer = NodeObservers.Of(_trace, this),
            HighestFormat = hasOldLibrary ? Formats.Oldest : Formats.Newest,
            IsRefused = remote => _world.Network.IsRefused(host, remote),
            Resources = () => Resources,
        });
        PayloadTypes.Get(system).Register([.. _world.Options.PayloadTypes]);
        _codec = PayloadCodec.Get(system);
        _world.Kernel.RunAs(Host,
            () => Group = Raft.Get(system).StartWith(
                Props.CreateBy(new MachineProducer(() => Made(machine()))), settings, outbox,
                _world.Archive?.Plan.ArchiveBytes ?? 0, _world.Options.Services, _world.ProjectionsOf?.Invoke(this)));
        _world.Archive?.StartOn(this);
        LocalCalls = new LocalCalls(Host, Group!.Client);
        StartNeighbor();
    }

    public void StartNeighbor()
    {
        if (Host is { } host && DataFolder is not null)
            _world.Kernel.RunAs(host, () => Neighbor?.StartIn(host.System!));
    }

    ActorSystem Boot(SimulatedHost host, NodeSetup node) => host.Boot(node, new SimulatedDiskSetup(Disk),
        RaftSetup.Simulated(host.Time, _entropy.Bits),
        new StorageSetup { OwnsJournals = !_world.Options.SharedDatabase, DataFolder = DataFolder });

    SimulatedDataFolder? DataFolder => _world.HasDataFolders ? Disk.Data : null;

    /// <summary>Whether the release of the application that runs here could send this command or query.</summary>
    public bool Knows(object input) => View.State is not null
        && Machine!.Definition is var known
        && known.Commands.Types.Concat(known.Queries.Types).Contains(input.GetType());

    void OnTrace(TraceLine line)
    {
        if (line.Message is ProposeBatch commands)
        {
            Host!.MachineStall.OnCommands();
            if (commands.IsPacked) _world.Counters.PackedBatches++;
            foreach (var invariant in History.Invariants) invariant.OnCommandsArrived(View, commands, History.View);
        }

        if (line.Message is AkkaRaft.StateMachine.MigrationEvaluated evaluated)
            _world.Counters.Count(evaluated, _wasRehearsed);
        _world.OnTrace(line, View.State);
    }

    /// <summary>Runs an offline tool on the disk of a node that is down.</summary>
    public SimulatedHost BootOffline(Action<ActorSystem> work)
    {
        var host = _world.NewHost(Address, Clock);
        var system = Boot(host, new NodeSetup());
        _world.Kernel.RunAs(host, () => work(system));
        return host;
    }

    public void EndOffline(SimulatedHost host)
    {
        host.Crash();
        _world.Network.Detach(host);
        Disk.Crash();
    }

    /// <summary>Empties the disk. The node must be down.</summary>
    public void Wipe()
    {
        Disk.Wipe();
        SnapshotsId = null;
        HasCorruptSnapshot = IsBeyondRepair = false;
        Corruption.Forget();
        Neighbor?.Forget();
        (IsWiped, HasFirstDisk, Attempts) = (true, false, []);
        View = new NodeView
        {
            Id = Id, Incarnation = View.Incarnation, Monotonic = View.Monotonic,
            LatestWall = View.LatestWall, Actions = View.Actions, Rows = View.Rows, Indexes = View.Indexes,
            ExpiringReads = View.ExpiringReads,
        };
    }

    public void Crash()
    {
        Host!.Crash();
        _world.Network.Detach(Host);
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
        // Clients have no other way to learn the result types.
        foreach (var host in _world.ClientHosts)
            PayloadTypes.Get(host.System!).Codec.Admit(Machine!.Definition.ResultTypes);
        if (View.Disk.Snapshots is { IsDirectoryLost: true } lost)
            lost.Replace(new SnapshotDirectory(0, []), _ => null);
        if (core.State.Snapshot is not null) _world.Counters.SnapshotStarts++;
        foreach (var invariant in History.Invariants) invariant.OnJoined(View, History.View);
    }

    public void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects)
    {
        if (input is LeaderGone && core.State.Leader is null) _world.Counters.LeaderAlarms++;
        if (input is SnapshotStored) _world.Counters.SnapshotsTaken++;
        if (input is PrepareBatch)
        {
            foreach (var invariant in History.Invariants) invariant.OnPrepared(View, History.View);
        }

        if (input is Propose propose && core.State.Role == RaftRole.Leader)
        {
            foreach (var proposal in propose.Proposals) OnBegins(proposal);
        }

        if (input is Applied applied) Failure.OnApplied(applied.Index);
        if (core.State.Quiescence.IsQuiescent && !_isQuiescent) _world.Counters.Rests++;
        _isQuiescent = core.State.Quiescence.IsQuiescent;
        foreach (var effect in effects) OnEffect(core.State, effect);
    }

    void OnEffect(NodeState state, Effect effect)
    {
        _world.Counters.Count(effect);
        if (effect is RoleChange { To: RaftRole.Leader, From: not RaftRole.Leader } elected)
            _world.OnElected(elected.Term, Id);
        if (_world.HasNextRelease && effect is AppendToLog append) _world.Releases.OnAppended(this, append.Entries);
        foreach (var invariant in History.Invariants) invariant.OnEffect(View, effect, History.View);
        switch (effect)
        {
            case TakeSnapshot take when _world.SnapshotIndexes.Add(take.At.Last.Index):
                // Nodes that reach this index later are compared then. A machine that is restoring has no state.
                foreach (var node in _world.Nodes.Where(node => node.View.State is { IsMachineRestoring: false }))
                    node.CheckState();
                break;
            case RenewMachine:
                MachineActor = null;
                break;
            case StoreSnapshotChunk when state.Incoming is { FeedsMachine: true } incoming
                && incoming.Next == incoming.Snapshot.Length:
                FailInstall?.Invoke();
                break;
            case BeginReceiving when MessagesToCrashInInstall is { } messages:
                (MessagesToCrash, MessagesToCrashInInstall) = (messages, null);
                break;
        }
    }

    /// <summary>Compares the machine's state with the other nodes' if it is at the index of any snapshot.</summary>
    void CheckState()
    {
        if (Host is null || Failure.Pending is not null || !_world.SnapshotIndexes.Contains(AppliedUpTo)
            || Fingerprints.Of(this, _world.Options) is not { } state) return;
        foreach (var invariant in History.Invariants) invariant.OnState(View, AppliedUpTo, state, History.View);
    }

    public void Stored(AppendToLog stored)
    {
    }

    public void Rebalances(NodeId target)
    {
        foreach (var invariant in History.Invariants)
            invariant.OnRebalances(View, target, Group!.Settings, History.View);
    }

    public void Left() => View.State = null;

    public void MachineOpened(IActorRef machine) => _newestMachine = machine;

    public void Applied(LogEntry entry, object? result)
    {
        if (IsFromReplacedMachine) return;
        ReadOnlyMemory<byte> bytes;
        try
        {
            bytes = result switch
            {
                null => default,
                CommandFailure when MayFixHandlers || _world.InjectedFailures.Contains(entry.Id) =>
                    StateMachineSafety.AnyResult,
                CommandFailure => "the command failed"u8.ToArray(),
                _ => _codec!.Encode(result, Formats.Newest).Bytes,
            };
        }
        catch (PayloadUnwritableException unknown)
        {
            _world.FailForType($"{Machine!.GetType()} answered a command, entry {entry.Id}, with what no client can "
                + $"be sent: {unknown.Message}");
            return;
        }

        AppliedUpTo = entry.Index;
        AppliedHash = StableHash.Mix(AppliedHash, (ulong)entry.Index.Value);
        foreach (var octet in MayFixHandlers ? [] : bytes.Span) AppliedHash = StableHash.Mix(AppliedHash, octet);
        History.Chains.Add(entry.Index, AppliedHash);
        _world.EntryApplied?.Invoke(this);
        var view = Machine!.Replicated.View;
        Failure.Check(() =>
        {
            _checkedView = view;
            if (History.View.Transactions.Find(entry) is { IsSkipped: false }) TakesEffect((CommandEntry)entry);
            foreach (var invariant in History.Invariants) invariant.OnApplied(View, entry, bytes, History.View);
            _checkedView = null;
        });
        if (Host is not null && Failure.Pending is null) _world.Archive?.Folds.OnApplied(this, entry);
        CheckState();
    }

    // From here its results must equal those of nodes that applied all entries.
    public void Restored(EntryId last)
    {
        if (IsFromReplacedMachine) return;
        Failure.Discard();
        AppliedUpTo = last.Index;
        AppliedHash = History.Chains.At(last.Index);
        foreach (var invariant in History.Invariants) invariant.OnRestored(View, last, History.View);
        _world.SnapshotIndexes.Add(last.Index);
        CheckState();
    }

    public void HandlerRuns(CommandEntry entry)
    {
        TakeTime(isQuery: false);
        Failure.Check(() =>
        {
            foreach (var invariant in History.Invariants) invariant.OnHandlerRuns(View, entry, History.View);
            TakesEffect(entry);
        });
    }

    public void QueryRuns() => TakeTime(isQuery: true);

    public void Reads(string reader, FrozenView? view = null)
    {
        if (!IsFromReplacedMachine) _transactions.OnRead(reader, view);
    }

    void TakeTime(bool isQuery)
    {
        var slow = _world.Kernel.Load.SlowHandlers;
        if (Host?.HandlerTime is { } time && _world.Now + time.Ahead < slow.Until && !IsFromReplacedMachine)
            time.Spend(ActorNames.Stable(RunningActor), isQuery ? slow.Query : slow.Command);
    }

    void TakesEffect(CommandEntry entry)
    {
        foreach (var invariant in History.Invariants) invariant.OnTakesEffect(View, entry, History.View);
    }

    public void RunBegins(AkkaRaft.StateMachine.HandlerRun run)
    {
        if (IsFromReplacedMachine) return;
        CountStop();
        Stop.Arm(run);
    }

    public void HandlerFound(bool isCommand)
    {
        if (!IsFromReplacedMachine) Failure.Check(() => _transactions.OnHandlerFound(isCommand));
    }

    bool CountStop()
    {
        if (!Stop.TakeStopped()) return false;
        _world.Note(Name, "a handler was stopped");
        _world.Counters.StoppedHandlers++;
        return true;
    }

    public void EvaluationBegins()
    {
        CountStop();
        if (IsFromReplacedMachine) return;
        _wasRehearsed = Fitness == FitnessKind.Rehearsed;
        _transactions.OnBegins();
    }

    public void Evaluated(EntryId entry, Proposal proposal, Payload transaction)
    {
        if (IsFromReplacedMachine) return;
        OnBegins(proposal);
        _transactions.OnEvaluated(entry, proposal, transaction, wasStopped: CountStop());
    }

    public void StepsEvaluated(AgreementEntry entry)
    {
        if (IsFromReplacedMachine) return;
        _transactions.OnSteps(entry);
        _world.StepsEvaluated?.Invoke(this);
    }

    /// <summary>Called from within the steps of a migration: makes them return only after this time.</summary>
    public void HangInSteps(TimeSpan time)
    {
        var (host, activity, applied) = (Host!, Machine!.Replica.Entries.Activity, AppliedUpTo);
        host.HandlerTime.Spend(ActorNames.Stable(RunningActor), time);
        // The machine's message ends in an instant, but its node must see it in the steps.
        _world.Kernel.At(_world.Now, host.Key, host,
            () => activity.BeginSteps(applied));
        host.HandlerTime.Defer(activity.End);
        _world.Counters.StepHangs++;
    }

    void OnBegins(Proposal proposal)
    {
        if (proposal.Stamp is not { } stamp) return;
        foreach (var invariant in History.Invariants) invariant.OnCommandBegins(View, stamp, History.View);
    }

    public void EvaluationEnded()
    {
        if (!IsFromReplacedMachine) _transactions.OnEnded();
    }

    // Only for a client, who learns of it. As in a deterministic group, it never consumes a timer or a delivery.
    public void HandlerEvaluated(CommandEntry entry)
    {
        TakeTime(isQuery: false);
        if (!Failure.IsArmed || entry.Stamp is null || IsFromReplacedMachine) return;
        _world.Note(Name, $"the handler of entry {entry.Id} throws");
        _world.Counters.InjectedHandlerFailures++;
        throw Failure.InTransaction();
    }

    public void HandlerReturns(CommandEntry entry)
    {
        if (Failure is not { IsArmed: true, Pending: null } || IsFromReplacedMachine || !Machine!.Replica.HasTables)
            return;
        // In its own term an only voter decides alone, so the failure would be the group's and not one replica's.
        if (View.State is not { } state || (state.IsOnlyVoter && entry.Term >= state.Term)) return;
        // Each entry fails at most once, on one replica.
        if (!_world.InjectedFailures.Add(entry.Id)) return;
        _world.Note(Name, $"the handler of entry {entry.Id} throws");
        _world.Counters.InjectedHandlerFailures++;
        throw Failure.At(entry.Index);
    }

    static IActorRef RunningActor => InternalCurrentActorCellKeeper.Current!.Self;

    // A slow machine may finish its work after the node has replaced it. The node ignores that, too.
    bool IsFromReplacedMachine => !RunningActor.Equals(MachineActor);

    RaftStateMachine Made(RaftStateMachine machine)
    {
        // A machine that is replaced before its constructor has run may be constructed after its successor.
        if (!RunningActor.Equals(_newestMachine)) return machine;
        Machine = machine;
        MachineActor = RunningActor;
        View.Machines++;
        Failure.Discard();
        AppliedHash = 0;
        AppliedUpTo = LogIndex.Zero;
        return machine;
    }
}
