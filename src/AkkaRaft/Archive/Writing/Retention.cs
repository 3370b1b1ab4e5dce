namespace AkkaRaft.Archive;

/// <summary>Deletes a group's old backups, and the segments that no remaining backup needs.</summary>
internal static class Retention
{
    /// <summary>
    /// Deletes all but the newest backups. A backup with more entries than its successor shows that the cluster has
    /// lost data, or was bootstrapped again under its old name. That backup and all earlier ones may be the only
    /// copies, so they are kept, and so is the successor, as the evidence.
    /// </summary>
    /// <param name="plan">The settings.</param>
    /// <param name="all">The complete backups, oldest first.</param>
    /// <param name="horizon">Later ones come from a wrong clock, this or another. They stay, and do not count.</param>
    /// <param name="cancellation">Ends the work.</param>
    /// <returns>The newest backup with more entries than its successor, or null.</returns>
    public static async Task<BackupName?> Prune(BackupPlan plan, List<BackupName> all, DateTimeOffset horizon,
        CancellationToken cancellation)
    {
        var backups = all.FindAll(backup => backup.Time <= horizon);
        if (plan.ArchiveBytes > 0) await PruneArchive(plan, all, backups, cancellation).NoContext();
        else await Delete(plan.Store, Unprotected(backups).SkipLast(plan.Keep), cancellation).NoContext();
        return Fuller(backups) is >= 0 and var fuller ? backups[fuller] : null;
    }

    static int Fuller(List<BackupName> backups) => Enumerable.Range(0, Math.Max(0, backups.Count - 1))
        .LastOrDefault(i => backups[i].Index > backups[i + 1].Index, -1);

    static IEnumerable<BackupName> Unprotected(List<BackupName> backups) =>
        backups.Skip(Fuller(backups) is >= 0 and var fuller ? fuller + 2 : 0);

    // Another history ended with a loss or a forced recovery, and only an operator can know that it is not needed.
    static async Task PruneArchive(BackupPlan plan, List<BackupName> all, List<BackupName> backups,
        CancellationToken cancellation)
    {
        if (backups is not [.., var newest]) return;
        var history = (await BaseBackup.Read(plan.Store, newest.Name, cancellation).NoContext()).History;
        Dictionary<BackupName, long> own = [];
        foreach (var backup in all)
        {
            if (await IndexIn(history, plan.Store, backup, cancellation).NoContext() is { } index) own[backup] = index;
        }

        // A backup that a new chain needed does not count, or a few outages would shorten the archive to hours.
        List<BackupName> old = [.. Unprotected([.. backups.Where(own.ContainsKey)])
            .GroupBy(backup => plan.After(backup.Time)).SkipLast(plan.Keep).SelectMany(period => period)];
        // The evidence of an earlier history's loss stays too, but without its segments.
        await Delete(plan.Store, old.Intersect(Unprotected(backups)), cancellation).NoContext();
        var needed = own.Keys.Except(old).Min(backup => own[backup]);
        var folder = SegmentName.FolderOf(newest.Cluster, newest.Group, history);
        await foreach (var name in plan.Store.List(folder, "", cancellation).NoContext())
        {
            if (!SegmentName.EndsBefore(folder, name, needed)) break;
            await plan.Store.Delete(name, cancellation).NoContext();
        }
    }

    // Null for a backup of another history, or one that cannot be read: it stays, and has no segments of this one.
    static async Task<long?> IndexIn(ulong history, IBackupStore store, BackupName name, CancellationToken cancellation)
    {
        try
        {
            var backup = await BaseBackup.Read(store, name.Name, cancellation).NoContext();
            return backup.History == history || backup.History == 0 ? backup.Index : null;
        }
        catch (Exception unusable) when (unusable is RaftBackupException or FileNotFoundException)
        {
            return null;
        }
    }

    static async Task Delete(IBackupStore store, IEnumerable<BackupName> backups, CancellationToken cancellation)
    {
        foreach (var backup in backups) await store.Delete(backup.Name, cancellation).NoContext();
    }
}
