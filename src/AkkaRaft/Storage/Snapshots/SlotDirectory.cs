namespace AkkaRaft.Storage;

/// <summary>
/// Which slots hold which snapshots. A slot may be deleted when it has no reader and the stored directory does not name
/// it.
/// </summary>
internal sealed class SlotDirectory
{
    /// <summary>Keeps late writes of the last run below this run's versions.</summary>
    const long VersionsOfALife = 1 << 20;

    /// <summary>The same for slots: in a database the last run can be another process that still writes.</summary>
    internal const int SlotsOfALife = 1 << 10;

    readonly List<SnapshotSlot> _named = [];
    readonly List<int> _open = [];
    // No longer named: still read, to be deleted, safe to delete.
    readonly List<SnapshotSlot> _held = [];
    readonly List<int> _garbage = [];
    readonly List<int> _deletable = [];
    readonly List<EntryId> _readers = [];

    // Corrupt: nobody reads them, but they stay named until another snapshot covers as much.
    readonly HashSet<int> _condemned = [];

    long _version;
    int _firstOfThisRun;
    int _lastSlot;

    public SnapshotSlot? Newest => SnapshotDirectory.NewestOf(_named);

    public bool HasGarbage => _garbage.Count > 0;

    public void Recover(SnapshotDirectory? stored)
    {
        if (stored is null) return;
        _version = stored.Version + VersionsOfALife;
        _lastSlot = _firstOfThisRun = stored.LastSlot + SlotsOfALife;
        _named.AddRange(stored.Slots);
        _garbage.AddRange(stored.Open);
        // Older snapshots were for a peer. A leader now sends the newest.
        // Of two with the same end, the earlier one may be corrupt.
        var newest = Newest;
        _garbage.AddRange(_named.Where(slot => slot != newest).Select(slot => slot.Number));
        _named.RemoveAll(slot => slot != newest);
    }

    public void Condemn(SnapshotSlot slot) => _condemned.Add(slot.Number);

    /// <summary>No snapshot counts any more. Their slots become strays, which stay for now.</summary>
    public void ForgetAll() => _named.Clear();

    /// <summary>Whether a slot is of an earlier run, and unknown to the directory.</summary>
    public bool IsStray(int slot) => slot <= _firstOfThisRun
        && !_named.Concat(_held).Any(known => known.Number == slot)
        && !_garbage.Contains(slot) && !_deletable.Contains(slot);

    /// <returns>A number that was never used.</returns>
    public int Open()
    {
        _open.Add(++_lastSlot);
        return _lastSlot;
    }

    /// <summary>The snapshot is whole; the next directory names it.</summary>
    public void Name(SnapshotSlot slot)
    {
        _open.Remove(slot.Number);
        _named.Add(slot);
    }

    public void Discard(int slot)
    {
        // No directory ever named an open one. So a full disk gets room at once.
        if (_open.Remove(slot))
        {
            _deletable.Add(slot);
            return;
        }

        _named.RemoveAll(named => named.Number == slot);
        _garbage.Add(slot);
    }

    /// <summary>Gives up all others, except newer ones. Returns whether that changes anything.</summary>
    public bool Retain(IReadOnlyList<EntryId> kept)
    {
        // The node may not know of it yet.
        var newest = kept.Max(last => last.Index);
        var gone = _named.Where(slot => slot.Snapshot.Last.Index <= newest && !kept.Contains(slot.Snapshot.Last))
            .Union(_named.Where(slot => _condemned.Contains(slot.Number) && Find(slot.Snapshot.Last) is not null))
            .ToList();
        foreach (var slot in gone)
        {
            _named.Remove(slot);
            if (_readers.Contains(slot.Snapshot.Last)) _held.Add(slot);
            else _garbage.Add(slot.Number);
        }

        return gone.Count > 0;
    }

    /// <summary>The node's own snapshot and a leader's may differ in bytes for the same entries.</summary>
    public SnapshotSlot? Find(StoredSnapshot snapshot) => Find(slot => slot.Snapshot == snapshot);

    public SnapshotSlot? Find(EntryId last) => Find(slot => slot.Snapshot.Last == last);

    public SnapshotSlot? Find(Model.SnapshotName name) =>
        Find(slot => Model.SnapshotName.Of(slot.Snapshot) == name);

    SnapshotSlot? Find(Func<SnapshotSlot, bool> fits) =>
        _named.Concat(_held).FirstOrDefault(slot => !_condemned.Contains(slot.Number) && fits(slot));

    public void Hold(EntryId last) => _readers.Add(last);

    public void Release(EntryId last)
    {
        _readers.Remove(last);
        if (_readers.Contains(last)) return;
        // The stored directory may still name it.
        _garbage.AddRange(_held.Where(slot => slot.Snapshot.Last == last).Select(slot => slot.Number));
        _held.RemoveAll(slot => slot.Snapshot.Last == last);
    }

    /// <returns>With the slots that may be deleted once it is stored.</returns>
    public (SnapshotDirectory Directory, IReadOnlyList<int> Covers) NextVersion() => (
        // After a crash the next run deletes all open slots.
        new SnapshotDirectory(++_version,
            [.. _named])
            {
                Open = [.. _open, .. _held.Select(slot => slot.Number), .. _garbage, .. _deletable],
                LastSlot = _lastSlot,
            },
        [.. _garbage]);

    public void Stored(IReadOnlyList<int> covers)
    {
        foreach (var slot in covers)
        {
            if (_garbage.Remove(slot)) _deletable.Add(slot);
        }
    }

    public IReadOnlyList<int> Deletable => [.. _deletable];

    public void Deleted(int slot)
    {
        _deletable.Remove(slot);
        _condemned.Remove(slot);
    }
}
