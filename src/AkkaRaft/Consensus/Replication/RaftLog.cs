namespace AkkaRaft.Consensus;

/// <summary>
/// The log in memory (Raft 5.3). An index is compacted (up to <see cref="Base"/>), present or absent; a compacted one
/// is never taken for an absent one (B42).
/// </summary>
internal sealed class RaftLog
{
    readonly EntryList _entries = [];

    long _lastWrite;
    long _lastTruncation;

    public RaftLog(EntryId @base, IEnumerable<LogEntry> durable)
    {
        Base = @base;
        // The replay has checked the order within its list.
        foreach (var entry in durable is EntryList ? durable.Take(1) : durable) Add(EntryPart.Of(entry));
        if (durable is EntryList replayed) _entries = EntryList.Of(replayed, ..);
        Durable = Last.Index;
    }

    /// <summary>The last compacted entry: everything up to it is committed, and a snapshot covers it.</summary>
    public EntryId Base { get; private set; }

    public EntryId Last => _entries.Count > 0 ? PartAt(Base.Index + _entries.Count).First : Base;

    /// <summary>Up to here the LogJournal has confirmed this very log.</summary>
    public LogIndex Durable { get; private set; }

    public bool IsWriting => Durable < Last.Index;

    public LogEntry this[LogIndex index] => _entries[SlotOf(index)];

    /// <summary>Whether it is a command that each access decodes again (<see cref="EntryList"/>).</summary>
    public bool IsPacked(LogIndex index) => _entries.IsPacked(SlotOf(index));

    /// <summary>The entry, together with the following ones of its run.</summary>
    public EntryPart PartAt(LogIndex index) => _entries.PartAt(SlotOf(index));

    public IEnumerable<LogEntry> Landmarks() => _entries.Landmarks();

    /// <summary>Finds the id of an entry in the log, or of <see cref="Base"/>.</summary>
    public bool TryGetId(LogIndex index, out EntryId id)
    {
        id = index == Base.Index ? Base : default;
        if (index == Base.Index) return true;
        if (index < Base.Index || index > Last.Index) return false;
        id = PartAt(index).First;
        return true;
    }

    /// <summary>
    /// Whether the log has the entry. Everything below the base matches: it is committed, so every leader holds it
    /// (Raft 5.4; B43).
    /// </summary>
    public bool Matches(EntryId id) =>
        id.Index < Base.Index || (TryGetId(id.Index, out var mine) && mine.Term == id.Term);

    /// <summary>
    /// The last entry at or below <paramref name="id"/> whose term is not above its term. Terms never decrease along a
    /// log, so no logs agree between the two: both sides jump over a whole term (Raft 5.3).
    /// </summary>
    public EntryId LastPossibleMatch(EntryId id)
    {
        var index = LogIndex.Min(id.Index, Last.Index);
        while (index > Base.Index && PartAt(index).First.Term > id.Term) index = index.Previous;
        return TryGetId(index, out var found) ? found : Base;
    }

    /// <summary>
    /// As many entries as both bounds allow, but at least one if there is one. A bound cuts only the first run.
    /// </summary>
    public IReadOnlyList<LogEntry> Slice(LogIndex first, LogIndex last, int maxEntries, long maxBytes) =>
        Slice(first, last, maxEntries, maxBytes, static part => part.Size);

    /// <summary>A slice from here on for one message, in which runs are shorter than their entries.</summary>
    public IReadOnlyList<LogEntry> SliceToSend(LogIndex first, int maxEntries, long maxBytes) =>
        Slice(first, Last.Index, maxEntries, maxBytes, static part => part.PackedSize);

    IReadOnlyList<LogEntry> Slice(LogIndex first, LogIndex last, int maxEntries, long maxBytes,
        Func<EntryPart, int> sizeOf)
    {
        var end = LogIndex.Min(last, Last.Index);
        if (first > end) return [];
        var mostThatFit = Math.Min(maxEntries, (maxBytes / LogEntry.Overhead) + 1);
        var slice = new EntryList((int)Math.Min(mostThatFit, end - first + 1));
        for (var index = first; index <= end; index = first + slice.Count)
        {
            var part = PartAt(index);
            part = part with { Count = (int)Math.Min(part.Count, end - index + 1) };
            if (slice.Count == 0)
                part = (part with { Count = Math.Min(part.Count, maxEntries) }).Within(maxBytes, sizeOf);
            else if (part.Count > maxEntries - slice.Count || sizeOf(part) > maxBytes) break;
            slice.Add(part);
            maxBytes -= sizeOf(part);
        }

        return slice;
    }

