namespace AkkaRaft.StateMachine;

/// <summary>Changes which rows belong to which table's name. It works for undeclared tables too.</summary>
internal sealed class TableSchema(
    SortedDictionary<string, StoredTable> tables, KeyCatalog keys, ReplicatedState state, KeptWrites kept)
{
    /// <summary>The group's tables that this build does not declare, except the library's own.</summary>
    public IEnumerable<string> Undeclared => tables.Values.Where(table => table.Rows.Count > 0)
        .Select(table => table.Name).Union((state.Agreed ?? Capabilities.None).TableKeys.Keys)
        .Where(name => Find(name)?.Keys is null && !StoredTable.IsHidden(name));

    public StoredTable? Find(string name) => tables.GetValueOrDefault(name);

    /// <summary>The error for an operator who has named an unknown table.</summary>
    public string NoSuchTable(string name) => $"There is no table \"{name}\". The tables are "
        + $"[{string.Join(", ", tables.Keys.Where(known => !StoredTable.IsHidden(known)))}].";

    /// <summary>What the group's record and the rows tell about a table's keys (<see cref="DeclaredKeys"/>).</summary>
    public IEnumerable<string> StoredKeysOf(string name) => (state.Agreed ?? Capabilities.None).KeysOf(name)
        .Union(Find(name) is { Rows.Count: > 0 } table ? [table.KeyShape] : []);

    /// <summary>Deletes a table, and frees its name for other keys.</summary>
    public void Drop(string name)
    {
        if (Find(name) is { } table) Empty(table);
        keys.Forget(name);
    }

    public void EmptyAll()
    {
        kept.RollBack();
        foreach (var table in tables.Values.ToList()) Empty(table);
    }

    /// <summary>The table to which a step may move rows; null if there are none to move.</summary>
    /// <exception cref="InvalidOperationException">The target does not fit.</exception>
    public StoredTable? TargetOfRename(string from, string to)
    {
        // Whether a replica still knows an undeclared table without rows depends on when it last restored a snapshot.
        if (Find(from) is not { } old || (old is { Keys: null, Rows.Count: 0 } && state.IsTransactional)) return null;
        return Find(to) is { Keys: { } declared, Rows.Count: 0 } next
            && declared.Description.Any(shape => shape == old.KeyShape || keys.Knows(old, shape))
            ? next
            : throw new InvalidOperationException($"\"{from}\" cannot be renamed: \"{to}\" must be declared, be "
                + $"empty, and have keys of the same type, {old.KeyShape}.");
    }

    /// <summary>Moves the rows of a table to an empty one, and drops the first.</summary>
    public void Rename(string from, StoredTable to)
    {
        if (Find(from) is { } old)
        {
            // In a deterministic group, a conflict with the moved record would stop all nodes at the next command.
            if (state.IsTransactional && old.Rows.Count > 0) keys.Move(from, to.Name);
            // A fork, because a transaction finds its objects by their TableRows, and the rows now have another type.
            to.Replace(old.Rows.Fork(), old.Contents.Forms);
        }

        Drop(from);
    }

    /// <summary>Exchanges the names and rows of two tables, so that each declaration stands for the other's.</summary>
    public void Swap(StoredTable one, StoredTable other)
    {
        kept.RollBack();
        (one.Contents, other.Contents) = (other.Contents, one.Contents);
        (tables[one.Name], tables[other.Name]) = (one, other);
    }

    /// <summary>
    /// Replaces all tables by copy-on-write forks. An undo log would instead keep each replaced row of a table on disk
    /// in memory, and put it into the write buffer at the rollback.
    /// </summary>
    /// <param name="isEmpty">Whether the forks begin without rows.</param>
    /// <returns>An action that brings the tables back. No flush may begin or end before it.</returns>
    public Action Fork(bool isEmpty)
    {
        kept.RollBack();
        var saved = tables.Values.Select(table => (Table: table, table.Contents)).ToList();
        foreach (var table in tables.Values) table.Rows = isEmpty ? new TableRows() : table.Rows.Fork();
        return () =>
        {
            tables.Clear();
            foreach (var (table, contents) in saved) (tables[contents.Name] = table).Contents = contents;
        };
    }

    void Empty(StoredTable table)
    {
        table.Replace(new TableRows(), []);
        if (table.ValueType is null) tables.Remove(table.Name);
    }
}
