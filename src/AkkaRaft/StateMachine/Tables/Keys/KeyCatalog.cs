namespace AkkaRaft.StateMachine;

/// <summary>The result of comparing this build's keys with the group's.</summary>
/// <param name="Unrecorded">What this node should record next if it leads; null if the record is complete.</param>
/// <param name="Conflict">Why this build cannot use one of its tables; null if it can use all.</param>
internal sealed record KeyReview(Capabilities? Unrecorded, string? Conflict);

/// <summary>
/// Compares the keys that this build declares with those of the stored rows, and with the group's record of them
/// (<see cref="Capabilities.TableKeys"/>).
/// </summary>
/// <remarks>
/// A node that knows of a conflict refuses to start. But a running node may learn of one later, for example because it
/// started without data. Stopping it could cost the group its majority, and storing rows needs no key type. So the
/// node keeps replicating the table, and only its handlers cannot use it.
/// </remarks>
internal sealed class KeyCatalog(ReplicatedState state, ICollection<StoredTable> tables)
{
    /// <summary>Large enums are recorded in several entries, because an entry must fit into one message.</summary>
    const int MaxTextsPerEntry = 500;

    Capabilities? _reviewed;
    KeyReview? _review;

    /// <summary>The same object until the group's agreement or the shape of a table changes.</summary>
    public KeyReview Review => _review is { } known && ReferenceEquals(_reviewed, state.Agreed) ? known : Compare();

    /// <summary>Why this build would misread the table's keys; null if it reads them correctly.</summary>
    public string? ConflictOf(StoredTable table) => Review.Conflict is null ? null : FindConflict(table);

    /// <summary>Whether this build or the group's record knows the shape as one of this table.</summary>
    public bool Knows(StoredTable table, string shape) =>
        table.Keys?.Description.Contains(shape) == true || RecordOf(table.Name).Contains(shape);

    /// <summary>Gives the table the shape of the rows that it is about to get.</summary>
    public void Adopt(StoredTable table, string shape)
    {
        if (table.Rows.Count > 0 && !(Knows(table, shape) && Knows(table, table.KeyShape)))
            throw new IncompatibleStateException($"\"{table.Name}\" has rows with keys of {table.KeyShape}, and gets "
                + $"one with {shape}. Declare it with the same keys on all nodes");
        (table.KeyShape, _review) = (shape, null);
    }

    /// <summary>In a version step: frees the name of a dropped table for other keys.</summary>
    public void Forget(string name)
    {
        if (state.Agreed is { } agreed && agreed.TableKeys.ContainsKey(name))
            state.Agreed = agreed with { TableKeys = agreed.TableKeys.Remove(name) };
    }

    /// <summary>In a version step: the record follows the rows of a renamed table.</summary>
    public void Move(string from, string to)
    {
        if (state.Agreed is { } agreed && agreed.TableKeys.TryGetValue(from, out var record))
            state.Agreed = agreed with { TableKeys = agreed.TableKeys.SetItem(to, record) };
    }

    KeyReview Compare()
    {
        string? conflict = null;
        List<(string Table, string Text)> missing = [];
        foreach (var table in tables)
        {
            if (table.Keys is not { } keys) continue;
            if (table.Rows.Count == 0 && !Knows(table, table.KeyShape)) table.KeyShape = keys.Shape;
            if (FindConflict(table) is { } why) conflict ??= why;
            else missing.AddRange(keys.Description.Except(RecordOf(table.Name)).Select(text => (table.Name, text)));
        }

        var next = missing.OrderBy(one => KeyEnums.IsMember(one.Text)).Take(MaxTextsPerEntry)
            .GroupBy(one => one.Table, one => one.Text).ToImmutableSortedDictionary(texts => texts.Key,
                texts => texts.ToImmutableSortedSet(StringComparer.Ordinal), StringComparer.Ordinal);
        _reviewed = state.Agreed;
        return _review = new KeyReview(next.IsEmpty ? null : new Capabilities { TableKeys = next }, conflict);
    }

    string? FindConflict(StoredTable table) =>
        table.Keys?.WhyNot(Knows(table, table.KeyShape) ? RecordOf(table.Name) : [table.KeyShape]);

    ImmutableSortedSet<string> RecordOf(string table) => (state.Agreed ?? Capabilities.None).KeysOf(table);
}
