using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>A declared index that the catalog has. Reverse rows refer to it by its number.</summary>
internal sealed record BegunIndex(IndexDefinition Definition, int Number, bool IsReady);

/// <summary>A table's declared indexes, matched with its record in the catalog. It is immutable.</summary>
internal sealed class IndexState
{
    /// <param name="declared">The table's indexes in this build.</param>
    /// <param name="record">The table's record, if it is valid and has this build's reverse table.</param>
    public IndexState(TableIndexes declared, Proto.IndexedTable? record)
    {
        (Declared, Record) = (declared, record);
        var matches = (record?.Indexes ?? []).Join(declared.All, stored => stored.Entries, own => own.Entries.Name,
            (stored, own) => (Stored: stored, Own: own)).ToList();
        Begun = [.. matches.Select(match => new BegunIndex(match.Own, match.Stored.Number, match.Stored.IsReady))];
        IsComplete = Begun.Count(index => index.IsReady) == declared.All.Count;
        IsAsDeclared = matches.Count == declared.All.Count && matches.Count == record?.Indexes.Count
            && matches.TrueForAll(match => match.Stored.IsUnique == match.Own.IsUnique);
    }

    public TableIndexes Declared { get; }

    public Proto.IndexedTable? Record { get; }

    /// <summary>In the order of their numbers.</summary>
    public ImmutableArray<BegunIndex> Begun { get; }

    /// <summary>Whether all declared indexes are ready.</summary>
    public bool IsComplete { get; }

    /// <summary>Whether the record has exactly the declared indexes.</summary>
    public bool IsAsDeclared { get; }

    /// <returns>Null if the index with this number was dropped.</returns>
    public BegunIndex? Find(int number)
    {
        foreach (var index in Begun)
        {
            if (index.Number == number) return index;
        }

        return null;
    }

    public bool IsReady(IndexDefinition index) =>
        IsComplete || Begun.Where(begun => begun.IsReady).Select(begun => begun.Definition).Contains(index);
}
