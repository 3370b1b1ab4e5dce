namespace AkkaRaft.Storage;

/// <summary>
/// Loads and saves the <see cref="SlotDirectory"/>, the list of snapshots, and deletes those that it no longer lists. A
/// snapshot is committed by listing it after all its bytes are durable, so a partial one is never visible (B60).
/// </summary>
internal sealed class SnapshotCatalog(string id, ISlots slots, SnapshotReporter node, SnapshotOptions options)
{
    readonly HashSet<int> _deleting = [];

    public SlotDirectory Directory { get; } = new();

    public void Load() => slots.Load((found, cause) =>
    {
        Directory.Recover(found);
        if (cause is null)
        {
            node.Tell(new SnapshotsRecovered(Directory.Newest?.Snapshot));
            // An older file stays until the node has read the newest one: a refused start deletes no snapshot.
            if (Directory.HasGarbage && (options.Folder is null || found!.Slots.Count < 2)) Save();
        }
        else if (SnapshotReporter.IsCorruption(cause))
            node.Unreadable($"the directory of snapshots {id}", cause, null, isBeingRestored: false);
        else node.Fail($"The directory of snapshots {id} could not be read from {node.Location}", cause);
    });

    public void Save(Action<Exception?>? done = null)
    {
        var (directory, garbage) = Directory.NextVersion();
        slots.Save(directory, failure =>
        {
            if (failure is not null) node.Warn($"the directory of snapshots {id} could not be stored", failure);
            else Directory.Stored(garbage);
            done?.Invoke(failure);
            DeleteUnlisted();
        });
    }

    public void Commit(SnapshotSlot slot, Action<Exception?> done)
    {
        Directory.Add(slot);
        Save(done);
    }

    public void Discard(int slot)
    {
        Directory.Discard(slot);
        DeleteUnlisted();
    }

    public void Retain(IReadOnlyList<EntryId> kept)
    {
        if (Directory.Retain(kept)) Save();
    }

    public void DropAll()
    {
        Directory.ForgetAll();
        Save(failure =>
        {
            if (failure is null) node.Tell(Rewritten.Instance);
            else node.Fail($"The directory of snapshots {id} could not be stored in {node.Location}", failure);
        });
    }

    public void DeleteLeftovers()
    {
        if (Directory.HasGarbage) Save();
        slots.DeleteStrays(Directory.IsStray);
    }

    public void DeleteUnlisted()
    {
        foreach (var slot in Directory.Deletable)
        {
            if (!_deleting.Add(slot)) continue;
            slots.Delete(slot, failure =>
            {
                _deleting.Remove(slot);
                if (failure is null) Directory.Deleted(slot);
                else node.Warn($"{slots.NameOf(slot)}, which is no longer needed, could not be deleted; it uses disk "
                    + "space until a retry succeeds", failure);
            });
        }
    }
}
