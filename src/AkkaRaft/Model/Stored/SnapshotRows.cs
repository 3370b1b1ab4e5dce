using AkkaRaft.Journals;

namespace AkkaRaft.Model;

/// <summary>
/// The list of a node's stored snapshots. Their bytes take many journal events ("rows"), but this list is a single one,
/// so each snapshot appears atomically (B60). The list with the highest version counts.
/// </summary>
internal sealed record SnapshotDirectory(long Version, IReadOnlyList<SnapshotSlot> Slots) : JournalEvent
{
    /// <summary>Slots that are being written. Their rows are discarded after a restart.</summary>
    public IReadOnlyList<int> Open { get; init; } = [];

    /// <summary>No slot is used twice: a late write of an earlier run must not meet newer rows (B93).</summary>
    public int LastSlot { get; init; }

    public SnapshotSlot? Newest => NewestOf(Slots);

    public static SnapshotSlot? NewestOf(IEnumerable<SnapshotSlot> slots) =>
        slots.MaxBy(slot => (slot.Snapshot.Last.Index, slot.Number));
}

/// <summary>A numbered place for one snapshot's rows. All but the last have <paramref name="ChunkBytes"/>.</summary>
internal sealed record SnapshotSlot(int Number, StoredSnapshot Snapshot, int Chunks, int ChunkBytes)
{
    /// <summary>The file of tables of which the snapshot is a version; null if it has rows of its own.</summary>
    public (int File, ulong Identity)? Tables { get; init; }
}

/// <summary>A row of a snapshot, counted from 1.</summary>
internal sealed record StoredRow(int Number, ReadOnlyMemory<byte> Bytes, uint Crc32) : JournalEvent
{
    /// <summary>The serialized event, if it was built so; read only.</summary>
    public byte[]? Written { get; init; }

    public bool IsIntact => Crc32 == System.IO.Hashing.Crc32.HashToUInt32(Bytes.Span);

    public static StoredRow Of(int number, ReadOnlyMemory<byte> bytes) =>
        new(number, bytes, System.IO.Hashing.Crc32.HashToUInt32(bytes.Span));
}
