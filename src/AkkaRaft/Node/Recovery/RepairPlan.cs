using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// The writes that repair a node's stores: first the vote floor (the last entry that it may have acknowledged), then
/// the log, then the snapshots. After a crash at any point, the next start finds either the floor or nothing changed.
/// </summary>
internal sealed class RepairPlan
{
    readonly StorageId _storage;

    RepairPlan(StorageId storage) => _storage = storage;

    /// <summary>The fault to repair; null if a crash merely came between writing the vote's two copies.</summary>
    public NodeFault? Fault { get; private init; }

    public VoteFloor? Floor { get; private init; }

    /// <summary>The log that the node continues with; null if only a copy of the vote is written.</summary>
    public RecoveredLog? Log { get; private init; }

    /// <summary>The snapshot that it continues with.</summary>
    public StoredSnapshot? Snapshot { get; private init; }

    /// <summary>Whether the node needs a leader to get back to where it was.</summary>
    public bool NeedsPeers => Log is { } log && !Floor!.Value.IsReachedBy(log.Last);

    bool RewritesLog { get; init; }

    bool DropsSnapshots { get; init; }

    /// <summary>The requests to the stores. Each waits for the last one's <see cref="Rewritten"/>.</summary>
    public IEnumerable<(JournalKind Store, object Request)> Steps
    {
        get
        {
            yield return (JournalKind.Term, new RewriteTerm(Floor));
            if (RewritesLog) yield return (JournalKind.Log, new RewriteLog(_storage, Log!.Base, Log.Entries));
            if (DropsSnapshots) yield return (JournalKind.Snapshots, Storage.DropSnapshots.Instance);
        }
    }

    /// <summary>Plans a repair from what the stores have recovered; null if all is intact.</summary>
    /// <param name="term">What the term journal found. It must have an identity.</param>
    /// <param name="log">What the log journal found.</param>
    /// <param name="snapshot">The newest one in the directory, the stored list of snapshots.</param>
    /// <param name="unreadable">What the snapshot store could not read.</param>
    /// <param name="remembered">The log that the node had in memory when it found the fault.</param>
    public static RepairPlan? Of(TermJournalRecovered term, LogJournalRecovered log, StoredSnapshot? snapshot,
        SnapshotUnreadable? unreadable, RecoveredLog? remembered)
    {
        var storage = term.Identity!.Storage;
        var logFault = log.Fault ?? (term.IsLogOutdated ? term.Fault
            : log.Storage is null ? Corrupt(JournalKind.Log, "the log is gone") : null);
        var isUncovered = log.Fault is null && log.Base.Index > (snapshot?.Last.Index ?? LogIndex.Zero);
        var snapshotFault = unreadable?.Fault ?? (isUncovered ? Uncovered(log, snapshot) : null);
        if ((logFault ?? snapshotFault) is not { } fault)
            return term.HasOneCopy ? new RepairPlan(storage) { Fault = term.Fault, Floor = term.Floor } : null;

        if (logFault is null) remembered = null;
        // The node acknowledges a snapshot before its log restarts after it, so only the directory records that.
        var isDirectoryLost = isUncovered || unreadable is { Snapshot: null };
        var last = remembered?.Last ?? (isDirectoryLost || term.IsLogOutdated ? null
            : log.Fault is not null ? log.LostLast
            : log.Storage is null ? null : log.Last);
        var floor = last is { } known ? new VoteFloor(known) : VoteFloor.Open(term.Term);
        var kept = unreadable is null ? snapshot : null;
        var (@base, entries, _) = remembered ?? new RecoveredLog(log.Base, log.Entries, false);
        var rest = RecoveredLog.Of(kept, @base, entries) ?? new RecoveredLog(kept?.Last ?? EntryId.Zero, [], false);
        return new RepairPlan(storage)
        {
            Fault = fault,
            Floor = floor.AtLeast(term.Floor).AtLeast(snapshot is null ? null : new VoteFloor(snapshot.Last)),
            Log = rest,
            RewritesLog = logFault is not null || rest.Base != log.Base,
            Snapshot = kept,
            DropsSnapshots = unreadable is not null,
        };
    }

    static NodeFault Uncovered(LogJournalRecovered log, StoredSnapshot? snapshot) => Corrupt(JournalKind.Log,
        $"the log begins behind entry {log.Base}, and "
        + $"{(snapshot is null ? "there is no snapshot" : $"the newest snapshot ends at entry {snapshot.Last}")}: "
        + "the entries in between were acknowledged, and are missing here");

    static NodeFault Corrupt(JournalKind component, string what) => new(component, FaultType.Corrupt, what);
}
