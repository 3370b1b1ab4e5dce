using AkkaRaft.Settings;

namespace AkkaRaft.StateMachine;

/// <summary>Decides the <see cref="Fitness"/> of this build, on its machine's thread.</summary>
/// <remarks>
/// A verdict is kept until the recorded schema, the group's version or its format changes, so a failover repeats no
/// scan. Rows that are written meanwhile have the latest section, and a build that cannot read that section is unfit
/// without a scan. There are three exceptions. Some rules spare an empty table, so an unrecorded or unfit build
/// is judged again when a table gets rows. The running build may break a new rule, such as a unique index, so a leader
/// repeats those scans before it records its schema. And a pending <c>Migration</c> may remove unreadable rows, so the
/// leader's attempt repeats the trial on the rows that it leaves.
/// </remarks>
internal sealed class BuildTrial(MachineDefinition machine, ReplicatedState state, StepRunner steps, StartMachine start)
{
    /// <summary>The value of <c>accept-schema</c> in the Development environment.</summary>
    public const string AnySchema = "(any)";

    // Since the last change of the record: the tables that have had rows, and the suspicions that have passed.
    readonly HashSet<string> _filled = [];
    readonly HashSet<string> _passed = [];
    (bool IsTransactional, int Version, int Format) _assessed;

    // The passed suspicions that a later write may prove, each with the last entry that its scan has seen.
    readonly Dictionary<string, LogIndex> _provisional = [];

    // For those of them that have a recheck: the keys that were written since that scan, or earlier.
    readonly Dictionary<string, RecentKeys> _writtenSince = [];

    public MachineSchema Schema => field ??= new MachineSchema(machine, start.Codec);

    Fitness Fitness
    {
        get => start.Activity.Fitness;
        set => (start.Activity.Fitness, machine.Tables!.WhyInStandby) = (value, value.IsStandby ? value.Why : null);
    }

    bool NeedsMigration => machine.Versions.Newest > state.Version;

    SchemaRecord Record => machine.Tables!.Record;

    public void OnApplied(ApplyOutput output)
    {
        if (output.ChangesSchema) Forget();
        // A finding that arose while the log was replayed must also name what only a filled table makes suspect.
        var dependsOnSizes = Fitness is { Kind: FitnessKind.Unrecorded or FitnessKind.Unfit, NeedsMigration: false };
        if (output.ChangesSchema || output.RetriesMigration || (dependsOnSizes && NoteSizes())
            || _assessed != (state.IsTransactional, state.Version, state.Format)) Assess();
    }

    public void OnRestored()
    {
        Forget();
        Assess();
    }

    /// <summary>Finds the verdict anew, as far as that needs neither rows nor steps.</summary>
    public void Assess()
    {
        _assessed = (state.IsTransactional, state.Version, state.Format);
        if (!state.IsTransactional) return;
        NoteSizes();
        if (state.Version > machine.Versions.Newest)
        {
            Fitness = new(FitnessKind.Outdated, $"the group has migrated to version {state.Version}, and this build "
                + $"has {machine.Versions.Newest}. Deploy the new build");
        }
        else if (NeedsMigration)
        {
            Fitness = new(FitnessKind.Untried, $"the migration to version {machine.Versions.Newest} has not run, and "
                + "no rehearsal of it has finished on this node yet") { NeedsMigration = true };
        }
        else
        {
            var suspicions = start.IsOfNode ? Review(state.Version, isAfterSteps: false) : [];
            Fitness = suspicions.Count > 0 && suspicions.TrueForAll(one => one.Scan is not null)
                ? new(FitnessKind.Untried, "its build has changed what it stores, and has not checked the rows yet")
                : VerdictOf(FindingAmong(suspicions));
        }
    }

    /// <summary>Rehearses the pending <c>Migration</c>, or else scans the suspect tables.</summary>
    public void Run(RunTrial request)
    {
        if (Fitness.Kind != FitnessKind.Untried) return;
        var began = start.Time.GetTimestamp();
        start.Observer?.EvaluationBegins();
        start.Observer?.Reads("the trial");
        if (NeedsMigration)
        {
            start.Activity.BeginSteps(state.Applied);
            var failure = steps.Rehearse(steps.NextEntry(request.Build), ReviewOfSteps());
            if (failure is not null) OnFailed(failure);
            else
                Fitness = Fitness with
                {
                    Kind = FitnessKind.Rehearsed,
                    Why = $"the migration to version {machine.Versions.Newest} has not run. Its rehearsal took "
                        + $"{Phrase.Time(start.Time.GetElapsedTime(began))}, and requests will wait about as long",
                };
        }
        else
        {
            Scan();
        }

        start.Activity.Begin(MachineWork.Batch, 0);
        start.Observer?.EvaluationEnded();
    }

