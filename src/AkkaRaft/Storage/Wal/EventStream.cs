using System.Buffers.Binary;

namespace AkkaRaft.Storage;

/// <summary>The in-memory index of one persistent actor's events in the WAL.</summary>
internal sealed class EventStream(ulong group, string name)
{
    // A queue: deleted events leave at the front.
    EventLocation[] _locations = [];
    int _first;
    int _count;
    bool _isSorted = true;

    // The last entry of the Raft log after this event.
    (long Sequence, EntryId Entry)? _last;

    public ulong Group => group;

    public string Name => name;

    /// <summary>Group and name, encoded as in each record.</summary>
    public byte[] Key { get; } = KeyOf(group, name);

    /// <summary>The highest sequence number that was ever stored; deletions do not lower it.</summary>
    public long Highest { get; private set; }

    public long DeletedTo { get; private set; }

    /// <summary>The highest number that was requested, including writes in flight.</summary>
    public long Requested { get; set; }

    /// <summary>The last batch that was written for this stream.</summary>
    public long LastBatch { get; set; }

    /// <summary>Whether new batches still repeat its state, so that the loss of its last batch is detected.</summary>
    public bool IsRecent { get; set; }

    /// <summary>What is missing, and where the WAL is corrupt; null if the stream is intact.</summary>
    public string? Corruption { get; private set; }

    /// <summary>The last event that was missing when the log was read.</summary>
    public long MissingTo { get; private set; }

    public ReadOnlySpan<EventLocation> Events => _locations.AsSpan(_first, _count);

    public static byte[] KeyOf(ulong group, string name)
    {
        var length = Encoding.UTF8.GetByteCount(name);
        var key = new byte[sizeof(ulong) + 1 + length];
        BinaryPrimitives.WriteUInt64LittleEndian(key, group);
        key[sizeof(ulong)] = checked((byte)length);
        Encoding.UTF8.GetBytes(name, key.AsSpan(sizeof(ulong) + 1));
        return key;
    }

    /// <summary>Indexes an event. A scan finds them in any order, and moved ones twice: the later wins.</summary>
    public void Add(EventLocation location)
    {
        if (_first + _count == _locations.Length) Grow();
        if (_count > 0 && location.Sequence <= _locations[_first + _count - 1].Sequence) _isSorted = false;
        _locations[_first + _count++] = location;
        location.Segment.Live += location.Length;
        Highest = Math.Max(Highest, location.Sequence);
    }

    /// <summary>Records an event's new location, unless it was deleted meanwhile.</summary>
    public void Move(EventLocation from, EventLocation to)
    {
        var at = Find(from.Sequence);
        if (at < 0 || _locations[at] != from) return;
        _locations[at] = to;
        from.Segment.Live -= from.Length;
        to.Segment.Live += to.Length;
    }

    public bool Has(EventLocation location) => Find(location.Sequence) is var at and >= 0 && _locations[at] == location;

    /// <summary>Applies a stream record: the highest number, and the deleted prefix.</summary>
    public void Raise(long highest, long deletedTo)
    {
        Highest = Math.Max(Highest, highest);
        DeletedTo = Math.Max(DeletedTo, deletedTo);
        if (DeletedTo >= MissingTo) Corruption = null;
        if (!_isSorted) return;
        while (_count > 0 && _locations[_first].Sequence <= DeletedTo) RemoveFirst();
    }

    /// <summary>
    /// Records where the Raft log ends after this event. Later batches repeat it, so a node knows what it may have
    /// acknowledged even if the event is lost.
    /// </summary>
    public void NoteLastEntry(long sequence, EntryId entry)
    {
        if (_last is not { } known || sequence >= known.Sequence) _last = (sequence, entry);
    }

    /// <summary>Where the Raft log ended after this event; null if that is not known.</summary>
    public EntryId? LastEntryAfter(long sequence) => _last?.Sequence == sequence ? _last.Value.Entry : null;

    public void DeleteAll()
    {
        DeletedTo = Highest;
        while (_count > 0) RemoveFirst();
    }

    /// <summary>
    /// Sorts the events after a scan, and attributes missing numbers to <paramref name="corruptions" />. Unless
    /// <paramref name="isEndKnown" />, later events may be missing too. <paramref name="nextFile" /> is the number of
    /// the next segment.
    /// </summary>
    public void EndScan(Func<string> corruptions, bool isEndKnown, int nextFile)
    {
        if (!_isSorted) Sort();
        Raise(Highest, DeletedTo);
        var next = DeletedTo + 1;
        foreach (var location in Events)
        {
            if (location.Sequence != next) break;
            next++;
        }

        if (next <= Highest) Corruption = $"event {next} of {Name} is missing or corrupt: {corruptions()}";
        if (!isEndKnown)
        {
            Corruption ??= $"events of {Name} after event {Highest} may be missing: {corruptions()}";
            // Skip numbers, so that each later start finds a gap too. No earlier run can have used a number this high,
            // so if the lost events become readable again, they sort before all new ones.
            Highest = Math.Max(Highest + (1L << 32), (long)nextFile << 33);
        }

        Requested = Highest;
        MissingTo = Highest;
        for (var at = _count - 1; at >= 0 && Events[at].Sequence == MissingTo; at--) MissingTo--;
    }

    /// <summary>The index of the first event with at least this number.</summary>
    public int IndexFrom(long sequence)
    {
        var at = Find(sequence);
        return (at < 0 ? ~at : at) - _first;
    }

    void Sort()
    {
        var sorted = Events.ToArray().Select((location, order) => (location, order))
            .OrderBy(one => one.location.Sequence).ThenBy(one => one.order).Select(one => one.location).ToArray();
        (_first, _count, _isSorted) = (0, 0, true);
        foreach (var location in sorted)
        {
            if (_count > 0 && _locations[_count - 1].Sequence == location.Sequence)
            {
                _count--;
                _locations[_count].Segment.Live -= _locations[_count].Length;
            }

            _locations[_count++] = location;
        }

        Array.Clear(_locations, _count, _locations.Length - _count);
    }

    void RemoveFirst()
    {
        ref var location = ref _locations[_first];
        location.Segment.Live -= location.Length;
        location = default;   // drops the reference to its segment
        _first++;
        if (--_count == 0) _first = 0;
    }

    void Grow()
    {
        var capacity = _locations.Length;
        var target = _first > capacity / 2 ? _locations : new EventLocation[Math.Max(4, 2 * capacity)];
        Array.Copy(_locations, _first, target, 0, _count);
        if (target == _locations) Array.Clear(_locations, _count, _first);
        (_locations, _first) = (target, 0);
    }

    int Find(long sequence)
    {
        int low = _first, high = _first + _count - 1;
        while (low <= high)
        {
            var middle = (low + high) >>> 1;
            if (_locations[middle].Sequence == sequence) return middle;
            if (_locations[middle].Sequence < sequence) low = middle + 1;
            else high = middle - 1;
        }

        return ~low;
    }
}
