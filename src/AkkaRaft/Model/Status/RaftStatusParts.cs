using System.ComponentModel;

namespace AkkaRaft;

/// <summary>How a leader sends to a peer.</summary>
internal enum RaftPeerState
{
    /// <summary>Looks for the last common entry, one append at a time.</summary>
    Probe,

    /// <summary>Sends appends without waiting for replies.</summary>
    Replicate,

    /// <summary>Sends a snapshot, because the next entries are compacted (Raft 7).</summary>
    Snapshot,
}

/// <summary>Another member, as a node sees it.</summary>
/// <param name="Node">The member.</param>
/// <param name="Address">The <c>host:port</c> that messages go to: from the configuration, or from an address book that
/// the peer confirmed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftPeerStatus(NodeId Node, string Address) : IPortableData
{
    /// <summary>The time since its last message, or null. Followers do not hear each other.</summary>
    public TimeSpan? HeardAgo { get; init; }

    /// <summary>How the leader sends to it; null from other nodes, with zeros below.</summary>
    internal RaftPeerState? State { get; init; }

    /// <summary>The last entry that is durable there, as far as the leader knows; commits count it.</summary>
    public LogIndex Match { get; init; }

    /// <summary>The next entry to send.</summary>
    public LogIndex Next { get; init; }

    /// <summary>The number of entries after <see cref="Match"/>.</summary>
    public long Lag { get; init; }

    /// <summary>False while a new leader knows nothing of the peer's log: until the peer accepts an append.</summary>
    internal bool IsLagKnown => this is not { State: RaftPeerState.Probe, Match.Value: 0 };

    /// <summary>Appends without a reply.</summary>
    public int InflightAppends { get; init; }

    /// <summary>The bytes of entries without a reply.</summary>
    public long InflightBytes { get; init; }

    /// <summary>The snapshot in flight to the peer, or null.</summary>
    public RaftSnapshotTransfer? Transfer { get; init; }

    /// <summary>Whether the peer has told the leader that it is repairing its log.</summary>
    public bool IsRepairing { get; init; }

    /// <summary>The failure that the peer reported in its last message, or null.</summary>
    public string? WhyStopped { get; init; }

    /// <summary>The peer's release; null before its first message.</summary>
    internal RaftReleaseStatus? Release { get; init; }
}

/// <summary>A snapshot in flight between two nodes.</summary>
/// <param name="Peer">The other node.</param>
/// <param name="Last">The last entry in the snapshot.</param>
/// <param name="Moved">The bytes that this node has sent or received.</param>
/// <param name="Stored">The bytes that the receiver has stored.</param>
/// <param name="Total">The bytes of the snapshot.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftSnapshotTransfer(NodeId Peer, EntryId Last, long Moved, long Stored, long Total);

/// <summary>The snapshots of a node (Raft 7).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftSnapshotStatus
{
    /// <summary>No snapshot.</summary>
    public static readonly RaftSnapshotStatus None = new();

    /// <summary>The last entry in the newest durable snapshot, or null.</summary>
    public EntryId? Last { get; init; }

    /// <summary>The size of that snapshot in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>The last entry in the snapshot that the node is taking, or null.</summary>
    public EntryId? Taking { get; init; }

    /// <summary>The snapshot that the node receives, or null.</summary>
    public RaftSnapshotTransfer? Receiving { get; init; }

    /// <summary>Whether the state machine is being restored.</summary>
    public bool IsRestoring { get; init; }

    /// <summary>Why the last snapshot failed, or null. The log grows meanwhile.</summary>
    public string? Trouble { get; init; }
}

/// <summary>The pending work of a node.</summary>
internal sealed record RaftPendingStatus
{
    /// <summary>No pending work.</summary>
    public static readonly RaftPendingStatus None = new();

    /// <summary>A leader's uncommitted entries.</summary>
    public long Proposals { get; init; }

    /// <summary>The bytes of a leader's own entries that it has not yet both stored durably and applied.</summary>
    public long ProposalBytes { get; init; }

    /// <summary>Reads that wait for a majority, the leader, the state machine or an index.</summary>
    public long Reads { get; init; }

    /// <summary>Committed entries that are not applied.</summary>
    public long Unapplied { get; init; }
}

/// <summary>The log journal's speed, from request to confirmation, with the time in its queue.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftJournalStatus
{
    /// <summary>No write.</summary>
    public static readonly RaftJournalStatus None = new();

    /// <summary>Confirmed writes since the node joined.</summary>
    public long Writes { get; init; }

    /// <summary>The mean time of a write; a moving average with weight 1/16.</summary>
    public TimeSpan Mean { get; init; }

    /// <summary>The longest write of the last minute.</summary>
    public TimeSpan Max { get; init; }

    /// <summary>The age of the oldest unconfirmed write, or null. It grows while a disk hangs.</summary>
    public TimeSpan? WritingFor { get; init; }

    /// <summary>Journal failures in a row.</summary>
    public int Failures { get; init; }

    /// <summary>The last failure while the journals fail, else null. At most 2,000 characters.</summary>
    public string? Trouble { get; init; }

    /// <summary>The time since the journals began to fail, or null.</summary>
    public TimeSpan? FailingFor { get; init; }

    /// <summary>The time until the node opens its journals again, or null.</summary>
    public TimeSpan? RetryIn { get; init; }
}

/// <summary>Messages that a node refused.</summary>
/// <param name="Reason">Why.</param>
/// <param name="Count">How many.</param>
internal sealed record RaftDroppedMessages(string Reason, long Count)
{
    internal static string OfOtherHistory(NodeId node) =>
        $"of node {node}, whose data is of another history since a recovery";

    internal static string OfUnsupportedRelease(NodeId node) => $"of node {node}, which runs {UnsupportedRelease.Name}";

    internal bool IsOfUnsupportedRelease() => Reason.EndsWith(UnsupportedRelease.Name, StringComparison.Ordinal);
}
