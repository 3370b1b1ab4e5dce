using AkkaRaft.StateMachine;
using AkkaRaft.TestKit.Network;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>What the invariants see of one history (the log between forced recoveries), and of the whole run.</summary>
internal sealed class ClusterView
{
    readonly List<NodeView> _nodes = [];
    readonly Run _run;

    /// <summary>For a run's first history.</summary>
    public ClusterView() => _run = new Run();

    /// <summary>For another history of the same run.</summary>
    public ClusterView(ClusterView other) => _run = other._run;

    /// <summary>The nodes by number, then their views from before a disk wipe: a leader may count those.</summary>
    public required IReadOnlyList<NodeView> Nodes
    {
        get;
        init
        {
            _nodes = [.. value];
            field = _nodes;
            foreach (var node in value) AssignOrdinal(node);
        }
    }

    /// <summary>Adds a node that will get data of this history.</summary>
    public void Add(NodeView node)
    {
        AssignOrdinal(node);
        _nodes.Add(node);
    }

    /// <summary>Removes a node whose later data belongs to another history.</summary>
    public void Remove(NodeView node) => _nodes.Remove(node);

    public HashSet<NodeId> IdsOf(Func<NodeView, bool> which) => [.. _nodes.Where(which).Select(node => node.Id)];

    /// <summary>Adds a node's view after a disk wipe. It counts as a different node.</summary>
    public void Replace(NodeView lost, NodeView by)
    {
        AssignOrdinal(by);
        _nodes[_nodes.IndexOf(lost)] = by;
        _nodes.Add(lost);
    }

    public ClientBook Clients => _run.Clients;

    public ActorBook Actors => _run.Actors;

    public TransactionBook Transactions => _run.Transactions;

    /// <summary>The outbox messages that have reached their receiver, in any history.</summary>
    public HashSet<string> Received => _run.Received;

    public LateArrivals Arrivals => _run.Arrivals;

    /// <summary>The slowest clock rate that any node has had so far; 1 at most.</summary>
    public double SlowestClockRate
    {
        get => _run.SlowestClockRate;
        set => _run.SlowestClockRate = value;
    }

    public Func<TimeSpan> Clock
    {
        get => _run.Clock;
        set => _run.Clock = value;
    }

    public TimeSpan Now => Clock();

    /// <summary>The first violation, which ends the run after the current step.</summary>
    public Violation? Violation => _run.Violation;

    /// <summary>Records a violation. It does not throw, because an actor would swallow that.</summary>
    public void Report(string invariant, string what) => _run.Violation ??= new Violation(invariant, what, Now);

    void AssignOrdinal(NodeView node) => node.Ordinal = node.Ordinal < 0 ? _run.Ordinals++ : node.Ordinal;

    /// <summary>Shared by all histories.</summary>
    sealed class Run
    {
        public ClientBook Clients { get; } = new();

        public ActorBook Actors { get; } = new();

        public TransactionBook Transactions { get; } = new();

        public HashSet<string> Received { get; } = [];

        public LateArrivals Arrivals { get; } = new();

        public double SlowestClockRate { get; set; } = 1;

        public Func<TimeSpan> Clock { get; set; } = () => TimeSpan.Zero;

        public Violation? Violation { get; set; }

        public int Ordinals { get; set; }
    }
}

internal sealed record Violation(string Invariant, string What, TimeSpan At);

/// <summary>What the invariants see of a node: its state in memory and on disk.</summary>
internal sealed class NodeView
{
    public required NodeId Id { get; init; }

    /// <summary>Reads the clock of the node's machine.</summary>
    public required Func<TimeSpan> Monotonic { get; init; }

    /// <inheritdoc cref="Kernel.HostClock.LatestUtc" />
    public Func<DateTimeOffset> LatestWall { get; init; } = () => DateTimeOffset.MaxValue;

    /// <summary>Its machine's timers, outbox and feeds, perhaps ahead of the node; null without a machine.</summary>
    public Func<ActionView?> Actions { get; init; } = () => null;

    /// <summary>A hash of its machine's tables, given a transaction's written keys; null if unreadable.</summary>
    public Func<IReadOnlySet<ulong>, ulong?> Rows { get; set; } = _ => null;

    /// <summary>The indexes of its build, as far as their tables can be read.</summary>
    public Func<IReadOnlyList<IndexImage>> Indexes { get; set; } = () => [];

    /// <summary>Reads its tables with expiry as a handler would now.</summary>
    public Func<IReadOnlyList<ExpiringRead>> ExpiringReads { get; set; } = () => [];

    /// <summary>Its index in <see cref="PerNode{T}"/> tables; -1 until it is assigned.</summary>
    public int Ordinal { get; set; } = -1;

    /// <summary>Counts the node's starts.</summary>
    public int Incarnation { get; set; }

    /// <summary>Counts the node's state machine instances. Each starts without state.</summary>
    public int Machines { get; set; }

    /// <summary>The node's Raft state in memory; null while down or recovering.</summary>
    public NodeState? State { get; set; }

    /// <summary>What a crash would leave. The node may not know all of it yet.</summary>
    public DiskView Disk { get; } = new();

    public override string ToString() => State switch
    {
        null => $"node {Id} (down)",
        { Role: RaftRole.Leader } state => $"node {Id} (leader of term {state.Term})",
        var state => $"node {Id} ({state.Role.ToString().ToLowerInvariant()} in term {state.Term})",
    };
}
