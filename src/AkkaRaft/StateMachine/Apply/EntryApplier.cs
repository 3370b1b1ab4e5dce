using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Applies committed entries in order. It passes a transaction to <see cref="TransactionApplier"/>, and an entry of a
/// deterministic group to <see cref="CommandApplier"/>. It applies the library's own entries itself, such as those of
/// sessions. Like <see cref="RaftCore"/> it takes inputs and returns values, and knows no actor or disk.
/// </summary>
/// <remarks>
/// The methods that run for each command are optimized at their first call, here and in what they use: the replay of a
/// million entries would be over before tiered compilation got to them.
/// </remarks>
internal sealed class EntryApplier(
    MachineDefinition machine, ReplicatedState state, CommandApplier commands, StepRunner steps, BuildTrial trial)
{
    readonly TransactionApplier _transactions = new(machine, state);

    // The entry after a release of timers or of the outbox.
    LogIndex _releasingEntry;

    public INodeObserver? Observer { get; init; }

    /// <summary>Whether the machine goes on after a migration to a version that it lacks.</summary>
    public bool MayStandBy { get; init; }

    /// <summary>Captures the state at the entry that begins a state check (a comparison of replicas).</summary>
    public required Func<EntryId, CapturedState> Capture { get; init; }

    /// <summary>Only measures entries; no state depends on it.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public required MachineActivity Activity { get; init; }

    /// <summary>Applies a batch in order. If the output has a fault, the state is unusable.</summary>
    public ApplyOutput Apply(IReadOnlyList<CommittedEntry> entries, bool reportsKeys = false)
    {
        var output = new ApplyOutput(commands.NewReport()) { Written = reportsKeys ? new(entries.Count) : null };
        machine.Tables?.Undo.Committed = output.Written;
        // Typically clients wait either for most entries of a batch, as at a leader, or for none.
        if (entries is [.., { WantsResult: true }]) output.Results.Capacity = entries.Count;
        try
        {
            LogEntry? previous = null;
            for (var i = 0; i < entries.Count; i++)
            {
                var entry = entries[i];
                var began = entry.Timed is null ? 0 : Time.GetTimestamp();
                Apply(entry, continues: ReferenceEquals(entry.Holder, previous), output);
                entry.Timed?.ApplyTime = Time.GetElapsedTime(began);
                previous = entry.Holder;
            }

            trial.OnApplied(output);
        }
        catch (Exception fault) when (fault is StateMachineFailedException or ReplayRequiredException)
        {
            output.Fault = fault;
        }

        machine.Tables?.Undo.Committed = null;

        return output;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    void Apply(in CommittedEntry committed, bool continues, ApplyOutput output)
    {
        if (committed.Index != state.Applied.Next)
            Invariant.Broken($"the state machine has applied up to {state.Applied} and is given entry "
                + $"{committed.Entry.Id}; indexes must be consecutive");
        if (committed.Holder is EntryRun { IsOfTransactions: true } run) ApplyInRun(run, committed, continues, output);
        else ApplyAlone(committed, output);
    }

    // The entries of a run have the same clocks, so only the first can move the state's. None needs an object.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    void ApplyInRun(EntryRun run, in CommittedEntry committed, bool continues, ApplyOutput output)
    {
        if (continues)
        {
            Activity.Continue(committed.Index.Value);
        }
        else
        {
            Activity.Begin(MachineWork.Entry, committed.Index.Value);
            state.Advance(run);
        }

        var ended = _transactions.Apply(run, committed.Index, continues, output);
        if (ended is { } answer && committed.WantsResult) output.Results.Add(answer);
        state.Applied = committed.Index;
        Observer?.Applied(committed.Entry, null);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    void ApplyAlone(in CommittedEntry committed, ApplyOutput output)
    {
        var entry = committed.Entry;
        Activity.Begin(MachineWork.Entry, entry.Index.Value);
        if (!KeptWrites.Outlast(entry)) machine.Tables?.Kept.RollBack();
        state.Advance(entry);
        using var rules = LegacyReading.ForFormat(entry.Moment.Format);
        object? result = null;
        var ended = entry switch
        {
            CommandEntry command => PayloadOf(command) is var payload && payload.SerializerId == Payload.TransactionId
                ? _transactions.Apply(command, payload, output)
                : commands.Apply(command, payload, committed, output, out result),
            OpenSessionEntry open => SessionEntryResults.OfOpening(open, state.Sessions.Open(open.Session, open.Limits,
                evicts: entry.Moment.Rules.EvictsSessions)),
            KeepSessionEntry keep => SessionEntryResults.OfKeeping(keep,
                state.Sessions.Keep(keep.Session, keep.LowestUnanswered, keep.Closes)),
            AgreementEntry agreement => Agree(agreement, output),
            NoteEntry note => Apply(note, committed, output),
            NoOpEntry { StatesMachineKind: true } => RequireSameKind(entry),
            NoOpEntry { Seed: var seed } when seed != 0 && state.Rules.StepsRunOnLeader => DiscardPieces(),
            _ => null,
        };
        if (ended is { } answer && committed.WantsResult) output.Results.Add(answer);
        state.Applied = entry.Index;
        Observer?.Applied(entry, result);
    }

    // A large payload has arrived in earlier entries, as fragments.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    Payload PayloadOf(CommandEntry entry) =>
        PayloadReference.In(entry.Command) is { } large ? state.Fragments.Take(large) : entry.Command;

    EntryResult? RequireSameKind(LogEntry entry) =>
        MachineKinds.WhyNot(machine.TransactionsSince, state.IsTransactional, state.Version) is { } why
            ? throw new StateMachineFailedException(entry.Id, "the group's kind of state machine",
                $"The state machine {machine.Type} could not apply entry {entry.Index}, and the node stops: {why}. No "
                + "data is lost.", null)
            : null;

    EntryResult? Apply(NoteEntry entry, CommittedEntry committed, ApplyOutput output)
    {
        switch (entry.Note)
        {
            case CheckBegun when !committed.IsCheckOver:
                output.Captured = Capture(entry.Id);
                break;
            case ActionOrder order:
                var selected = order.OfOutbox ? state.Outbox.ApplyOrder(order) : state.Timers.ApplyOrder(order);
                output.Orders = output.Orders.Add((entry.Id, selected));
                if (!order.Drops && entry.Index != _releasingEntry) Resume(order, entry.Index, output);
                break;
            case Purged purged:
                state.Sessions.ForgetResults();
                state.Feeds.TrimAll(purged.Through);
                break;
            // Only a deterministic group appends the following. A transaction contains its firing or delivery.
            case TimerFired or DeliveryEnded:
                commands.ApplyAction(entry, committed.Recorded, output);
                break;
            case FailureRecord record:
                commands.Apply(record, entry.Index, output.Commands);
                break;
        }

        return null;
    }

    void Resume(ActionOrder order, LogIndex index, ApplyOutput output)
    {
        var only = order.ReleasedKind;
        if (order.Releasing is not null) _releasingEntry = index.Next;
        if (only is null or RaftHoldKind.Handlers) output.ResumedAt = index;
        if (only is null or RaftHoldKind.Build) output.StepsResumedAt = index;
        output.RetriesMigration |= only == RaftHoldKind.Build || order == ActionOrder.RetryMigration;
    }

    // A new leader never completes its predecessor's migration, because it cannot know whether it has all pieces.
    EntryResult? DiscardPieces()
    {
        machine.Tables?.Schema.Drop(MigrationPieces.Name);
        return null;
    }

    EntryResult? Agree(AgreementEntry entry, ApplyOutput output)
    {
        var (from, wasEvaluated) = (state.Version, state.IsTransactional && state.Rules.StepsRunOnLeader);
        // Pieces need no code of the application, and the group may need this node's vote until it is replaced.
        if (!(wasEvaluated && MayStandBy) && machine.Versions.WhyTooOld(entry.Gained) is { } why)
            throw ApplyFault.Of(machine, entry, "the group's agreement", why, null);
        state.Agree(entry.Gained);
        RequireSameKind(entry);
        if (state.Version == from) return null;
        // The steps may drop and rename tables, and the new version may have other handlers.
        output.Written = null;
        output.LastRun = entry.Index;
        if (state.IsTransactional) output.UpgradedAt = entry.Index;
        var upgrade = $"the upgrade from version {from} to {state.Version}";
        if (wasEvaluated) ApplyPieces(entry, upgrade);
        else if (steps.Apply(entry, from) is { Cause: var cause })
            throw ApplyFault.Of(machine, entry, upgrade, $"it threw {UserErrors.TypeOf(cause).Name}: {cause.Message}",
                UserErrors.Restore(cause));
        return null;
    }

    void ApplyPieces(AgreementEntry entry, string upgrade)
    {
        try
        {
            MigrationPieces.Apply(machine.Tables!, state, entry.Index, Activity);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            throw ApplyFault.Of(machine, entry, upgrade, $"its writes cannot be stored: {cause.Message}", cause);
        }
    }
}
