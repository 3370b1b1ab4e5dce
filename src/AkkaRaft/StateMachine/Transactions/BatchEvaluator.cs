using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Turns a leader's proposals into the entries of one batch, by running their handlers in order.</summary>
/// <remarks>
/// The handlers change the real tables, so that each sees the writes before it, and all of that is rolled back before
/// <see cref="Evaluate"/> returns. So queries, snapshots, flushes and state checks see only committed state, and a
/// failover has nothing to discard. Failures and duplicates become entries too: every answer then needs a commit, and a
/// deposed leader gives none from its stale state.
/// </remarks>
internal sealed class BatchEvaluator
{
    /// <summary>A batch ends at about this size, and after this time, so that queries are not held up.</summary>
    const int MaxBatchBytes = 1024 * 1024;

    /// <summary>The rows in the undo log count less toward that size, because they never leave this node.</summary>
    const int ReplacedPerByte = 16;

    static readonly TimeSpan MaxBatchTime = TimeSpan.FromMilliseconds(5);

    /// <summary>Such a batch is applied before the next one runs, or its callers would wait for both.</summary>
    static readonly TimeSpan SlowBatchTime = TimeSpan.FromMilliseconds(100);

    readonly TableStore _tables;
    readonly ReplicatedState _state;
    readonly StartMachine _start;
    readonly CommandEvaluator _commands;
    readonly KeyedEvaluator _keyed;
    readonly SliceEvaluator _slices;
    readonly BatchOverlay _overlay;
    readonly TransactionReader _reader;
    readonly TransactionWriter _writer = new();

    public BatchEvaluator(MachineDefinition machine, ApplyScope scope, ReplicatedState state, StartMachine start,
        CommandEvaluator commands)
    {
        (_tables, _state, _start, _commands) = (machine.Tables!, state, start, commands);
        (_overlay, _reader) = (new BatchOverlay(state), new TransactionReader(_tables));
        _keyed = new KeyedEvaluator(_tables, state, start.Codec, commands);
        _slices = new SliceEvaluator(_tables, scope, state, start, commands.Warnings);
        _tables.FindMutableValues();
    }

    /// <summary>After an exception the state is unusable.</summary>
    public BatchEvaluated Evaluate(EvaluateBatch batch)
    {
        Invariant.Holds(_state.IsTransactional && _tables.Undo.Count == 0
            && _state.Applied.Next + batch.Unapplied.Count == batch.Basis.First.Index);
        _start.Observer?.EvaluationBegins();
        var output = Run(batch, bytes: batch.Unapplied.Sum(Stage) / ReplacedPerByte);
        output.Warnings = _commands.Warnings.Take();
        _tables.Undo.RollBackTo(0);
        _overlay.Clear();
        _commands.Reset();
        _start.Observer?.EvaluationEnded();
        return output;
    }

    /// <summary>Stages an entry of an earlier batch. The node sends none of a batch that was a barrier.</summary>
    /// <returns>The bytes of the rows that it replaces.</returns>
    long Stage(LogEntry entry)
    {
        if (entry is not CommandEntry command) return 0;
        var (transaction, replaced) = (_reader.Read(command.Command), 0L);
        _overlay.Add(command.Stamp, transaction);
        foreach (var write in transaction.Writes)
        {
            if (write.Table is not null) replaced += write.ApplyToTable(_tables.Undo).Bytes?.Length ?? 0;
        }

        return replaced;
    }

    BatchEvaluated Run(EvaluateBatch batch, long bytes)
    {
        var (output, began) = (new BatchEvaluated(batch.Basis), _start.Time.GetElapsedTime(0));
        var now = began;
        foreach (var candidate in batch.Candidates)
        {
            if (candidate.Claim?.TryBegin(now) == false) continue;
            var proposal = candidate.Proposal;
            if (proposal is { Command: not null } or { Note: TimerFired or DeliveryEnded or IndexSlice })
            {
                bytes += Append(candidate, batch.Rules, output);
            }
            else
            {
                // No other entry changes what a handler or the overlay would find, except that a session may end.
                // A new version must come with the writes of its steps, so only LeaderMigration appends it.
                Invariant.Holds(!(proposal.Agreement?.Version > _state.Version));
                if (ActionOrder.ResumeHeldTimers.Equals(proposal.Note) && _tables.Indexes.Catalog.IsExpiryHeld)
                    Append(new Candidate(new Proposal { Note = IndexSlice.Resume }), batch.Rules, output);
                output.Entries.Add(proposal);
                output.IsBarrier = proposal is { Agreement: not null } or { Note: ActionOrder };
            }

            now = _start.Time.GetElapsedTime(0);
            output.IsBarrier |= bytes >= MaxBatchBytes || now - began >= SlowBatchTime;
            if (output.IsBarrier || output.Deferred is not null || now - began >= MaxBatchTime) break;
        }

        return output;
    }

