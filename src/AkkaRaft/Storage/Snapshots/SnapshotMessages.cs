using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>The configuration of a <see cref="SnapshotStore"/>.</summary>
internal sealed record SnapshotOptions
{
    public required string PluginId { get; init; }

    /// <summary>Where the snapshots are stored, for error messages.</summary>
    public required string Location { get; init; }

    /// <summary>If set, snapshots are files there, and no plug-in is used.</summary>
    public IDiskFolder? Folder { get; init; }

    /// <summary>Whether a snapshot with tables is stored in a table file. This needs a folder.</summary>
    public bool TablesOnDisk { get; init; }

    public TableCorruption Corruption => field ??= new(Time);

    /// <summary>Bytes in one row, or in one piece of a file that is read or written.</summary>
    public int RowBytes { get; init; } = 1024 * 1024;

    /// <summary>The size of a file's blocks, each of which has a checksum.</summary>
    public int BlockBytes { get; init; } = 64 * 1024;

    /// <summary>The rate limit for the node's own snapshots, in bytes per second.</summary>
    public long WriteRate { get; init; } = 16 * 1024 * 1024;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public JournalClaim Claim { get; init; } = new();
}

/// <summary>SnapshotStore to node, at startup: the newest snapshot, if any.</summary>
internal sealed record SnapshotsRecovered(StoredSnapshot? Newest) : INoSerializationVerificationNeeded;

/// <summary>
/// Node to SnapshotStore: write the snapshot in progress up to this length without the rate limit, and report each
/// piece with <see cref="SnapshotAdvanced"/>.
/// </summary>
/// <remarks>It may reach a producer that has just finished, which is not worth a line in the log.</remarks>
internal sealed record HurrySnapshot(long Length)
    : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression;

/// <summary>SnapshotStore to node: the message to send for a <see cref="SendSnapshotChunk"/>.</summary>
internal sealed record SnapshotChunkRead(NodeId To, InstallSnapshot Message) : INoSerializationVerificationNeeded;

/// <summary>Node to SnapshotStore: do not delete this snapshot while a backup client reads it.</summary>
internal sealed record LendSnapshot(SnapshotName Snapshot) : INoSerializationVerificationNeeded;

/// <summary>Node to SnapshotStore; answered by <see cref="BackupChunkRead"/>, except after a read error.</summary>
internal sealed record ReadBackupChunk(IActorRef Client, BackupChunkRequest Request, int Length)
    : INoSerializationVerificationNeeded;

/// <summary>SnapshotStore to node: a chunk for a backup client; no bytes if the snapshot is gone.</summary>
internal sealed record BackupChunkRead(IActorRef Client, BackupChunkRequest Request, ReadOnlyMemory<byte>? Bytes)
    : INoSerializationVerificationNeeded;

/// <summary>
/// SnapshotStore to node: an error to log, and the last entry of the snapshot that it aborted, if any.
/// </summary>
internal sealed record SnapshotWarning(string What, Exception? Cause, EntryId? Snapshot = null)
    : INoSerializationVerificationNeeded;

/// <summary>SnapshotStore to node: a snapshot is unreadable; if none is given, the directory (their list) is.</summary>
internal sealed record SnapshotUnreadable(string What, Exception? Cause, StoredSnapshot? Snapshot = null)
    : INoSerializationVerificationNeeded
{
    /// <summary>Whether the state machine depends on this snapshot, and so cannot take a new one.</summary>
    public bool IsBeingRestored { get; init; }

    /// <summary>An unreadable directory need not be corrupt: a newer release may have written it.</summary>
    public NodeFault Fault => Snapshot is null || Cause is ReadErrorException
        ? NodeFault.Of(JournalKind.Snapshots, What, Cause)
        : new NodeFault(JournalKind.Snapshots, FaultType.Corrupt, What, Cause);
}

/// <summary>
/// To SnapshotStore: verify these bytes of the newest snapshot. Answered by <see cref="SnapshotVerified"/>; corruption
/// is reported to the node.
/// </summary>
internal sealed record VerifySnapshot(long Offset, int Length) : INoSerializationVerificationNeeded;

/// <summary>The offset to verify next; null at the end of the pass.</summary>
internal sealed record SnapshotVerified(long? Next) : INoSerializationVerificationNeeded;

/// <summary>
/// Node to SnapshotStore: keep the snapshot while the state machine restores it. If it is still arriving in
/// <paramref name="Transfer"/>, the state machine can read what has arrived, but gets the end only after the snapshot
/// is committed and the node has been notified.
/// </summary>
internal sealed record BeginReading(StoredSnapshot Snapshot, IActorRef Machine, TransferId? Transfer = null)
    : INoSerializationVerificationNeeded
{
    /// <summary>Whether the node is starting, and may have switched to tables on disk.</summary>
    public bool IsAtStart { get; init; }
}

/// <summary>
/// State machine to SnapshotStore, after <see cref="BeginReading"/>; answered by <see cref="PiecesRead"/>. A failure is
/// reported only to the node.
/// </summary>
internal sealed record ReadPiece(IActorRef Machine, EntryId Last, long Offset) : INoSerializationVerificationNeeded;

/// <summary>SnapshotStore to state machine; empty at the end. The pieces are valid until the next request.</summary>
internal sealed record PiecesRead(IReadOnlyList<ReadOnlyMemory<byte>> Pieces) : INoSerializationVerificationNeeded
{
    /// <inheritdoc cref="ISlots.TablesOf" />
    public TableVersion? Tables { get; init; }
}

/// <summary>To SnapshotStore: the restore is complete; or, without an entry, all the machine's restores end.</summary>
internal sealed record EndReading(IActorRef Machine, EntryId? Last) : INoSerializationVerificationNeeded;

/// <summary>
/// Node to SnapshotStore: store the node's own snapshot, given as its bytes or as the changed rows of tables on disk.
/// Answered by <see cref="SnapshotStored"/> or <see cref="SnapshotNotStored"/>.
/// </summary>
internal sealed record WriteSnapshot(SnapshotMeta At, IAsyncEnumerable<ReadOnlyMemory<byte>>? Content,
    TableFlush? Flush = null) : INoSerializationVerificationNeeded;
