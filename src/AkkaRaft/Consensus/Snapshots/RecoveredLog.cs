namespace AkkaRaft.Consensus;

/// <summary>
/// The log at a node's start. It <paramref name="MustRestart"/> if the node crashed while it installed the snapshot:
/// the stored log does not match the snapshot (B55).
/// </summary>
internal sealed record RecoveredLog(EntryId Base, IReadOnlyList<LogEntry> Entries, bool MustRestart)
{
    public EntryId Last => Entries is [.., var last] ? last.Id : Base;

    /// <returns>The log after the snapshot; null if a gap between the two has lost acknowledged entries.</returns>
    public static RecoveredLog? Of(StoredSnapshot? snapshot, EntryId @base, IReadOnlyList<LogEntry> entries)
    {
        if (snapshot is null) return @base.Index == LogIndex.Zero ? new RecoveredLog(@base, entries, false) : null;
        if (@base.Index > snapshot.Last.Index) return null;
        var place = snapshot.Last.Index - @base.Index;
        var held = place == 0 ? @base : place <= entries.Count ? entries[(int)place - 1].Id : (EntryId?)null;
        return held == snapshot.Last
            ? new RecoveredLog(@base, entries, false)
            : new RecoveredLog(snapshot.Last, [], true);
    }
}
