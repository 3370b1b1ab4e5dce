namespace AkkaRaft.Consensus;

/// <summary>What a snapshot covers (Raft 7): everything up to an entry, and the configuration there (B57).</summary>
internal sealed record SnapshotMeta(EntryId Last, Configuration Configuration)
{
    public LogMoment Moment { get; init; } = LogMoment.First;
}

/// <summary>A durable snapshot of at least one byte. The checksum is a <c>SnapshotChecksum</c>.</summary>
internal sealed record StoredSnapshot(SnapshotMeta Meta, long Length, ulong Checksum)
{
    public EntryId Last => Meta.Last;
}

/// <summary>Identifies one snapshot transfer to one peer. Chunks of two are never mixed (B59).</summary>
internal readonly record struct TransferId(Term Term, long Number)
{
    /// <summary>Whether the same leader began the other transfer later.</summary>
    public bool IsReplacedBy(TransferId other) => Term == other.Term && Number < other.Number;

    public override string ToString() => $"{Term}.{Number}";
}
