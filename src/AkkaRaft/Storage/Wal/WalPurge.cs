namespace AkkaRaft.Storage;

/// <summary>The WAL's part of a purge: a deleted event keeps its bytes until its whole segment is deleted.</summary>
/// <remarks>The node keeps the only state, the last segment to delete. So the work survives a reopening.</remarks>
internal static class WalPurge
{
    /// <summary>Takes the next step. Needs the store's lock.</summary>
    public static StorePurged Advance(WalStore store, PurgeSegments purge)
    {
        var working = new StorePurged(purge.Request.Index, PurgeOutcome.Working, "It rewrites its write-ahead log.")
        {
            LastSegment = purge.Request.LastSegment,
        };
        if (store.Log is not { Failure: null } log || !store.TryFind(purge.PersistenceId, out var group, out _))
            return working;

        if (purge.Request.LastSegment is null) log.ReleaseCorrupt();
        var last = purge.Request.LastSegment ?? log.LastSegment;
        var left = log.Retire(last);
        var corrupt = left.FirstOrDefault(segment => segment.IsKept)?.Name;
        if (corrupt is null && left.Count > 0) return working with { LastSegment = last };

        var failure = FileErrors.Try(() => corrupt ??= log.DeleteUnreadable(last))
            ?? FileErrors.Try(group.DeleteMigrated);
        if (corrupt is not null)
            return Failed($"It keeps the corrupt file {Path.Combine(store.Path, corrupt)} until what it "
                + "cannot read there is repaired.");
        return failure is null
            ? new StorePurged(purge.Request.Index, PurgeOutcome.Done)
            : Failed($"It cannot delete an old file: {FileErrors.MessageOf(failure)}.");

        StorePurged Failed(string why) => new(purge.Request.Index, PurgeOutcome.Failed, why);
    }
}
