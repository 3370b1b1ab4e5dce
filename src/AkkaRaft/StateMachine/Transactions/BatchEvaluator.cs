using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Turns a leader's proposals into the entries of one batch, by running their handlers in order.</summary>
/// <remarks>
/// The handlers change the real tables, so that each sees the writes before it. Those writes stay there as
/// <see cref="KeptWrites"/>, and are hidden before <see cref="Evaluate"/> returns. So queries, snapshots, flushes and
/// state checks see only committed state. Failures and duplicates become entries too: every answer then needs a commit,
/// and a deposed leader gives none from its stale state.
/// </remarks>
internal sealed class BatchEvaluator
{
    /// <summary>A batch ends at about this size, and after this time, so that queries are not held up.</summary>
    const int MaxBatchBytes = 1024 * 1024;

    /// <summary>The rows in the undo log count less toward that size, because they never leave this node.</summary>
    const int ReplacedPerByte = 16;

    /// <summary>A list for more entries would be a large object, which only a full collection frees.</summary>
    const int ExpectedEntries = 512;

    /// <summary>Queries wait for a batch, and batches of 20 ms were not measurably faster.</summary>
    static readonly TimeSpan MaxBatchTime = TimeSpan.FromMilliseconds(5);

    /// <summary>Such a batch is applied before the next one runs, or its callers would wait for both.</summary>
    static readonly TimeSpan SlowBatchTime = TimeSpan.FromMilliseconds(100);

    readonly TableStore _tables;
    readonly ReplicatedState _state;
    readonly StartMachine _start;
    readonly CommandEvaluator _commands;
    readonly BuildTrial _trial;
    readonly SliceEvaluator _slices;
    readonly CandidateEvaluator _candidates;
    readonly BatchOverlay _overlay;
    readonly TransactionReader _reader;
    readonly TransactionWriter _writer = new();

    public BatchEvaluator(MachineDefinition machine, ApplyScope scope, ReplicatedState state, StartMachine start,
        CommandEvaluator commands, BuildTrial trial)
    {
        (_tables, _state, _start, _commands, _trial) = (machine.Tables!, state, start, commands, trial);
        (_overlay, _reader) = (new BatchOverlay(state), new TransactionReader(_tables));
        _slices = new SliceEvaluator(_tables, scope, state, start, commands.Warnings);
        _candidates = new CandidateEvaluator(commands, new IdempotentEvaluator(_tables, state, start.Codec, commands),
            _slices, trial, _overlay, new RoomCheck(_tables, state.Timers), new ProjectionTable(_tables, state));
        _tables.FindMutableValues();
    }

    /// <summary>After an exception the state is unusable.</summary>
    public BatchEvaluated Evaluate(EvaluateBatch batch)
    {
        Invariant.Holds(_state.IsTransactional
            && _state.Applied.Next + batch.Unapplied.Count == batch.Basis.First.Index);
        _start.Observer?.EvaluationBegins();
        var output = Run(batch, bytes: CatchUp(batch.Unapplied) / ReplacedPerByte);
        output.Warnings = _commands.Warnings.Take();
        _tables.Undo.Hide();
        _commands.Reset();
        _start.Observer?.EvaluationEnded();
        return output;
    }

    /// <summary>Gives the tables and the overlay the state after these entries, of which none was a barrier.</summary>
    /// <returns>The bytes of the rows that they replace.</returns>
    long CatchUp(IReadOnlyList<LogEntry> unapplied)
    {
        var isKept = _tables.Kept.AreThoseOf(unapplied);
        if (!isKept) _tables.Kept.RollBack();
        _tables.Undo.Show();
        foreach (var entry in isKept ? [] : unapplied.OfType<CommandEntry>()) Stage(entry);

        // The overlay is derived anew, so it always has exactly the kept transactions.
        _overlay.Clear();
        var replaced = 0L;
        foreach (var kept in _tables.Kept.Transactions)
        {
            _overlay.Add(kept.Overlay);
            replaced += kept.ReplacedBytes;
        }

        return replaced;
    }

    void Stage(CommandEntry entry)
    {
        var (transaction, mark, replaced) = (_reader.Read(entry.Command), _tables.Undo.Count, 0L);
        foreach (var write in transaction.Writes)
        {
            if (write.Table is not null) replaced += write.ApplyToTable(_tables.Undo).Bytes?.Length ?? 0;
        }

        Keep(entry.Command, OverlayPart.Of(entry.Stamp, transaction), mark, replaced);
    }

