namespace AkkaRaft.TestKit.Invariants;

/// <summary>Finds a log's changes without reading the unchanged part.</summary>
internal sealed class LogMirror
{
    readonly List<LogEntry> _entries = [];

    public EntryId Base { get; private set; }

    /// <returns>The first changed index, from a snapshot on if the log begins anew; null if at most its begin was
    /// compacted.</returns>
    public LogIndex? Follow(RaftLog log)
    {
        var last = log.Last.Index;
        if (log.Base == Base && last == Last && (_entries.Count == 0 || StillHas(log, _entries[^1])))
            return null;

        var begun = BeginAt(log.Base);
        // All before an identical object is unchanged.
        var same = LogIndex.Min(last, Last);
        while (same > Base.Index && !StillHas(log, _entries[PlaceOf(same)])) same = same.Previous;
        if (!begun && same == last && same == Last) return null;
        _entries.RemoveRange(PlaceOf(same) + 1, _entries.Count - PlaceOf(same) - 1);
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
        var place = PlaceOf(@base.Index);
        var wasCompacted = place >= 0 && place < _entries.Count && _entries[place].Id == @base;
        _entries.RemoveRange(0, wasCompacted ? place + 1 : _entries.Count);
        Base = @base;
        return !wasCompacted;
    }

    int PlaceOf(LogIndex index) => (int)(index - Base.Index - 1);
}
