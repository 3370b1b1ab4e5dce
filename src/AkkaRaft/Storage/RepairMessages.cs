using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>Node to TermJournal, once the group uses format 5 and whenever the basis changes.</summary>
internal sealed record StoreBasis(RepairBasis Basis) : INoSerializationVerificationNeeded;

/// <summary>
/// Node to TermJournal: write both copies again, with this floor and, unless null, this basis. Answered by
/// <see cref="Rewritten"/>.
/// </summary>
internal sealed record RewriteTerm(VoteFloor? Floor, RepairBasis? Basis = null) : INoSerializationVerificationNeeded;

/// <summary>
/// Node to LogJournal, once the floor is stored: replace the entire log. Answered by <see cref="Rewritten" />.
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
