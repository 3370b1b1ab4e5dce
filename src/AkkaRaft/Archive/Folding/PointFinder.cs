namespace AkkaRaft.Archive;

/// <summary>Finds the range and the index of a restore point. Where in doubt, it asks the operator.</summary>
internal sealed class PointFinder(ArchiveCatalog catalog, string subject)
{
    const string SeveralLogs = "it has several logs, as after a loss of data, so name the chain (--chain)";

    /// <summary>How far the clocks of two healthy nodes may differ.</summary>
    static readonly TimeSpan MaxSkew = TimeSpan.FromSeconds(5);

    public IReadOnlyList<string> Problems =>
    [
        .. catalog.Problems,
        .. from one in catalog.Runs
           let end = one.Run.Bases is [var first, ..] ? first.Index - 1 : one.Run.Last
           where one.Run.First <= end && !catalog.IsExpired(one.History, end)
               && (one.Run.Bases.Count == 0 || catalog.RunsOf(one.Run.Chain)[0] != one.Run)
           let before = catalog.RunsOf(one.Run.Chain).FindLast(run => run.Last < one.Run.First)
           where !IsReplaced(before, end)
           select $"The entries {one.Run.First} to {end} of chain {one.Run.Chain} cannot be restored: "
               + (before is null ? "no backup precedes them."
                   : $"no usable segment has the entries {before.Last + 1} to {one.Run.First - 1}."),
    ];

    /// <exception cref="RaftBackupException">No range has the point, or several have.</exception>
    /// <exception cref="UnusableFileException">A segment is missing or corrupt.</exception>
    public async Task<(Restorable Range, long Index)> Find(RaftRestorePoint point, CancellationToken cancellation)
    {
        List<Restorable> ranges = [.. catalog.Ranges.Where(one => one.Range.Chain == (point.Chain ?? one.Range.Chain))];
        if (catalog.Unlisted.Count > 0 && point.Chain is null)
            throw Refusal(point, "a folder that cannot be listed may have that point. Grant access to the folder, or "
                + "name the chain (--chain)");
        if (catalog.IsForked && point.Chain is null)
            throw Refusal(point, "a copy of the cluster has written to it too, or the disks were rolled back, so name "
                + "the chain (--chain). The longest may be the copy's. Each cluster's log names its own chain");
        if (point.Index is { } index) return AtIndex(point, ranges, index);
        if (point.Time is not { } time) return Latest(point, ranges);
        if (ranges.Count > 0 && Problems.Count == 0 && ranges.TrueForAll(one => one.Range.LastTime < time))
            throw Refusal(point, "its last entry is earlier. To restore all that it has, use --latest");
        var found = Only(point, ranges, range => range.FirstTime <= time && time <= range.LastTime);
        return (found, found.Run is { } run
            ? await LastUpTo(point, run, found.Range.First.Value, time, cancellation).NoContext()
            : found.Range.Last.Value);
    }

    /// <summary>Refuses if an unusable segment after the point records that a command before it has failed.</summary>
    public void RequireFailureRecords(RaftRestorePoint point, Restorable range, long index)
    {
        var start = range.Bases.Last(backup => backup.Index <= index).Index;
        if (index > start && catalog.Excluded.Find(lost => lost.Chain == range.Range.Chain && lost.Last > index
            && lost.Failed > 0 && lost.Failed <= index && !catalog.RunsOf(lost.Chain).Exists(run =>
                run.First <= lost.First && lost.Last <= run.Last)) is { } segment)
            throw Refusal(point, $"an unusable segment records that command {segment.Failed}, and perhaps later ones, "
                + "failed, and a fixed build would apply them. Restore an earlier point, or fold with the build that "
                + "ran then and --accept-changed-replay");
    }

    // After a loss of segments the leader uploads its log again, as another chain.
    bool IsReplaced(SegmentRun? before, long end) => before is not null && !catalog.IsForked
        && catalog.Ranges.Any(one => one.Run == before
            && one.ContinuedBy.Exists(other => other.First.Value <= before.Last + 1 && end <= other.Last.Value));

    Restorable Only(RaftRestorePoint point, List<Restorable> ranges, Predicate<RaftArchiveRange> has) =>
        ranges.FindAll(one => has(one.Range) && (point.Chain is not null || !one.ContinuedBy.Exists(has))) switch
        {
            [var only] => only,
            [] => throw Refusal(point, "it is in no range"),
            _ => throw Refusal(point, "it is in several ranges, so name the chain (--chain)"),
        };

