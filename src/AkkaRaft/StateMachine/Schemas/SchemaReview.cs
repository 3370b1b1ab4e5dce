using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>A reason why a build may not fit the data.</summary>
/// <param name="Why">A clause, with the remedy.</param>
/// <param name="Scan">Null if the reason is certain. Otherwise it searches the rows, and returns one that proves the
/// reason, as a clause; null if there is none.</param>
internal sealed record Suspicion(string Why, Func<string?>? Scan = null)
{
    /// <summary>The <see cref="SchemaReview.SizeClassOf"/> its table. A scan holds until that has grown.</summary>
    public int Size { get; init; }
}

/// <summary>Compares a build's schema with the recorded ones, so that only the suspect tables must be read.</summary>
/// <remarks>
/// A recorded section is never suspect. So a restart or a rollback is never refused, and one bad row cannot stop all
/// builds. A table without any record is trusted, because it is new, or was written by release 0.5.
/// </remarks>
internal sealed class SchemaReview(
    MachineDefinition machine, MachineSchema schema, IEnumerable<RecordedSection> record, TimeProvider time)
{
    /// <summary>In a smaller table, all rows may well be due by chance.</summary>
    const int RowsOfSuspectExpiry = 100;

    /// <summary>A finding travels in the node's status, which must fit into one message.</summary>
    const int ShownReasons = 20;

    readonly ILookup<string, RecordedSection> _recorded = record.ToLookup(one => one.Name);
    readonly TableStore _tables = machine.Tables!;

    /// <summary>The version that the group runs. If the steps have just run, it is the one before them.</summary>
    public required int Version { get; init; }

    /// <summary>Whether the tables are as the pending steps leave them. No older build can write after that.</summary>
    public bool IsAfterSteps { get; init; }

    /// <summary>Whether the tables have the group's rows. Otherwise no suspicion can be cleared by a scan.</summary>
    public bool HasRows { get; init; } = true;

    /// <summary>Whether a <c>Version</c> step that has yet to run may drop or rename a table.</summary>
    public Func<string, bool> MayEnd { get; init; } = _ => false;

    /// <summary>The rules treat all tables of one class alike: empty, small, or others.</summary>
    public static int SizeClassOf(StoredTable table) =>
        table.Rows.Count switch { 0 => 0, < RowsOfSuspectExpiry => 1, _ => 2 };

    public IEnumerable<Suspicion> Run() => OfSteps().Concat(OfAbandonedTables()).Concat(schema.Tables.SelectMany(
        one => OfTable(one.Table, one.Section), (one, found) => found with { Size = SizeClassOf(one.Table) }));

    static string CannotRead(StoredTable table, List<string> reasons) =>
        $"it cannot read the rows of \"{table.Name}\": {string.Join(". Also, ", reasons.Take(ShownReasons))}"
        + (reasons.Count > ShownReasons ? $". There are {reasons.Count - ShownReasons} more reasons" : "");

    IEnumerable<Suspicion> OfSteps()
    {
        // A build that was rolled back before its step ran proves nothing about that step.
        var known = _recorded[MachineSchema.Steps].Where(one => one.Section.Steps.Any(step => step >= Version))
            .SelectMany(one => one.Section.Steps).ToHashSet();
        return from step in machine.Versions.StepsBetween(1, Math.Min(Version, known.DefaultIfEmpty().Max()))
            where !known.Contains(step.Version)
            select new Suspicion($"the step of version {step.Version} is new, but version {Version} is deployed "
                + $"already, so that step would never run. Give it a number above {machine.Versions.Newest}");
    }

    IEnumerable<Suspicion> OfAbandonedTables()
    {
        var added = schema.Tables.Select(one => one.Table)
            .Where(table => !_recorded.Contains(table.Name) && table.Rows.Count == 0).ToList();
        return from old in _recorded
            let table = _tables.Schema.Find(old.Key)
            where old.Key != MachineSchema.Steps && table?.Keys is null && (!HasRows || table?.Rows.Count > 0)
            let latest = old.FirstOrDefault(one => one.State == SectionState.Latest)
            where latest is not null && added.Count > 0 && !MayEnd(old.Key)
            let next = added.Find(one => one.Keys!.WhyNot(latest.Section.Keys) is null) ?? added[0]
            select new Suspicion($"\"{old.Key}\" is no longer declared, and \"{next.Name}\" is new and empty. If the "
                + $"table was renamed, call RenameTable(\"{old.Key}\", \"{next.Name}\") in a Migration. If its rows "
                + $"can go, call DropTable(\"{old.Key}\") there");
    }

    IEnumerable<Suspicion> OfTable(StoredTable table, SchemaSection own)
    {
        var recorded = _recorded[table.Name].Where(one => one.State != SectionState.Unreadable).ToList();
        if (_recorded[table.Name].Any(one => one.Section == own)) yield break;
        var mayHaveRows = !HasRows || table.Rows.Count > 0;
        var reasons = recorded.SelectMany(old => schema.WhyNotRead(table, old.Section), (old, why) => (old.State, why))
            .ToLookup(one => one.State == SectionState.Latest && !IsAfterSteps, one => one.why);
        List<string> certain = [.. reasons[true].Distinct()], possible = [.. reasons[false].Except(certain)];
        if (certain.Count > 0) yield return new Suspicion(CannotRead(table, certain));
        if (possible.Count > 0 && mayHaveRows)
            yield return new Suspicion(CannotRead(table, possible), () => FindUnreadable(table));

        if (!mayHaveRows || recorded.Find(one => one.State == SectionState.Latest) is not { } latest) yield break;
        foreach (var index in table.Indexes?.All ?? [])
        {
            var before = latest.Section.SelectorOf(index);
            if (before == index.Source) continue;
            if (before is not null)
                yield return new Suspicion($"the selector of {index} has changed, but not its revision. Pass "
                    + $"\"revision: {index.Revision + 1}\", so that it is built anew", () => FindOtherKeys(index));
            if (index.Kind == RaftIndexKind.Expiry && HasRows && table.Rows.Count >= RowsOfSuspectExpiry)
                yield return new Suspicion($"{index} is new or changed, and would empty the table. Check its "
                    + "selector: old rows have the default of a new member, such as 0 days", () => AreAllDue(index));
        }
    }

    IEnumerable<(Row Row, RowTrial Read)> RowsOf(StoredTable table) =>
        table.Rows.Scan(KeyRange.All).Select(row => (row, _tables.TryRead(table, row)));

    string? FindUnreadable(StoredTable table) => RowsOf(table).Where(one => one.Read.Error is not null)
        .Select(one => $"the row with the key {KeyText.Of(one.Row.Key)} is unreadable").FirstOrDefault();

    // An index that is not ready has no entries to compare. Its build gives each row the keys of the new selector.
    string? FindOtherKeys(IndexDefinition index)
    {
        var state = _tables.Indexes.Catalog.StateOf(index.Owner);
        if (state.Begun.Where(one => one.Definition == index && one.IsReady).ToList() is not [var begun]) return null;
        List<KeyChange> changes = [];
        foreach (var (row, read) in RowsOf(index.Owner.Table).Where(one => one.Read.Error is null))
        {
            _tables.Indexes.Keys.Of([begun], row.Key, read.Value);
            var stored = index.Owner.Reverse.Rows.Find(row.Key) is { Exists: true } reverse ? reverse.Value : default;
            IndexKeys.Compare(state, stored, _tables.Indexes.Keys.Last, changes);
            if (changes.Exists(change => change.Index == begun))
                return $"the row with the key {KeyText.Of(row.Key)} has other index keys now";
        }

        return null;
    }

    string? AreAllDue(IndexDefinition expiry)
    {
        var now = time.GetUtcNow().UtcTicks;
        return RowsOf(expiry.Owner.Table).All(one => _tables.Indexes.Keys.Single(expiry, one.Read.Value)
            is { IsEmpty: false } key && IndexReporter.TimeOf(key) <= now)
            ? $"all {expiry.Owner.Table.Rows.Count} rows are due"
            : null;
    }
}
