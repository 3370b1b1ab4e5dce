using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Finds what a developer should know about the rows of successful commands, and says each once.</summary>
internal sealed class RowWarnings
{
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
}
