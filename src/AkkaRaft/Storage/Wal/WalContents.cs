using System.Buffers.Binary;

namespace AkkaRaft.Storage;

/// <summary>The in-memory index of a WAL: its groups, and their streams (one per journal).</summary>
internal sealed class WalContents
{
    readonly Dictionary<(ulong Group, string Name), EventStream> _streams = [];
    readonly Dictionary<ulong, string> _groups = [];

    EventStream? _last;

    public IReadOnlyCollection<EventStream> Streams => _streams.Values;

    /// <summary>The owner ("cluster/group/node") of each group, by its random number in the WAL.</summary>
    public IReadOnlyDictionary<ulong, string> Groups => _groups;

    public EventStream Stream(ulong group, string name)
    {
        if (_streams.TryGetValue((group, name), out var stream)) return stream;
        return _streams[(group, name)] = new EventStream(group, name);
    }

    /// <summary>The stream of a group's term or log journal; null if the WAL has none.</summary>
    public EventStream? Find(ulong group, JournalKind kind) =>
        _streams.GetValueOrDefault((group, PersistenceIds.NameOf(kind)));

    /// <summary>The stream of a record; null if it is unknown or was removed.</summary>
    public EventStream? Find(WalRecord record)
    {
        if (_last is null || !record.Key.SequenceEqual(_last.Key))
            _last = _streams.GetValueOrDefault((record.Group, record.Name));
        return _last;
    }

    public void Name(ulong group, string owner) => _groups[group] = owner;

    /// <summary>Removes the abandoned groups. The predicate gets a group's owner and number.</summary>
    public void Remove(Func<string, ulong, bool> isAbandoned)
    {
        foreach (var (number, _) in _groups.Where(group => isAbandoned(group.Value, group.Key)).ToList())
        {
            _groups.Remove(number);
            foreach (var (key, stream) in _streams.Where(known => known.Key.Group == number).ToList())
            {
                stream.DeleteAll();
                _streams.Remove(key);
            }

            _last = null;
        }
    }

    /// <summary>Adds a record to the index; <paramref name="at" /> is its offset in the segment.</summary>
    public void Read(WalRecord record, WalSegment segment, int at)
    {
        if (record.Kind == WalRecordKind.Group)
        {
            Name(record.Group, Encoding.UTF8.GetString(record.Rest));
            return;
        }

        if (record.Group == 0) return;   // a BatchNote
        var stream = Find(record) ?? Stream(record.Group, record.Name);
        if (record.Kind == WalRecordKind.Event)
        {
            stream.Add(new EventLocation(EventRecord.SequenceOf(record), segment, at, record.Bytes.Length));
            return;
        }

        var highest = Number(record, 0);
        stream.Raise(highest, Number(record, 1));
        if (record.Rest.Length >= 4 * sizeof(long))
            stream.NoteLastEntry(highest, new EntryId(new LogIndex(Number(record, 2)), new Term(Number(record, 3))));
    }

    static long Number(WalRecord record, int ordinal) =>
        BinaryPrimitives.ReadInt64LittleEndian(record.Rest[(ordinal * sizeof(long))..]);

    /// <summary>
    /// Adds the state of all groups and streams. Each segment begins with it, so that earlier ones can be deleted.
    /// </summary>
    public void WriteCheckpoint(WalBatch batch)
    {
        foreach (var (group, owner) in _groups) batch.AddGroup(group, owner);
        foreach (var stream in _streams.Values) batch.AddStream(stream, stream.Highest, stream.DeletedTo);
    }

    /// <summary>An upper bound on the size of <see cref="WriteCheckpoint" />.</summary>
    public int CheckpointBytes =>
        _groups.Values.Sum(owner => WalBatch.MaxBytesOf(owner)) + _streams.Values.Sum(WalBatch.MaxBytesOf);
}