    /// <summary>
    /// Adds a candidate's transaction to the batch. A large one follows its fragments, and that moves its index, which
    /// the handler may have put into revisions, ids and rows. So it is undone, and runs again at its final index.
    /// </summary>
    /// <returns>The memory that it takes.</returns>
    long Append(Candidate candidate, EvaluationRules rules, BatchEvaluated output)
    {
        var (mark, fragments, proposal) = (_tables.Undo.Count, 0, candidate.Proposal);
        while (true)
        {
            var id = output.Basis.IdAt(output.Entries.Count + fragments);
            if (Decide(candidate, id, rules, output) is not var (transaction, type, failed)) return 0;
            var payload = _writer.Write(transaction, type,
                compressUpTo: _state.Format >= Formats.Integrity ? rules.MaxEntryBytes : 0);
            var large = payload.Bytes.Length > rules.MaxEntryBytes ? payload.Bytes : default;
            var needed = (large.Length + rules.FragmentBytes - 1) / rules.FragmentBytes;
            if (needed > fragments)
            {
                // With room to spare, because the next run may write more.
                _tables.Undo.RollBackTo(mark);
                fragments = Math.Max(needed + 1, 2 * fragments);
                continue;
            }

            for (var i = 0; i < fragments; i++) output.Entries.Add(FragmentOf(large, i, rules.FragmentBytes));
            output.Entries.Add(new Proposal(proposal.ProposalId, large.IsEmpty ? payload : PayloadReference.To(payload))
                { Stamp = proposal.Stamp });
            output.IsBarrier |= fragments > 0;
            if (failed is not null) output.Failures = output.Failures.Add(failed);
            _overlay.Add(proposal.Stamp, transaction);
            _start.Observer?.Evaluated(id, proposal, payload);
            return payload.Size + (_commands.ReplacedBytes / ReplacedPerByte);
        }
    }

    // Those beyond the end are empty, and only fill their indexes.
    static Proposal FragmentOf(ReadOnlyMemory<byte> bytes, int number, int size)
    {
        var offset = Math.Min(number * size, bytes.Length);
        var part = bytes.Slice(offset, Math.Min(size, bytes.Length - offset));
        return new Proposal { Note = new Fragment(offset, new Payload(0, "", part)) };
    }

