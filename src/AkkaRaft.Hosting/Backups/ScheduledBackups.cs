using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using AkkaRaft.Metrics;

namespace AkkaRaft.Hosting.Backups;

/// <summary>
/// Takes a backup on the leader whenever its folder lacks the last scheduled one. The folder is the only state, so a
/// backup missed during a restart or failover is taken late, and nodes that share a folder take each backup once.
/// </summary>
internal sealed class ScheduledBackups(RaftGroup group, BackupSchedule schedule, TimeProvider time, ILoggingAdapter log)
{
    static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);
    static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(1);

    readonly BackupFolder _folder = new(schedule.Folder, group.Settings.ClusterId, group.Settings.GroupId);
    readonly DateTimeOffset _started = time.GetUtcNow();

    /// <summary>Runs the schedule until the node stops.</summary>
    public async Task Run()
    {
        using var stop = new CancellationTokenSource();
        using var metrics = new BackupMetrics(group.Settings, time, _started);
        var loop = Loop(metrics, stop.Token);
        await group.WhenStopped.NoContext();
        await stop.CancelAsync().NoContext();
        await loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [SuppressMessage("Design", "CA1031", Justification = "No failure may end the schedule.")]
    async Task Loop(BackupMetrics metrics, CancellationToken stop)
    {
        // The folder may be a mount that hangs: the host's start must not wait for it.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (true)
        {
            var pause = RetryAfter;
            try
            {
                pause = await BackUpIfDue(metrics, stop).NoContext();
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                log.Error("{0}",
                    $"The scheduled backup of group \"{group.Settings.GroupId}\" to {schedule.Folder} failed, "
                    + $"and is retried in a minute. Earlier backups are kept. {failure.Message}");
            }

            await Task.Delay(pause, time, stop).NoContext();
        }
    }

    /// <returns>The time until the next check.</returns>
    async Task<TimeSpan> BackUpIfDue(BackupMetrics metrics, CancellationToken stop)
    {
        var now = time.GetUtcNow();
        var newest = _folder.Newest(now);
        var due = newest is { } last ? schedule.After(last) : _started;
        metrics.Set(newest, due);
        if (newest is not null && now < due)
            return due - now < CheckInterval ? due - now + TimeSpan.FromMilliseconds(1) : CheckInterval;
        if ((await group.GetProgress(stop).NoContext()).Status.Role != RaftRole.Leader) return CheckInterval;

        var file = _folder.Begin(now);
        await group.Client.Backup(file, cancellationToken: stop).NoContext();
        var backup = RaftBackup.Verify(file, stop);
        log.Info("group {0}: the scheduled backup {1} is verified: {2} bytes, up to entry {3}", group.Settings.GroupId,
            _folder.Complete(now, backup.LastEntry.Index), backup.FileBytes, backup.LastEntry.Index);
        metrics.Set(now, schedule.After(now));
        if (_folder.Prune(schedule.Keep, now) is { } fuller)
            log.Warning("{0}", $"The backup {fuller} has more entries than a later one: group "
                + $"\"{group.Settings.GroupId}\" has lost data since, or was bootstrapped again. That backup and "
                + "earlier ones are not deleted. Restore it, or move them elsewhere.");
        return TimeSpan.Zero;
    }
}