    KeptTransaction Keep(Payload payload, OverlayPart overlay, int mark, long replaced)
    {
        var kept = new KeptTransaction(payload)
            { Records = _tables.Undo.Count - mark, ReplacedBytes = replaced, Overlay = overlay };
        _tables.Kept.Add(kept);
        return kept;
    }

    BatchEvaluated Run(EvaluateBatch batch, long bytes)
    {
        var (output, began) = (new BatchEvaluated(batch.Basis), _start.Time.GetElapsedTime(0));
        // The next build judges by the record, so no handler may write a row before it.
        if (_start.Activity.Fitness.Kind == FitnessKind.Unrecorded)
        {
            if (_trial.Confirm())
                Append(new Candidate(new Proposal { Note = new SchemaRecording() }), batch.Rules, output);
            return output;
        }

        var now = began;
        output.Entries.Capacity = Math.Min(batch.Candidates.Count, ExpectedEntries);
        foreach (var candidate in batch.Candidates)
        {
            if (candidate.Claim?.TryBegin(now) == false) continue;
            var proposal = candidate.Proposal;
            if (proposal.Command is not null || proposal.Note is TimerFired or DeliveryEnded or ProjectionNote)
            {
                bytes += Append(candidate, batch.Rules, output);
            }
            else if (proposal.Note is IndexSlice slice)
            {
                AppendSlice(candidate, slice, batch.Rules, output);
            }
            else
            {
                // No other entry changes what a handler or the overlay would find, except that a session may end.
                // A new version must come with the writes of its steps, so only LeaderMigration appends it.
                Invariant.Holds(!(proposal.Agreement?.Version > _state.Version));
                if (proposal.Note is ActionOrder order) AppendOrder(proposal, order, batch.Rules, output);
                else output.Entries.Add(proposal);
                output.IsBarrier = proposal is { Agreement: not null } or { Note: ActionOrder };
            }

            now = _start.Time.GetElapsedTime(0);
            output.IsBarrier |= bytes >= MaxBatchBytes || now - began >= SlowBatchTime;
            if (output.IsBarrier || output.Deferred is not null || now - began >= MaxBatchTime) break;
        }

        return output;
    }

    // A round of replication costs more than the rows of one entry, so a slice fills several while it has time. Its
    // proposer waits for the last one. It is a barrier, so the batch ends with it.
    void AppendSlice(Candidate candidate, IndexSlice slice, EvaluationRules rules, BatchEvaluated output)
    {
        var (began, next, expired, bytes) = (_start.Time.GetTimestamp(), candidate, 0, 0L);
        for (var entries = 1; ; entries++)
        {
            output.ExpiredRows = 0;
            bytes += Append(next, rules, output);
            expired += output.ExpiredRows;
            var left = slice.Time - _start.Time.GetElapsedTime(began);
            var hasRoom = entries < slice.MostEntries && bytes < MaxBatchBytes && left > TimeSpan.Zero;
            if (!_slices.HasFilledEntry || !hasRoom) break;
            output.Entries[^1] = output.Entries[^1] with { ProposalId = 0 };
            next = new Candidate(candidate.Proposal with { Note = slice with { Time = left } });
        }

        output.ExpiredRows = expired;
        if (output.Deferred is var (_, gap)) output.Deferred = (candidate, gap);
    }

    // The release of one kind of hold becomes the entries that release 0.6 writes for it.
    void AppendOrder(Proposal proposal, ActionOrder order, EvaluationRules rules, BatchEvaluated output)
    {
        if ((order == ActionOrder.ResumeHeldTimers || order.ReleasedKind == RaftHoldKind.Expiry)
            && _tables.Indexes.Catalog.IsExpiryHeld)
            Append(new Candidate(new Proposal { Note = IndexSlice.Resume }), rules, output);
        if (order.ReleasedKind == RaftHoldKind.Projections)
            Append(new Candidate(new Proposal { Note = new ProjectionRelease() }), rules, output);

        if (order.Releasing is not null) output.Entries.Add(new Proposal { Note = order });
        output.Entries.Add(proposal with { Note = order.Releasing ?? order });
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
            if (_candidates.Decide(new(candidate, id, rules, output)) is not var (transaction, type, failed))
            {
                // A write without a transaction would be taken for one of the next.
                _tables.Undo.RollBackTo(mark);
                return 0;
            }

            var payload = _writer.Write(transaction, type);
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
            var kept = Keep(payload, OverlayPart.Of(proposal.Stamp, transaction), mark, _commands.ReplacedBytes);
            _overlay.Add(kept.Overlay);
            if (large.IsEmpty && CompressedTransaction.Suits(transaction))
                output.Compressible.Add((output.Entries.Count - 1, kept));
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
}
