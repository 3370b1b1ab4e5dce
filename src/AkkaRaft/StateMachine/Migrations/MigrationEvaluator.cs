namespace AkkaRaft.StateMachine;

/// <summary>Evaluates all pending steps on a leader, as one transaction: a part of them would end rollback.</summary>
internal sealed class MigrationEvaluator(
    StepRunner steps, PendingRenames renames, BuildTrial trial, ReplicatedState state, StartMachine start)
{
    public MigrationEvaluated Evaluate(EvaluateMigration request)
    {
        var basis = request.Basis;
        Invariant.Holds(state.IsTransactional && state.Applied.Next == basis.First.Index);
        var entry = new AgreementEntry(basis.First, basis.Time, request.Gained) { Moment = basis.Moment };
        var mayRename = renames.Prepare();
        start.Observer?.EvaluationBegins();
        start.Activity.BeginSteps(HandlerRunId.Migration, state.Applied);

        var writes = new MigrationWrites(request.EntryBytes);
        var runsOnEachNode = basis.Moment.Format < Formats.Migrations;
        var failure = steps.Try(entry, writes, onEmptyTables: false, start.Observer,
                mayRename && !runsOnEachNode ? renames : null, trial.ReviewOfSteps())
            ?? (runsOnEachNode ? Repeat(entry, writes, new MigrationWrites(request.EntryBytes)) : null);

        if (failure is not null) trial.OnFailed(failure);
        start.Activity.Begin(MachineWork.Batch, 0);
        start.Observer?.EvaluationEnded();
        return new MigrationEvaluated(request, failure is not null || runsOnEachNode ? [] : writes.Pieces, failure)
            { Moves = writes.Moves };
    }

    // A node of release 0.4 knows no pieces, and runs the steps itself. Two trial runs find most of the steps that
    // would stop the nodes, or give them different states.
    FailedStep? Repeat(AgreementEntry entry, MigrationWrites first, MigrationWrites second) => steps.Try(entry, second)
        ?? (first.Pieces.SequenceEqual(second.Pieces) ? null : new FailedStep(entry.Gained.Version,
            new InvalidOperationException("Two runs have written different data. Steps must be deterministic until "
                + $"the group has switched to format {Formats.Migrations}.")));
}
