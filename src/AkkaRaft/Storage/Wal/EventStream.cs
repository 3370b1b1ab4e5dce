using System.Buffers.Binary;

namespace AkkaRaft.Storage;

/// <summary>The events of one persistent actor, and where in the log they are.</summary>
internal sealed class EventStream
{
    // A queue: deleted events leave at the front.
    EventLocation[] _places = [];
    int _first;
    int _count;
    bool _isSorted = true;

    // The last entry of the Raft log after this event.
    (long Sequence, EntryId Entry)? _last;

    public EventStream(ulong group, string name)
    {
        Group = group;
        Name = name;
        Key = KeyOf(group, name);
    }

    public ulong Group { get; }

    public string Name { get; }

    /// <summary>Group and name as each record has them.</summary>
    public byte[] Key { get; }

    /// <summary>The highest number that was ever stored; deletions do not lower it.</summary>
    public long Highest { get; private set; }

    public long DeletedTo { get; private set; }

    /// <summary>The highest number that was requested.</summary>
    public long Requested { get; set; }

    /// <summary>The last batch that was written for this stream.</summary>
    public long LastBatch { get; set; }

    /// <summary>Whether batches still name it, so that the loss of its last one is noticed.</summary>
    public bool IsRecent { get; set; }

    /// <summary>What is missing, and where the log is damaged; null if the stream is whole.</summary>
    public string? Damage { get; private set; }

    /// <summary>The last event that was missing when the log was read.</summary>
    public long MissingTo { get; private set; }

    public ReadOnlySpan<EventLocation> Events => _places.AsSpan(_first, _count);

    public static byte[] KeyOf(ulong group, string name)
    {
        var length = Encoding.UTF8.GetByteCount(name);
        var key = new byte[sizeof(ulong) + 1 + length];
        BinaryPrimitives.WriteUInt64LittleEndian(key, group);
        key[sizeof(ulong)] = checked((byte)length);
        Encoding.UTF8.GetBytes(name, key.AsSpan(sizeof(ulong) + 1));
        return key;
    }

    /// <summary>While the log is read events come in any order, and twice after a copy: the later one counts.</summary>
    public void Add(EventLocation place)
    {
        if (_first + _count == _places.Length) Grow();
        if (_count > 0 && place.Sequence <= _places[_first + _count - 1].Sequence) _isSorted = false;
        _places[_first + _count++] = place;
        place.Segment.Live += place.Length;
        Highest = Math.Max(Highest, place.Sequence);
    }

    /// <summary>The event stands elsewhere now, unless it was deleted meanwhile.</summary>
    public void Move(EventLocation from, EventLocation to)
    {
        var at = Find(from.Sequence);
        if (at < 0 || _places[at] != from) return;
        _places[at] = to;
        from.Segment.Live -= from.Length;
        to.Segment.Live += to.Length;
    }

    public bool Has(EventLocation place) => Find(place.Sequence) is var at and >= 0 && _places[at] == place;

    /// <summary>What a record says of the stream as a whole.</summary>
    public void Raise(long highest, long deletedTo)
    {
        Highest = Math.Max(Highest, highest);
        DeletedTo = Math.Max(DeletedTo, deletedTo);
        if (DeletedTo >= MissingTo) Damage = null;
        if (!_isSorted) return;
        while (_count > 0 && _places[_first].Sequence <= DeletedTo) RemoveFirst();
    }

    /// <summary>
    /// After this event the Raft log ends with this entry. Later batches repeat that, so a node knows what it may have
    /// acknowledged even if the event is lost.
    /// </summary>
    public void NoteLastEntry(long sequence, EntryId entry)
    {
        if (_last is not { } known || sequence >= known.Sequence) _last = (sequence, entry);
    }

    /// <summary>Null if it is not known for this event.</summary>
    public EntryId? LastEntryAfter(long sequence) => _last?.Sequence == sequence ? _last.Value.Entry : null;

    public void DeleteAll()
    {
        DeletedTo = Highest;
        while (_count > 0) RemoveFirst();
    }

    /// <summary>
    /// After all was read: puts the events in order. Numbers that are missing were lost at <paramref name="damages"/>;
    /// unless <paramref name="isKnown"/>, others may be missing, too. <paramref name="nextFile"/> is the number
    /// of the next segment.
    /// </summary>
    public void Settle(Func<string> damages, bool isKnown, int nextFile)
    {
        if (!_isSorted) Sort();
        Raise(Highest, DeletedTo);
        var next = DeletedTo + 1;
        foreach (var place in Events)
        {
            if (place.Sequence != next) break;
            next++;
        }

        if (next <= Highest) Damage = $"event {next} of {Name} is missing or corrupt: {damages()}";
        if (!isKnown)
        {
            Damage ??= $"events of {Name} after event {Highest} may be missing: {damages()}";
            // The following numbers count as lost, so each later start knows it too. No earlier run can have used a
            // number beyond them: if the lost events become readable again, they come before all new ones.
            Highest = Math.Max(Highest + (1L << 32), (long)nextFile << 33);
        }

        Requested = Highest;
        MissingTo = Highest;
        for (var at = _count - 1; at >= 0 && Events[at].Sequence == MissingTo; at--) MissingTo--;
    }

    /// <summary>The first event from this number on.</summary>
    public int IndexFrom(long sequence)
    {
        var at = Find(sequence);
        return (at < 0 ? ~at : at) - _first;
    }

    void Sort()
    {
        var sorted = Events.ToArray().Select((place, order) => (place, order))
            .OrderBy(one => one.place.Sequence).ThenBy(one => one.order).Select(one => one.place).ToArray();
        (_first, _count, _isSorted) = (0, 0, true);
        foreach (var place in sorted)
        {
            if (_count > 0 && _places[_count - 1].Sequence == place.Sequence)
            {
                _count--;
                _places[_count].Segment.Live -= _places[_count].Length;
            }

            _places[_count++] = place;
        }

        Array.Clear(_places, _count, _places.Length - _count);
    }

    void RemoveFirst()
    {
        ref var place = ref _places[_first];
        place.Segment.Live -= place.Length;
        place = default;   // else it would keep its segment
        _first++;
        if (--_count == 0) _first = 0;
    }

    void Grow()
    {
        const int least = 4;
        var target = _first > _places.Length / 2 ? _places : new EventLocation[Math.Max(least, 2 * _places.Length)];
        Array.Copy(_places, _first, target, 0, _count);
        if (target == _places) Array.Clear(_places, _count, _first);
        (_places, _first) = (target, 0);
    }

    int Find(long sequence)
    {
        int low = _first, high = _first + _count - 1;
        while (low <= high)
        {
            var middle = (low + high) >>> 1;
            if (_places[middle].Sequence == sequence) return middle;
            if (_places[middle].Sequence < sequence) low = middle + 1;
            else high = middle - 1;
        }

        return ~low;
    }
}
