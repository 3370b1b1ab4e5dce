namespace AkkaRaft.StateMachine;

/// <summary>Evaluates all pending steps on a leader, as one transaction: a part of them would end rollback.</summary>
internal sealed class MigrationEvaluator(StepRunner steps, BuildTrial trial, ReplicatedState state, StartMachine start)
{
    public MigrationEvaluated Evaluate(EvaluateMigration request)
    {
        var basis = request.Basis;
        Invariant.Holds(state.IsTransactional && state.Applied.Next == basis.First.Index);
        var entry = new AgreementEntry(basis.First, basis.Time, request.Gained) { Moment = basis.Moment };
        start.Observer?.EvaluationBegins();
        start.Activity.BeginSteps(state.Applied);

        var writes = new MigrationWrites(request.EntryBytes);
        var failure = steps.Try(entry, writes, start.Observer, trial.ReviewOfSteps());
        if (failure is not null) trial.OnFailed(failure);
        start.Activity.Begin(MachineWork.Batch, 0);
        start.Observer?.EvaluationEnded();
        return new MigrationEvaluated(request, failure is null ? writes.Pieces : [], failure) { Moves = writes.Moves };
    }
}
