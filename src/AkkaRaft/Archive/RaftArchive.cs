using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaRaft.Archive;
using AkkaRaft.Backups;

namespace AkkaRaft;

/// <summary>
/// A group's scheduled backups and log archive in a store, as they were when it was opened. It needs no running node,
/// and changes nothing in the store. Use it from one thread at a time.
/// </summary>
public sealed class RaftArchive
{
    const string NoLog = "No log is archived after this backup, so it lacks all later writes. Was Backup:Archive on?";

    readonly IBackupStore _store;
    readonly ArchiveCatalog _catalog;

    internal RaftArchive(IBackupStore store, ArchiveCatalog catalog, BackupName any) =>
        (_store, _catalog, Cluster, Group) = (store, catalog, any.Cluster, any.Group);

    /// <summary>The cluster that wrote it.</summary>
    public ClusterId Cluster { get; }

    /// <summary>The group.</summary>
    public GroupId Group { get; }

    /// <summary>What can be restored, oldest first. Most segments are verified only when they are read.</summary>
    public IReadOnlyList<RaftArchiveRange> Ranges => [.. _catalog.Ranges.Select(one => one.Range)];

    /// <summary>A sentence for each unusable file that was found, and for entries that lack a backup.</summary>
    public IReadOnlyList<string> Problems => Finder.Problems;

    /// <summary>All chains, also those whose entries can be read but not restored.</summary>
    internal List<string> Chains =>
        [.. Ranges.Select(range => range.Chain).Union(_catalog.Runs.Select(one => one.Run.Chain))];

    /// <summary>Whether the only problems are refused backups that a later one replaces, as in cold storage.</summary>
    internal bool IsIntact => Problems.Count == _catalog.Refused.Count(refused =>
        _catalog.Ranges.Any(one => one.Bases[^1].Index >= refused.Index));

    string Subject => $"group {Group} of cluster {Cluster}";

    PointFinder Finder => new(_catalog, Subject);

    /// <summary>Lists a store, and reads the first bytes of its backups.</summary>
    /// <param name="store">The store, such as <see cref="BackupStore.Open"/> returns.</param>
    /// <param name="cluster">The cluster; it may be null if there is only one.</param>
    /// <param name="group">The group, likewise.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <exception cref="RaftBackupException">The store cannot be read, or has no such group, or several.</exception>
    public static Task<RaftArchive> Open(IBackupStore store, ClusterId? cluster = null, GroupId? group = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        return Reading(store, async () =>
        {
            // On a share, macOS stores the attributes of NAME in ._NAME, which looks like another cluster's backup.
            var all = (await BackupName.List(store, "", cancellationToken).NoContext())
                .FindAll(file => file.Index is not null
                    && (file.Cluster == cluster || !file.Name.StartsWith("._", StringComparison.Ordinal)));
            var backups = all.FindAll(file => file.Cluster == (cluster ?? file.Cluster)
                && file.Group == (group ?? file.Group));
            if (backups.DistinctBy(file => (file.Cluster, file.Group)).Count() == 1)
                return new RaftArchive(store,
                    await ArchiveCatalog.OfGroup(store, backups, cancellationToken).NoContext(), backups[0]);
            var names = all.Select(file => $"group {file.Group} of cluster {file.Cluster}").Distinct();
            string?[] asked = [group is null ? null : $"group {group}", cluster is null ? null : $"cluster {cluster}"];
            throw new RaftBackupException(all.Count == 0
                ? $"{store.Location} has no scheduled backup, and archived entries cannot be restored without one. "
                    + "Is it the location in the service's Backup:Folder?"
                : $"{store.Location} has backups of {string.Join(", ", names)}"
                    + (backups.Count > 0 ? "" : ", and none of " + string.Join(" of ", asked.OfType<string>()))
                    + ". Choose with --cluster and --group.",
                RaftBackupFailure.NotInArchive);
        });
    }

