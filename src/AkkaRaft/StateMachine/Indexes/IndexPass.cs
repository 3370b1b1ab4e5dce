using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>What the pass over a table has to do, in ascending urgency.</summary>
internal enum PassNeed
{
    None,
    Verify,
    Build,
}

/// <summary>
/// The one pass that builds, verifies and repairs the indexes of a table. In key order, it computes each row's keys,
/// compares its reverse row, and corrects the entries. Commands index the rows that they write on both sides of the
/// cursor, so all rows are indexed when the cursor reaches the end.
/// </summary>
/// <remarks>
/// A build continues under the next leader. But each leader also makes one whole pass, because its selector may have
/// been edited without a new revision.
/// </remarks>
internal sealed class IndexPass(TableStore store, IndexSet indexes)
{
    readonly List<KeyChange> _keys = [];
    bool _hasCheckedStability;

    public PassNeed NeedOf(TableIndexes declared)
    {
        var table = indexes.Catalog.StateOf(declared);
        if (!table.IsComplete && (declared.Table.Rows.Count > 0 || table.IsAsDeclared)) return PassNeed.Build;
        return IndexCatalog.IsPrepared(table) && table.Record!.Pass is { HasEnded: true, Id: var id }
            && id == declared.Findings.PassId ? PassNeed.None : PassNeed.Verify;
    }

    /// <param name="table">A prepared table.</param>
    /// <param name="budget">Null to go on to the end.</param>
    /// <returns>Why the pass cannot get beyond a row; null if it can.</returns>
    public string? Advance(IndexState table, SliceBudget? budget)
    {
        var (declared, record) = (table.Declared, table.Record!.Clone());
        var pass = record.Pass = record.Pass is { HasEnded: false } begun
            && (!table.IsComplete || begun.Id == declared.Findings.PassId)
            ? begun
            : new Proto.IndexPass { Id = declared.Findings.PassId };
        string? halt = null;
        (pass.HasEnded, _hasCheckedStability) = (true, false);
        foreach (var row in declared.Table.Rows.Scan(KeyRange.All with { From = [.. pass.Cursor] }))
        {
            if (budget?.IsSpent == true
                || (halt = budget?.Begin(declared, row) ?? Visit(table, row, record, budget)) is not null)
            {
                (pass.Cursor, pass.HasEnded) = (ByteString.CopyFrom(row.Key), false);
                break;
            }

            pass.Rows++;
        }

        foreach (var index in record.Indexes) index.IsReady |= pass.HasEnded;
        indexes.Catalog.Store(record);
        return halt;
    }

    /// <summary>
    /// Call it after a repair. Notes the indexes that have rejected the row, and may decode the row once more: a key
    /// that differs each time would be repaired for ever, and no lookup would find it.
    /// </summary>
    /// <inheritdoc cref="Advance" path="/returns" />
    public string? Review(IndexState table, Row row, bool checksStability)
    {
        foreach (var (index, why) in indexes.Keys.Rejections)
            table.Declared.Findings.AddUnindexed(index, row, why.Message);
        if (!checksStability) return null;
        var first = indexes.Keys.Last.ToArray();
        var second = indexes.Keys.Of(table.Begun.AsSpan(), row.Key, store.TryRead(table.Declared.Table, row).Value);
        return second.SequenceEqual(first) ? null
            : $"The row with the key {KeyText.Of(row.Key)} has other index keys each time it is read. A selector must "
            + "not read a clock. If it uses a new member with a random default, store that in a Migration.";
    }

    string? Visit(IndexState table, Row row, Proto.IndexedTable record, SliceBudget? budget)
    {
        var (declared, read) = (table.Declared, store.TryRead(table.Declared.Table, row));
        // In a ready index, the row has its entries from a build that could read it.
        if (read.Error is { } error)
            return record.Indexes.All(index => index.IsReady) ? null : IndexFindings.Unreadable(row, error);

        var changes = indexes.Writer.Repair(table, row.Key, read.Value);
        foreach (var (index, _, _) in changes)
        {
            if (index.IsReady) MarkUnfinished(index, record, budget);
        }

        // One row of each slice is enough, since such a mistake affects most rows.
        if (Review(table, row, changes.Count > 0 && !_hasCheckedStability) is { } unstable) return unstable;
        _hasCheckedStability |= changes.Count > 0;
        IndexKeys.Compare(table, old: default, indexes.Keys.Last, _keys);
        foreach (var ((index, _, _), key, _) in _keys)
        {
            if (index.IsUnique && index.IsDuplicate(key.Span)) declared.Findings.AddDuplicate(index, key.Span);
        }

        return null;
    }

    static void MarkUnfinished(BegunIndex index, Proto.IndexedTable record, SliceBudget? budget)
    {
        record.Indexes.Single(stored => stored.Number == index.Number).IsReady = false;
        budget?.Outdated.Add(index.Definition);
    }
}
