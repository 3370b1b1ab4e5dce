namespace AkkaRaft.StateMachine;

/// <summary>
/// Lets a step use a table under the name that a later step of the same migration gives it. The build declares only
/// that name, so the earlier step would otherwise find the table empty.
/// </summary>
/// <param name="tables">The fork on which the steps run.</param>
/// <param name="moves">What the steps have dropped and renamed in a run on empty tables.</param>
internal sealed class PendingRenames(TableStore tables, IReadOnlyList<TableMove> moves)
{
    /// <summary>
    /// Runs a step while each such table has its old name and rows. The step gets no alias for what it renames itself,
    /// because it may clear the target first.
    /// </summary>
    /// <exception cref="IncompatibleStateException">The rows have other keys than their target.</exception>
    public void Run(int version, Action step)
    {
        List<(StoredTable Declared, StoredTable Stored)> aliases = [];
        foreach (var (name, source) in SourcesAfter(version))
        {
            var (target, stored) = (tables.Schema.Find(name), tables.Schema.Find(source));
            if (target is not { Keys: { } keys, Rows.Count: 0 } || stored?.Keys is not null) continue;
            if (keys.WhyNot(tables.Schema.StoredKeysOf(source)) is not { } why)
                aliases.Add((target, stored ?? tables.Named(source, target.KeyShape)));
            else if (stored?.Rows.Count > 0)
                throw new IncompatibleStateException($"a later step renames \"{source}\", and {why}");
        }

        // The review is cached, and must be that of the declared names.
        _ = tables.Keys.Review;
        foreach (var (declared, stored) in aliases) tables.Schema.Swap(declared, stored);
        try
        {
            step();
        }
        finally
        {
            foreach (var (declared, stored) in aliases) tables.Schema.Swap(declared, stored);
        }
    }

    /// <summary>The present name of each table that later steps rename, perhaps in turn, by its final name.</summary>
    Dictionary<string, string> SourcesAfter(int version)
    {
        Dictionary<string, string> sources = [];
        foreach (var (_, from, to) in moves.Where(move => move.Version > version && move.To is not null))
        {
            var source = sources.Remove(from, out var earlier) ? earlier : from;
            if (!sources.ContainsValue(source)) sources[to!] = source;
        }

        return sources;
    }
}
