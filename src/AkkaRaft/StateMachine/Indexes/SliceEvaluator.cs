using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Storage;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>Evaluates an <see cref="IndexSlice"/> on the leader: it advances a pass, or removes expired rows.</summary>
internal sealed class SliceEvaluator(
    TableStore store, ApplyScope scope, ReplicatedState state, StartMachine start, RowWarnings warnings)
{
    readonly TransactionScope _transaction = new();
    readonly IndexSet _indexes = store.Indexes;
    readonly IndexReporter _due = new(store.Indexes, start.Time);

    /// <summary>The writes of the last run. They are in the tables and the undo log.</summary>
    public List<StateWrite> Writes => _transaction.Writes;

    /// <summary>Whether the last run has stopped only because its entry was full.</summary>
    public bool HasFilledEntry { get; private set; }

    /// <returns>Why another member should do the work; null if this leader has done it.</returns>
    public BuildGap? Run(IndexSlice slice, EvaluationRules rules)
    {
        var mark = store.Undo.Count;
        HasFilledEntry = false;
        WritesOf(_ =>
        {
            if (slice == IndexSlice.Resume) _indexes.Catalog.ResumeExpiry();
            else Work(slice, new SliceBudget(start, _transaction, rules, slice.Time), mark);
        });
        start.Activity.Begin(MachineWork.Batch, 0);

        // A member that this build lacks may say that the row must stay.
        var gap = _transaction.Unknown.Count > 0 && BuildGap.Of(_transaction.Unknown) is var members
            && rules.HasSuccessor(members) ? members : warnings.JudgeDroppedIndexes(_transaction, rules);
        if (gap is null) return null;
        RollBack(mark);
        HasFilledEntry = false;
        return gap;
    }

    /// <summary>Runs work of the leader itself, and returns its writes.</summary>
    public List<StateWrite> WritesOf(Action<TableStore> work)
    {
        _transaction.Reset();
        scope.Transaction = _transaction;
        work(store);
        scope.Transaction = null;
        return Writes;
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever a row causes must halt only the work on its table.")]
    void Work(IndexSlice slice, SliceBudget budget, int mark)
    {
        _indexes.UseFindingsOf(slice.Leadership);
        if ((slice.ExpiresUpTo is null ? _due.NextPass : _due.NextExpiry) is not { } declared) return;
        start.Activity.Prepare(commandType: 0, state.Applied);
        string? why;
        try
        {
            var table = _indexes.Catalog.Prepare(store.Usable(declared.Table), _transaction)!;
            why = slice.ExpiresUpTo is { } time ? Expire(table, time, budget) : _indexes.Pass.Advance(table, budget);
        }
        catch (Exception cause)
            when (cause is not RaftInvariantException && (scope.TornWrite ?? store.Disk?.Fault) is null)
        {
            RollBack(mark);
            why = QuotedError.Short(UserErrors.MessageOf(cause));
        }

        HasFilledEntry = why is null && budget.IsEntryFull;
        foreach (var index in budget.Outdated) warnings.NoteOutdated(index);
        var halt = why is null ? null : new IndexHalt(why, start.Time.GetTimestamp());
        if (slice.ExpiresUpTo is null) declared.Findings.PassHalt = halt;
        else declared.Findings.ExpiryHalt = halt;
    }

    /// <inheritdoc cref="IndexPass.Advance" path="/returns" />
    string? Expire(IndexState table, long time, SliceBudget budget)
    {
        var (rows, entries) = (table.Declared.Table, table.Declared.Expiry!.Entries);
        foreach (var entry in entries.Rows.Scan(KeyRange.All))
        {
            if (IndexReporter.TimeOf(entry.Key) > time || budget.IsSpent) break;
            var row = rows.Rows.Find(IndexDefinition.RowKeyOf(entry));
            if (budget.Begin(table.Declared, row) is { } withheld) return withheld;
            var read = store.TryRead(rows, row);
            if (read.Error is { } error) return IndexFindings.Unreadable(row, error);
            if (read.Unknown is { } unknown) _transaction.Unknown.AddRange([.. unknown.Except(_transaction.Unknown)]);

            // The entry may be from an earlier selector, and only this build's own may delete a row.
            var hasChanged = _indexes.Writer.Repair(table, row.Key, read.Value).Count > 0;
            if (_indexes.Pass.Review(table, row, hasChanged) is { } unstable) return unstable;
            if (!entries.Rows.Find(entry.Key).Exists) continue;
            _indexes.Writer.BeforeRemove(rows, row.Key);
            store.Write(WriteKind.Remove, rows, row);
        }

        return null;
    }

    void RollBack(int mark)
    {
        store.Undo.RollBackTo(mark);
        _transaction.Reset();
    }
}
