using System.Runtime.InteropServices;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Finds what a developer should know about the rows of successful commands, and says each once.</summary>
internal sealed class RowWarnings(TableStore tables)
{
    // The search for dropped changes costs as much as tracking, so only a sample of each command type's runs has it.
    const int FirstRuns = 100;
    const int Interval = 1000;

    readonly Dictionary<string, long> _runs = [];
    readonly HashSet<(string Command, StoredTable Table)> _dropped = [];
    readonly HashSet<UnknownMember> _kept = [];
    readonly HashSet<StoredTable> _unsetIds = [];
    readonly HashSet<object> _indexes = [];
    ImmutableList<string> _new = [];

    /// <summary>Returns the warnings since the last call.</summary>
    public ImmutableList<string> Take() => Interlocked.Exchange(ref _new, []);

    public void NoteKept(List<UnknownMember> members)
    {
        foreach (var member in members)
        {
            if (!_kept.Add(member)) continue;
            _new = _new.Add($"A stored {member.Type} has the member \"{member.Name}\", which this build lacks. "
                + "Commands keep its value, but cannot see or update it. That is expected after a rollback. If the "
                + $"member was removed on purpose, write [Removed(\"{member.Name}\")] before the type.");
        }
    }

    public void NoteUnsetId(string command, StoredTable table)
    {
        if (!_unsetIds.Add(table)) return;
        _new = _new.Add($"The handler of {command} added a row to \"{table.Name}\" whose id is 0 or an empty Guid. A "
            + "table generates no keys, so the next row without an id will fail. Assign the id before Add, for example "
            + "from a Cell that counts, or with Guid.CreateVersion7().");
    }

    public void NoteOutdated(IndexDefinition index)
    {
        if (!_indexes.Add(index)) return;
        _new = _new.Add($"The selector of {index} gives other keys than those that are stored, so the index is being "
            + "repaired. Raise its revision whenever you change the selector, and compute the key from the row's "
            + "stored members alone.");
    }

    /// <returns>The gap, if another member would keep the indexes that the transaction drops.</returns>
    public BuildGap? JudgeDroppedIndexes(TransactionScope transaction, EvaluationRules rules)
    {
        if (transaction.DroppedIndexes is not [_, ..] dropped) return null;
        if (BuildGap.OfIndexes(dropped) is var gap && rules.HasSuccessor(gap)) return gap;
        if (_indexes.Add(gap.Why))
            _new = _new.Add($"{gap.Why} This leader drops them. This is expected after a rollback, and after an "
                + "index was changed or removed. A build that declares the index builds it again.");
        return null;
    }

    /// <summary>Looks for changed objects of untracked tables and cells that were not written back.</summary>
    public void FindDroppedChanges(string command, TransactionScope transaction)
    {
        if (!transaction.Objects.HasUntracked) return;
        var run = ++CollectionsMarshal.GetValueRefOrAddDefault(_runs, command, out _);
        if (run > FirstRuns && run % Interval != 0) return;
        for (var i = 0; i < transaction.Objects.Count; i++)
        {
            if (transaction.Objects.At(i) is not { Table: { IsTracked: false } table } kept
                || kept.Value is ReadOnlyMemory<byte> || _dropped.Contains((command, table))
                || transaction.HasRemoved(kept) || !tables.Encoder.WasChanged(kept)) continue;
            _dropped.Add((command, table));
            _new = _new.Add($"The handler of {command} changed an object of \"{table.Name}\" and did not write it "
                + "back, so the change was not stored. " + (table.KeyType is null
                    ? "Assign the object to the cell's Value after changing it."
                    : "Assign the object to its key after changing it, or declare a tracked table, which stores such "
                    + $"changes: Table(\"{table.Name}\", ({table.ValueType!.Name} row) => row.Id). To change only a "
                    + "copy, read it through AsNoTracking()."));
        }
    }
}
