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
    public IReadOnlyList<IndexImage> Images() =>
        Watch(store => store.Indexes.All.Select(index => ImageOf(index, store)).OfType<IndexImage>());

    /// <inheritdoc cref="NodeView.ExpiringReads" />
    public IReadOnlyList<ExpiringRead> ExpiringReads() => Watch(store => store.Indexes.Tables
        .Where(table => table.Expiry is not null && store.WhyUnusable(table.Table) is null)
        .SelectMany(table => ReadsOf(table, store)));

    static IndexedKey KeyOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row) =>
        new(Convert.ToHexString(key), Convert.ToHexString(row));

    List<T> Watch<T>(Func<TableStore, IEnumerable<T>> read)
    {
        // The node itself must be the first to read a corrupt row.
        if (!world.Options.ChecksIndexes || node.Machine is not { Definition.Tables: { Indexes.Tables: [_, ..] } store }
            || (store.Disk is not null && node.Corruption.HasHappened)) return [];

        // These reads must not widen the read set of a watched query that is about to run.
        var (scope, recorder) = (node.Machine.Scope, node.Machine.Scope.Reads);
        scope.Reads = null;
        try
        {
            return [.. read(store)];
        }
        catch (Exception closed) when (closed is IOException or InvalidDataException && store.Disk is not null)
        {
            // The node is about to restart.
            return [];
        }
        finally
        {
            scope.Reads = recorder;
        }
    }

    List<ExpiringRead> ReadsOf(TableIndexes declared, TableStore store)
    {
        if (ImageOf(declared.Expiry!, store) is not { } expiry) return [];
        // In a run of its own, because the simulation stops the handler's run after a number of reads.
        using var entered = new HandlerRun().Enter();
        var (stored, now) = (declared.Table, store.Indexes.Due.CutoffOf(declared.Table));
        var due = expiry.Expected.Where(one => IndexReporter.TimeOf(one.Bytes) <= now).Select(one => one.Row).ToList();
        var table = new Table<object, object>(store, stored, stored.KeyType!);
        var present = (int)expiry.Rows - due.Count;
        var keys = stored.Rows.Peek().Scan().Select(row => stored.KeyType!.Decode(row.Key)).ToList();
        return
        [
            new($"the count of \"{declared.Name}\"", table.Count, present),
            new($"a scan of \"{declared.Name}\"", table.Keys.Count(), present),
            new($"lookups in \"{declared.Name}\"", keys.Count(table.ContainsKey), present),
            .. from index in declared.All
               let image = ImageOf(index, store)
               where image?.Stored is not null
               select new ExpiringRead($"{index}", new TableIndex<object, object>(store, index, false).Keys.Count(),
                   image.Expected.Count(entry => !due.Contains(entry.Row))),
        ];
    }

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
