namespace AkkaRaft.Storage;

/// <summary>The snapshot store's part of a purge: afterwards no file has a state from before an index.</summary>
/// <remarks>The node has a later snapshot, and no longer needs the earlier ones itself.</remarks>
internal sealed class SnapshotPurge(ISlots slots, SnapshotCatalog catalog, StoredSnapshotReader reader,
    SnapshotReporter node, SnapshotOptions options)
{
    /// <summary>Takes the next step, and answers once.</summary>
    public void Advance(LogIndex index)
    {
        reader.EndReadsBefore(index);
        catalog.DeleteLeftovers();
        catalog.DeleteUnlisted();
        if (catalog.Directory.KeepsAnyBefore(index))
        {
            Answer(PurgeOutcome.Working, "It waits until its older snapshots are deleted.");
            return;
        }

        slots.Purge(index, catalog.Directory.Kept, (obstacle, failure) =>
        {
            if (failure is not null) Fail(failure);
            else if (obstacle is not null) Answer(PurgeOutcome.Working, obstacle);
            // Storing the directory also makes the deletions in its folder durable.
            else catalog.Save(OnSaved);
        });

        void OnSaved(Exception? failure)
        {
            if (failure is not null) Fail(failure);
            else Answer(PurgeOutcome.Done, options.Folder is not null ? ""
                : "Its snapshots are in a database, whose own files and backups may keep the deleted rows.");
        }

        void Fail(Exception cause) => Answer(PurgeOutcome.Failed,
            $"It cannot rewrite its snapshots in {node.Location}: {FileErrors.MessageOf(cause)}. With tables on disk, "
            + "it needs as much free space as they take, both there and in the temporary folder.");

        void Answer(PurgeOutcome outcome, string why) => node.Tell(new StorePurged(index, outcome, why));
    }
}
