using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Finds the entries and rows of an index for a handler. An unfinished index gives no answer.</summary>
internal sealed class IndexReader(TableStore store, IndexSet indexes, ApplyScope scope)
{
    static readonly Comparer<Row> Ascending = Comparer<Row>.Create((a, b) => a.Key.SequenceCompareTo(b.Key));
    static readonly Comparer<Row> Descending = Comparer<Row>.Create((a, b) => b.Key.SequenceCompareTo(a.Key));

    /// <summary>The rows that were in the range at the start and still are, as their current entries.</summary>
    /// <remarks>
    /// A row whose key has moved forward waits for its new place, so that the first row is the least even after changes
    /// in place. One that has moved backward comes at once. Finding it earlier would take a search of all tracked rows.
    /// </remarks>
    /// <param name="index">The index.</param>
    /// <param name="range">The keys of the entries.</param>
    /// <param name="tracks">Whether the changes of tracked objects count.</param>
    /// <param name="isBrief">Whether the caller writes nothing before the scan ends.</param>
    public IEnumerable<Row> Scan(IndexDefinition index, KeyRange range, bool tracks, bool isBrief = false)
    {
        var (writes, order) = (scope.Transaction?.WriteCount, range.IsDescending ? Descending : Ascending);
        using var stored = Stored(index, range, isBrief).GetEnumerator();
        // The stored entries of the rows that wait, by their new places.
        PriorityQueue<Row, Row>? moved = null;
        for (var hasNext = stored.MoveNext(); hasNext || moved?.Count > 0;)
        {
            Row entry = default, place = default;
            var hasWaited = moved?.TryPeek(out entry, out place) == true
                && (!hasNext || order.Compare(place, stored.Current) < 0);
            if (hasWaited) moved!.Dequeue();
            else entry = place = stored.Current;

            if (Current(index, entry, tracks, writes) is { Exists: true } now && range.Has(now.Key))
            {
                if (order.Compare(now, place) <= 0) yield return now;
                else (moved ??= new(order)).Enqueue(entry, now);
            }

            // A selector that reads a clock could move its row on for ever.
            if (hasWaited) HandlerRun.Current?.Check();
            else hasNext = stored.MoveNext();
        }
    }

    /// <summary>Like <see cref="Scan"/> for a page, whose continuation must be a stored entry.</summary>
    public IEnumerable<Row> Page(IndexDefinition index, KeyRange range, KeyRange part, bool tracks) =>
        Stored(index, part, isBrief: false).Where(entry =>
            Current(index, entry, tracks, scope.Transaction?.WriteCount) is { Exists: true } now && range.Has(now.Key));

    /// <summary>The current value of an entry's row.</summary>
    public TValue ValueOf<TValue>(IndexDefinition index, Row entry, bool tracks)
    {
        var table = store.Usable(index.Owner.Table);
        return store.Find(table, IndexDefinition.RowKeyOf(entry)) is { Exists: true } row
            ? store.Decode<TValue>(table, row, tracks)
            : throw Misuse.Error($"A scan of {index} has met a removed row. Finish a scan in the handler that began "
                + "it, or use Page.");
    }

    /// <summary>False if the handler has changed the entry's row in place, so that it no longer has that key.</summary>
    public bool MatchesTracked(IndexDefinition index, Row entry) => TrackedObject(index, entry) is not { } tracked
        || indexes.Keys.Has(index, IndexDefinition.IndexKeyOf(entry), tracked);

    public bool IsReady(IndexDefinition index) =>
        (scope.View?.Indexes[index.Owner] ?? indexes.Catalog.StateOf(index.Owner)).IsReady(index);

    /// <summary>Ends the request unless the index is ready, even if the handler catches the exception.</summary>
    public void RequireReady(IndexDefinition index)
    {
        if (IsReady(index)) return;
        var table = index.Owner;
        var halt = table.Findings.PassHalt?.Why;
        // A step cannot wait, because it may have moved the rows here itself. Nor does it have a limit.
        if (scope is { Transaction: { IsMigration: true, IsOnOwnThread: true } step, Migration: not null }
            && (halt = indexes.Pass.Advance(indexes.Catalog.Prepare(table.Table, step)!, budget: null)) is null) return;
        throw scope.FailRequest(halt is not null
            ? new IncompatibleStateException($"{index} cannot be built. {halt}") { IsOfIndex = true }
            : new IncompatibleStateException($"The request needs {index}, which is still being built. Nothing was "
                + "changed. Retry later; akkaraft status shows the progress.")
                { IsTemporary = true, IsOfIndex = true });
    }

    IEnumerable<Row> Stored(IndexDefinition index, KeyRange range, bool isBrief)
    {
        var table = store.Usable(index.Owner.Table);
        if (table.Rows.Count == 0)
        {
            // Its first row may come from a build that does not write this index.
            store.Reads?.AddTable(table);
            return [];
        }
        RequireReady(index);
        return indexes.Due.PresentEntries(table, store.Scan(store.Usable(index.Entries), range, isBrief));
    }

    /// <summary>The entry that a row has now in place of this one; the default if it has none.</summary>
    /// <param name="index">The index.</param>
    /// <param name="entry">The entry that was stored when the scan began.</param>
    /// <param name="tracks">Whether the changes of tracked objects count.</param>
    /// <param name="writes">The transaction's count of writes when the scan began.</param>
    Row Current(IndexDefinition index, Row entry, bool tracks, long? writes)
    {
        var isStored = scope.Transaction?.WriteCount == writes || index.Entries.Rows.Find(entry.Key).Exists;
        // Such a row has several entries, and would come once for each that it has lost.
        if (index.HasManyKeys) return isStored && (!tracks || MatchesTracked(index, entry)) ? entry : default;
        var value = tracks ? TrackedObject(index, entry) : null;
        if (isStored && value is null) return entry;
        var rowKey = IndexDefinition.RowKeyOf(entry);
        if (!isStored)
        {
            if (index.Owner.Table.Rows.Find(rowKey) is not { Exists: true } row) return default;
            value ??= store.Read(index.Owner.Table, row).Value;
        }

        var key = indexes.Keys.Single(index, value);
        return key.IsEmpty ? default
            : key.SequenceEqual(IndexDefinition.IndexKeyOf(entry)) ? entry : index.EntryOf(key, rowKey);
    }

    object? TrackedObject(IndexDefinition index, Row entry) => index.Owner.Table is { IsTracked: true } table
        && scope.Transaction is { Objects: { Count: > 0 } objects, IsOnOwnThread: true }
            ? objects.Find(table, Row.Of(IndexDefinition.RowKeyOf(entry), Row.NoValue, [])).Value
            : null;
}
