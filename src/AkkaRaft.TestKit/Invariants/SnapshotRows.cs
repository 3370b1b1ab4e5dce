using AkkaRaft.Storage;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>What the invariants see of a disk's snapshots: those in its newest directory (list) of them.</summary>
internal sealed class SnapshotRows
{
    readonly SortedDictionary<long, SnapshotDirectory> _directories = [];
    readonly Dictionary<int, SortedDictionary<long, StoredRow>> _slots = [];

    Func<SnapshotSlot, string?>? _ofFile;

    /// <summary>The directory's file was deleted on purpose. It counts until a start detects the loss.</summary>
    public bool IsDirectoryLost { get; set; }

    public long Version { get; private set; }

    /// <summary>Grows with each change of the directories.</summary>
    public long DirectoryVersion { get; private set; }

    /// <summary>The slot (a place for one snapshot) that changed last; null if the directory did.</summary>
    public int? ChangedSlot { get; private set; }

    public IReadOnlyList<SnapshotSlot> Slots { get; private set; } = [];

    /// <summary>The snapshot that covers the most entries.</summary>
    public StoredSnapshot? Newest { get; private set; }

    public bool Has(EntryId last) => Slots.Any(slot => slot.Snapshot.Last == last);

    public void Store(long number, SnapshotDirectory directory)
    {
        _directories[number] = directory;
        Changed(null);
    }

    /// <summary>Replaces the directory of snapshot files; <paramref name="whyNotIntact"/> verifies them.</summary>
    public void Replace(SnapshotDirectory directory, Func<SnapshotSlot, string?> whyNotIntact)
    {
        (_ofFile, IsDirectoryLost) = (whyNotIntact, false);
        Store(0, directory);
    }

    public void FileDeleted() => Version++;

    public void Store(int slot, long number, StoredRow chunk)
    {
        if (!_slots.TryGetValue(slot, out var chunks)) _slots[slot] = chunks = [];
        chunks[number] = chunk;
        Changed(slot);
    }

    public void DeleteDirectory(long number)
    {
        if (_directories.Remove(number)) Changed(null);
    }

    public void DeleteChunk(int slot, long number)
    {
        if (_slots.TryGetValue(slot, out var chunks) && chunks.Remove(number)) Changed(slot);
    }

    /// <summary>Verifies a slot's snapshot, and returns the first error; null for none.</summary>
    public string? WhyNotIntact(SnapshotSlot slot)
    {
        if (_ofFile is not null) return _ofFile(slot);
        _slots.TryGetValue(slot.Number, out var chunks);
        var hash = new SnapshotChecksum();
        long length = 0;
        for (var number = 1; number <= slot.Chunks; number++)
        {
            if (chunks is null || !chunks.TryGetValue(number, out var chunk))
                return $"chunk {number} of {slot.Chunks} is not there";
            if (chunk.Number != number) return $"chunk {chunk.Number} is where chunk {number} belongs";
            if (number < slot.Chunks && chunk.Bytes.Length != slot.ChunkBytes)
                return $"chunk {number} of {slot.Chunks} has {chunk.Bytes.Length} bytes, not {slot.ChunkBytes}";
            hash.Append(chunk.Bytes.Span);
            length += chunk.Bytes.Length;
        }

        if (length != slot.Snapshot.Length)
            return $"its chunks have {length} bytes together, not {slot.Snapshot.Length}";
        var checksum = hash.Value;
        return checksum == slot.Snapshot.Checksum
            ? null
            : $"its chunks have the checksum {checksum:x16}, not {slot.Snapshot.Checksum:x16}";
    }

    void Changed(int? slot)
    {
        Version++;
        ChangedSlot = slot;
        if (slot is not null) return;
        DirectoryVersion++;
        Slots = _directories.Count > 0 ? _directories.Values.Last().Slots : [];
        Newest = Slots.MaxBy(each => each.Snapshot.Last.Index)?.Snapshot;
    }
}
