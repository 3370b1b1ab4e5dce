using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>What uncommitted writes have replaced: one row each, or all the rows of a cleared table.</summary>
internal sealed class UndoLog
{
    readonly List<(StoredTable Table, Row Written, Row Old, TableRows? OldRows)> _changes = [];

    public int Count => _changes.Count;

    public void Add(StoredTable table, Row written, Row old) => _changes.Add((table, written, old, null));

    public void Add(StoredTable table, TableRows cleared) => _changes.Add((table, default, default, cleared));

    public void Clear() => _changes.Clear();

    /// <summary>Undoes all changes since <see cref="Count"/> had this value.</summary>
    public void RollBackTo(int count)
    {
        for (var i = _changes.Count - 1; i >= count; i--)
        {
            var (table, written, old, oldRows) = _changes[i];
            if (oldRows is not null) table.Rows = oldRows;
            else if (old.Exists) table.Rows.Put(old);
            else table.Rows.Remove(written.Key);
        }

        _changes.RemoveRange(count, _changes.Count - count);
    }
}
