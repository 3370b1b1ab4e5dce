using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// Rebuilds the log from the <see cref="LogJournal"/>'s events. The journal deletes its oldest events, so the first
/// entries may follow an entry that is no longer stored. A <see cref="LogCompacted" /> must cover that gap, but it may
/// come later, so only <see cref="End"/> can tell whether the log is complete.
/// </summary>
internal sealed class LogReplay
{
    readonly EntryList _entries = [];
    LogBeginning _beginning = LogBeginning.Unknown;
    long? _firstSequenceNr;

    // The last entry that the newest compaction covers. The entries up to it are dropped when the replay ends.
    EntryId? _compacted;

    /// <summary>What the events so far say about the place where the log begins.</summary>
    enum LogBeginning
    {
        /// <summary>No event has been applied.</summary>
        Unknown,

        /// <summary>An event has stated it: the log was started, restarted or compacted there.</summary>
        Stated,

        /// <summary>The first entries follow a deleted one, which a compaction must cover.</summary>
        AfterGap,
    }

    public StorageId? Storage { get; private set; }

    public ulong? History { get; private set; }

    /// <summary>The last writer's start id: a random number per process start, which reveals a second writer.</summary>
    public ulong Start { get; private set; }

    public LogOutline Outline { get; } = new();

    bool AreOldestEventsDeleted => _firstSequenceNr > 1;

    /// <summary>Applies an event. Returns how it contradicts earlier ones, or null.</summary>
    public string? Add(JournalEvent stored, long sequenceNr)
    {
        _firstSequenceNr ??= sequenceNr;
        return stored switch
        {
            LogStarted started => OnStarted(started, sequenceNr),
            EntriesAppended appended => OnAppended(appended, sequenceNr),
            LogRestarted restarted => OnRestarted(restarted),
            LogCompacted compacted => OnCompacted(compacted),
            _ => $"a log journal contains a {stored.GetType().Name}",
        };
    }

    /// <summary>Ends the replay and gives the log. Returns why the log is incomplete, or null.</summary>
    public string? End(out (EntryId Base, IReadOnlyList<LogEntry> Entries) log)
    {
        var contradiction = DropCompactedEntries();
        log = (Outline.Base, _entries);
        if (contradiction is not null) return contradiction;

        var isBaseCovered = _compacted is { } upTo && upTo.Index >= Outline.Base.Index;
        if (_beginning == LogBeginning.AfterGap && !isBaseCovered)
            return $"the events before entry {Outline.Base.Index.Next} are missing, and no snapshot covers them";
        return null;
    }

    string? OnStarted(LogStarted started, long sequenceNr)
    {
        if (sequenceNr != 1) return "the log begins twice";
        Storage = started.Storage;
        Start = started.Start;
        if (_beginning == LogBeginning.Unknown) _beginning = LogBeginning.Stated;
        return null;
    }

    string? OnAppended(EntriesAppended appended, long sequenceNr)
    {
        var previous = appended.Previous;
        var entries = appended.Entries;
        if (_beginning == LogBeginning.Unknown && sequenceNr == 1)
            return $"entries after {previous} are stored before the log's beginning";

        if (IsInDeletedEvent(previous))
        {
            _beginning = LogBeginning.AfterGap;
            _entries.Clear();
            Outline.Restart(previous);
        }

        if (Outline.WhyNot(previous, entries) is { } reason) return reason;
        var kept = (int)(previous.Index - Outline.Base.Index);
        Outline.Replace(previous, entries);
        _entries.RemoveRange(kept, _entries.Count - kept);
        _entries.AddRange(entries, appended.Packed);
        return null;
    }

    // Whether a deletion explains why the log lacks the entry that an append follows.
    bool IsInDeletedEvent(EntryId previous)
    {
        // The append is the oldest event that is left.
        if (_beginning == LogBeginning.Unknown) return true;

        // What a deletion left may begin with an old LogCompacted whose following entries are deleted too.
        if (AreOldestEventsDeleted && previous.Index > Outline.Last.Index) return true;

        // A truncation went below the first remaining entry.
        return _beginning == LogBeginning.AfterGap && previous.Index < Outline.Base.Index;
    }

    string? OnRestarted(LogRestarted restarted)
    {
        Outline.Restart(restarted.Base);
        _entries.Clear();
        _compacted = null;
        _beginning = LogBeginning.Stated;
        return null;
    }

    string? OnCompacted(LogCompacted compacted)
    {
        if (Storage is { } known && known != compacted.Storage)
            return $"the log of storage {known} continues as that of storage {compacted.Storage}";

        Storage = compacted.Storage;
        History = compacted.History ?? History;
        Start = compacted.Start;
        _compacted = compacted.UpTo;
        if (_beginning == LogBeginning.Unknown)
        {
            // All earlier events are deleted.
            Outline.Restart(compacted.UpTo);
            _beginning = LogBeginning.Stated;
        }

        return null;
    }

    // Returns how the newest compaction contradicts the log, or null.
    string? DropCompactedEntries()
    {
        if (_compacted is not { } upTo) return null;
        if (upTo.Index < Outline.Base.Index || upTo == Outline.Base) return null;

        if (upTo.Index == Outline.Base.Index)
            return $"the log up to {upTo} was compacted, and what is left follows {Outline.Base}";
        if (!Outline.Contains(upTo))
            return $"the log up to {upTo} was compacted, and {upTo} is not in what is left, which goes from "
                + $"{Outline.Base} to {Outline.Last}";

        _entries.RemoveRange(0, (int)(upTo.Index - Outline.Base.Index));
        Outline.CompactTo(upTo);
        return null;
    }
}
