using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Machine;

/// <summary>
/// The events, keyed by their position in the whole journal (offset), so that each is added at the table's end. Each
/// points to the previous one of its persistence id. Only some have an index row, from which a reader walks back.
/// </summary>
internal sealed class EventChains(Heads heads, Table<long, ReadOnlyMemory<byte>> events,
    Table<(string Id, long Number), ReadOnlyMemory<byte>> index,
    Table<(string Tag, long Offset), ReadOnlyMemory<byte>> tags)
{
    /// <summary>An index row follows 32 events, or fewer large ones, so that a walk reads few bytes.</summary>
    const int SegmentWeight = 256 * 1024;

    const int LeastWeight = SegmentWeight / 32;

    /// <returns>False if the writer has not seen the id's last event; then nothing is written.</returns>
    public bool Append(Operation append, CommandScope scope)
    {
        var (id, writer, reader) = (append.Id, append.Fence.Writer, new ByteReader(append.Arguments));
        var found = heads.Find(id);
        var last = found?.Last ?? default;
        var first = new ByteReader(reader.Rest).Number();
        if (first <= last.Highest || !append.Fence.Admits(last)) return false;

        var head = found ?? heads.Introduce(id, scope);
        var idBytes = ByteWriter.Utf8.GetBytes(id);
        while (reader.HasMore)
        {
            var (number, body, offset) = (reader.Number(), reader.Block(), scope.NextOffset());
            events[offset] =
                new EventRow(head.Offset == 0 ? 0 : offset - head.Offset, number, idBytes, body).Write(scope.NewRow());
            foreach (var tag in EventBody.TagsIn(body))
            {
                tags[(tag, offset)] = default;
                scope.Written.Add(tag);
            }

            var weight = head.Unindexed + Math.Max(body.Length, LeastWeight);
            if (weight >= SegmentWeight) (index[(id, number)], weight) = (scope.NewRow().Number(offset).Written, 0);
            head = new Head(new LastEvent(number, writer), offset, head.DeletedTo, weight);
        }

        heads.Put(id, head, scope);
        scope.Written.Add(id);
        return true;
    }

    /// <summary>The stored events of an id with a higher number, in order, at their offsets.</summary>
    public IEnumerable<PageEntry> OfId(string id, Head head, long after) =>
        SegmentsOf(id, head, after).SelectMany(segment => segment);

    /// <summary>Like <see cref="OfId" />, but grouped into the segments between index rows.</summary>
    public IEnumerable<IEnumerable<PageEntry>> SegmentsOf(string id, Head head, long after)
    {
        var done = 0L;
        var ends = index.After((id, after)).Before((id, head.Last.Highest)).Values
            .Select(row => new ByteReader(row).Number()).Append(head.Offset);
        foreach (var end in ends)
        {
            var segment = new Stack<PageEntry>();
            // A missing row is where the deleted events end.
            for (var offset = end; offset > done && events.TryGetValue(offset, out var bytes);)
            {
                var row = EventRow.Read(bytes);
                if (row.Number <= after) break;
                segment.Push(new PageEntry(offset, bytes));
                offset = row.Distance == 0 ? 0 : offset - row.Distance;
            }

            yield return segment;
            done = end;
        }
    }

    public IEnumerable<PageEntry> OfTag(PageQuery query) =>
        Directed(tags.After((query.Name, query.After)).Through((query.Name, query.Through)), query).Keys
            .Select(key => new PageEntry(key.Offset, events[key.Offset]));

    public IEnumerable<PageEntry> All(PageQuery query) =>
        Directed(events.After(query.After).Through(query.Through), query)
            .Select(row => new PageEntry(row.Key, row.Value));

    /// <summary>Removes an event with its tag and index rows. It must be the oldest event of its id.</summary>
    public void Remove(string id, long offset, EventRow row)
    {
        foreach (var tag in EventBody.TagsIn(row.Body)) tags.Remove((tag, offset));
        index.Remove((id, row.Number));
        events.Remove(offset);
    }

    static TableRange<TKey, ReadOnlyMemory<byte>> Directed<TKey>(TableRange<TKey, ReadOnlyMemory<byte>> range,
        PageQuery query) where TKey : notnull => query.IsBackward ? range.Reverse() : range;
}
