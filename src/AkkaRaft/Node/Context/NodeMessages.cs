using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>Node to itself: pass the admitted requests on together, in <c>NodeTurn.Flush</c>.</summary>
internal sealed record Flush : INoSerializationVerificationNeeded
{
    public static readonly Flush Instance = new();
}

internal sealed record ReopenJournals : INoSerializationVerificationNeeded
{
    public static readonly ReopenJournals Instance = new();
}

/// <summary>Any earlier process of this node has stopped sending by now: open the log journal.</summary>
internal sealed record OpenLog : INoSerializationVerificationNeeded
{
    public static readonly OpenLog Instance = new();
}

/// <summary>A child did not end within <c>stop-timeout</c>.</summary>
internal sealed record StopOverdue : INoSerializationVerificationNeeded
{
    public static readonly StopOverdue Instance = new();
}

/// <summary>Application to group to node: finish all writes and stop.</summary>
internal sealed record StopNode : INoSerializationVerificationNeeded
{
    public static readonly StopNode Instance = new();
    public static readonly StopNode WithoutTransfer = new() { MayTransfer = false };

    /// <summary>Whether a leader transfers leadership first.</summary>
    public bool MayTransfer { get; init; } = true;
}

/// <summary>Asks a leader to transfer leadership. <c>Done</c> completes after that or its timeout.</summary>
internal sealed record TransferBeforeStop(TaskCompletionSource Done) : INoSerializationVerificationNeeded;

/// <summary>Application to group to node: requests the node's progress. Answered in every state.</summary>
internal sealed record TellProgress(TaskCompletionSource<NodeProgress> Answer) : INoSerializationVerificationNeeded;

/// <summary>How current a node is, for readiness checks.</summary>
/// <param name="Status">Its status.</param>
/// <param name="Age">The time since it was last known to have applied all committed entries; null if never.</param>
/// <param name="Silence">The time since it heard from a leader, led or started; null unless it is running.</param>
internal sealed record NodeProgress(RaftStatus Status, TimeSpan? Age, TimeSpan? Silence)
    : INoSerializationVerificationNeeded
{
    /// <summary>A node with a newer state has caught up: under load, a follower is always a little behind.</summary>
    public static readonly TimeSpan OldestState = TimeSpan.FromSeconds(10);

    /// <inheritdoc cref="Standby.WhyNotReady" />
    public string? WhyNotFit { get; init; }
}

/// <summary>
/// Application to group to node: a node's <c>host:port</c> in an address book, such as Akka.Cluster's members; null if
/// it was removed there. It affects only where messages are sent, and no rule of Raft.
/// </summary>
internal sealed record PeerAddressHint(NodeId Node, string? Address) : INoSerializationVerificationNeeded;

internal sealed record TransferOverdue : INoSerializationVerificationNeeded
{
    public static readonly TransferOverdue Instance = new();
}

/// <summary>Node to itself: a leader whose journal failed has ended its transfer, and restarts.</summary>
internal sealed record RestartAfterTransfer : INoSerializationVerificationNeeded
{
    public static readonly RestartAfterTransfer Instance = new();
}

internal sealed record NodeIsReady(RaftNodeReady Ready) : INoSerializationVerificationNeeded;

internal sealed record NodeFailed(Exception Cause) : INoSerializationVerificationNeeded;

/// <summary>Archiver to its node: read committed entries. The answer is null unless the node leads.</summary>
/// <param name="From">The first entry to read.</param>
/// <param name="MaxBytes">The most bytes, unless the first entry has more.</param>
internal sealed record ReadCommitted(LogIndex From, int MaxBytes) : INoSerializationVerificationNeeded
{
    /// <summary>Whether it is a linearizable read, which sees all that any leader had committed before.</summary>
    public bool IsLinearizable { get; init; }

    /// <summary>
    /// From now on, whenever the node steps down or stops: gets the id of its history, and its applied entries from the
    /// last archived one on.
    /// </summary>
    public Action<ulong, IReadOnlyList<LogEntry>>? OnStepDown { get; init; }

    public TaskCompletionSource<CommittedPage?> Answer { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>A part of a leader's committed log.</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="History">The id of the group's history; 0 while the group's format has no archive.</param>
/// <param name="First">The first index that is not compacted.</param>
/// <param name="Committed">The commit index.</param>
/// <param name="Obsolete">The last entry that a later build may be unable to replay.</param>
/// <param name="Entries">None if the first is compacted, or not committed.</param>
internal sealed record CommittedPage(Term Term, ulong History, LogIndex First, LogIndex Committed, LogIndex Obsolete,
    IReadOnlyList<LogEntry> Entries) : INoSerializationVerificationNeeded
{
    /// <summary>The snapshot that ends just before the log, as one that a leader has sent does; else null.</summary>
    public SnapshotMeta? Before { get; init; }

    /// <summary>The time of the first entry that the archive lacks; null if there is none, or it is unknown.</summary>
    public DateTimeOffset? UnarchivedSince { get; init; }
}

/// <summary>Archiver to its node: the archive has the entries up to this one.</summary>
internal sealed record SegmentStored(LogIndex Last) : INoSerializationVerificationNeeded;
