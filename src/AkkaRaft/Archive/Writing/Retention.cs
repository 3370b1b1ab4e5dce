using Akka.Event;

namespace AkkaRaft.Archive;

/// <summary>Deletes a group's old backups, and the segments that no remaining backup needs.</summary>
/// <remarks>
/// A backup with more entries than its successor shows that the cluster has lost data, or was bootstrapped again under
/// its old name. That backup and all earlier ones may be the only copies, so they are kept, and so is the successor, as
/// the evidence. Files of another history are kept too, because only an operator can know that they are not needed.
/// </remarks>
internal sealed class Retention(BackupPlan plan, GroupId group, ILoggingAdapter log)
{
    /// <summary>After so many failures in a row, the store is taken to refuse all deletions.</summary>
    const int MaxFailures = 100;

    string Subject => $"Retention of group \"{group}\" in {plan.Store.Location}";

    /// <summary>Deletes what has expired. It logs failures, and does not throw them.</summary>
    /// <param name="files">The group's backups, oldest first.</param>
    /// <param name="horizon">Later ones come from a wrong clock, this or another. They stay, and do not count.</param>
    /// <param name="chain">The leader's chain. With an archive, nothing expires while that is unknown.</param>
    /// <param name="cancellation">Ends the work.</param>
    public async Task Prune(List<BackupName> files, DateTimeOffset horizon, ArchiveChain? chain,
        CancellationToken cancellation)
    {
        var all = files.FindAll(file => file.Index is not null);
        var backups = all.FindAll(backup => backup.Time <= horizon);
        try
        {
            if (plan.ArchiveBytes == 0) await Delete(Expired(Unprotected(backups)), cancellation).NoContext();
            else if (chain is not null) await PruneArchive(all, backups, chain, cancellation).NoContext();
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            log.Error("{0}", $"{Subject} has failed, and is retried with the next backup. {failure.Message}");
        }

        if (Fuller(backups) is >= 0 and var fuller)
            log.Warning("{0}", $"The backup {backups[fuller].Name} in {plan.Store.Location} has more entries than a "
                + $"later one: group \"{group}\" has lost data since, or was bootstrapped again. That backup and "
                + "earlier ones are not deleted, nor their archived log. Restore it, or move them elsewhere.");
    }

    /// <summary>Deletes as many of these as the store allows, and logs the first failure.</summary>
    public Task Delete(IEnumerable<BackupName> backups, CancellationToken cancellation) =>
        Delete(backups.Select(backup => backup.Name), cancellation);

    static int Fuller(List<BackupName> backups) => Enumerable.Range(0, Math.Max(0, backups.Count - 1))
        .LastOrDefault(i => backups[i].Index > backups[i + 1].Index, -1);

    static IEnumerable<BackupName> Unprotected(List<BackupName> backups) =>
        backups.Skip(Fuller(backups) is >= 0 and var fuller ? fuller + 2 : 0);

    // Keep counts the schedule's periods, and not files. Otherwise the backups of a copy of the cluster, or those that
    // new chains needed, would push out days of scheduled ones.
    IEnumerable<BackupName> Expired(IEnumerable<BackupName> backups) =>
        backups.GroupBy(backup => plan.After(backup.Time)).SkipLast(plan.Keep).SelectMany(period => period);

    async Task PruneArchive(List<BackupName> all, List<BackupName> backups, ArchiveChain chain,
        CancellationToken cancellation)
    {
        var (audited, required) = (chain.Verdict?.Base?.Name, chain.RequiredFrom);
        var folder = await ChainFolder.List(plan.Store, chain, cancellation).NoContext();
        Dictionary<BackupName, long> own = [];
        List<BackupName> ofOtherChains = [];
        foreach (var name in all)
        {
            try
            {
                var backup = await BaseBackup.Read(plan.Store, name.Name, cancellation).NoContext();
                var chains = await folder.ChainsOf(backup, cancellation).NoContext();
                if (chains.Contains(chain.Id)) own[name] = backup.Index;
                if (chains.Exists(id => id != chain.Id) || name.Time < folder.Marker?.Time) ofOtherChains.Add(name);
            }
            catch (Exception unusable) when (unusable is RaftBackupException or UnusableFileException)
            {
                // It may come back, as from cold storage, so its segments stay for as long as they normally would.
                if (!Expired(backups).Contains(name)) required = Math.Min(required, name.Index!.Value);
                else log.Warning("{0}", $"{Subject} keeps {name.Name}, because it cannot tell whose that backup is. "
                    + $"Delete it when you no longer need it. {unusable.Message}");
            }
            catch (FileNotFoundException)
            {
                // The previous leader has just deleted it.
            }
        }

        if (folder.IsShared)
            log.Warning("{0}", $"{Subject} deletes only the files of its own chain {chain.Id}, because a copy of the "
                + "cluster may need the others. Give each copy its own Backup:Folder. Once no other chain is needed, "
                + "delete the segments with other chain ids"
                + string.Concat(ofOtherChains.Except(own.Keys).Select(name => $", {name.Name}"))
                + (folder.Marker is { } marker ? $", and {marker.Name}, which also keeps all older files." : "."));
        if (own.Count == 0) return;
        List<BackupName> old =
            [.. Expired(Unprotected([.. backups.Where(own.ContainsKey)])).Where(name => name.Name != audited)];
        // The evidence of an earlier history's loss stays too, but without its segments.
        await Delete(old.Intersect(Unprotected([.. backups.Except(ofOtherChains)])), cancellation).NoContext();
        // With fewer backups than Keep, no point has expired. If the store has lost its earlier backups, they may come
        // back, and they then need the segments before the first new one.
        if (backups.DistinctBy(backup => plan.After(backup.Time)).Count() < plan.Keep) return;
        var needed = own.Keys.Except(old).Min(backup => own[backup]);
        await Delete(folder.OwnFilesBefore(Math.Min(needed, required)), cancellation).NoContext();
    }

    async Task Delete(IEnumerable<string> names, CancellationToken cancellation)
    {
        var (failures, hasLogged) = (0, false);
        foreach (var name in names.TakeWhile(_ => failures < MaxFailures))
        {
            try
            {
                await plan.Store.Delete(name, cancellation).NoContext();
                failures = 0;
            }
            catch (Exception failure) when (!cancellation.IsCancellationRequested)
            {
                if (!hasLogged)
                    log.Error("{0}", $"{Subject} could not delete {name}, and perhaps other expired files. Backups "
                        + $"continue, but the store fills up. Allow the nodes to delete there. {failure.Message}");
                (failures, hasLogged) = (failures + 1, true);
            }
        }
    }
}
