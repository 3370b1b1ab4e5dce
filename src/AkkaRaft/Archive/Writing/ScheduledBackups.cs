using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using AkkaRaft.Metrics;

namespace AkkaRaft.Archive;

/// <summary>
/// Takes a backup on the leader whenever the store lacks the last scheduled one, or the log archive needs a base. The
/// store is the only state, so a backup missed during a restart or failover is taken late, and nodes that share a store
/// take each backup once.
/// </summary>
internal sealed class ScheduledBackups(RaftGroup group, BackupPlan plan, RaftSetup setup, ILoggingAdapter log)
{
    /// <summary>A file dated further ahead came from a wrong clock, and must not delay the schedule.</summary>
    static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(5);

    /// <summary>How long a store that hangs may delay the end of the process.</summary>
    static readonly TimeSpan MaxStopDelay = TimeSpan.FromSeconds(3);

    /// <summary>While no backup is due, a listing only updates the metrics, and a cloud charges for each.</summary>
    const int ChecksPerListing = 12;

    readonly TimeProvider _time = setup.TimeProvider;
    readonly DateTimeOffset _started = setup.TimeProvider.GetUtcNow();
    (DateTimeOffset At, DateTimeOffset Due) _listed;

    /// <summary>Null without a log archive.</summary>
    public LogArchiver? Archiver { get; } = plan.ArchiveBytes > 0 ? new LogArchiver(group, plan, setup, log) : null;

    /// <summary>Runs the schedule and the archiver until the node has stopped, and the rest is uploaded.</summary>
    public async Task Run()
    {
        using var stop = new CancellationTokenSource();
        using var metrics = new BackupMetrics(group.Settings, _time, _started)
            { Archive = Archiver is { } archiver ? () => (archiver.Lag, archiver.Gaps) : null };
        var loops = Task.WhenAll(Loop(metrics, stop.Token), Archiver?.Run(stop.Token) ?? Task.CompletedTask);
        await group.WhenStopped.NoContext();
#pragma warning disable CA1849 // CancelAsync would leave the caller's scheduler.
        stop.Cancel();
#pragma warning restore CA1849
        metrics.Dispose();
        await Task.WhenAny(Finish(), Task.Delay(MaxStopDelay, _time)).NoContext();

        async Task Finish()
        {
            // A mount that hangs blocks its caller, so the delay must be running before the upload begins.
            await loops.NoContext(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            if (Archiver is not null) await Archiver.UploadRest(CancellationToken.None).NoContext();
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "No failure may end the schedule.")]
    async Task Loop(BackupMetrics metrics, CancellationToken stop)
    {
        // The folder may be a mount that hangs: the host's start must not wait for it.
        await Task.CompletedTask.NoContext(ConfigureAwaitOptions.ForceYielding);
        while (true)
        {
            var pause = plan.RetryAfter;
            try
            {
                pause = await BackUpIfDue(metrics, stop).NoContext();
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                log.Error("{0}",
                    $"The scheduled backup of group \"{group.Settings.GroupId}\" to {plan.Store.Location} failed, "
                    + $"and is retried in a minute. Earlier backups are kept. {failure.Message}");
            }

            await Task.Delay(pause, _time, stop).NoContext();
        }
    }

    /// <returns>The time until the next check.</returns>
    async Task<TimeSpan> BackUpIfDue(BackupMetrics metrics, CancellationToken stop)
    {
        // Read before the backup begins: the chain then has the backup's last entry, or will get it.
        var (now, chain) = (_time.GetUtcNow(), Archiver?.Chain);
        if (chain is not { HasBase: false } && now < _listed.Due
            && (now - _listed.At).Duration() < ChecksPerListing * plan.CheckInterval) return Pause(now);

        var files = (await List(stop).NoContext()).FindAll(file => file.Time <= now + MaxSkew);
        var newest = files.LastOrDefault(file => file.Index is not null);
        _listed = (now, newest is null ? DateTimeOffset.MinValue : plan.After(newest.Time));
        metrics.Set(newest?.Time, newest is null ? _started : _listed.Due);
        if (chain is { Base: null }) chain.Base = await BaseOf(chain, newest, stop).NoContext();
        if (now < _listed.Due && chain is not { NeedsBase: true }) return Pause(now);
        // Names have whole seconds, and another history's backup may have the same index: it must not be replaced.
        if (files.Exists(file => file.Index is not null && file.Time.ToUnixTimeSeconds() == now.ToUnixTimeSeconds()))
            return TimeSpan.FromMilliseconds(1000 - now.Millisecond);
        if ((await group.GetProgress(stop).NoContext()).Status.Role != RaftRole.Leader) return plan.CheckInterval;

        foreach (var remains in files.Where(file => file.Index is null))
            await plan.Store.Delete(remains.Name, stop).NoContext();
        var backup = await group.Client.BackupTo(plan.Store, NameOf, stop).NoContext();
        var last = backup.LastEntry.Index;
        log.Info("group {0}: the scheduled backup {1} in {2} is verified: {3} bytes, up to entry {4}",
            group.Settings.GroupId, NameOf(last), plan.Store.Location, backup.FileBytes, last);
        metrics.Set(now, plan.After(now));
        chain?.Base = last;
        await Prune(now, stop).NoContext();
        return TimeSpan.Zero;

        string NameOf(LogIndex index) => BackupName.Of(group.Settings.ClusterId, group.Settings.GroupId, now, index);
    }

    TimeSpan Pause(DateTimeOffset now) =>
        _listed.Due - now < plan.CheckInterval ? _listed.Due - now + TimeSpan.FromMilliseconds(1) : plan.CheckInterval;

    Task<List<BackupName>> List(CancellationToken stop) =>
        BackupName.List(plan.Store, BackupName.PrefixOf(group.Settings.ClusterId, group.Settings.GroupId), stop);

    // The backup's index, if all that the chain has now can be restored from it; otherwise zero.
    async Task<LogIndex> BaseOf(ArchiveChain chain, BackupName? backup, CancellationToken stop)
    {
        if (backup is null) return LogIndex.Zero;
        var next = chain.Next;
        return (await ArchiveCatalog.OfBackup(plan.Store, backup, stop).NoContext()).Ranges.Select(one => one.Range)
            .FirstOrDefault(range => range.Chain == chain.Id && range.Last.Next >= next)?.First ?? LogIndex.Zero;
    }

    async Task Prune(DateTimeOffset now, CancellationToken stop)
    {
        var backups = (await List(stop).NoContext()).FindAll(file => file.Index is not null);
        if (await Retention.Prune(plan, backups, now + MaxSkew, stop).NoContext() is { } fuller)
            log.Warning("{0}", $"The backup {fuller.Name} in {plan.Store.Location} has more entries than a later one: "
                + $"group \"{group.Settings.GroupId}\" has lost data since, or was bootstrapped again. That backup and "
                + "earlier ones are not deleted, nor their archived log. Restore it, or move them elsewhere.");
    }
}
