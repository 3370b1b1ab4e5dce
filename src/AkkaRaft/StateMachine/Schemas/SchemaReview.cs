using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>A reason why a build may not fit the data.</summary>
/// <param name="Why">A clause, with the remedy.</param>
/// <param name="Scan">Null if the reason is certain. Otherwise it searches the rows, and returns one that proves the
/// reason, as a clause; null if there is none.</param>
internal sealed record Suspicion(string Why, Func<string?>? Scan = null)
{
    /// <summary>Whether a step that rewrites the rows would store the wrong values, and so hide them.</summary>
    public bool MisleadsSteps { get; init; }

    /// <summary>Whether the running build can write a row that proves the reason, after a scan has found none.
    /// </summary>
    public bool MayArise { get; init; }

    /// <summary>Set if only such a new row can prove it then, whatever the other rows and the time are.</summary>
    public RowRecheck? Recheck { get; init; }
}

/// <summary>Repeats the scan of a <see cref="Suspicion"/> for the rows of a table that were written since.</summary>
internal readonly record struct RowRecheck(StoredTable Table, Func<RecentKeys, string?> Scan);

/// <summary>Compares a build's schema with the recorded ones, so that only the suspect tables must be read.</summary>
/// <remarks>
/// A recorded section is never suspect. So a restart or a rollback is never refused, and one bad row cannot stop all
/// builds. A table without any record is trusted, because it is new, or older than the record.
/// </remarks>
internal sealed class SchemaReview(
    MachineDefinition machine, MachineSchema schema, IEnumerable<RecordedSection> record, TimeProvider time)
{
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

    public IEnumerable<Suspicion> Run() => OfSteps().Concat(OfUnfinishedVersion()).Concat(OfAbandonedTables())
        .Concat(schema.Tables.SelectMany(one => OfTable(one.Table, one.Section)));

    static string CannotRead(StoredTable table, List<string> reasons) =>
        $"it cannot read the rows of \"{table.Name}\": {string.Join(". Also, ", reasons.Take(ShownReasons))}"
        + (reasons.Count > ShownReasons ? $". There are {reasons.Count - ShownReasons} more reasons" : "");

    // Other changes of a key are refused at the start, with their own remedies.
    static IEnumerable<Suspicion> OfKeys(DeclaredKeys keys, List<string> stored) =>
        keys.WhyNot(stored) is null && keys.WhyReplaced(stored) is { } why ? [new Suspicion(why)] : [];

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

    // A migration records its schema with its writes. So only a build of release 0.6 can have served ahead of its
    // version. The record does not say whether that version has a step, which this build might skip, or run over the
    // writes of that build's handlers.
    IEnumerable<Suspicion> OfUnfinishedVersion() =>
        from recorded in _recorded[MachineSchema.Steps]
        let served = recorded.Section.Steps.DefaultIfEmpty().Max()
        where recorded.State == SectionState.Latest && served > Version && machine.Versions.Newest > Version
        select new Suspicion($"a build of release 0.6 has served with Version({served}), but the group is still in "
            + $"version {Version}, so that step is pending. Run that build on all nodes until akkaraft status shows "
            + $"version {served}, and then deploy this one. Override this only if the Migration of this build does all "
            + "that the step did, and keeps what that build's handlers have written");

    IEnumerable<Suspicion> OfAbandonedTables()
    {
        var added = schema.Tables.Select(one => one.Table)
            .Where(table => !_recorded.Contains(table.Name) && table.Rows.Count == 0).ToList();
        return from old in _recorded
            let table = _tables.Schema.Find(old.Key)
            where old.Key != MachineSchema.Steps && table?.Keys is null && (!HasRows || table?.Rows.Count > 0)
            let latest = old.FirstOrDefault(one => one.State == SectionState.Latest)
            where latest is not null && added.Count > 0
            let next = added.Find(one => one.Keys!.WhyNot(latest.Section.Keys) is null) ?? added[0]
            select new Suspicion($"\"{old.Key}\" is no longer declared, and \"{next.Name}\" is new and empty. If the "
                + $"table was renamed, call RenameTable(\"{old.Key}\", \"{next.Name}\") in a Migration. If its rows "
                + $"can go, call DropTable(\"{old.Key}\") there");
    }

    IEnumerable<Suspicion> OfTable(StoredTable table, SchemaSection own)
    {
        var all = _recorded[table.Name].ToList();
        if (all.Exists(one => one.Section == own)) return [];
        var search = new TableSearch(_tables, table, time);
        var latest = all.Find(one => one.State == SectionState.Latest);
        var mayHaveRows = !HasRows || table.Rows.Count > 0;

        // If a build with these types and indexes has served, only what its outline lacks can have changed.
        var twins = all.FindAll(one => one.Section.Outline == own.Outline);
        var suspicions = OfTypes(table, twins.Count > 0 ? twins : all, search, mayHaveRows)
            .Concat(OfKeys(table.Keys!, [.. all.SelectMany(one => one.Section.Keys)]));
        if (!mayHaveRows || latest is null) return suspicions;

        // Release 0.6 records no defaults, and may have led since this release has recorded them for the same build.
        var members = all.Where(one => one == latest || one.Section.Outline == latest.Section)
            .SelectMany(one => schema.FitOf(table, one.Section).Members).ToList();
        var narrowed = from position in all.SelectMany(one => one.Section.NullableKeyParts).Except(own.NullableKeyParts)
            select new Suspicion($"part {position} of the keys of \"{table.Name}\" is no longer nullable, and would "
                + "read null as 0. Keep it nullable, or remove those rows first",
                () => search.FindNullInKey(position));
        return suspicions.Concat(narrowed).Concat(OfDefaults(table, own, members, search)).Concat(
            from index in twins.Count > 0 ? [] : table.Indexes?.All ?? []
            from suspicion in OfIndex(index, latest.Section, members.Exists(member => member.IsNew), search)
            select suspicion);
    }

    IEnumerable<Suspicion> OfTypes(StoredTable table, List<RecordedSection> recorded, TableSearch search,
        bool mayHaveRows)
    {
        List<string> certain = [], possible = [];
        foreach (var old in recorded.Where(one => one.State != SectionState.Unreadable))
        {
            var (fit, mayWrite) = (schema.FitOf(table, old.Section), old.State == SectionState.Latest && !IsAfterSteps);
            (mayWrite ? certain : possible).AddRange(fit.Unreadable);
            if (mayWrite || mayHaveRows) certain.AddRange(fit.Misread);
        }

        (certain, possible) = ([.. certain.Distinct()], [.. possible.Except(certain)]);
        if (certain.Count > 0) yield return new Suspicion(CannotRead(table, certain));
        if (possible.Count > 0 && mayHaveRows)
            yield return new Suspicion(CannotRead(table, possible), search.FindUnreadable);
    }

    IEnumerable<Suspicion> OfDefaults(StoredTable table, SchemaSection own, List<MemberMatch> members,
        TableSearch search)
    {
        var types = own.ReadTypes();
        foreach (var (owner, member, isNew, before) in members.Distinct())
        {
            if (types.GetValueOrDefault(TypeText.Of(owner))?.Defaults.GetValueOrDefault(member.Name) is not { } now)
                continue;
            var lacking = new LackingMember(owner, member.Name);
            if (isNew && now == MemberDefaults.Varies && HasRows)
                yield return new Suspicion($"{owner}.{member.Name} is new, and its default varies, so the older rows "
                    + $"of \"{table.Name}\" would get another value at each read. Assign the value where a row is "
                    + "created, or add a Migration that writes each row back", () => search.FindLacking(lacking))
                    { MayArise = true, Recheck = new(table, keys => search.Among(keys).FindLacking(lacking)) };
            else if (before is not (null or MemberDefaults.Varies)
                && !schema.Defaults.AreSame(before, now, member.Type))
                yield return new Suspicion($"the default of {owner}.{member.Name} has changed from {before} to {now}, "
                    + $"and so would the rows of \"{table.Name}\" that are older than that member. Keep the default, "
                    + "and assign the new value where a row is created. Or first deploy a Migration that writes each "
                    + "row back", () => search.FindLacking(lacking)) { MisleadsSteps = true };
        }
    }

    IEnumerable<Suspicion> OfIndex(IndexDefinition index, SchemaSection latest, bool hasNewMembers, TableSearch search)
    {
        var before = latest.SelectorOf(index);
        if (before is not null && before != index.Source)
            yield return new Suspicion($"the selector of {index} has changed, but not its revision. Pass "
                + $"\"revision: {index.Revision + 1}\", so that it is built anew", () => search.FindOtherKeys(index));

        // A selector that is the same may call a method that uses a new member.
        if (!HasRows || (before == index.Source && !(hasNewMembers && index.Kind == RaftIndexKind.Expiry))) yield break;
        if (index.Kind == RaftIndexKind.Expiry)
            yield return new Suspicion($"{index} would remove rows that are older than one of their members, and have "
                + "its default, such as 0 days. Check the selector, or set that member in a Migration",
                () => search.FindDueByDefault(index)) { MayArise = true };
        if (before != index.Source)
            yield return new Suspicion($"{index} is new or changed, and cannot take all rows. Correct the selector, or "
                + "correct the rows, by commands or in a Migration", () => search.FindUnfit(index))
            {
                MayArise = true,
                Recheck = index.IsUnique ? null : new(index.Owner.Table, keys => search.Among(keys).FindUnfit(index)),
            };
    }
}