    /// <summary>The sum of <see cref="LogEntry.Size"/> of these entries; 0 if there are none.</summary>
    public long SizeOf(LogIndex first, LogIndex last)
    {
        var size = 0L;
        for (var index = first; index <= last;)
        {
            var part = PartAt(index);
            part = part with { Count = (int)Math.Min(part.Count, last - index + 1) };
            size += part.Size;
            index += part.Count;
        }

        return size;
    }

    public AppendToLog Append(IReadOnlyList<LogEntry> entries)
    {
        Invariant.Holds(entries.Count > 0);
        var previous = Last;
        foreach (var part in entries.Parts()) Add(part);
        return new AppendToLog(++_lastWrite, previous, entries);
    }

    /// <summary>
    /// Takes a leader's entries. Only a real conflict truncates the rest (Raft 5.3; B29), and never what is committed.
    /// </summary>
    /// <returns>What must be made durable; null if all was there.</returns>
    public AppendToLog? AppendAfter(EntryId previous, IReadOnlyList<LogEntry> entries, LogIndex committed)
    {
        Invariant.Holds(Matches(previous));
        var known = 0;
        while (known < entries.Count && Matches(entries[known].Id)) known++;
        if (known == entries.Count) return null;

        var firstNew = entries[known].Index;
        if (firstNew <= Last.Index) TruncateFrom(firstNew, committed);

        var before = Last;
        var added = known == 0 ? entries : EntryList.Of(entries, known..);
        foreach (var part in added.Parts()) Add(part);
        return new AppendToLog(++_lastWrite, before, added);
    }

    /// <summary>
    /// Records a durable write, judged only now (B38): one from before the latest truncation does not confirm the
    /// current log. The truncating write is still to be confirmed, and covers everything before it.
    /// </summary>
    /// <returns>Whether more is durable than before.</returns>
    public bool Confirm(EntriesPersisted write)
    {
        Invariant.Holds(write.WriteId <= _lastWrite);
        if (write.WriteId < _lastTruncation || write.Last.Index <= Durable) return false;
        if (!TryGetId(write.Last.Index, out var mine) || mine.Term != write.Last.Term) return false;
        Durable = write.Last.Index;
        return true;
    }

    /// <summary>Drops entries up to the index. They must be committed, durable and in a snapshot (Raft 7).</summary>
    public void CompactTo(LogIndex index)
    {
        Invariant.Holds(index > Base.Index && index <= Durable);
        var last = this[index].Id;
        _entries.RemoveRange(0, SlotOf(index) + 1);
        Base = last;
    }

    /// <summary>
    /// Installs a snapshot. If this log holds its last entry, what follows stays: a majority may depend on this copy
    /// (B53). Otherwise the log has diverged, and none of it may reappear (Raft 7; B55).
    /// </summary>
    /// <returns>What the LogJournal must be told; null if the log stays as it is.</returns>
    public RestartLog? Install(EntryId snapshot)
    {
        Invariant.Holds(snapshot.Index > Base.Index);
        if (TryGetId(snapshot.Index, out var mine) && mine == snapshot)
        {
            Durable = LogIndex.Max(Durable, snapshot.Index);
            return null;
        }

        _entries.Clear();
        Base = snapshot;
        Durable = snapshot.Index;
        _lastTruncation = ++_lastWrite;
        return new RestartLog(_lastWrite, snapshot);
    }

    void TruncateFrom(LogIndex first, LogIndex committed)
    {
        if (first <= committed || first <= Base.Index)
            Invariant.Broken($"a leader's log conflicts at index {first} with entries that are committed up to "
                + $"{committed} here");
        var slot = SlotOf(first);
        _entries.RemoveRange(slot, _entries.Count - slot);
        Durable = LogIndex.Min(Durable, first.Previous);
        _lastTruncation = _lastWrite + 1;
    }

    void Add(EntryPart part)
    {
        var (last, next) = (Last, part.First);
        if (next.Index != last.Index.Next || next.Term < last.Term || next.Term == Term.Zero)
            Invariant.Broken($"entry {next} cannot follow entry {last}: indexes are consecutive and terms never "
                + "fall along a log");
        _entries.Add(part);
    }

    int SlotOf(LogIndex index) => checked((int)(index - Base.Index - 1));
}
