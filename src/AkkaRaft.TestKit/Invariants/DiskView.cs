namespace AkkaRaft.TestKit.Invariants;

/// <summary>A node's disk as the invariants see it: the log as a replay would find it, and the snapshots.</summary>
internal sealed class DiskView
{
    readonly List<LogEntry> _log = [];

    // For each entry, the sequence number of the journal event that stores it.
    readonly List<long> _events = [];

    public Term Term { get; private set; }

    public NodeId? VotedFor { get; private set; }

    /// <summary>What the node has stored for a later repair; null while it cannot repair itself.</summary>
    public RepairBasis? Basis { get; set; }

    /// <summary>The node votes as if it still had the entries up to here, which the disk has lost.</summary>
    public VoteFloor? Floor { get; set; }

    /// <summary>What the vote file held when the log was corrupted; null once the journal stores a term.</summary>
    public (Term Term, NodeId? VotedFor)? SecondCopy { get; set; }

    /// <summary>Whether the node votes for no log that lacks this entry, if it ever had it.</summary>
    public bool HasFloorAbove(EntryId id) => Floor?.Last.IsAtLeastAsUpToDateAs(id) == true;

    /// <summary>The entry before the first one of <see cref="Log"/>.</summary>
    public EntryId LogBase { get; private set; }

    public IReadOnlyList<LogEntry> Log => _log;

    public EntryId LogLast => _log.Count > 0 ? _log[^1].Id : LogBase;

    public SnapshotRows Snapshots { get; } = new();

    public StoredSnapshot? Snapshot => Snapshots.Newest;

    /// <summary>
    /// Whether the stored log does not fit the newest snapshot, during or after an interrupted installation: a start
    /// begins after the snapshot, without entries (B55).
    /// </summary>
    public bool IsLogVoid =>
        Snapshot is { } snapshot && snapshot.Last.Index >= LogBase.Index && !LogHolds(snapshot.Last);

    /// <summary>The last entry that the node would have if it started now.</summary>
    public EntryId Last => IsLogVoid ? Snapshot!.Last : LogLast;

    /// <summary>The lowest index that the newest event changed.</summary>
    public LogIndex FirstChanged { get; private set; }

    /// <summary>Grows with each event of the log.</summary>
    public long LogVersion { get; private set; }

    /// <summary>The sequence number of the newest journal event, from 1.</summary>
    public long NewestEvent { get; private set; }

    /// <summary>The newest event that replaces deleted ones; 0 for none.</summary>
    public long CompactionEvent { get; private set; }

    /// <summary>The journal event that holds the log's first entry; 0 for none.</summary>
    public long OldestNeededEvent => _events.Count > 0 ? _events[0] : 0;

    /// <summary>Events up to this one are deleted.</summary>
    public long DeletedTo { get; private set; }

    /// <summary>Whether the node would have the entry, in its log or a snapshot, if it started now.</summary>
    public bool Holds(EntryId id) =>
        id == EntryId.Zero || Covers(id) || (!IsLogVoid && LogHolds(id) && id.Index > LogBase.Index);

    /// <summary>Whether the newest snapshot covers the entry. It knows only its last entry's term.</summary>
    public bool Covers(EntryId id) =>
        Snapshot is { } snapshot && (id.Index < snapshot.Last.Index || id == snapshot.Last);

    /// <summary>Whether the entry is in the stored log, or right before it.</summary>
    public bool LogHolds(EntryId id) => id == LogBase || Find(id.Index)?.Id == id;

    public LogEntry? Find(LogIndex index)
    {
        var position = index - LogBase.Index - 1;
        return position >= 0 && position < _log.Count ? _log[(int)position] : null;
    }

    public void Store(Term term, NodeId? votedFor) => (Term, VotedFor) = (term, votedFor);

    /// <summary>The log's first event, without an entry.</summary>
    public void Begin(long number = 0) => Count(number);

    /// <summary>Appends entries. <paramref name="number"/> is the journal event's; 0 for the next.</summary>
    public void Store(EntryId previous, IReadOnlyList<LogEntry> entries, long number = 0)
    {
        Count(number);
        FirstChanged = previous.Index.Next;
        var position = previous.Index - LogBase.Index;
        if (position < 0)
        {
            // The write begins before the log: only its entries remain.
            LogBase = previous;
            position = 0;
        }

        if (_log.Count > position) Remove((int)position, _log.Count - (int)position);
        _log.AddRange(entries);
        for (var i = 0; i < entries.Count; i++) _events.Add(NewestEvent);
    }

    /// <summary>Discards the whole log.</summary>
    public void Restart(EntryId @base, long number = 0)
    {
        Count(number);
        FirstChanged = new LogIndex(1);
        Remove(0, _log.Count);
        LogBase = @base;
    }

    /// <summary>Discards the log up to an entry.</summary>
    public void Compact(EntryId upTo, long number = 0)
    {
        Count(number);
        CompactionEvent = NewestEvent;
        FirstChanged = new LogIndex(1);
        if (upTo.Index <= LogBase.Index) return;
        Remove(0, (int)Math.Min(_log.Count, upTo.Index - LogBase.Index));
        LogBase = upTo;
    }

    public void Delete(long upTo) => DeletedTo = Math.Max(DeletedTo, Math.Min(upTo, NewestEvent));

    void Count(long number)
    {
        LogVersion++;
        // A log that was lost entirely begins again with the first event.
        if (number == 1) DeletedTo = 0;
        NewestEvent = number > 0 ? number : NewestEvent + 1;
    }

    void Remove(int position, int count)
    {
        _log.RemoveRange(position, count);
        _events.RemoveRange(position, count);
    }
}
