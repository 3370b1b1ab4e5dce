using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// After each entry, a ready index has exactly the keys that its selector gives for the rows. No transaction of a
/// leader with a unique index adds a duplicate. Expiry removes only rows whose time a clock has reached.
/// </summary>
internal sealed class IndexesMatchRows : ClusterInvariant
{
    readonly Dictionary<NodeId, (LogIndex At, IReadOnlyList<IndexImage> Indexes)> _applied = [];

    public override string Name => "Indexes Match Rows";

    public override string Section => "docs/indexes.md";

    public override void OnApplied(NodeView node, LogEntry entry, ReadOnlyMemory<byte> result, ClusterView cluster)
    {
        if (node.Indexes() is not [_, ..] indexes) return;
        foreach (var (name, _, _, expected, stored) in indexes)
        {
            if (stored is not null && !expected.SetEquals(stored))
                cluster.Report(Name, $"after entry {entry.Id}, {name} on {node} lacks "
                    + $"[{string.Join("; ", expected.Except(stored))}], and wrongly has "
                    + $"[{string.Join("; ", stored.Except(expected))}]. "
                    + "If its selector was changed, raise its revision");
        }

        if (entry is CommandEntry { Command.Manifest: IndexSlice.ExpiryName }
            && _applied.TryGetValue(node.Id, out var last) && last.At.Next == entry.Index)
        {
            foreach (var (before, after) in Pairs(last.Indexes, indexes, RaftIndexKind.Expiry))
                CheckExpiry(entry.Id, before, after, cluster);
        }

        _applied[node.Id] = (entry.Index, indexes);
    }

    public override void OnTransaction(NodeView node, IReadOnlyList<IndexImage> beforeBatch, ClusterView cluster)
    {
        foreach (var (before, after) in Pairs(beforeBatch, node.Indexes(), RaftIndexKind.Unique))
        {
            foreach (var added in after.Expected.Except(before.Expected))
                Holds(after.Expected.Count(other => other.Key == added.Key) == 1 || KeyEncoding.HasNull(added.Bytes),
                    cluster, $"{node} has admitted a duplicate to {after.Name}: {added}");
        }
    }

    static IEnumerable<(IndexImage Before, IndexImage After)> Pairs(IEnumerable<IndexImage> before,
        IEnumerable<IndexImage> after, RaftIndexKind kind) =>
        before.Where(index => index.Kind == kind).Join(after, one => one.Name, one => one.Name, ValueTuple.Create);

    void CheckExpiry(EntryId entry, IndexImage before, IndexImage after, ClusterView cluster)
    {
        // Otherwise the leader may have had another selector.
        if (after.Stored is null) return;
        var due = before.IsHeld ? 0
            : before.Expected.Except(after.Expected).Count(gone => IndexReporter.TimeOf(gone.Bytes) <= after.Wall);
        Holds(before.Rows - after.Rows == due, cluster,
            $"entry {entry} removes {before.Rows - after.Rows} rows for {after.Name}, of which {due} were due");
    }
}

/// <summary>An index of a node's build.</summary>
/// <param name="Name">Its name and table.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="Rows">The number of its table's rows.</param>
/// <param name="Expected">The entries that these rows should have.</param>
/// <param name="Stored">Its entries; null unless it is ready.</param>
internal sealed record IndexImage(
    string Name, RaftIndexKind Kind, long Rows, HashSet<IndexedKey> Expected, List<IndexedKey>? Stored = null)
{
    public bool IsHeld { get; init; }

    /// <summary>
    /// The latest reading of any node's wall clock, in UTC ticks. The nodes that a forced recovery has left out count
    /// too, because the survivor replays entries that their clocks have allowed.
    /// </summary>
    public long Wall { get; init; }
}

/// <summary>An entry: the index key and the row's key, both in hexadecimal.</summary>
internal readonly record struct IndexedKey(string Key, string Row)
{
    public byte[] Bytes => Convert.FromHexString(Key);

    public override string ToString() => $"{KeyText.Of(Bytes)} for the row {KeyText.Of(Convert.FromHexString(Row))}";
}