    /// <returns>Null if the candidate is left to a successor, or waits for an index.</returns>
    (Transaction, string Type, FailedEvaluation?)? Decide(Candidate candidate, EntryId id, EvaluationRules rules,
        BatchEvaluated output)
    {
        var (proposal, basis) = (candidate.Proposal, output.Basis);
        _commands.Reset();
        if (proposal.Note is IndexSlice slice)
        {
            // Staging its many writes for each later batch would cost more than waiting for them.
            output.IsBarrier = true;
            if (_slices.Run(slice, rules) is not { } lacking)
                return (new Transaction(_slices.Writes), slice.Name, null);
            output.Deferred = (candidate, lacking);
            return null;
        }

        if (!IsDue(proposal, basis.Moment, out var command))
        {
            var skipped = TypeNames.CurrentIn(proposal.Command?.Manifest ?? "");
            return (new Transaction(_commands.Writes) { IsSkipped = true }, skipped, null);
        }

        // The result of a delivery is a command, and commands are not stored.
        var transaction = new Transaction(_commands.Writes)
            { Cause = proposal.Note is DeliveryEnded ended ? ended with { Result = null } : proposal.Note };
        if (command is null) return (transaction, "", null);
        var keyed = KeyedPayload.In(command);
        var entry = new CommandEntry(id, basis.Time, keyed?.Command ?? command)
            { Moment = basis.Moment, Stamp = proposal.Stamp };
        var outcome = keyed is { } sent ? _keyed.Run(entry, sent, candidate, rules)
            : _commands.Run(entry, candidate, rules);
        if (keyed is not null) output.Keys = output.Keys.Then(_keyed.Usage);
        // A withheld run must be committed before the next handler runs, which may end the process too.
        output.IsBarrier |= outcome.Withheld == Withholding.FatalRun;
        // The hang was reported after this was proposed. The timer stays due, and the message is delivered again.
        if (outcome.Withheld == Withholding.WhileHanging
            && proposal.Note is TimerFired or DeliveryEnded { Error: null })
            return (transaction with { Cause = null, IsSkipped = true }, outcome.Type, null);
        if (outcome.Error is { } error)
        {
            var (failure, type, report) = outcome.MaySucceedLater ? Withhold(transaction, id, outcome.Type, error)
                : Fail(transaction, id, outcome.Type, error, kept: null);
            // A held type may have thousands of timers, so the log does not name each of them.
            return (failure, type, outcome.Withheld == Withholding.HeldType ? report! with { Kept = null } : report);
        }

        transaction = transaction
            with { Result = outcome.Result, Failure = outcome.KeyFailure, Repeats = outcome.Repeats };
        if (outcome.Gap is not { } gap) return (transaction, outcome.Type, null);
        if (gap.AwaitsIndex && proposal.Note is null)
            return (transaction with { Failure = UnfinishedIndex.FailureOf(gap.Cause!.Message) }, outcome.Type, null);
        if (!gap.AwaitsIndex && !rules.HasSuccessor(gap))
            return Withhold(transaction, id, outcome.Type, new InvalidOperationException(gap.Why, gap.Cause));
        output.Deferred = (candidate, gap);
        return null;
    }

    /// <param name="proposal">A command, a firing or a delivery's outcome.</param>
    /// <param name="moment">The batch's clock.</param>
    /// <param name="command">What the handler gets; null for a delivery without a result.</param>
    /// <returns>False if it is a duplicate, or obsolete.</returns>
    bool IsDue(Proposal proposal, LogMoment moment, out Payload? command)
    {
        command = proposal.Command;
        switch (proposal.Note)
        {
            case TimerFired fired when _overlay.Find(fired) is { } timer:
                command = ActionRows.PayloadOf(timer.Command);
                return true;
            case DeliveryEnded ended when _overlay.Find(ended) is { } message:
                command = ended.Error is null ? ended.Result : ActionRows.PayloadOf(message.Message);
                return true;
            default:
                return command is not null && (proposal.Stamp is not { } stamp || _overlay.IsNew(stamp, moment));
        }
    }

    // A client learns that its command could not run. Nobody waits for a timer or a delivery, so these are kept for an
    // operator, who can resume them under another build.
    (Transaction, string, FailedEvaluation?) Withhold(Transaction transaction, EntryId id, string type, Exception why)
    {
        switch (transaction.Cause)
        {
            case TimerFired fired when _overlay.Find(fired) is { } timer:
                // The new index makes its firing after a resume a new run, without the deaths of this one.
                (timer.State, timer.SetAt) = (Proto.ActionState.Held, id.Index.Value);
                transaction.Writes.Add(new StateWrite(Proto.WriteKind.SetTimer,
                    ActionRows.Of(Encoding.UTF8.GetBytes(fired.Name), timer)));
                return Fail(transaction with { Cause = null }, id, type, why,
                    $"The timer \"{fired.Name}\" is held until akkaraft timers resume.");
            case DeliveryEnded ended when _overlay.Find(ended) is { } message:
                var error = ended.Error ?? CommandFailure.Of(FailureEffect.RolledBack, why).Message;
                return Fail(transaction with { Cause = ended with { Error = error } }, id, type, why,
                    $"The outbox message {OutboxSection.IdOf(ended.Message, message)} is kept for akkaraft outbox "
                    + "retry.");
            default:
                return Fail(transaction, id, type, why, kept: null);
        }
    }

    static (Transaction, string, FailedEvaluation?) Fail(Transaction transaction, EntryId id, string type,
        Exception cause, string? kept) =>
        (transaction with { Failure = CommandFailure.Of(FailureEffect.RolledBack, cause) }, type,
            new FailedEvaluation(id, type, cause, kept));
}