    /// <summary>The archived entries of a chain, in order, without the application's types.</summary>
    /// <param name="chain">The <see cref="RaftArchiveRange.Chain"/>.</param>
    /// <param name="from">The first index.</param>
    /// <param name="since">The earliest time.</param>
    /// <param name="raw">As for <see cref="RaftStoredData.Entries"/>.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="RaftBackupException">A segment or the store cannot be read.</exception>
    public async IAsyncEnumerable<RaftStoredEntry> Entries(string chain, LogIndex from = default,
        DateTimeOffset since = default, bool raw = false,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var entry in Entries(chain, from, since, raw, null, cancellationToken).NoContext())
            yield return entry;
    }

    /// <summary>With a callback as for <see cref="SegmentRun.Skipping"/>, it goes on after unusable segments.</summary>
    internal async IAsyncEnumerable<RaftStoredEntry> Entries(string chain, LogIndex from, DateTimeOffset since,
        bool raw, Action<SegmentName, string>? onSkipped, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var runs = _catalog.RunsOf(chain).ConvertAll(run => onSkipped is null ? run : run.Skipping(onSkipped));
        foreach (var segment in _catalog.Excluded.Where(segment => segment.Chain == chain))
            onSkipped?.Invoke(segment, $"The segment {segment} cannot be used.");
        foreach (var run in runs)
        {
            var start = run.Segments.FirstOrDefault(segment =>
                segment.Last >= from.Value && segment.LastTime >= since.ToUnixTimeMilliseconds());
            if (start is null) continue;
            var pages = ArchivedEntries.Pages(run, runs.SelectMany(one => one.Segments), start.First, raw,
                cancellationToken).GetAsyncEnumerator(cancellationToken);
            await using var closing = pages.NoContext();
            while (await Reading(_store, () => pages.MoveNextAsync().AsTask()).NoContext())
            {
                foreach (var entry in pages.Current.Where(entry => entry.Id.Index >= from && entry.Time >= since))
                    yield return entry;
            }
        }
    }

    /// <summary>
    /// Applies archived entries to a backup, and writes the state at a point as an ordinary backup file, for
    /// <see cref="RaftOfflineNode.Restore"/>. No timer fires, and no outbox message is delivered.
    /// </summary>
    /// <param name="system">Has the application's serializers and payload types. It needs no remoting.</param>
    /// <param name="stateMachine">Makes the group's state machine. The point of a backup needs none.</param>
    /// <param name="point">What to restore.</param>
    /// <param name="path">The file, which appears only when it is complete. Its disk needs room for three times the
    /// state.</param>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="cancellationToken">Ends the work; no file remains.</param>
    /// <exception cref="RaftBackupException">No file was written. The message lists the ranges that exist.</exception>
    public async Task<RaftFoldResult> Fold(ActorSystem system, Props? stateMachine,
        RaftRestorePoint point, string path, RaftFoldOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(system);
        if (stateMachine is not null) Raft.RequireStateMachine(stateMachine);
        ArgumentNullException.ThrowIfNull(point);
        options ??= new RaftFoldOptions();
        using var target = BackupFileTarget.Open(path, options.Overwrite);
        await Task.CompletedTask.NoContext(ConfigureAwaitOptions.ForceYielding);
        var (finder, fold) = (Finder, new Fold(system, stateMachine, _store, _catalog, options));
        var result = await Reading(_store, async () =>
        {
            while (true)
            {
                try
                {
                    var (range, index) = await finder.Find(point, cancellationToken).NoContext();
                    var endsEarly = point is { Index: null, Time: null } && range.Run is null;
                    // Another base or an overlapping segment may replace a corrupt file. An earlier point may not.
                    point = RaftRestorePoint.At(new LogIndex(index)) with { Chain = range.Range.Chain };
                    if (!options.AcceptChangedReplay) finder.RequireFailureRecords(point, range, index);
                    var folded = await fold.Run(range, index, target, cancellationToken).NoContext();
                    return endsEarly ? folded with { Warnings = [NoLog] } : folded;
                }
                catch (UnusableFileException unusable)
                {
                    await _catalog.Exclude(unusable, cancellationToken).NoContext();
                }
            }
        }).NoContext();
        target.Commit();
        return result with { Warnings = [.. finder.Problems, .. result.Warnings] };
    }

    /// <summary>The group, and a line for each range.</summary>
    public override string ToString() => string.Join('\n', [Subject, .. Ranges]);

    static async Task<T> Reading<T>(IBackupStore store, Func<Task<T>> read)
    {
        try
        {
            return await read().NoContext();
        }
        catch (UnusableFileException unusable)
        {
            throw new RaftBackupException(unusable.Message, RaftBackupFailure.Damaged, unusable);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            throw new RaftBackupException($"The archive in {store.Location} cannot be read or copied: "
                + $"{cause.Message.TrimEnd('.')}. Nothing was written. Fix that, and try again.",
                RaftBackupFailure.Unreadable, cause);
        }
    }
}
