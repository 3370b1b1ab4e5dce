namespace AkkaRaft.TestKit;

/// <summary>Configures a simulated cluster.</summary>
public sealed record ClusterOptions
{
    /// <summary>Makes a state machine at each start of a node.</summary>
    public required Func<RaftStateMachine> StateMachine { get; init; }

    /// <summary>
    /// Makes a state machine of the application's next release, for <see cref="SimulatedCluster.Upgrade"/>. Default
    /// none.
    /// </summary>
    public Func<RaftStateMachine>? NextStateMachine { get; init; }

    /// <summary>Initial members, 1 to 9. Default 3.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>
    /// Further nodes, numbered after the initial members, which wait for <see cref="SimulatedCluster.AddMember"/>. At
    /// most 9 nodes in all. Default 0.
    /// </summary>
    public int Spares { get; init; }

    /// <summary>
    /// Whether all nodes have <see cref="RaftSettings.AutoJoin"/>: <see cref="Nodes"/>, at least 3, are the initial
    /// members, and the <see cref="Spares"/> join by themselves. Default false.
    /// </summary>
    public bool AutoJoin { get; init; }

    /// <summary>Clients, 1 to 100. Default 1.</summary>
    public int Clients { get; init; } = 1;

    /// <summary>
    /// Types that the state machine's handlers do not declare: other results (<c>Command&lt;Reserve&gt;(reserve => new
    /// Receipt(...))</c>) and derived types. Default none.
    /// </summary>
    public IReadOnlyList<Type> PayloadTypes { get; init; } = [];

    /// <summary>The services that handlers take as parameters. All nodes share them. Default none.</summary>
    public IServiceProvider? Services { get; init; }

    /// <summary>Changes the settings of all nodes.</summary>
    public Func<RaftSettings, RaftSettings> Settings { get; init; } = settings => settings;

    /// <summary>
    /// Whether the first release of <see cref="NextStateMachine"/> also has the previous AkkaRaft, so that the group
    /// has its format until all nodes are upgraded. Default false.
    /// </summary>
    public bool UpgradesLibrary { get; init; }

    /// <inheritdoc cref="Scenario.HasArchive" />
    internal bool HasArchive { get; init; }

    /// <summary>False if the builds have different selectors under one revision on purpose.</summary>
    internal bool ChecksIndexes { get; init; } = true;

    /// <summary>
    /// Whether machines with fields are compared by their snapshots in the simple form, which must then be equal for
    /// equal states. Tables, and a machine that registers a checksum, are always compared. Default false.
    /// </summary>
    public bool CompareSnapshots { get; init; }

    /// <summary>
    /// The receiver of outbox messages, which returns a command or null; by default null. The simulation delays, loses
    /// and repeats its calls.
    /// </summary>
    public Func<object, OutboxContext, object?>? Outbox { get; init; }

    /// <summary>
    /// A state machine's state as text or with a suitable <c>ToString</c>, to compare in place of its checksum. The
    /// results of all commands are compared anyway. Default none.
    /// </summary>
    public Func<RaftStateMachine, object?>? Fingerprint { get; init; }

    /// <summary>
    /// Whether a node that a disk fault stopped restarts after 0.2 to 5 virtual seconds. Default false.
    /// </summary>
    public bool RestartStoppedNodes { get; init; }

    /// <summary>
    /// Whether nodes keep their data in the real write-ahead log and snapshot files, on a simulated disk: a crash keeps
    /// any part of what was not synced. Default true. Otherwise, and with <see cref="SharedDatabase"/>, journal and
    /// snapshot store are simulated, too.
    /// </summary>
    public bool OwnLog { get; init; } = true;

    /// <summary>
    /// Whether other processes could open the journals, as in PostgreSQL: a start then waits until the previous process
    /// has stopped writing, and nodes watch their journals. Default false: a locked folder.
    /// </summary>
    public bool SharedDatabase { get; init; }

    /// <summary>
    /// Ends the run when an actor uses the thread pool or a real timer, which makes it unrepeatable. It watches the
    /// whole process, so nothing else may run there. Work that returns from there always ends the run. Default false.
    /// </summary>
    public bool WatchThreads { get; init; }

    internal void Check()
    {
        ArgumentNullException.ThrowIfNull(StateMachine);
        ArgumentNullException.ThrowIfNull(Settings);
        ArgumentNullException.ThrowIfNull(PayloadTypes);
        if (Nodes is < 1 or > 9)
            throw new ArgumentOutOfRangeException(nameof(Nodes), Nodes, "A simulated cluster has 1 to 9 nodes.");
        if (AutoJoin && Nodes < 3)
            throw new ArgumentOutOfRangeException(nameof(Nodes), Nodes, "Auto-join needs at least 3 initial members.");
        if (Spares < 0 || Nodes + Spares > 9)
            throw new ArgumentOutOfRangeException(nameof(Spares), Spares,
                "A simulated cluster has 9 nodes at most, those that start empty included.");
        if (Clients is < 1 or > 100)
            throw new ArgumentOutOfRangeException(nameof(Clients), Clients,
                "A simulated cluster has 1 to 100 clients.");
    }
}
