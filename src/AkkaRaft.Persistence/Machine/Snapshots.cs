using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Machine;

/// <summary>Stores the snapshots of persistent actors in the state machine's tables.</summary>
/// <param name="heads">The persistence ids, including those that have only snapshots.</param>
/// <param name="times">The time and size of each, so that a search reads no payload.</param>
/// <param name="payloads">The time and payload of each.</param>
internal sealed class Snapshots(Heads heads, Table<(string Id, long Number), ReadOnlyMemory<byte>> times,
    Table<(string Id, long Number), ReadOnlyMemory<byte>> payloads)
{
    public void Save(Operation save, CommandScope scope)
    {
        var (id, reader) = (save.Id, new ByteReader(save.Arguments));
        var (number, ticks) = (reader.Number(), reader.Number());
        var found = heads.Find(id);
        var head = found ?? heads.Introduce(id, scope);
        // Such a number is that of a rejected event. Recoveries will start after it, so no other writer may use it.
        if (save.Fence.Seen is not null && number > head.Last.Highest)
            head = head with { Last = new LastEvent(number, save.Fence.Writer) };
        if (head != found)
        {
            heads.Put(id, head, scope);
            scope.Written.Add(id);
        }

        times[(id, number)] = scope.NewRow().Number(ticks).Number(reader.Rest.Length).Written;
        payloads[(id, number)] = scope.NewRow().Number(ticks).Raw(reader.Rest.Span).Written;
    }

    public void Delete(Operation delete)
    {
        for (var reader = new ByteReader(delete.Arguments); reader.HasMore;)
        {
            var (key, ticks) = ((delete.Id, reader.Number()), reader.Number());
            // Another time means that it was overwritten after the caller had listed it.
            if (!times.TryGetValue(key, out var row) || new ByteReader(row).Number() != ticks) continue;
            times.Remove(key);
            payloads.Remove(key);
        }
    }

    public Page List(PageQuery query) => Paging.Take(query, long.MaxValue, Rows(query), row => IsInTime(row, query));

    public Page Newest(PageQuery query)
    {
        foreach (var row in Rows(query).Take(Paging.MaxRows))
        {
            if (IsInTime(row, query))
                return new Page(query.After, [row with { Bytes = payloads[(query.Name, row.Position)] }]);
        }

        return List(query);
    }

    static bool IsInTime(PageEntry row, PageQuery query) =>
        new ByteReader(row.Bytes).Number() is var ticks && ticks >= query.Ticks.Min && ticks <= query.Ticks.Max;

    IEnumerable<PageEntry> Rows(PageQuery query) =>
        times.After((query.Name, query.After)).Through((query.Name, query.Through)).Reverse()
            .Select(row => new PageEntry(row.Key.Number, row.Value));
}
