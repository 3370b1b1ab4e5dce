using AkkaRaft.Collections;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>The read sets that a node keeps, indexed so that a write finds those that it touches.</summary>
/// <typeparam name="T">Who has read.</typeparam>
internal sealed class ReadSetIndex<T> where T : notnull
{
    // A set that has read everything is filed under this name, which no table has, and which each entry clears.
    const string AnyEntry = "";

    static readonly ReadRange[] OfAnyEntry = [new(AnyEntry, [], [])];

    readonly Dictionary<string, WatchedTable> _tables = [];
    readonly Dictionary<T, List<(IntervalTree<T> Tree, IntervalTree<T>.Interval Range)>> _ranges = [];

    // The last entries whose writes are unknown.
    LogIndex _unknownAt;

    /// <summary>Whether a set that was read at an index may have been touched before it reached this node.</summary>
    /// <remarks>A long query reads an earlier state, and a deterministic group may hold an answer back.</remarks>
    public bool IsOutdated(ReadSet set, LogIndex readAt) =>
        _unknownAt > readAt || RangesOf(set).Any(range => TableOf(range.Table).WrittenAt > readAt);

    public void Add(T reader, ReadSet set)
    {
        var added = _ranges[reader] = [];
        foreach (var (table, from, to) in RangesOf(set))
        {
            var tree = TableOf(table).Readers;
            added.Add((tree, tree.Add(from, to, reader)));
        }
    }

    public void Remove(T reader)
    {
        if (!_ranges.Remove(reader, out var ranges)) return;

        foreach (var (tree, range) in ranges) tree.Remove(range);
    }

    /// <summary>Removes the sets that applied entries have touched.</summary>
    /// <param name="upTo">The last of the entries.</param>
    /// <param name="written">What they have written; null if that is unknown.</param>
    /// <param name="touched">Gets the reader of each set once.</param>
    public void TakeTouched(LogIndex upTo, List<WrittenKey>? written, Action<T> touched)
    {
        if (written is null) _unknownAt = upTo;
        if (written is null && _ranges.Count == 0) return;

        List<T> found = written is null ? [.. _ranges.Keys] : [];
        var (name, table) = (AnyEntry, TableOf(AnyEntry));
        table.WrittenAt = upTo;
        table.Readers.FindAll(found);
        Take(found, touched);
        foreach (var (next, row) in written ?? [])
        {
            if (!ReferenceEquals(next, name)) (name, table) = (next, TableOf(next));

            table.WrittenAt = upTo;
            if (row.Exists) table.Readers.Find(row.Key, found);
            else table.Readers.FindAll(found);

            // At once, so that further writes of a popular row do not find the same readers again.
            if (found.Count > 0) Take(found, touched);
        }
    }

    static IReadOnlyList<ReadRange> RangesOf(ReadSet set) => set.IsEverything ? OfAnyEntry : set.Ranges;

    void Take(List<T> found, Action<T> touched)
    {
        foreach (var reader in found.Where(_ranges.ContainsKey))
        {
            Remove(reader);
            touched(reader);
        }

        found.Clear();
    }

    WatchedTable TableOf(string name)
    {
        if (!_tables.TryGetValue(name, out var table)) _tables.Add(name, table = new WatchedTable());
        return table;
    }

    sealed class WatchedTable
    {
        public IntervalTree<T> Readers { get; } = new();

        public LogIndex WrittenAt { get; set; }
    }
}
