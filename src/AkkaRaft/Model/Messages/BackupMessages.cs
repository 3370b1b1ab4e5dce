using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>
/// Client to any node: have a snapshot ready with all that was acknowledged by now. The client repeats this, with the
/// same id, until the <see cref="BackupReply"/> says that it is ready.
/// </summary>
internal sealed record BackupRequest(ClusterId Cluster, GroupId Group, long RequestId) : IRefusable
{
    /// <summary>Whether any node may serve it; false if the caller chose this one.</summary>
    public bool IsForAnyNode { get; init; }

    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new BackupReply(from, RequestId, BackupOutcome.NotNow, QuotedError.Short(why));
}

internal enum BackupOutcome
{
    /// <summary>The snapshot is ready, and is retained for a while for this client.</summary>
    Ready,

    /// <summary>The snapshot is being taken: retry.</summary>
    Working,

    /// <summary>This node cannot provide a snapshot now.</summary>
    NotNow,

    /// <summary>The state machine does not support snapshots.</summary>
    NoSnapshots,
}

/// <summary>Node to client: whether a snapshot is ready for a backup. Only then are the properties set.</summary>
internal sealed record BackupReply(NodeId From, long RequestId, BackupOutcome Outcome, string Why) : INodeReply
{
    public StoredSnapshot? Snapshot { get; init; }

    /// <summary>The leader's clock at the snapshot's last entry; null if that entry is gone.</summary>
    public DateTimeOffset? LastTime { get; init; }

    /// <summary>The most bytes that the node puts into one message.</summary>
    public int PieceBytes { get; init; }
}

/// <summary>Client to node: send this non-empty range of a snapshot's bytes, for a backup.</summary>
internal sealed record BackupChunkRequest(ClusterId Cluster, GroupId Group, long RequestId, SnapshotName Snapshot,
    long Offset, int Bytes) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) => BackupChunk.Gone(from, this);
}

/// <summary>
/// Identifies a snapshot in a download. It includes the xxHash 64 of all bytes, because a node's own snapshot and a
/// leader's may cover the same entries with different bytes.
/// </summary>
internal readonly record struct SnapshotName(EntryId Last, long Length, ulong Checksum)
{
    public static SnapshotName Of(StoredSnapshot snapshot) => new(snapshot.Last, snapshot.Length, snapshot.Checksum);
}

/// <summary>Node to client: a chunk of a backup. Empty if the snapshot is gone or the node has stopped.</summary>
internal sealed record BackupChunk(NodeId From, long RequestId, bool IsGone, long Offset, ReadOnlyMemory<byte> Bytes)
    : INodeReply
{
    public static BackupChunk Gone(NodeId from, BackupChunkRequest request) =>
        new(from, request.RequestId, true, request.Offset, default);

    /// <summary>Compares the bytes, not where they are in memory.</summary>
    public bool Equals(BackupChunk? other) =>
        other is not null && From == other.From && RequestId == other.RequestId && IsGone == other.IsGone
        && Offset == other.Offset
        && Bytes.Span.SequenceEqual(other.Bytes.Span);

    public override int GetHashCode() => HashCode.Combine(From, RequestId, IsGone, Offset, Bytes.Length);
}

/// <summary>Leader to members, from format 6: the log archive has the entries up to this one. It may be lost.</summary>
internal sealed record ArchiveProgress(ClusterId Cluster, GroupId Group, LogIndex Last) : IGroupRequest;
