namespace AkkaRaft.Storage;

/// <summary>
/// The in-memory state of the snapshot directory: the list of which numbered slot (a file, or a set of rows) holds
/// which snapshot. A slot may be deleted once it has no reader and the stored directory does not list it.
/// </summary>
internal sealed class SlotDirectory
{
    /// <summary>Each run skips this many versions, so that late writes of the last run stay below its own.</summary>
    const long VersionsPerRun = 1 << 20;

    /// <summary>The same for slots: with a database, the last run may be a process that still writes.</summary>
    internal const int SlotsPerRun = 1 << 10;

    readonly List<SnapshotSlot> _listed = [];
    readonly List<int> _open = [];
    // No longer listed. Held: still being read. Garbage: the stored directory may still list it. Deletable: it does
    // not.
    readonly List<SnapshotSlot> _held = [];
    readonly List<int> _garbage = [];
    readonly List<int> _deletable = [];
    readonly List<EntryId> _readers = [];

    // Corrupt slots are not read any more, but stay listed until another snapshot covers the same entries.
    readonly HashSet<int> _corrupt = [];

    long _version;
    int _firstOfThisRun;
    int _lastSlot;

    public SnapshotSlot? Newest => SnapshotDirectory.NewestOf(_listed);

    public bool HasGarbage => _garbage.Count > 0;

    /// <summary>The complete slots that are listed or still read.</summary>
    public IReadOnlyList<SnapshotSlot> Kept => [.. _listed, .. _held];

    /// <summary>Whether a slot may have a state from before this index.</summary>
    public bool KeepsAnyBefore(LogIndex index) => Kept.Any(slot => slot.Snapshot.Last.Index < index)
        || _garbage.Count + _deletable.Count > 0 || _open.Exists(slot => slot < Kept.Min(kept => kept.Number));

    public void Recover(SnapshotDirectory? stored)
    {
        if (stored is null) return;
        _version = stored.Version + VersionsPerRun;
        _lastSlot = _firstOfThisRun = stored.LastSlot + SlotsPerRun;
        _listed.AddRange(stored.Slots);
        _garbage.AddRange(stored.Open);
        // Older snapshots were kept for transfers to peers, and a leader now sends the newest. Of two with the same
        // last entry, the earlier one may be corrupt.
        var newest = Newest;
        _garbage.AddRange(_listed.Where(slot => slot != newest).Select(slot => slot.Number));
        _listed.RemoveAll(slot => slot != newest);
    }

    public void MarkCorrupt(SnapshotSlot slot) => _corrupt.Add(slot.Number);

    /// <summary>Unlists all snapshots. Their slots become strays, which are deleted later.</summary>
    public void ForgetAll() => _listed.Clear();

    /// <summary>Whether a slot is of an earlier run, and unknown to the directory.</summary>
    public bool IsStray(int slot) => slot <= _firstOfThisRun
        && !_listed.Concat(_held).Any(known => known.Number == slot)
        && !_garbage.Contains(slot) && !_deletable.Contains(slot);

    /// <returns>A slot number that has never been used (B93).</returns>
    public int Open()
    {
        _open.Add(++_lastSlot);
        return _lastSlot;
    }

    /// <summary>Lists a completely written slot in the next version of the directory.</summary>
    public void Add(SnapshotSlot slot)
    {
        _open.Remove(slot.Number);
        _listed.Add(slot);
    }

    public void Discard(int slot)
    {
        // No directory has ever listed an open slot. Deleting it at once frees space on a full disk.
        if (_open.Remove(slot))
        {
            _deletable.Add(slot);
            return;
        }

        _listed.RemoveAll(listed => listed.Number == slot);
        _garbage.Add(slot);
    }

    /// <summary>Unlists all other snapshots, except newer ones. Returns whether any was unlisted.</summary>
    public bool Retain(IReadOnlyList<EntryId> kept)
    {
        // A newer snapshot stays, because the node may not have learned of it yet (B54).
        var newest = kept.Max(last => last.Index);
        var gone = _listed.Where(slot => slot.Snapshot.Last.Index <= newest && !kept.Contains(slot.Snapshot.Last))
            .Union(_listed.Where(slot => _corrupt.Contains(slot.Number) && Find(slot.Snapshot.Last) is not null))
            .ToList();
        foreach (var slot in gone)
        {
            _listed.Remove(slot);
            if (_readers.Contains(slot.Snapshot.Last)) _held.Add(slot);
            else _garbage.Add(slot.Number);
        }

        return gone.Count > 0;
    }

    /// <summary>Finds this exact snapshot: the node's own and a leader's may differ for the same entries.</summary>
    public SnapshotSlot? Find(StoredSnapshot snapshot) => Find(slot => slot.Snapshot == snapshot);

    public SnapshotSlot? Find(EntryId last) => Find(slot => slot.Snapshot.Last == last);

    public SnapshotSlot? Find(SnapshotName name) => Find(slot => SnapshotName.Of(slot.Snapshot) == name);

    SnapshotSlot? Find(Func<SnapshotSlot, bool> matches) =>
        _listed.Concat(_held).FirstOrDefault(slot => !_corrupt.Contains(slot.Number) && matches(slot));

    public void Hold(EntryId last) => _readers.Add(last);

    public void Release(EntryId last)
    {
        _readers.Remove(last);
        if (_readers.Contains(last)) return;
        // The stored directory may still list it.
        _garbage.AddRange(_held.Where(slot => slot.Snapshot.Last == last).Select(slot => slot.Number));
        _held.RemoveAll(slot => slot.Snapshot.Last == last);
    }

    /// <returns>The directory to store, and the slots that may be deleted once it is stored.</returns>
    public (SnapshotDirectory Directory, IReadOnlyList<int> Garbage) NextVersion() => (
        // After a crash the next run deletes all open slots.
        new SnapshotDirectory(++_version, [.. _listed])
        {
            Open = [.. _open, .. _held.Select(slot => slot.Number), .. _garbage, .. _deletable],
            LastSlot = _lastSlot,
        },
        [.. _garbage]);

    public void Stored(IReadOnlyList<int> garbage)
    {
        foreach (var slot in garbage)
        {
            if (_garbage.Remove(slot)) _deletable.Add(slot);
        }
    }

    public IReadOnlyList<int> Deletable => [.. _deletable];

    public void Deleted(int slot)
    {
        _deletable.Remove(slot);
        _corrupt.Remove(slot);
    }
}
