using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// Rebuilds the log from events of which some may be missing. If the events after the last gap form a complete log, as
/// after a compaction or a rewrite, nothing is lost. Otherwise the events before the first gap give a log that the node
/// once had; where the true log ended may or may not be known.
/// </summary>
internal sealed class SalvagingReplay
{
    readonly LogReplay _prefix = new();

    // The events since the last gap, replayed as if all earlier ones were deleted.
    LogReplay? _suffix;
    bool _hasSuffixEntries;
    MissingEvents? _first;
    EntryId? _last;
    StorageId? _storage;
    ulong? _history;

    /// <summary>The replay that gives the log; valid after <see cref="End" />.</summary>
    public LogReplay Result => field ??= _suffix is not null && _hasSuffixEntries && _suffix.End(out _) is null
        ? _suffix
        : _prefix;

    public void Miss(MissingEvents missing) =>
        (_first, _last, _suffix, _hasSuffixEntries) = (_first ?? missing, missing.Last, new LogReplay(), false);

    /// <summary>Applies an event. Returns how it contradicts earlier ones, or null.</summary>
    public string? Add(JournalEvent stored, long sequenceNr)
    {
        var replay = _suffix ?? _prefix;
        if (replay.Add(stored, sequenceNr) is { } reason) return reason;
        (_storage, _history) = (replay.Storage ?? _storage, replay.History ?? _history);
        // Each of these determines where the log ends.
        if (stored is EntriesAppended or LogRestarted) (_last, _hasSuffixEntries) = (replay.Outline.Last, true);
        return null;
    }

    /// <summary>Ends the replay and gives the log. Returns why the events are inconsistent, or null.</summary>
    public string? End(out LogJournalRecovered found)
    {
        var reason = Result.End(out var log);
        found = new LogJournalRecovered(_storage, log.Entries) { Base = log.Base, History = _history };
        if (_first is null || Result == _suffix) return reason;
        // The prefix may begin after deleted events. The node's startup checks that a snapshot covers them.
        found = found with { Fault = NodeFault.Of(JournalKind.Log, _first), LostLast = _last };
        return null;
    }
}
