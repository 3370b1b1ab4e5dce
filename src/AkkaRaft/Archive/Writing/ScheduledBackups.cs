using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using AkkaRaft.Metrics;

namespace AkkaRaft.Archive;

/// <summary>
/// Takes a backup on the leader whenever the store lacks the last scheduled one, or the log archive needs a base. The
/// store is the only state, so a backup missed during a restart or failover is taken late, and nodes that share a store
/// take each backup once.
/// </summary>
internal sealed class ScheduledBackups(IArchivedNode group, BackupPlan plan, RaftSetup setup, ILoggingAdapter log)
{
    /// <summary>How long a store that hangs may delay the end of the process.</summary>
    static readonly TimeSpan MaxStopDelay = TimeSpan.FromSeconds(3);

    readonly TimeProvider _time = setup.TimeProvider;
    readonly Retention _retention = new(plan, group.Settings.GroupId, log);
    readonly ForeignBackups? _foreign = plan.ArchiveBytes > 0 ? null : new(plan, log);
    readonly DateTimeOffset _started = setup.TimeProvider.GetUtcNow();
    (DateTimeOffset At, DateTimeOffset Due) _listed;
    NewBackup? _unconfirmed;
    bool _mustPrune;
    bool _hasPrunedForArchive;

    public ScheduledBackups(RaftGroup group, BackupPlan plan, RaftSetup setup, ILoggingAdapter log)
        : this(new ArchivedNode(group), plan, setup, log)
    {
    }

    /// <summary>Null without a log archive.</summary>
    public LogArchiver? Archiver { get; } = plan.ArchiveBytes > 0 ? new LogArchiver(group, plan, setup, log) : null;

    /// <summary>Runs the schedule and the archiver until the node has stopped, and the rest is uploaded.</summary>
    public async Task Run()
    {
        using var stop = new CancellationTokenSource();
        using var metrics = new BackupMetrics(group.Settings, _time, _started)
            { Archive = Archiver is { } archiver ? () => (archiver.Lag, archiver.Gaps) : null };
        var loops = Task.WhenAll(Loop(metrics, stop.Token), Archiver is null ? Task.CompletedTask : Task.WhenAll(
            Archiver.Run(stop.Token), new ArchiveAudit(Archiver, plan, group.Settings, _time).Run(stop.Token)));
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
                Report($"failed, and is retried in a minute. Earlier backups are kept. {failure.Message}");
            }

