namespace AkkaRaft.Archive;

/// <summary>A range that can be restored: a run of segments from its first base on, or a backup alone.</summary>
internal sealed record Restorable(IReadOnlyList<BaseBackup> Bases, SegmentRun? Run)
{
    public ulong History => Bases[0].History;

    /// <summary>Other chains' ranges of the same log that reach further, as when two leaders began one each.</summary>
    public List<RaftArchiveRange> ContinuedBy { get; } = [];

    public RaftArchiveRange Range { get; } = new(
        Run?.Chain ?? $"{(uint)Bases[0].Header.Snapshot.Checksum:x8}", $"{Bases[0].History:x16}",
        new LogIndex(Bases[0].Index), Bases[0].Time, new LogIndex(Run?.Last ?? Bases[0].Index),
        Run?.LastTime ?? Bases[0].Time);
}

/// <summary>What a store can restore of one group, from a listing and the first bytes of its backups.</summary>
internal sealed class ArchiveCatalog(IBackupStore store)
{
    readonly List<BaseBackup> _backups = [];
    readonly Dictionary<ulong, List<SegmentName>> _segments = [];

    // As listed, before any file was excluded: the end of each chain, and the names of the backups.
    readonly List<(ulong History, string Chain, long Last)> _ends = [];
    readonly List<BackupName> _listed = [];

    /// <summary>By the time of their first entries.</summary>
    public IReadOnlyList<Restorable> Ranges { get; private set; } = [];

    /// <summary>All runs of segments, also those without a base.</summary>
    public IReadOnlyList<(ulong History, SegmentRun Run)> Runs { get; private set; } = [];

    /// <summary>A sentence for each file that was found to be unusable.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>The segments that were found to be unusable.</summary>
    public List<SegmentName> Excluded { get; } = [];

    /// <summary>The backups that were found to be unusable. Only their names are known.</summary>
    public IEnumerable<BackupName> UnusableBackups =>
        _listed.ExceptBy(_backups.Select(backup => backup.Name), listed => listed.Name);

    /// <summary>Those of them that the store refuses to read. They may be intact.</summary>
    public List<BackupName> Refused { get; } = [];

    /// <summary>The histories whose folders the store refuses to list. Their logs may reach any index.</summary>
    public List<ulong> Unlisted { get; } = [];

    /// <summary>Whether any history has a <see cref="ForkMarker"/>.</summary>
    public bool IsForked { get; private set; }

    /// <summary>Reads all of a group. It has at least one backup.</summary>
    public static async Task<ArchiveCatalog> OfGroup(IBackupStore store, IReadOnlyList<BackupName> backups,
        CancellationToken cancellation)
    {
        var (catalog, (_, cluster, group, _, _)) = (new ArchiveCatalog(store), backups[0]);
        foreach (var backup in backups) await catalog.Add(backup, cancellation).NoContext();
        foreach (var history in await SegmentName.Histories(store, cluster, group, cancellation).NoContext())
        {
            try
            {
                await catalog.AddSegments(backups[0], history, cancellation).NoContext();
            }
            catch (Exception refusal) when (StoredFile.IsRefusal(refusal))
            {
                catalog.Unlisted.Add(history);
                catalog.Problems.Add($"The folder {SegmentName.FolderOf(cluster, group, history)} cannot be listed: "
                    + $"{refusal.Message.TrimEnd('.')}.");
            }
        }

        await catalog.FindRanges(cancellation).NoContext();
        return catalog;
    }

    /// <summary>Whether entries precede all backups of their history, so that retention would delete them.</summary>
    public bool IsExpired(ulong history, long last) =>
        last < _backups.Where(backup => backup.History == history).Min(backup => (long?)backup.Index);

    public List<SegmentRun> RunsOf(string chain) => [.. Runs.Select(one => one.Run).Where(run => run.Chain == chain)];

    /// <summary>The highest index that any file of a history or chain has, by its name; it may be unusable.</summary>
    public long LastIndexOf(ulong history, string? chain) => _ends
        .Where(end => end.History == history && end.Chain == (chain ?? end.Chain)).Select(end => end.Last)
        .Concat(chain is null ? UnusableBackups.Select(backup => backup.Index ?? 0) : []).DefaultIfEmpty().Max();

    /// <summary>Computes the ranges again, without a file.</summary>
    public async Task Exclude(UnusableFileException unusable, CancellationToken cancellation)
    {
        Problems.Add(unusable.Message);
        _backups.RemoveAll(backup => backup.Name == unusable.Name);
        Excluded.AddRange(_segments.Values.SelectMany(all => all).Where(segment => $"{segment}" == unusable.Name));
        foreach (var segments in _segments.Values) segments.RemoveAll(Excluded.Contains);
        await FindRanges(cancellation).NoContext();
    }

    static async Task FindContinuations(List<Restorable> ranges, CancellationToken cancellation)
    {
        ranges = [.. ranges.OrderBy(one => one.Range.Last)];
        foreach (var (place, shorter) in ranges.Index())
        {
            var last = shorter.Run!.Last;
            foreach (var longer in ranges.Skip(place + 1).Where(one => one.Run!.First <= last))
            {
                if (SegmentFile.AreEqual(await shorter.Run.EntryAt(last, cancellation).NoContext(),
                    await longer.Run!.EntryAt(last, cancellation).NoContext())) shorter.ContinuedBy.Add(longer.Range);
            }
        }
    }

    async Task Add(BackupName backup, CancellationToken cancellation)
    {
        _listed.Add(backup);
        try
        {
            _backups.Add(await BaseBackup.Read(store, backup.Name, cancellation).NoContext());
        }
        catch (Exception unusable) when (unusable is RaftBackupException or FileNotFoundException)
        {
            Problems.Add(unusable.Message);
            if (unusable is RaftBackupException { Failure: RaftBackupFailure.Unreadable }) Refused.Add(backup);
        }
    }

    async Task AddSegments(BackupName of, ulong history, CancellationToken cancellation)
    {
        var folder = SegmentName.FolderOf(of.Cluster, of.Group, history);
        _segments[history] = await SegmentName.List(store, folder, 0, cancellation).NoContext();
        IsForked |= await ForkMarker.Exists(store, folder, cancellation).NoContext();
        _ends.AddRange(_segments[history].GroupBy(segment => segment.Chain,
            (chain, all) => (history, chain, all.Max(segment => segment.Last))));
    }

    async Task FindRanges(CancellationToken cancellation)
    {
        Runs = [.. _segments.SelectMany(history =>
            SegmentRun.Of(store, history.Value).Select(run => (history.Key, run)))];
        List<Restorable> ranges = [];
        try
        {
            foreach (var backup in _backups.OrderBy(backup => backup.Index))
            {
                foreach (var (_, run) in Runs.Where(one => one.History == backup.History
                    && one.Run.First <= backup.Index && backup.Index <= one.Run.Last))
                {
                    if (backup.EndsWith(await run.EntryAt(backup.Index, cancellation).NoContext()))
                        run.Bases.Add(backup);
                }

                if (!Runs.Any(one => one.Run.Bases.Contains(backup))) ranges.Add(new Restorable([backup], null));
            }

            ranges.AddRange(Runs.Select(one => one.Run).Where(run => run.Bases.Count > 0)
                .Select(run => new Restorable(run.Bases, run)));
            await FindContinuations(ranges.FindAll(one => one.Run is not null), cancellation).NoContext();
        }
        catch (UnusableFileException unusable)
        {
            await Exclude(unusable, cancellation).NoContext();
            return;
        }

        Ranges = [.. ranges.DistinctBy(one => one.Range).OrderBy(one => one.Range.FirstTime)];
    }
}
