using System.Buffers.Binary;

namespace AkkaRaft.Storage;

/// <summary>The groups and streams of a log.</summary>
internal sealed class LogContents
{
    readonly Dictionary<(ulong Group, string Name), EventStream> _streams = [];
    readonly Dictionary<ulong, string> _groups = [];

    EventStream? _last;

    public IReadOnlyCollection<EventStream> Streams => _streams.Values;

    /// <summary>The owner of each group, by its number.</summary>
    public IReadOnlyDictionary<ulong, string> Groups => _groups;

    public EventStream Stream(ulong group, string name)
    {
        if (_streams.TryGetValue((group, name), out var stream)) return stream;
        return _streams[(group, name)] = new EventStream(group, name);
    }

    /// <summary>The stream of a record; null if nobody needs it.</summary>
    public EventStream? Find(LogRecord record)
    {
        if (_last is null || !record.Key.SequenceEqual(_last.Key))
            _last = _streams.GetValueOrDefault((record.Group, record.Name));
        return _last;
    }

    public void Name(ulong group, string owner) => _groups[group] = owner;

    /// <summary>Forgets the groups whose data nobody needs, by owner and number.</summary>
    public void Remove(Func<string, ulong, bool> isAbandoned)
    {
        foreach (var (number, _) in _groups.Where(group => isAbandoned(group.Value, group.Key)).ToList())
            Remove(number);
    }

    void Remove(ulong group)
    {
        _groups.Remove(group);
        foreach (var (key, stream) in _streams.Where(known => known.Key.Group == group).ToList())
        {
            stream.DeleteAll();
            _streams.Remove(key);
        }

        _last = null;
    }

    /// <summary>Takes in what a record says; <paramref name="at"/> is its offset in the segment.</summary>
    public void Read(LogRecord record, LogSegment segment, int at)
    {
        if (record.Kind == LogRecordKind.Group)
        {
            Name(record.Group, Encoding.UTF8.GetString(record.Rest));
            return;
        }

        if (record.Group == 0) return;   // a BatchNote
        var stream = Find(record) ?? Stream(record.Group, record.Name);
        if (record.Kind == LogRecordKind.Event)
        {
            stream.Add(new EventLocation(EventRecord.SequenceOf(record), segment, at, record.Whole.Length));
            return;
        }

        var highest = Number(record, 0);
        stream.Raise(highest, Number(record, 1));
        if (record.Rest.Length >= 4 * sizeof(long))
            stream.NoteLastEntry(highest, new EntryId(new LogIndex(Number(record, 2)), new Term(Number(record, 3))));
    }

    static long Number(LogRecord record, int place) =>
        BinaryPrimitives.ReadInt64LittleEndian(record.Rest[(place * sizeof(long))..]);

    /// <summary>With this a segment begins: earlier ones can go without it.</summary>
    public void Tell(LogBatch batch)
    {
        foreach (var (group, owner) in _groups) batch.AddGroup(group, owner);
        foreach (var stream in _streams.Values) batch.AddStream(stream, stream.Highest, stream.DeletedTo);
    }

    /// <summary>At least the bytes of <see cref="Tell"/>.</summary>
    public int BytesToTell =>
        _groups.Values.Sum(owner => LogBatch.MostBytesOf(owner)) + _streams.Values.Sum(LogBatch.MostBytesOf);
}
