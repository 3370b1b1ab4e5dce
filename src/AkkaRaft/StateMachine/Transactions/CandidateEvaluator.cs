using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>A candidate at its place in a batch.</summary>
/// <param name="Candidate">The proposal.</param>
/// <param name="Entry">The entry that its transaction will be.</param>
/// <param name="Rules">What the node knows besides the replicated state.</param>
/// <param name="Batch">The batch so far.</param>
internal readonly record struct Evaluation(
    Candidate Candidate, EntryId Entry, EvaluationRules Rules, BatchEvaluated Batch);

/// <summary>What a candidate has become.</summary>
/// <param name="Transaction">The content of its entry.</param>
/// <param name="Type">The type of its command.</param>
/// <param name="Failed">For the log, if the transaction records a failure.</param>
internal readonly record struct Decision(Transaction Transaction, string Type, FailedEvaluation? Failed = null);

/// <summary>Turns one candidate into a transaction: a command, a timer, a delivery, an event or index work.</summary>
internal sealed class CandidateEvaluator(CommandEvaluator commands, IdempotentEvaluator idempotent,
    SliceEvaluator slices, BuildTrial trial, BatchOverlay overlay, RoomCheck room, ProjectionTable projections)
{
    /// <returns>Null if the candidate is deferred: it is left to a successor, or must wait.</returns>
    public Decision? Decide(in Evaluation work)
    {
        commands.Reset();
        return work.Candidate.Proposal.Note switch
        {
            IndexSlice slice => DecideSlice(work, slice),
            SchemaRecording => DecideRecording(work),
            TimerFired fired => DecideTimer(work, fired),
            DeliveryEnded ended => DecideDelivery(work, ended),
            ProjectionStep step => DecideEvent(work, step),
            ProjectionNote note => DecideProjection(note),
            _ => DecideCommand(work),
        };
    }

    Decision? DecideSlice(in Evaluation work, IndexSlice slice)
    {
        // What index work is due is judged on the committed state, and hiding so many writes would slow down queries.
        work.Batch.IsBarrier = true;
        if (slices.Run(slice, work.Rules) is { } lacking) return Defer(work, lacking);
        if (slice.ExpiresUpTo is not null)
            work.Batch.ExpiredRows = slices.Writes.Count(
                write => write.Kind == Proto.WriteKind.Remove && !StoredTable.IsHidden(write.Table!.Name));
        return new Decision(new Transaction(slices.Writes), slice.Name);
    }

    Decision DecideRecording(in Evaluation work)
    {
        work.Batch.IsBarrier = true;
        var writes = slices.WritesOf(store => store.Record.Store(trial.Schema));
        return new Decision(new Transaction(writes), SchemaRecord.Name);
    }

    Decision? DecideCommand(in Evaluation work)
    {
        var (command, stamp) = (work.Candidate.Proposal.Command!, work.Candidate.Proposal.Stamp);
        if (stamp is not null && !MayRun(stamp.Value, work)) return Skip(TypeNames.CurrentIn(command.Manifest));
        var (outcome, transaction) = Run(work, command, cause: null);
        if (outcome.Gap is { AwaitsIndex: true } index)
            return new(transaction with { Failure = UnfinishedIndex.FailureOf(index.Cause!.Message) }, outcome.Type);
        return Conclude(work, outcome, transaction);
    }

    // An ordered command is skipped while its predecessor can still run, and its client sends it again. CommandOrder
    // has the argument.
    bool MayRun(SessionStamp stamp, in Evaluation work) => overlay.IsNew(stamp, work.Batch.Basis.Moment)
        && !(work.Candidate.Proposal.IsOrdered
            && overlay.IsNew(stamp with { Sequence = stamp.Sequence - 1 }, work.Batch.Basis.Moment));

    Decision? DecideTimer(in Evaluation work, TimerFired fired)
    {
        if (overlay.Find(fired) is not { } timer) return Skip("");
        var (outcome, transaction) = Run(work, ActionRows.PayloadOf(timer.Command), fired);
        // The hang or the pause began after this was proposed. The timer stays due.
        return outcome.Withheld == Withholding.WhileHanging ? Skip(outcome.Type) : Conclude(work, outcome, transaction);
    }

    Decision? DecideDelivery(in Evaluation work, DeliveryEnded ended)
    {
        if (overlay.Find(ended) is not { } message) return Skip("");
        // The result of a delivery is a command, and commands are not stored.
        var cause = ended with { Result = null };
        if ((ended.Error is null ? ended.Result : ActionRows.PayloadOf(message.Message)) is not { } command)
            return new Decision(new Transaction(commands.Writes) { Cause = cause }, "");
        var (outcome, transaction) = Run(work, command, cause);
        // The hang or the pause began after this was proposed. The result is proposed again.
        return outcome.Withheld == Withholding.WhileHanging && ended.Error is null ? Skip(outcome.Type)
            : Conclude(work, outcome, transaction);
    }

    Decision? DecideEvent(in Evaluation work, ProjectionStep step)
    {
        if (step.From != projections.Find(step.Key))
        {
            work.Batch.StuckSteps = work.Batch.StuckSteps.Add(new StuckStep(step, Error: null));
            return Skip(ProjectionTable.Name);
        }

        var decision = new Decision(new Transaction(commands.Writes), ProjectionTable.Name);
        if (step.Command is { } command)
        {
            // Nobody gets the result.
            var (outcome, transaction) = Run(work, command, cause: null);
            if (Conclude(work, outcome, transaction with { Result = null }) is not { } concluded) return null;

            decision = concluded;
        }

        // Even a refusal stops the projection: the event has happened, and the tables would lack it.
        if (decision.Failed is { } failed)
        {
            work.Batch.StuckSteps = work.Batch.StuckSteps.Add(new StuckStep(step, failed.Cause));
            return decision with { Failed = failed with { Retried = $"It stops {step.Key}, which will retry." } };
        }

        projections.Put(step.Key, step.To, commands.Writes);

        return decision;
    }

    Decision DecideProjection(ProjectionNote note)
    {
        projections.Write(note, commands.Writes);
        return new Decision(new Transaction(commands.Writes), ProjectionTable.Name);
    }

    (HandlerOutcome, Transaction) Run(in Evaluation work, Payload command, MachineNote? cause)
    {
        var (batch, sent) = (work.Batch, IdempotentPayload.In(command));
        var entry = new CommandEntry(work.Entry, batch.Basis.Time, sent?.Command ?? command)
            { Moment = batch.Basis.Moment, Stamp = work.Candidate.Proposal.Stamp };
        var mark = room.Mark;
        var outcome = sent is null ? commands.Run(entry, work.Candidate, work.Rules)
            : idempotent.Run(entry, sent.Value, work.Candidate, work.Rules);
        // Last, so that the idempotency key counts too. Timers and results cannot wait, so they are not refused.
        if (cause is null && outcome is { Error: null, Gap: null }
            && room.Missing(work.Rules, mark, commands.Writes) is { } full) outcome = outcome with { Gap = full };
        else if (sent is not null) batch.Idempotency = batch.Idempotency.Then(idempotent.Usage);
        // A withheld run must be committed before the next handler runs, which may end the process too.
        batch.IsBarrier |= outcome.Withheld == Withholding.FatalRun;
        return (outcome, new Transaction(commands.Writes)
        {
            Cause = cause, Result = outcome.Result, Failure = outcome.IdempotencyFailure, Repeats = outcome.Repeats,
        });
    }

    Decision? Conclude(in Evaluation work, in HandlerOutcome outcome, Transaction transaction)
    {
        if (outcome.Error is { } error)
        {
            // A refusal is the handler's answer, so it is the only error that consumes a timer or a result.
            var failure = transaction.Cause is null || (error is RequestRefusedException && !outcome.MaySucceedLater)
                ? Fail(transaction, work.Entry, outcome.Type, error, kept: null, outcome.Duplicate)
                : Keep(work, transaction, outcome.Type, error, mayRetry: !outcome.MaySucceedLater);
            // A held type may have thousands of timers, so the log does not name each of them.
            return outcome.Withheld != Withholding.HeldType ? failure
                : failure with { Failed = failure.Failed! with { Kept = null } };
        }

        if (outcome.Gap is not { } gap) return new Decision(transaction, outcome.Type);
        return gap.AwaitsIndex || gap.NoRoom is not null || work.Rules.HasSuccessor(gap) ? Defer(work, gap)
            : Keep(work, transaction, outcome.Type, new InvalidOperationException(gap.Why, gap.Cause), mayRetry: false);
    }

    /// <summary>For a duplicate, and for a command, a firing or a delivery that is obsolete or must wait.</summary>
    Decision Skip(string type) => new(new Transaction(commands.Writes) { IsSkipped = true }, type);

    static Decision? Defer(in Evaluation work, BuildGap gap)
    {
        work.Batch.Deferred = (work.Candidate, gap);
        return null;
    }

    // A client learns that its command has failed. Nobody waits for a timer or a delivery, so these are retried, or
    // kept for an operator, who can resume them under another build.
    Decision Keep(in Evaluation work, Transaction transaction, string type, Exception why, bool mayRetry)
    {
        var id = work.Entry;
        switch (transaction.Cause)
        {
            case TimerFired fired when overlay.Find(fired) is { } timer:
                var isRetried = TimerRetries.PostponeOrHold(timer, id.Index, work.Batch.Basis.Moment, mayRetry);
                transaction.Writes.Add(new StateWrite(Proto.WriteKind.SetTimer,
                    ActionRows.Of(Encoding.UTF8.GetBytes(fired.Name), timer)));
                return isRetried ? Retry(transaction, id, type, why, $"The timer \"{fired.Name}\" will fire again.")
                    : Fail(transaction with { Cause = null }, id, type, why,
                        $"The timer \"{fired.Name}\" is held until akkaraft timers resume.");
            case DeliveryEnded { Error: null, IsLastAttempt: false } ended
                when mayRetry && overlay.Find(ended) is { } delivered:
                return Retry(transaction, id, type, why,
                    $"The result of outbox message {OutboxSection.IdOf(ended.Message, delivered)} will be retried.");
            case DeliveryEnded ended when overlay.Find(ended) is { } message:
                var error = ended.Error ?? CommandFailure.Of(FailureEffect.RolledBack, why).Message;
                return Fail(transaction with { Cause = ended with { Error = error } }, id, type, why,
                    $"The outbox message {OutboxSection.IdOf(ended.Message, message)} is kept for akkaraft outbox "
                    + "retry.");
            default:
                return Fail(transaction, id, type, why, kept: null);
        }
    }

    // Without its cause, the transaction consumes nothing.
    static Decision Retry(Transaction transaction, EntryId id, string type, Exception why, string retried)
    {
        var failure = Fail(transaction with { Cause = null }, id, type, why, kept: null);
        return failure with { Failed = failure.Failed! with { Retried = retried } };
    }

    static Decision Fail(Transaction transaction, EntryId id, string type, Exception cause, string? kept,
        RefusalData? duplicate = null)
    {
        var failure = CommandFailure.Of(FailureEffect.RolledBack, cause);
        // If Refuse has translated the exception of a timer or a delivery, only the log can tell anybody.
        var isRefusal = duplicate is not null || (cause is RequestRefusedException
            && (transaction.Cause is null || cause.InnerException is RequestRefusedException));
        return new(transaction with { Failure = duplicate is null ? failure : failure with { Refusal = duplicate } },
            type, new(id, type, cause, kept) { IsRefusal = isRefusal });
    }
}