            await Task.Delay(pause, _time, stop).NoContext();
        }
    }

    /// <returns>The time until the next check.</returns>
    async Task<TimeSpan> BackUpIfDue(BackupMetrics metrics, CancellationToken stop)
    {
        // Read before the backup begins: the chain then has the backup's last entry, or will get it.
        var (now, chain) = (_time.GetUtcNow(), Archiver?.Chain);
        if (_unconfirmed is null && chain is not { NeedsBase: true } && now < _listed.Due
            && (now - _listed.At).Duration() < plan.ListingInterval) return Pause(now);

        var (all, horizon) = (await List(stop).NoContext(), now + BackupPlan.MaxSkew);
        var files = _foreign?.Without(all, await group.TermAsLeader(stop).NoContext(), now) ?? all;
        if (_unconfirmed is { } latest && await Confirm(latest, files, chain, now, stop).NoContext() is { } wait)
            return wait;
        // The newest file may be the backup of a copy of this cluster, which must not replace the own one.
        var newest = chain?.Verdict?.Base is { } audited && (chain.Candidate ?? audited) == audited
            && audited.Time <= horizon
            ? audited
            : files.LastOrDefault(file => file.Index is not null && file.Time <= horizon);
        _listed = (now, newest is null ? DateTimeOffset.MinValue : plan.After(newest.Time));
        metrics.Set(newest?.Time, newest is null ? _started : _listed.Due);
        if (now < _listed.Due && chain is not { NeedsBase: true })
        {
            // The store may be full, and the operator may have restarted the node with a lower Keep.
            if (!_hasPrunedForArchive && Archiver is { Problem: not null, ChosenChain: not null })
                _mustPrune = _hasPrunedForArchive = true;
            if (!_mustPrune) return Pause(now);
            _mustPrune = false;
            await Prune(files, now, stop).NoContext();
            return TimeSpan.Zero;
        }

        // Names have whole seconds, and another history's backup may have the same index: it must not be replaced.
        if (all.Exists(file => file.Index is not null && file.Time.ToUnixTimeSeconds() == now.ToUnixTimeSeconds()))
            return TimeSpan.FromMilliseconds(1000 - now.Millisecond);
        // A backup that precedes the chain may be no base of it. But an archive that fails must not stop the backups.
        if ((chain is null && Archiver is { Problem: null })
            || await group.CommittedAsLeader(stop).NoContext() is not { } committed) return plan.CheckInterval;

        await _retention.Delete(files.Where(file => file.Index is null && file.Time <= horizon), stop).NoContext();
        // If the cluster has lost data, only the coming backup shows that to retention, which then keeps the others.
        if (newest?.Index <= committed.Value) await Prune(files, now, stop).NoContext();
        _unconfirmed = new NewBackup(await BackUp(now, stop).NoContext(), chain, plan, _time);
        return TimeSpan.Zero;
    }

    async Task<BackupName> BackUp(DateTimeOffset now, CancellationToken stop)
    {
        var (cluster, id) = (group.Settings.ClusterId, group.Settings.GroupId);
        var backup = await group.BackupTo(plan.Store, NameOf, stop).NoContext();
        var last = backup.LastEntry.Index;
        log.Info("group {0}: the scheduled backup {1} in {2} is verified: {3} bytes, up to entry {4}",
            id, NameOf(last), plan.Store.Location, backup.FileBytes, last);
        Archiver?.BackupError = null;
        return new(NameOf(last), cluster, id, DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds()), last.Value);

        string NameOf(LogIndex index)
        {
            var name = BackupName.Of(cluster, id, now, index);
            _foreign?.OnNamed(name);
            return name;
        }
    }

    /// <returns>The time until the next check; null once the latest backup no longer holds back another.</returns>
    async Task<TimeSpan?> Confirm(NewBackup backup, List<BackupName> files, ArchiveChain? chain, DateTimeOffset now,
        CancellationToken stop)
    {
        var (outcome, problem) = await backup.Check(files, chain, stop).NoContext();
        if (problem is not null) Report($"was written as {backup.Name.Name}, but {problem}");
        var isCurrent = now < plan.After(backup.Name.Time) && backup.Name.Time <= now + BackupPlan.MaxSkew;
        if (outcome == BackupState.Unconfirmed && isCurrent)
            return problem is null ? plan.CheckInterval : plan.RetryAfter;
        _unconfirmed = null;
        _mustPrune = outcome == BackupState.Confirmed;
        return problem is not null && isCurrent ? plan.RetryAfter : null;
    }

    void Report(string what)
    {
        Archiver?.BackupError = $"The latest one {what}";
        log.Error("{0}", $"The scheduled backup of group \"{group.Settings.GroupId}\" to {plan.Store.Location} {what}");
    }

    TimeSpan Pause(DateTimeOffset now) =>
        _listed.Due - now < plan.CheckInterval ? _listed.Due - now + TimeSpan.FromMilliseconds(1) : plan.CheckInterval;

    Task<List<BackupName>> List(CancellationToken stop) =>
        BackupName.List(plan.Store, BackupName.PrefixOf(group.Settings.ClusterId, group.Settings.GroupId), stop);

    Task Prune(List<BackupName> files, DateTimeOffset now, CancellationToken stop) =>
        _retention.Prune(files, now + BackupPlan.MaxSkew, Archiver?.ChosenChain, stop);
}
