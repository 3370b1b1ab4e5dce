namespace AkkaRaft.StateMachine;

/// <summary>
/// Lets handlers and earlier steps use a table under its new name before the step that renames it has run. Otherwise
/// the new build would find that table empty during the rolling deployment, and for as long as the migration fails.
/// </summary>
internal sealed class PendingRenames(MachineDefinition machine, ReplicatedState state, RenameTrial trial)
{
    readonly List<(StoredTable Declared, StoredTable Stored)> _aliases = [];

    TableStore Tables => machine.Tables!;

    /// <inheritdoc cref="RenameTrial.RunIfDue" />
    public bool Prepare() => trial.RunIfDue();

    /// <inheritdoc cref="RenameTrial.MayEnd" />
    public bool MayEnd(string table) => trial.MayEnd(table);

    /// <summary>
    /// Gives each such table its old name and rows, until the result is disposed of. That must happen before the next
    /// entry, snapshot or state check, which must not depend on this build.
    /// </summary>
    public Aliases Use()
    {
        if (!Prepare()) return default;
        if (trial.WhyIncomplete is { } why) BlockPossibleTargets(why);
        return UseThoseAfter(state.Version);
    }

    /// <summary>
    /// Like <see cref="Use"/>, for the step of a version. It gets no alias for what it renames itself, because it may
    /// clear the target first.
    /// </summary>
    public Aliases UseThoseAfter(int version)
    {
        foreach (var (name, source) in SourcesAfter(version))
        {
            var (target, stored) = (Tables.Schema.Find(name), Tables.Schema.Find(source));
            if (target is null || !IsEmpty(target) || stored?.Keys is not null) continue;
            if (WhyNoTarget(source, target) is { } why) target.WhyUnusable = $"a step renames \"{source}\", and {why}";
            else _aliases.Add((target, stored ?? Tables.Named(source, target.KeyShape)));
        }

        // The review is cached, and must be that of the declared names.
        _ = Tables.Keys.Review;
        SwapAliases();
        return new Aliases(this);
    }

    /// <summary>The present name of each table that later steps rename, perhaps in turn, by its final name.</summary>
    Dictionary<string, string> SourcesAfter(int version)
    {
        Dictionary<string, string> sources = [];
        foreach (var (_, from, to) in trial.Renames.Where(rename => rename.Version > version))
        {
            var source = sources.Remove(from, out var earlier) ? earlier : from;
            if (!sources.ContainsValue(source)) sources[to!] = source;
        }

        return sources;
    }

    void BlockPossibleTargets(string why)
    {
        var known = SourcesAfter(state.Version);
        foreach (var target in Tables.All.Where(table => IsEmpty(table) && !known.ContainsKey(table.Name)))
        {
            if (Tables.Schema.Undeclared.Except(known.Values).FirstOrDefault(name => WhyNoTarget(name, target) is null)
                is { } source)
                target.WhyUnusable = $"\"{target.Name}\" is empty, and it is unknown whether a pending Version step "
                    + $"renames \"{source}\" to it, because {why}. Make the steps work on empty tables, as they must "
                    + "in a new group";
        }
    }

    static bool IsEmpty(StoredTable table) =>
        table is { Keys: not null, Rows.Count: 0 } && !StoredTable.IsHidden(table.Name);

    string? WhyNoTarget(string source, StoredTable target) => target.Keys!.WhyNot(Tables.Schema.StoredKeysOf(source));

    void SwapAliases()
    {
        foreach (var (declared, stored) in _aliases) Tables.Schema.Swap(declared, stored);
    }

    void End()
    {
        SwapAliases();
        _aliases.Clear();
        foreach (var table in Tables.All) table.WhyUnusable = null;
    }

    /// <summary>Ends the aliases, if there are any.</summary>
    public readonly struct Aliases(PendingRenames? owner) : IDisposable
    {
        public void Dispose() => owner?.End();
    }
}
