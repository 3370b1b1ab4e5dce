namespace AkkaRaft.TestKit;

/// <summary>The possible faults of a run. Each seed picks some: all at once would hide what one reveals.</summary>
public sealed record Faults
{
    Faults(FaultKinds kinds) => Kinds = kinds;

    /// <summary>None: usual delays and disks.</summary>
    public static Faults Calm { get; } = new(FaultKinds.None);

    /// <summary>Slow, lost, duplicated and reordered messages; hanging links; partitions.</summary>
    public static Faults Network { get; } = new(FaultKinds.Network);

    /// <summary>Disks that are slow, hang, fail, reject writes or cannot be read.</summary>
    public static Faults Disk { get; } = new(FaultKinds.Disk);

    /// <summary>Crashes of nodes and clients, pauses, and wrong clocks.</summary>
    public static Faults Crashes { get; } = new(FaultKinds.Crashes);

    /// <summary>Leadership is transferred often.</summary>
    public static Faults Transfers { get; } = new(FaultKinds.Transfers);

    /// <summary>Membership changes and lost disks, among faults of network and processes.</summary>
    public static Faults Members { get; } =
        new(FaultKinds.Membership | FaultKinds.WipedDisk | FaultKinds.Network | FaultKinds.Crashes
            | FaultKinds.Transfers | FaultKinds.SlowDisk);

    /// <summary>
    /// A majority is permanently lost, once or twice, and returns empty, sometimes with old data first. Meanwhile
    /// processes crash and pause, and links and disks hang.
    /// </summary>
    public static Faults Recoveries { get; } =
        new(FaultKinds.Recovery | FaultKinds.Crashes | FaultKinds.StalledLinks | FaultKinds.StalledDisk
            | FaultKinds.SlowDisk);

    /// <summary>
    /// Nodes change between two releases of the application, among other faults. Needs
    /// <see cref="Scenario.NextStateMachine"/>.
    /// </summary>
    public static Faults Upgrades { get; } =
        new(FaultKinds.Upgrades | FaultKinds.Network | FaultKinds.Crashes | FaultKinds.Transfers | FaultKinds.SlowDisk);

    /// <summary>
    /// <see cref="Network"/>, <see cref="Disk"/>, <see cref="Crashes"/> and <see cref="Transfers"/>. Add other kinds
    /// with <see cref="Plus(FaultKinds)"/>.
    /// </summary>
    public static Faults All { get; } =
        new(FaultKinds.Network | FaultKinds.Disk | FaultKinds.Crashes | FaultKinds.Transfers);

    /// <summary>The kinds that a run may have.</summary>
    public FaultKinds Kinds { get; private init; }

    /// <summary>A copy with other kinds.</summary>
    /// <param name="kinds">The possible faults.</param>
    public Faults With(FaultKinds kinds) => this with { Kinds = kinds };

    /// <summary>A copy with further kinds.</summary>
    /// <param name="kinds">The additional faults.</param>
    public Faults Plus(FaultKinds kinds) => With(Kinds | kinds);

    /// <summary>A copy with further faults.</summary>
    /// <param name="faults">The additional faults.</param>
    public Faults Plus(params Fault[] faults) =>
        this with { Added = [.. Added.Union(faults).OrderBy(fault => fault.Name, StringComparer.Ordinal)] };

    internal Fault[] Added { get; private init; } = [];

    /// <inheritdoc />
    public bool Equals(Faults? other) => Kinds == other?.Kinds && Added.SequenceEqual(other.Added);

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(Kinds, Added.Length);
}

/// <summary>Kinds of faults.</summary>
[Flags]
public enum FaultKinds
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Messages are slow.</summary>
    Delay = 1,

    /// <summary>Messages are lost.</summary>
    Loss = 1 << 1,

    /// <summary>Messages arrive twice.</summary>
    Duplication = 1 << 2,

    /// <summary>Messages on one link change their order.</summary>
    Reordering = 1 << 3,

    /// <summary>Single messages are late by seconds.</summary>
    Stragglers = 1 << 4,

    /// <summary>Groups of nodes cannot reach each other.</summary>
    Partitions = 1 << 5,

    /// <summary>One direction of a link is cut.</summary>
    OneWayCuts = 1 << 6,

    /// <summary>A node cannot reach any other.</summary>
    Isolation = 1 << 7,

    /// <summary>Short partitions in quick succession.</summary>
    Flapping = 1 << 8,

    /// <summary>Links delay all messages, and lose none.</summary>
    StalledLinks = 1 << 9,

    /// <summary>All faults of the network.</summary>
    Network = Delay | Loss | Duplication | Reordering | Stragglers | Partitions | OneWayCuts | Isolation | Flapping
        | StalledLinks,

    /// <summary>Nodes crash, alone or together, and restart.</summary>
    Crash = 1 << 10,

    /// <summary>Processes are paused.</summary>
    Pause = 1 << 11,

    /// <summary>Clocks run at different rates.</summary>
    ClockRate = 1 << 12,

    /// <summary>Wall clocks are wrong.</summary>
    ClockSkew = 1 << 13,

    /// <summary>Clients restart and lose their state.</summary>
    ClientRestart = 1 << 14,

    /// <summary>All faults of processes and clocks.</summary>
    Crashes = Crash | Pause | ClockRate | ClockSkew | ClientRestart | LongAbsence,

    /// <summary>Disks are slow.</summary>
    SlowDisk = 1 << 15,

    /// <summary>Disks hang.</summary>
    StalledDisk = 1 << 16,

    /// <summary>Writes fail; half of them are on disk.</summary>
    FailingDisk = 1 << 17,

    /// <summary>Writes are rejected.</summary>
    RejectingDisk = 1 << 18,

    /// <summary>A starting node cannot read its journals.</summary>
    ReadErrors = 1 << 19,

    /// <summary>Nodes start late, or are down until they need a snapshot; some crash while they get it.</summary>
    LongAbsence = 1 << 20,

    /// <summary>All faults of disks.</summary>
    Disk = SlowDisk | StalledDisk | FailingDisk | RejectingDisk | ReadErrors,

    /// <summary>Nodes are added empty, removed, replaced, promoted or demoted, one or several at a time.</summary>
    Membership = 1 << 22,

    /// <summary>A node loses its disk, is refused, removed and added again.</summary>
    WipedDisk = 1 << 23,

    /// <summary>Leadership transfers.</summary>
    Transfers = 1 << 21,

    /// <summary>A majority is permanently lost; one survivor continues.</summary>
    Recovery = 1 << 24,

    /// <summary>Nodes change between two releases of the application.</summary>
    Upgrades = 1 << 25,

    /// <summary>Clients run in the processes of nodes, where their messages are not serialized.</summary>
    LocalClients = 1 << 26,

    /// <summary>State machines block for longer than the clients' retry interval.</summary>
    SlowStateMachine = 1 << 27,

    /// <summary>Clients send nothing for seconds, minutes or, rarely, hours.</summary>
    IdlePeriods = 1 << 28,

    /// <summary>One node is down for an idle period, or all nodes are down or paused for hours.</summary>
    LongOutages = 1 << 29,

    /// <summary>
    /// Stored files become corrupt or unreadable, and nodes repair themselves. Other groups write to the same log, and
    /// snapshots fail to be stored while the state machine restores them.
    /// </summary>
    Corruption = 1 << 30,
}