    // An index may be meant for a history whose entries there have no base, or for a chain whose base is unreadable.
    (Restorable, long) AtIndex(RaftRestorePoint point, List<Restorable> ranges, long index)
    {
        var found = Only(point, ranges, range => range.First.Value <= index && index <= range.Last.Value);
        return point.Chain is null && catalog.Runs.Any(other => other.Run.First <= index && index <= other.Run.Last
            && (other.History != found.History || (!other.Run.Bases.Exists(backup => backup.Index <= index)
                && catalog.UnusableBackups.Any(backup => other.Run.First <= backup.Index && backup.Index <= index))))
            ? throw Refusal(point, SeveralLogs)
            : (found, index);
    }

    // After a total loss the newest range is that of an empty cluster, and after a rollback it lacks lost writes.
    (Restorable, long) Latest(RaftRestorePoint point, List<Restorable> ranges)
    {
        ranges = ranges.FindAll(one => point.Chain is not null || one.ContinuedBy.Count == 0);
        if (ranges.MaxBy(one => one.Range.Last) is not { } latest) throw Refusal(point, "it is in no range");
        var (_, _, first, _, last, time) = latest.Range;
        if (point.Chain is null
            && (ranges.Exists(other => other != latest
                    && (other.Range.Last >= first || !Precedes(other.History, other.Range.LastTime)))
                || catalog.UnusableBackups.Any(IsOfOtherLog)
                || catalog.Runs.Any(other => other.Run.Last <= last.Value
                    ? !Precedes(other.History, other.Run.LastTime)
                    : other.History != latest.History))) throw Refusal(point, SeveralLogs);
        if (catalog.Unlisted.Contains(latest.History)) throw Refusal(point, "the folder of its log cannot be listed");
        var end = catalog.LastIndexOf(latest.History, point.Chain);
        return end > last.Value
            ? throw Refusal(point, $"the archive goes on to index {end}, but a file before that is missing, "
                + "unreadable or corrupt")
            : (latest, last.Value);

        // A backup of the same log has all entries that were committed before the backup began.
        bool IsOfOtherLog(BackupName backup) => backup.Index < last.Value && backup.Time - time > MaxSkew;

        // Before format 5 a backup has no history.
        bool Precedes(ulong history, DateTimeOffset end) => (history == latest.History || history == 0) && end <= time;
    }

    async Task<long> LastUpTo(RaftRestorePoint point, SegmentRun run, long first, DateTimeOffset time,
        CancellationToken cancellation)
    {
        var last = run.Last;
        if (run.Segments.FirstOrDefault(one => one.Last > first && one.LastTime > time.ToUnixTimeMilliseconds())
            is { } segment)
        {
            var next = (await run.Read(segment, cancellation).NoContext()).First(entry => entry.Time > time);
            RequireTrueTime(point, run, next);
            last = next.Index.Value - 1;
        }

        RequireTrueTime(point, run, await run.EntryAt(last, cancellation).NoContext());
        return last;
    }

    // No entry gets an earlier time than its predecessor. So after a leader whose clock was ahead, and under one whose
    // clock is behind, times are frozen, which shows in an entry that is later than an upload that came after it. Only
    // a leader whose log was empty can go back.
    void RequireTrueTime(RaftRestorePoint point, SegmentRun run, LogEntry entry)
    {
        var uploaded = run.Segments.Where(one => one.Last >= entry.Index.Value).Min(one => one.Uploaded);
        var time = entry.Time.ToUnixTimeMilliseconds();
        if (time - uploaded <= MaxSkew.TotalMilliseconds
            && !run.Segments.Any(one => one.Last < entry.Index.Value && one.LastTime > time)) return;
        throw Refusal(point, $"a leader's clock was wrong: entry {entry.Index} has the time "
            + $"{RaftArchiveRange.TextOf(entry.Time)}, which does not fit its neighbors. Name an index instead");
    }

    RaftBackupException Refusal(RaftRestorePoint point, string why) => new(
        $"The archive of {subject} cannot restore {point}: {why}. Nothing was written. "
        + string.Concat(Problems.Select(problem => $"{problem} "))
        + (catalog.Ranges.Count == 0 ? "It has no range."
            : $"These ranges can be restored:{string.Concat(catalog.Ranges.Select(one => $"\n  {one.Range}"))}"),
        catalog.Problems.Count > 0 ? RaftBackupFailure.Damaged : RaftBackupFailure.NotInArchive);
}