    /// <summary>Whether an unrecorded build still fits, although its predecessor has written since its trial.</summary>
    public bool Confirm()
    {
        if (IsAccepted || _passed.RemoveWhere(IsStale) == 0) return true;
        start.Observer?.Reads("the trial");
        Scan();
        start.Activity.Begin(MachineWork.Batch, 0);
        return !Fitness.IsStandby;

        bool IsStale(string why) => _provisional.TryGetValue(why, out var seen) && seen != state.Applied;
    }

    /// <summary>
    /// What must run after the steps of a <c>Migration</c>, on their fork; null outside a node. It records the
    /// schema with their writes. Otherwise a finding could arise after the migration, when no rollback is possible.
    /// </summary>
    public Func<string?>? ReviewOfSteps()
    {
        if (!start.IsOfNode) return null;
        var before = state.Version;
        List<Suspicion> proven =
        [
            .. from one in Review(before, isAfterSteps: false)
               where one.MisleadsSteps
               let proof = one.Scan!()
               where proof is not null
               select one with { Scan = () => proof },
        ];
        return () =>
        {
            var finding = FindingAmong([.. proven.UnionBy(Review(before, isAfterSteps: true), one => one.Why)]);
            if (finding is not null && !IsAccepted) return WithOverride(finding);
            Fitness = Fitness with { Accepted = finding };
            Record.Store(Schema);
            return null;
        };
    }

    /// <summary>A rehearsal or a leader's attempt has failed.</summary>
    public void OnFailed(FailedStep failure) => Fitness = failure.IsFinding ? Unfit($"{failure}")
        : Unfit($"{failure}. Correct the step or the data") with { Cause = failure.Cause };

    void Forget()
    {
        _filled.Clear();
        _passed.Clear();
        foreach (var keys in _writtenSince.Values) keys.Stop();
        _writtenSince.Clear();
    }

    void Scan()
    {
        start.Activity.BeginSteps(state.Applied);
        var suspicions = Review(state.Version, isAfterSteps: false);
        Fitness = VerdictOf(FindingAmong(suspicions.ConvertAll(Narrowed)));
        if (Fitness.IsStandby) return;
        _passed.UnionWith(suspicions.Select(one => one.Why));
        foreach (var one in suspicions.Where(one => one.MayArise)) _provisional[one.Why] = state.Applied;
        foreach (var one in suspicions)
        {
            if (one.Recheck?.Table.Uncommitted is not { } rows) continue;
            if (rows.Recorder is not { IsComplete: true }) rows.Recorder = new RecentKeys();
            _writtenSince[one.Why] = rows.Recorder;
        }
    }

    // Requests wait while a new leader repeats a scan. A table that was cleared or restored since has no recorder.
    Suspicion Narrowed(Suspicion one) => one.Recheck is { } recheck
        && _writtenSince.GetValueOrDefault(one.Why) is { IsComplete: true } keys
        && recheck.Table.Uncommitted.Recorder == keys
        ? one with { Scan = () => recheck.Scan(keys) }
        : one;

    bool IsAccepted => start.AcceptedSchema == AnySchema || start.AcceptedSchema == Schema.Hash;

    /// <returns>Whether a table has its first rows since the last change of the record.</returns>
    bool NoteSizes()
    {
        var hasGrown = false;
        foreach (var table in machine.Tables!.All.Where(table => !StoredTable.IsHidden(table.Name)))
            hasGrown |= table.Rows.Count > 0 && _filled.Add(table.Name);
        return hasGrown;
    }

    List<Suspicion> Review(int version, bool isAfterSteps) =>
    [
        .. new SchemaReview(machine, Schema, Record.Read(), start.Time)
            { Version = version, IsAfterSteps = isAfterSteps }
            .Run().Where(one => isAfterSteps || !_passed.Contains(one.Why)),
    ];

    // What is certain comes first, and the first finding ends the scans. The remaining suspicions are named too,
    // because accept-schema would override them as well.
    static string? FindingAmong(List<Suspicion> suspicions)
    {
        List<string> findings = [];
        foreach (var one in suspicions.OrderBy(one => one.Scan is not null))
        {
            if (one.Scan is null) findings.Add(one.Why);
            else if (findings.Count > 0) findings.Add($"{one.Why} (the rows were not checked for this)");
            else if (one.Scan() is { } proof) findings.Add($"{one.Why} ({proof})");
        }

        return findings.Count > 0 ? string.Join(". Also, ", findings) : null;
    }

    Fitness VerdictOf(string? finding) => finding is not null && !IsAccepted ? Unfit(WithOverride(finding))
        : start.IsOfNode && Record.ChangesFor(Schema).Any() ? new(FitnessKind.Unrecorded) { Accepted = finding }
        : Fitness.Serving;

    Fitness Unfit(string why) => new(FitnessKind.Unfit, why) { NeedsMigration = NeedsMigration };

    string WithOverride(string finding) => $"{finding}. If all of that is intended, set "
        + $"{RaftSettings.Section}.{SettingKeys.AcceptSchema} = {Schema.Hash} (in appsettings.json: AcceptSchema)";
}
