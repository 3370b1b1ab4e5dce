namespace AkkaRaft.Storage;

/// <summary>
/// Reads and verifies a range of one persistent actor's events (a stream). It copies their locations when it is
/// created, so the WAL may be written meanwhile. <paramref name="name"/> is for error messages.
/// </summary>
internal sealed class EventReader(EventStream stream, string name, long from = 0, long to = long.MaxValue,
    long max = long.MaxValue)
{
    readonly long _first = Math.Max(from, stream.DeletedTo + 1);
    readonly EntryId? _lastEntry = stream.LastEntryAfter(stream.Highest);
    readonly string? _corruption = stream.Corruption;

    public EventLocation[] Locations { get; } = RangeOf(stream, from, to, max);

    public long Highest { get; } = stream.Highest;

    /// <summary>Yields a <see cref="SerializedEvent"/> per event, and <see cref="MissingEvents"/> per gap.</summary>
    public IEnumerable<(object Event, long Sequence, string Writer)> Read()
    {
        var buffer = Array.Empty<byte>();
        var next = _first;
        foreach (var location in Locations)
        {
            if (location.Sequence > next) yield return Gap(location.Sequence - 1, _corruption!);
            if (buffer.Length < location.Length) buffer = new byte[Math.Max(location.Length, 2 * buffer.Length)];
            var one = Read(location, buffer);
            if (one.Event is not SerializedEvent { Serializer: EventWriter.Rejected }) yield return one;
            next = location.Sequence + 1;
        }

        if (_corruption is not null && next <= Highest) yield return Gap(Highest, _corruption);
    }

    static EventLocation[] RangeOf(EventStream stream, long from, long to, long max)
    {
        var (start, end) = (stream.IndexFrom(from), stream.IndexFrom(Math.Min(to, stream.Highest) + 1));
        var count = (int)Math.Clamp(Math.Min(max, end - start), 0, int.MaxValue);
        return stream.Events.Slice(Math.Min(start, stream.Events.Length), count).ToArray();
    }

    (object Event, long Sequence, string Writer) Read(EventLocation location, Span<byte> buffer)
    {
        var sequence = location.Sequence;
        try
        {
            if (!location.TryRead(buffer, out var record))
                return Gap(sequence, $"event {sequence} of {name} is corrupt: {location}");
            var stored = EventRecord.Read(record);
            return (new SerializedEvent(stored.Serializer, stored.Manifest, stored.Payload.ToArray()), sequence,
                stored.Writer);
        }
        catch (ReadErrorException failure)
        {
            return Gap(sequence, $"event {sequence} of {name} cannot be read", failure);
        }
    }

    (object, long, string) Gap(long upTo, string what, ReadErrorException? cause = null) =>
        (new MissingEvents(what, _lastEntry, cause), upTo, "");
}
