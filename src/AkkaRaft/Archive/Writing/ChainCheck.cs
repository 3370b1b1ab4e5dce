namespace AkkaRaft.Archive;

/// <summary>
/// One check whether the store can restore a chain up to an index. It uses what a restore would use: the listing, the
/// first bytes of a backup, and the segment with that backup's last entry. Of the other segments it reads only those
/// that overlap, because that is where the uploads of two copies of a cluster contradict each other.
/// </summary>
internal sealed class ChainCheck(IBackupStore store, ArchiveChain chain, long last, CancellationToken cancellation)
{
    List<SegmentRun> _runs = [];
    long _listedFrom = long.MaxValue;

    /// <summary>The first of the given backups that is a base; null if none is.</summary>
    public BackupName? Base { get; private set; }

    /// <summary>How many segments were listed, as a measure of the cost.</summary>
    public int Listed { get; private set; }

    /// <returns>Null if the store has all that it is known to have had.</returns>
    /// <exception cref="IOException">The store has failed, so nothing is known.</exception>
    public async Task<ChainDamage?> Run(IEnumerable<BackupName> backups)
    {
        try
        {
            var from = chain.RequiredFrom;
            if (chain.HasSegments && await RunFrom(from).NoContext() is null) return Missing(from);
            foreach (var name in backups.Where(name => name.Index <= last))
            {
                if (await TryRead(name).NoContext() is not { } backup || !await IsBase(backup).NoContext()) continue;
                Base = name with { Index = backup.Index };
                break;
            }

            if (await HasContradiction().NoContext()) return ChainDamage.Fork;
            if (Base is not null) return null;
            if (chain.Verdict?.Base is { } lost) return new($"The backup {lost.Name} is missing, or cannot be read.");
            // A new leader did not see the files that were lost before its term, but it sees the hole.
            return _runs is [var earlier, ..] && earlier.Last < last ? Missing(earlier.Last + 1) : null;
        }
        catch (UnusableFileException unusable)
        {
            return new ChainDamage(unusable.Message);
        }
    }

    ChainDamage Missing(long from) =>
        new($"The store does not list all segments that were uploaded for the entries {from} to {last}.");

    async Task<BaseBackup?> TryRead(BackupName name)
    {
        try
        {
            return await BaseBackup.Read(store, name.Name, cancellation).NoContext();
        }
        catch (Exception unusable) when (unusable is RaftBackupException or FileNotFoundException)
        {
            return null;
        }
    }

    async Task<bool> IsBase(BaseBackup backup)
    {
        if (backup.History != chain.History || backup.Index > last) return false;
        // The log is empty, so there is no entry to compare. The leader's own backup alone restores everything.
        if (!chain.HasSegments) return backup.Index == last && backup.Name == chain.Candidate?.Name;
        return await RunFrom(backup.Index).NoContext() is { } run
            && backup.EndsWith(await run.EntryAt(backup.Index, cancellation).NoContext());
    }

    // The segments with all entries from an index to the last one; null if any is missing.
    async Task<SegmentRun?> RunFrom(long first)
    {
        if (first < _listedFrom && (_listedFrom == long.MaxValue || Covering(_listedFrom) is not null))
        {
            var segments = await SegmentName.List(store, chain.Folder, first, cancellation).NoContext();
            (_listedFrom, Listed) = (first, segments.Count);
            _runs = SegmentRun.Of(store, segments.Where(segment => segment.Chain == chain.Id));
            chain.ListedEnd = _runs.LastOrDefault()?.Last ?? 0;
        }

        return Covering(first);

        SegmentRun? Covering(long from) => _runs.Find(run => run.First <= from && last <= run.Last);
    }

    // Two logs that have diverged never agree again, so the last common index of two segments decides.
    async Task<bool> HasContradiction()
    {
        SegmentName? furthest = null;
        foreach (var segment in _runs.SelectMany(run => run.Segments))
        {
            if (segment.First <= furthest?.Last && Math.Min(segment.Last, furthest.Last) is var common
                && !SegmentFile.AreEqual(await EntryOf(segment, common).NoContext(),
                    await EntryOf(furthest, common).NoContext())) return true;
            if (furthest is null || segment.Last > furthest.Last) furthest = segment;
        }

        return false;

        async Task<LogEntry> EntryOf(SegmentName segment, long index) =>
            (await SegmentFile.Read(store, segment, cancellation).NoContext())[index - segment.First];
    }
}
