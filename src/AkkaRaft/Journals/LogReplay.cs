using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// Rebuilds the log from the <see cref="LogJournal"/>'s events. After a deletion, the first event follows an entry that
/// is no longer stored; a <see cref="LogCompacted" /> must cover that entry.
/// </summary>
internal sealed class LogReplay
{
    readonly EntryList _entries = [];
    EntryId? _compacted;
    long? _first;
    bool _hasBegun;
    bool _lacksPrefix;

    public StorageId? Storage { get; private set; }

    public ulong? History { get; private set; }

    /// <summary>The last writer's start id: a random number per process start, which reveals a second writer.</summary>
    public ulong Start { get; private set; }

    public LogOutline Outline { get; } = new();

    /// <summary>Applies an event. Returns how it contradicts earlier ones, or null.</summary>
    public string? Add(JournalEvent stored, long sequenceNr)
    {
        _first ??= sequenceNr;
        switch (stored)
        {
            case LogStarted started:
                if (sequenceNr != 1) return "the log begins twice";
                Storage = started.Storage;
                Start = started.Start;
                _hasBegun = true;
                return null;
            case EntriesAppended appended:
                if (!_hasBegun && sequenceNr == 1)
                    return $"entries after {appended.Previous} are stored before the log's beginning";
                return Append(appended.Previous, appended.Entries, appended.Packed);
            case LogRestarted restarted:
                Outline.Restart(restarted.Base);
                _entries.Clear();
                _compacted = null;
                (_hasBegun, _lacksPrefix) = (true, false);
                return null;
            case LogCompacted compacted:
                if (Storage is { } known && known != compacted.Storage)
                    return $"the log of storage {known} continues as that of storage {compacted.Storage}";
                Storage = compacted.Storage;
                History = compacted.History ?? History;
                Start = compacted.Start;
                _compacted = compacted.UpTo;
                // All earlier events are deleted.
                if (!_hasBegun) Outline.Restart(compacted.UpTo);
                _hasBegun = true;
                return null;
            default:
                return $"a log journal contains a {stored.GetType().Name}";
        }
    }

    /// <summary>Ends the replay and gives the log. Returns why the log is incomplete, or null.</summary>
    public string? End(out (EntryId Base, IReadOnlyList<LogEntry> Entries) log)
    {
        log = (Outline.Base, _entries);
        if (_compacted is { } upTo && upTo.Index > Outline.Base.Index)
        {
            if (!Outline.Contains(upTo))
                return $"the log up to {upTo} was compacted, and {upTo} is not in what is left, which goes from "
                    + $"{Outline.Base} to {Outline.Last}";
            _entries.RemoveRange(0, (int)(upTo.Index - Outline.Base.Index));
            Outline.CompactTo(upTo);
            log = (upTo, _entries);
        }
        else if (_compacted is { } before && before.Index == Outline.Base.Index && before != Outline.Base)
        {
            return $"the log up to {before} was compacted, and what is left follows {Outline.Base}";
        }

        return _lacksPrefix && (_compacted is null || _compacted.Value.Index < Outline.Base.Index)
            ? $"the events before entry {Outline.Base.Index.Next} are missing, and no snapshot covers them"
            : null;
    }

    string? Append(EntryId previous, IReadOnlyList<LogEntry> entries, PackedCommands? packed)
    {
        // What a deletion left may begin with an old LogCompacted whose following entries are deleted too.
        var skipsAhead = _first > 1 && previous.Index > Outline.Last.Index;
        if (!_hasBegun || skipsAhead || (_lacksPrefix && previous.Index < Outline.Base.Index))
        {
            // Earlier events are deleted, or a truncation went below the first remaining entry. A compaction must cover
            // the gap.
            (_hasBegun, _lacksPrefix) = (true, true);
            _entries.Clear();
            Outline.Restart(previous);
        }

        if (Outline.WhyNot(previous, entries) is { } reason) return reason;
        var kept = (int)(previous.Index - Outline.Base.Index);
        Outline.Replace(previous, entries);
        _entries.RemoveRange(kept, _entries.Count - kept);
        _entries.AddRange(entries, packed);
        return null;
    }
}
