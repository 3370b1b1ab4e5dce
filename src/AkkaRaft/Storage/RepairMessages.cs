using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>
/// Node to TermJournal, from storage format 5 on: store what a repair (refetching lost data from peers) needs if the
/// log is lost. This "basis" is the recovery epoch, and whether the node is the only voter.
/// </summary>
internal sealed record StoreBasis(RepairBasis Basis) : INoSerializationVerificationNeeded;

/// <summary>
/// Node to TermJournal: write term and vote again to the journal and the vote file, with this vote floor (the last
/// entry that the node may have acknowledged before it lost data) and, unless null, this repair basis. Answered by
/// <see cref="Rewritten"/>.
/// </summary>
internal sealed record RewriteTerm(VoteFloor? Floor, RepairBasis? Basis = null) : INoSerializationVerificationNeeded;

/// <summary>
/// Node to LogJournal, in a repair, after storing the vote floor: replace the entire log. Answered by
/// <see cref="Rewritten" />.
/// </summary>
internal sealed record RewriteLog(StorageId Storage, EntryId Base, IReadOnlyList<LogEntry> Entries)
    : INoSerializationVerificationNeeded;

/// <summary>
/// Node to SnapshotStore, once the log needs no snapshot: discard them all. Answered by <see cref="Rewritten" />.
/// </summary>
internal sealed record DropSnapshots : INoSerializationVerificationNeeded
{
    public static readonly DropSnapshots Instance = new();
}

internal sealed record Rewritten : INoSerializationVerificationNeeded
{
    public static readonly Rewritten Instance = new();
}

/// <summary>Node to LogJournal: delete nothing before <see cref="ReleaseOldData"/>.</summary>
internal sealed record KeepOldData : INoSerializationVerificationNeeded
{
    public static readonly KeepOldData Instance = new();
}

/// <summary>
/// Node to LogJournal and SnapshotStore: the node runs and no repair is in progress, so obsolete data may be deleted.
/// Until now it may have been the last copy of something.
/// </summary>
internal sealed record ReleaseOldData : INoSerializationVerificationNeeded
{
    public static readonly ReleaseOldData Instance = new();
}
