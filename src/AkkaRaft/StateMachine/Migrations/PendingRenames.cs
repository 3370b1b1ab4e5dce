namespace AkkaRaft.StateMachine;

/// <summary>
/// Lets handlers use a table under its new name before the step that renames it has run. Otherwise the new build would
/// find that table empty during the rolling deployment, and for as long as the migration fails.
/// </summary>
/// <remarks>
/// Only running the steps tells what they rename, so they get a trial on empty tables, as in every new group. But a
/// step may hang or end the process. So the trial runs only if a rename is possible: the group has a table that this
/// build does not declare, and the build declares an empty one with the same keys. And it does not run while any node
/// reports that it has died or hangs in its own trial.
/// </remarks>
internal sealed class PendingRenames(
    MachineDefinition machine, ReplicatedState state, StepRunner steps, MachineActivity activity)
{
    // The trial's pieces are discarded, so any size will do.
    const int EntryBytes = 64 * 1024;

    readonly List<(StoredTable Declared, StoredTable Stored)> _aliases = [];
    readonly List<StoredTable> _unusable = [];
    Trial? _trial;

    TableStore Tables => machine.Tables!;

    /// <summary>
    /// Gives each such table its old name and rows, until the result is disposed of. That must happen before the next
    /// entry, snapshot or state check, which must not depend on this build.
    /// </summary>
    public Aliases Use()
    {
        if (!state.IsTransactional || !machine.Versions.HasStepsAfter(state.Version)) return default;
        var possible = PossibleRenames();
        // Before format 7 the group has no record of its tables, so an empty source would go unnoticed.
        if (possible.Count == 0 && (state.Format >= Formats.Integrity || !Tables.All.Any(IsEmpty))) return default;

        var trial = _trial?.From == state.Version ? _trial : RunTrial();
        foreach (var (name, source) in trial.Sources)
        {
            if (Tables.Schema.Find(name) is { } target && MayRename(source, target))
                _aliases.Add((target, Tables.Schema.Find(source) ?? Tables.Named(source, target.KeyShape)));
        }

        foreach (var (source, target) in trial.WhyIncomplete is null ? [] : possible)
        {
            if (trial.Sources.ContainsKey(target.Name) || trial.Sources.ContainsValue(source)) continue;
            _unusable.Add(target);
            target.WhyUnusable = $"\"{target.Name}\" is empty, and it is unknown whether a pending Version step "
                + $"renames \"{source}\" to it, because {trial.WhyIncomplete}. Make the steps work on empty tables, "
                + "as they must in a new group";
        }

        // The review is cached, and must be that of the declared names.
        _ = Tables.Keys.Review;
        SwapAliases();
        return new Aliases(this);
    }

    // An undeclared table counts even while it is empty, because a leader of the old build may still write to it.
    List<(string Source, StoredTable Target)> PossibleRenames() =>
    [
        .. from source in Tables.All.Where(table => table.Rows.Count > 0).Select(table => table.Name)
               .Union((state.Agreed ?? Capabilities.None).TableKeys.Keys)
           from target in Tables.All
           where MayRename(source, target)
           select (source, target),
    ];

    // The library's own tables begin with a tilde.
    static bool IsEmpty(StoredTable table) => table is { Keys: not null, Rows.Count: 0, Name: not ['~', ..] };

    bool MayRename(string source, StoredTable target) => IsEmpty(target) && !source.StartsWith('~')
        && Tables.Schema.Find(source)?.Keys is null && target.Keys!.WhyNot(Tables.Schema.StoredKeysOf(source)) is null;

    Trial RunTrial()
    {
        if (activity.IsRenameTrialWithheld)
            return new Trial(state.Version, [], "a node has died or hangs in a trial of the steps on empty tables");

        var entry = new AgreementEntry(new EntryId(state.Applied.Next, new Term(1)), state.WallClock,
            Capabilities.None with { Version = machine.Versions.Newest })
        { Moment = new LogMoment(state.Format, state.Clock - DateTimeOffset.UnixEpoch) };
        var writes = new MigrationWrites(EntryBytes);
        activity.BeginSteps(HandlerRunId.RenameTrial, state.Applied);
        var failure = steps.Try(entry, writes, onEmptyTables: true);
        activity.Begin(MachineWork.Batch, 0);

        Dictionary<string, string> sources = [];
        foreach (var (from, to) in writes.Renames)
        {
            // Several pending steps may rename one table in turn.
            var source = sources.Remove(from, out var earlier) ? earlier : from;
            if (!sources.ContainsValue(source)) sources[to] = source;
        }

        return _trial = new Trial(state.Version, sources, failure is null ? null : $"on empty tables {failure}");
    }

    void SwapAliases()
    {
        foreach (var (declared, stored) in _aliases) Tables.Schema.Swap(declared, stored);
    }

    void End()
    {
        SwapAliases();
        foreach (var table in _unusable) table.WhyUnusable = null;
        _aliases.Clear();
        _unusable.Clear();
    }

    /// <summary>Ends the aliases, if there are any.</summary>
    public readonly struct Aliases(PendingRenames? owner) : IDisposable
    {
        public void Dispose() => owner?.End();
    }

    /// <param name="From">The group's version at the trial.</param>
    /// <param name="Sources">The present name of each table that the steps rename, by its final name.</param>
    /// <param name="WhyIncomplete">Set if the steps may rename further tables.</param>
    sealed record Trial(int From, Dictionary<string, string> Sources, string? WhyIncomplete);
}
