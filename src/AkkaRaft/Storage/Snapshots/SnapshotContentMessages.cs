using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>
/// Node to SnapshotStore; answered by <see cref="SnapshotStored"/> or <see cref="SnapshotNotStored"/>.
/// </summary>
internal sealed record WriteSnapshot(SnapshotMeta At, IAsyncEnumerable<ReadOnlyMemory<byte>> Content)
    : INoSerializationVerificationNeeded
{
    /// <summary>With tables on disk, in place of any content.</summary>
    public Storage.TableFlush? Flush { get; init; }
}

/// <summary>
/// Machine to SnapshotStore, after <c>BeginReading</c>; answered by <see cref="PiecesRead"/>. Only the node
/// hears of a failure.
/// </summary>
internal sealed record ReadPiece(IActorRef Machine, EntryId Last, long Offset)
    : INoSerializationVerificationNeeded;

/// <summary>SnapshotStore to machine; none at the end. They are valid until the next request.</summary>
internal sealed record PiecesRead(IReadOnlyList<ReadOnlyMemory<byte>> Pieces) : INoSerializationVerificationNeeded
{
    /// <summary>Set if the machine can read the snapshot's tables where they are.</summary>
    public Storage.TableVersion? Tables { get; init; }
}

/// <summary>Machine or node to SnapshotStore; null for whatever the machine reads.</summary>
internal sealed record EndReading(IActorRef Machine, EntryId? Last) : INoSerializationVerificationNeeded;
