using Akka.Persistence;

namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// A stored event. <c>Writer</c> is the actor's incarnation, for the replay filter; <c>Timestamp</c> is virtual ticks.
/// </summary>
internal sealed record StoredEvent(long SequenceNr, string Writer, long Timestamp, string AdapterManifest,
    StoredPayload Payload);

internal sealed record StoredSnapshot(SnapshotMetadata Metadata, StoredPayload Payload);

/// <summary>
/// The journal events and snapshots on a simulated disk. Never enumerate its ids: the order differs between processes.
/// </summary>
internal sealed class DiskContents
{
    readonly Dictionary<string, Journal> _journals = [];
    readonly Dictionary<string, List<StoredSnapshot>> _snapshots = [];

    public IReadOnlyList<StoredEvent> Events(string persistenceId) =>
        _journals.TryGetValue(persistenceId, out var journal) ? journal.Events : [];

    public IReadOnlyList<StoredSnapshot> Snapshots(string persistenceId) =>
        _snapshots.TryGetValue(persistenceId, out var snapshots) ? snapshots : [];

    /// <summary>The highest number ever stored, even if deleted: else a recovered actor would reuse it.</summary>
    public long HighestSequenceNr(string persistenceId) =>
        _journals.TryGetValue(persistenceId, out var journal) ? journal.Highest : 0;

    public bool Holds(string persistenceId, long sequenceNr) =>
        _journals.TryGetValue(persistenceId, out var journal) && journal.Find(sequenceNr) >= 0;

    /// <summary>Stores an event. Its sequence number must be free.</summary>
    public void Add(string persistenceId, StoredEvent stored)
    {
        if (!_journals.TryGetValue(persistenceId, out var journal)) _journals[persistenceId] = journal = new Journal();
        journal.Events.Insert(~journal.Find(stored.SequenceNr), stored);
        journal.Highest = Math.Max(journal.Highest, stored.SequenceNr);
    }

    public IReadOnlyList<StoredEvent> Read(string persistenceId, long from, long to, long max)
    {
        if (!_journals.TryGetValue(persistenceId, out var journal)) return [];
        var first = journal.Find(from);
        if (first < 0) first = ~first;
        return [.. journal.Events.Skip(first).TakeWhile(stored => stored.SequenceNr <= to)
            .Take((int)Math.Min(max, int.MaxValue))];
    }

    public void DeleteTo(string persistenceId, long to)
    {
        if (_journals.TryGetValue(persistenceId, out var journal))
            journal.Events.RemoveAll(stored => stored.SequenceNr <= to);
    }

    public void Save(StoredSnapshot snapshot)
    {
        var id = snapshot.Metadata.PersistenceId;
        if (!_snapshots.TryGetValue(id, out var snapshots)) _snapshots[id] = snapshots = [];
        snapshots.RemoveAll(stored => stored.Metadata.SequenceNr == snapshot.Metadata.SequenceNr);
        snapshots.Add(snapshot);
    }

    /// <summary>The newest snapshot that fits.</summary>
    public StoredSnapshot? Load(string persistenceId, Predicate<SnapshotMetadata> fits) =>
        Snapshots(persistenceId).Where(stored => fits(stored.Metadata)).MaxBy(stored => stored.Metadata.SequenceNr);

    /// <returns>Their numbers, in the order of saving.</returns>
    public IReadOnlyList<long> DeleteSnapshots(string persistenceId, Predicate<SnapshotMetadata> which)
    {
        if (!_snapshots.TryGetValue(persistenceId, out var snapshots)) return [];
        var gone = snapshots.Where(stored => which(stored.Metadata)).Select(stored => stored.Metadata.SequenceNr)
            .ToList();
        snapshots.RemoveAll(stored => which(stored.Metadata));
        return gone;
    }

    /// <summary>Flips one bit; false if there is no such snapshot.</summary>
    public bool Corrupt(string persistenceId, long sequenceNr)
    {
        if (!_snapshots.TryGetValue(persistenceId, out var snapshots)) return false;
        var position = snapshots.FindIndex(stored => stored.Metadata.SequenceNr == sequenceNr);
        if (position < 0) return false;
        snapshots[position] = snapshots[position] with { Payload = snapshots[position].Payload.Corrupted() };
        return true;
    }

    sealed class Journal
    {
        static readonly Comparer<StoredEvent> BySequenceNr =
            Comparer<StoredEvent>.Create((left, right) => left.SequenceNr.CompareTo(right.SequenceNr));

        public List<StoredEvent> Events { get; } = [];

        public long Highest { get; set; }

        /// <summary>The index, or the complement of the insertion point.</summary>
        public int Find(long sequenceNr) =>
            Events.BinarySearch(new StoredEvent(sequenceNr, "", 0, "", default), BySequenceNr);
    }
}
