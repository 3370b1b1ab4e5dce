using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Machine;

/// <summary>Stores the head (last event and deletion mark) of each persistence id that was ever written.</summary>
/// <param name="heads">By id.</param>
/// <param name="ids">In the order of their first write, so that a live query needs only a position.</param>
internal sealed class Heads(Table<string, ReadOnlyMemory<byte>> heads, Table<long, ReadOnlyMemory<byte>> ids)
{
    public Head? Find(string id) => heads.TryGetValue(id, out var row) ? Head.Read(row) : null;

    public void Put(string id, Head head, CommandScope scope) => heads[id] = head.Write(scope.NewRow());

    /// <summary>Lists a new id. The caller stores its head.</summary>
    public Head Introduce(string id, CommandScope scope)
    {
        ids[scope.NextOffset()] = ByteWriter.Utf8.GetBytes(id);
        return default;
    }

    public IEnumerable<PageEntry> Ids(PageQuery query) =>
        ids.After(query.After).Through(query.Through).Select(row => new PageEntry(row.Key, row.Value));
}
