using System.Collections;
using System.IO.Hashing;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Invariants;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Computes what a node's indexes should contain, from its rows and independently of their upkeep.</summary>
internal sealed class IndexWatcher(SimulatedWorld world, SimulatedNode node)
{
    /// <summary>Larger tables are not checked, because each check reads all rows.</summary>
    const int MaxRows = 200;

    readonly Dictionary<(IndexDefinition Index, UInt128 Row), List<IndexedKey>?> _keys = [];

    /// <inheritdoc cref="NodeView.Indexes" />
    public IReadOnlyList<IndexImage> Images()
    {
        // The node itself must be the first to read a corrupt row.
        if (!world.Options.ChecksIndexes || node.Machine is not { Definition.Tables: { Indexes.Tables: [_, ..] } store }
            || (store.Disk is not null && node.Corruption.HasHappened)) return [];
        try
        {
            return [.. store.Indexes.All.Select(index => ImageOf(index, store)).OfType<IndexImage>()];
        }
        catch (Exception closed) when (closed is IOException or InvalidDataException && store.Disk is not null)
        {
            // The node is about to restart.
            return [];
        }
    }

    static IndexedKey KeyOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row) =>
        new(Convert.ToHexString(key), Convert.ToHexString(row));

    IndexImage? ImageOf(IndexDefinition index, TableStore store)
    {
        if (index.Owner.Table.Rows is not { Count: <= MaxRows } rows) return null;
        HashSet<IndexedKey> expected = [];
        foreach (var row in rows.Peek().Scan())
        {
            var id = (index, XxHash128.HashToUInt128(row.Bytes));
            if (!_keys.TryGetValue(id, out var keys)) _keys[id] = keys = KeysOf(index, row, store);
            if (keys is null) return null;
            expected.UnionWith(keys);
        }

        return new IndexImage($"{index}", index.Kind, rows.Count, expected)
        {
            Wall = world.Nodes.Max(one => one.View.LatestWall().UtcTicks),
            IsHeld = store.Indexes.Catalog.IsExpiryHeld,
            Stored = !store.Indexes.Catalog.StateOf(index.Owner).IsReady(index) ? null
                : [.. index.Entries.Rows.Peek().Scan()
                    .Select(entry => KeyOf(IndexDefinition.IndexKeyOf(entry), IndexDefinition.RowKeyOf(entry)))],
        };
    }

    /// <returns>Null if this build cannot read the row.</returns>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1031", Justification = "Such a row has no entry.")]
    static List<IndexedKey>? KeysOf(IndexDefinition index, Row row, TableStore store)
    {
        if (store.TryRead(index.Owner.Table, row) is not { Error: null, Value: var value }) return null;
        try
        {
            var selected = value is null ? null : index.Select(value);
            var keys = index.HasManyKeys && selected is IEnumerable many ? many : new[] { selected };
            return [.. keys.OfType<object>().Select(key => KeyOf(index.Keys.Encode(key), row.Key))];
        }
        catch (Exception)
        {
            return [];
        }
    }
}
