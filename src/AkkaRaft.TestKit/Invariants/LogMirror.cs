namespace AkkaRaft.TestKit.Invariants;

/// <summary>A copy of a node's log, with which invariants find changes without reading the unchanged part.</summary>
internal sealed class LogMirror
{
    readonly List<LogEntry> _entries = [];

    public EntryId Base { get; private set; }

    /// <returns>
    /// The first changed index, from a snapshot on if the log was reset; null if at most its prefix was compacted.
    /// </returns>
    public LogIndex? Follow(RaftLog log)
    {
        var last = log.Last.Index;
        if (log.Base == Base && last == Last && (_entries.Count == 0 || StillHas(log, _entries[^1])))
            return null;

        var begun = BeginAt(log.Base);
        // All before an identical object is unchanged.
        var same = LogIndex.Min(last, Last);
        while (same > Base.Index && !StillHas(log, _entries[PositionOf(same)])) same = same.Previous;
        if (!begun && same == last && same == Last) return null;
        _entries.RemoveRange(PositionOf(same) + 1, _entries.Count - PositionOf(same) - 1);
        for (var index = same.Next; index <= last; index = index.Next) _entries.Add(log[index]);
        return same.Next;
    }

    /// <summary>
    /// Whether the log has this very entry. One that it keeps as bytes is a new object at each access.
    /// </summary>
    public static bool StillHas(RaftLog log, LogEntry entry) =>
        log.IsPacked(entry.Index) ? log[entry.Index] == entry : ReferenceEquals(log[entry.Index], entry);

    LogIndex Last => new(Base.Index.Value + _entries.Count);

    /// <returns>False if the log was only compacted.</returns>
    bool BeginAt(EntryId @base)
    {
        if (@base == Base) return false;
        var position = PositionOf(@base.Index);
        var wasCompacted = position >= 0 && position < _entries.Count && _entries[position].Id == @base;
        _entries.RemoveRange(0, wasCompacted ? position + 1 : _entries.Count);
        Base = @base;
        return !wasCompacted;
    }

    int PositionOf(LogIndex index) => (int)(index - Base.Index - 1);
}
