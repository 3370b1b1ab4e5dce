using Akka.Actor;

namespace AkkaRaft.Storage;

internal sealed record SnapshotOptions
{
    public required string PluginId { get; init; }

    /// <summary>For messages.</summary>
    public required string Place { get; init; }

    /// <summary>If set, snapshots are files there, and no plug-in is used.</summary>
    public IDiskFolder? Folder { get; init; }

    /// <summary>Whether a snapshot with tables goes into a file of tables. It needs a folder.</summary>
    public bool TablesOnDisk { get; init; }

    public Storage.TableCorruption TableDamage => field ??= new(Time);

    /// <summary>Bytes in one row, or in one piece of a file that is read or written.</summary>
    public int RowBytes { get; init; } = 1024 * 1024;

    /// <summary>Bytes of a file that have a checksum of their own.</summary>
    public int BlockBytes { get; init; } = 64 * 1024;

    /// <summary>Bytes a second, for the node's own snapshots.</summary>
    public long WriteRate { get; init; } = 16 * 1024 * 1024;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public JournalClaim Claim { get; init; } = new();
}

/// <summary>SnapshotStore to node; null if there is none.</summary>
internal sealed record SnapshotsRecovered(StoredSnapshot? Newest) : INoSerializationVerificationNeeded;

/// <summary>SnapshotStore to node; answers <see cref="SendSnapshotChunk"/>.</summary>
internal sealed record SnapshotChunkRead(NodeId To, InstallSnapshot Message) : INoSerializationVerificationNeeded;

/// <summary>Node to SnapshotStore: keep the snapshot for a client that reads it.</summary>
internal sealed record LendSnapshot(SnapshotName Snapshot) : INoSerializationVerificationNeeded;

/// <summary>Node to SnapshotStore; answered by <see cref="BackupChunkRead"/>, except after a read error.</summary>
internal sealed record ReadBackupChunk(IActorRef Client, BackupChunkRequest Request, int Length)
    : INoSerializationVerificationNeeded;

/// <summary>SnapshotStore to node; no bytes if the snapshot is gone.</summary>
internal sealed record BackupChunkRead(IActorRef Client, BackupChunkRequest Request, ReadOnlyMemory<byte>? Bytes)
    : INoSerializationVerificationNeeded;

/// <summary>SnapshotStore to itself: the client reads no more.</summary>
internal sealed record LoanOver(SnapshotName Snapshot) : INoSerializationVerificationNeeded;

/// <summary>
/// SnapshotStore to node: an error for the operator, and the last entry of the snapshot that it ends, if any.
/// </summary>
internal sealed record SnapshotTrouble(string What, Exception? Cause, EntryId? Snapshot = null)
    : INoSerializationVerificationNeeded;

/// <summary>SnapshotStore to node: a snapshot, or without one the directory, cannot be read.</summary>
internal sealed record SnapshotUnreadable(string What, Exception? Cause, StoredSnapshot? Snapshot = null)
    : INoSerializationVerificationNeeded
{
    /// <summary>The state machine waits for it.</summary>
    public bool IsBeingRestored { get; init; }

    /// <summary>A directory whose checksum matches is of a newer release.</summary>
    public NodeFault Fault => Snapshot is null || Cause is ReadErrorException
        ? NodeFault.Of(JournalKind.Snapshots, What, Cause)
        : new NodeFault(JournalKind.Snapshots, FaultType.Corrupt, What, Cause);
}

/// <summary>
/// To SnapshotStore: verify these bytes of the newest snapshot. Answered by <see cref="SnapshotVerified"/>; the node
/// hears of corruption.
/// </summary>
internal sealed record VerifySnapshot(long Offset, int Length) : INoSerializationVerificationNeeded;

/// <summary>Where the next bytes begin; null if there are none.</summary>
internal sealed record SnapshotVerified(long? Next) : INoSerializationVerificationNeeded;

/// <summary>
/// Node to SnapshotStore: keep the snapshot for the machine. If it still comes, by <paramref name="Transfer"/>, the
/// machine gets what is there, and the end when the snapshot is durable and the node knows it.
/// </summary>
internal sealed record BeginReading(StoredSnapshot Snapshot, IActorRef Machine, TransferId? Transfer = null)
    : INoSerializationVerificationNeeded;
