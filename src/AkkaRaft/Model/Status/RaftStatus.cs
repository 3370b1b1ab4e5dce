namespace AkkaRaft;

/// <summary>A node's own view at one moment. What an older node does not report is null.</summary>
/// <param name="Node">The node.</param>
/// <param name="Role">Its role.</param>
/// <param name="Term">Its term.</param>
/// <param name="Leader">The leader of that term, or null if unknown.</param>
/// <param name="LastEntry">The last entry of its log, durable or not.</param>
/// <param name="DurableIndex">The last entry that its journal has confirmed.</param>
/// <param name="CommitIndex">The last entry that it knows to be committed.</param>
/// <param name="AppliedIndex">The last entry that its state machine has applied.</param>
public sealed record RaftStatus(
    NodeId Node, RaftRole Role, Term Term, NodeId? Leader, EntryId LastEntry, LogIndex DurableIndex,
    LogIndex CommitIndex, LogIndex AppliedIndex) : IPortableData
{
    /// <summary>Its cluster.</summary>
    public ClusterId? Cluster { get; init; }

    /// <summary>Its group.</summary>
    public GroupId? Group { get; init; }

    /// <summary>Its <c>host:port</c>.</summary>
    public string? Address { get; init; }

    /// <summary>Its start by its own wall clock, in whole milliseconds.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>The time since its start, by its monotonic clock.</summary>
    public TimeSpan? Uptime { get; init; }

    /// <summary>The last compacted entry, which a snapshot replaces; zero if there is none.</summary>
    public LogIndex BaseIndex { get; init; }

    /// <summary>The time since a follower heard its leader; null without a leader.</summary>
    public TimeSpan? LeaderHeardAgo { get; init; }

    /// <summary>Set while it has lacked a leader for longer than an election takes.</summary>
    internal RaftLeaderlessStatus? Leaderless { get; init; }

    /// <summary>Its memory and its disk space.</summary>
    internal RaftResources Resources { get; init; } = RaftResources.Unknown;

    /// <summary>The skew of its wall clock.</summary>
    internal RaftClockStatus Clock { get; init; } = RaftClockStatus.Unknown;

    /// <summary>
    /// While its process has both a secret and the entry <c>none</c>: up to 32 hosts with which it is connected without
    /// TLS.
    /// </summary>
    public IReadOnlyList<string> PlainPeers { get; init; } = [];

    /// <summary>The members, as in its log; null while it recovers.</summary>
    public RaftConfiguration? Configuration { get; init; }

    /// <summary>Whether the node knows that it was removed from the group.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>The other members, ordered by id; empty while it recovers.</summary>
    public IReadOnlyList<RaftPeerStatus> Peers { get; init; } = [];

    /// <summary>Its snapshots.</summary>
    public RaftSnapshotStatus Snapshot { get; init; } = RaftSnapshotStatus.None;

    /// <summary>Its pending work.</summary>
    internal RaftPendingStatus Pending { get; init; } = RaftPendingStatus.None;

    /// <summary>Its log journal's speed and failures.</summary>
    public RaftJournalStatus Journal { get; init; } = RaftJournalStatus.None;

    /// <summary>Corrupt data that it has found, and the repair in progress.</summary>
    internal RaftRepairStatus Repair { get; init; } = RaftRepairStatus.None;

    /// <summary>Whether its state machine can serve.</summary>
    public RaftMachineStatus Machine { get; init; } = RaftMachineStatus.Healthy;

    /// <summary>Whether the replicas were found equal.</summary>
    public RaftStateCheckStatus StateCheck { get; init; } = RaftStateCheckStatus.None;

    /// <summary>Timers, outbox and change feeds, as far as the node has applied the log.</summary>
    internal RaftActionStatus Actions { get; init; } = RaftActionStatus.None;

    /// <summary>The indexes and expiries that its build declares.</summary>
    public IReadOnlyList<RaftIndexStatus> Indexes { get; init; } = [];

    /// <summary>The projections that its build declares, or that have a position.</summary>
    internal IReadOnlyList<RaftProjectionStatus> Projections { get; init; } = [];

    /// <summary>Its initial members, and other clusters of the same name.</summary>
    internal RaftBootstrapStatus Bootstrap { get; init; } = RaftBootstrapStatus.None;

    /// <summary>Its release.</summary>
    internal RaftReleaseStatus? Release { get; init; }

    /// <summary>The group's format and state machine version; null while the node recovers.</summary>
    public RaftUpgradeStatus? Upgrade { get; init; }

    /// <summary>Refused messages since it joined, ordered by reason; at most 65 reasons.</summary>
    internal IReadOnlyList<RaftDroppedMessages> Dropped { get; init; } = [];

    /// <summary>Everything that waits for a person, as far as this node knows.</summary>
    internal IReadOnlyList<RaftHold> Holds => [.. RaftHold.Of(Node, Actions, Indexes, Machine, Projections)];

    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}
