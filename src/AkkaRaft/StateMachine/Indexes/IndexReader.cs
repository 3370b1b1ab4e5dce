using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Finds the entries and rows of an index for a handler. An unfinished index gives no answer.</summary>
internal sealed class IndexReader(TableStore store, IndexSet indexes, ApplyScope scope)
{
    /// <summary>The entries of the moment at which the scan began, without those that no longer match.</summary>
    /// <param name="index">The index.</param>
    /// <param name="range">The keys of the entries.</param>
    /// <param name="tracks">Whether the changes of tracked objects count.</param>
    /// <param name="isBrief">Whether the caller writes nothing before the scan ends.</param>
    public IEnumerable<Row> Scan(IndexDefinition index, KeyRange range, bool tracks, bool isBrief = false)
    {
        if (store.Usable(index.Owner.Table).Rows.Count == 0) yield break;
        RequireReady(index);
        var (entries, transaction) = (store.Usable(index.Entries), scope.Transaction);
        var writes = transaction?.WriteCount;
        foreach (var entry in isBrief ? entries.Rows.Seek(range) : entries.Rows.Scan(range))
        {
            if (transaction?.WriteCount != writes && !entries.Rows.Find(entry.Key).Exists) continue;
            if (!tracks || MatchesTracked(index, entry)) yield return entry;
        }
    }

    /// <summary>The current value of an entry's row.</summary>
    public TValue ValueOf<TValue>(IndexDefinition index, Row entry, bool tracks)
    {
        var table = store.Usable(index.Owner.Table);
        return table.Rows.Find(IndexDefinition.RowKeyOf(entry)) is { Exists: true } row
            ? store.Decode<TValue>(table, row, tracks)
            : throw Misuse.Error($"A scan of {index} has met a removed row. Finish a scan in the handler that began "
                + "it, or use Page.");
    }

    /// <summary>False if the handler has changed the entry's row in place, so that it no longer has that key.</summary>
    public bool MatchesTracked(IndexDefinition index, Row entry) =>
        index.Owner.Table is not { IsTracked: true } table
        || scope.Transaction is not { Objects: { Count: > 0 } objects, IsOnOwnThread: true }
        || objects.Find(table, Row.Of(IndexDefinition.RowKeyOf(entry), Row.NoValue, [])).Value is not { } tracked
        || indexes.Keys.Has(index, IndexDefinition.IndexKeyOf(entry), tracked);

    /// <summary>Ends the request unless the index is ready, even if the handler catches the exception.</summary>
    public void RequireReady(IndexDefinition index)
    {
        var table = index.Owner;
        if ((scope.View?.Indexes[table] ?? indexes.Catalog.StateOf(table)).IsReady(index)) return;
        var halt = table.Findings.PassHalt?.Why;
        // A step cannot wait, because it may have moved the rows here itself. Nor does it have a limit.
        if (scope is { Transaction: { IsMigration: true, IsOnOwnThread: true } step, Migration: not null }
            && (halt = indexes.Pass.Advance(indexes.Catalog.Prepare(table.Table, step)!, budget: null)) is null) return;
        throw scope.FailRequest(halt is not null
            ? new IncompatibleStateException($"{index} cannot be built. {halt}")
            : new IncompatibleStateException($"The request needs {index}, which is still being built. Nothing was "
                + "changed. Retry later; akkaraft status shows the progress.") { IsTemporary = true });
    }
}
