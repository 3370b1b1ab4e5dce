using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.StateMachine;

/// <summary>Runs the steps that lead to the version of an agreement.</summary>
internal sealed class StepRunner(
    MachineDefinition machine, ApplyScope scope, ReplicatedState state, ActionScope actions)
{
    /// <summary>
    /// Runs the steps on the real state, as each replica does in a deterministic group, at its switch to transactions,
    /// and for an entry of format 6. After a failure the state is unusable.
    /// </summary>
    public FailedStep? Apply(AgreementEntry entry, int from)
    {
        // Only a transaction tracks objects.
        scope.Transaction = machine.Tables is { HasTrackedTables: true } ? new() { IsMigration = true } : null;
        var failure = Run(entry, from);
        if (failure is null) actions.Commit();
        return failure;
    }

    /// <summary>The entry that steps see in a run whose writes are discarded.</summary>
    public AgreementEntry NextEntry(Capabilities gained) =>
        new(new EntryId(state.Applied.Next, new Term(1)), state.WallClock, gained)
            { Moment = new LogMoment(state.Format, state.Clock - DateTimeOffset.UnixEpoch) };

    /// <summary>Runs the steps on a fork of the tables, and keeps nothing but a record of their writes.</summary>
    /// <param name="entry">What the steps see as their entry.</param>
    /// <param name="writes">The record. It is incomplete after a failure.</param>
    /// <param name="observer">Sees the fork if the steps have succeeded.</param>
    /// <param name="review">Runs on the fork after the steps, and returns a finding or null. It may write.</param>
    public FailedStep? Try(AgreementEntry entry, MigrationWrites writes, INodeObserver? observer, Func<string?>? review)
    {
        var tables = machine.Tables!;
        if (machine.Versions.StepsBetween(state.Version, entry.Gained.Version).Count() < 2
            || !tables.Schema.Undeclared.Any()) return RunOnFork(entry, writes, onEmptyTables: false, observer, review);

        // A later step may rename a table that an earlier one uses. Only a run can tell, and it needs no rows.
        var trial = MigrationWrites.ToDiscard();
        return RunOnFork(entry, trial, onEmptyTables: true) is { } failure
            ? failure with { IsOnEmptyTables = true }
            : RunOnFork(entry, writes, onEmptyTables: false, observer, review, new PendingRenames(tables, trial.Moves));
    }

    /// <summary>
    /// Does all that a migration does on its leader, except for replication, and keeps nothing. With tables on disk,
    /// applying the writes takes a large part of the time for which requests will wait.
    /// </summary>
    /// <inheritdoc cref="Try" path="/param[@name='entry' or @name='review']" />
    [SuppressMessage("Design", "CA1031", Justification = "A lack of memory must fail the rehearsal, not the node.")]
    public FailedStep? Rehearse(AgreementEntry entry, Func<string?>? review)
    {
        if (TryForPieces(entry, review, out var pieces) is { } failure) return failure;
        var (agreed, discardFork) = (state.Agreed, machine.Tables!.Schema.Fork(isEmpty: false));
        try
        {
            state.Agree(entry.Gained);
            MigrationPieces.Rehearse(pieces, machine.Tables, state);
            return null;
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            return new FailedStep(entry.Gained.Version, UserErrors.Capture(cause));
        }
        finally
        {
            discardFork();
            state.Agreed = agreed;
        }
    }

    // A method of its own, so that the objects which the steps have tracked are garbage when it returns.
    FailedStep? TryForPieces(AgreementEntry entry, Func<string?>? review, out Queue<Payload> pieces)
    {
        var writes = MigrationWrites.ToRehearse();
        pieces = writes.Pieces;
        return Try(entry, writes, observer: null, review);
    }

    FailedStep? RunOnFork(AgreementEntry entry, MigrationWrites writes, bool onEmptyTables,
        INodeObserver? observer = null, Func<string?>? review = null, PendingRenames? renames = null)
    {
        var (agreed, from, discardFork) = (state.Agreed, state.Version, machine.Tables!.Schema.Fork(onEmptyTables));
        state.Agree(entry.Gained);
        (scope.Transaction, scope.Migration) = (writes.Transaction, writes);
        var failure = Run(entry, from, renames, review);
        if (failure is null) observer?.StepsEvaluated(entry);
        actions.Discard();
        discardFork();
        // A write that ran out of memory has torn only the fork.
        (state.Agreed, scope.TornWrite) = (agreed, null);
        return failure;
    }

    [SuppressMessage("Design", "CA1031", Justification = "What a step throws is the outcome of its migration.")]
    FailedStep? Run(AgreementEntry entry, int from, PendingRenames? renames = null, Func<string?>? review = null)
    {
        if (scope.Transaction is not null) machine.Tables!.FindMutableValues();
        scope.Begin(entry, state);
        try
        {
            foreach (var (number, step) in machine.Versions.StepsBetween(from, state.Version))
            {
                scope.Step = number;
                if (renames is null) RunStep(step);
                else renames.Run(number, () => RunStep(step));
            }

            if (review?.Invoke() is { } finding)
                return new FailedStep(scope.Step, new IncompatibleStateException(finding)) { IsFinding = true };
            scope.Migration?.Flush(actions.Staged);
            return null;
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            return new FailedStep(scope.Step, UserErrors.Capture(cause));
        }
        finally
        {
            scope.End();
            (scope.Transaction, scope.Migration) = (null, null);
        }
    }

    void RunStep(Action step)
    {
        step();
        if (scope.Transaction is not null) machine.Tables!.StoreChanges();
        machine.Tables?.Indexes.Writer.RequireUnique();
        scope.Transaction?.LostChanges.RequireNone(machine.Tables!, actions.Staged);
        machine.Tables?.ReplicaObjects.RequireNoLostChange();
        machine.Tables?.ReplicaObjects.Clear();
        // The step may have caught one of these, and gone on without a row.
        if ((scope.Fault ?? scope.Transaction?.Unreadable ?? scope.TornWrite ?? machine.Tables?.Disk?.Fault)
            is { } fault) throw fault;
        // While the tables have the names under which they were written.
        scope.Migration?.Flush();
    }
}
