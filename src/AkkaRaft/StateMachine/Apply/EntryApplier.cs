using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Applies committed entries. For a command it deduplicates, decodes, runs the handler and encodes its result; of a
/// transaction it stores the writes. Like <see cref="RaftCore"/> it takes inputs and returns values, and knows no
/// actor or disk.
/// </summary>
/// <remarks>
/// The methods that run for each command are optimized at their first call, here and in what they use: the replay of a
/// million entries would be over before tiered compilation got to them.
/// </remarks>
internal sealed class EntryApplier(
    MachineDefinition machine, ApplyScope scope, ReplicatedState state, IPayloadCodec codec, ActionScope actions)
{
    readonly TransactionReader _transactions = new(machine.Tables);
    ApplyOutput _output = new();

    public INodeObserver? Observer { get; init; }

    /// <summary>Whether to continue after a handler throws and its changes cannot be rolled back.</summary>
    public bool FailsCommands { get; init; }

    /// <summary>Captures the state at the entry that begins a state check (a comparison of replicas).</summary>
    public required Func<EntryId, CapturedState> Capture { get; init; }

    public DiskTables? Disk { get; init; }

    /// <summary>Only measures entries; no state depends on it.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public required MachineActivity Activity { get; init; }

    public RecentWrites Writes { get; } = new();

    /// <summary>Applies a batch in order. If the output has a fault, the state is unusable.</summary>
    public ApplyOutput Apply(IReadOnlyList<CommittedEntry> entries)
    {
        _output = new ApplyOutput();
        // Typically clients wait either for most entries of a batch, as at a leader, or for none.
        if (entries is [.., { WantsResult: true }]) _output.Results.Capacity = entries.Count;
        try
        {
            for (var i = 0; i < entries.Count; i++)
            {
                var entry = entries[i];
                var began = entry.Timed is null ? 0 : Time.GetTimestamp();
                Apply(entry);
                entry.Timed?.ApplyTime = Time.GetElapsedTime(began);
            }
        }
        catch (Exception fault) when (fault is StateMachineFailedException or ReplayRequiredException)
        {
            _output.Fault = fault;
        }

        return _output;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    void Apply(CommittedEntry committed)
    {
        var entry = committed.Entry;
        if (entry.Index != state.Applied.Next)
            Invariant.Broken($"the state machine has applied up to {state.Applied} and is given entry {entry.Id}; "
                + "indexes must be consecutive");

        Activity.Begin(MachineWork.Entry, entry.Index.Value);
        state.Advance(entry);
        using var rules = LegacyReading.ForFormat(entry.Moment.Format);
        object? result = null;
        var ended = entry switch
        {
            CommandEntry command => Apply(command, committed, out result),
            OpenSessionEntry open => SessionEntryResults.OfOpening(open, state.Sessions.Open(open.Session, open.Limits,
                evicts: entry.Moment.Format >= Formats.GroupClock)),
            KeepSessionEntry keep => SessionEntryResults.OfKeeping(keep,
                state.Sessions.Keep(keep.Session, keep.LowestUnanswered, keep.Closes)),
            AgreementEntry agreement => Agree(agreement),
            NoteEntry note => Apply(note, committed),
            NoOpEntry { Index.Value: 1 } => RequireSameKind(entry),
            _ => null,
        };
        if (ended is { } answer && committed.WantsResult) _output.Results.Add(answer);
        state.Applied = entry.Index;
        Observer?.Applied(entry, result);
    }

    // Exactly once (thesis 6.3): the session table, equal on every node, decides whether the handler runs.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    EntryResult? Apply(CommandEntry entry, CommittedEntry committed, out object? result)
    {
        result = null;
        var payload = PayloadReference.In(entry.Command) is { } large ? state.Fragments.Take(large) : entry.Command;
        if (payload.SerializerId == Payload.TransactionId) return ApplyTransaction(entry, payload);
        if (entry.Stamp is { } attempt
            && state.Sessions.Judge(attempt, out var known) is var verdict and not EntryVerdict.New)
            return SessionEntryResults.Of(entry.Id, verdict, known);

        Writes.Record(entry.Index, hasWritten: false);
        // If the log records a failure, the client was told so. A build with a fixed handler must not apply the
        // command.
        result = committed.Recorded ?? Run(entry, committed.Decoded ?? Decode(entry, payload));
        // A session keeps the result even where no client waits, because another leader may have to answer a retry.
        if (entry.Stamp is null && !committed.WantsResult) return null;
        // Encoded immediately, because the next command may change the returned object.
        var encoded = Encode(entry, result);
        if (entry.Stamp is not { } stamp)
            return new EntryResult(entry.Id, encoded.Value, encoded.Error) { Failure = encoded.Failure };
        Record(stamp, encoded);
        return SessionEntryResults.Of(entry.Id, EntryVerdict.Done, encoded);
    }

    // The leader has judged the session, and later transactions have read these writes. So they are stored even if the
    // session has ended since. That is still exactly once: an ended session refuses every further copy.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    EntryResult? ApplyTransaction(CommandEntry entry, Payload payload)
    {
        SessionResult? known = null;
        var verdict = entry.Stamp is { } attempt ? state.Sessions.Judge(attempt, out known) : EntryVerdict.New;
        Transaction transaction;
        try
        {
            transaction = _transactions.Read(payload);
            transaction.ApplyTo(state, entry.Moment.Clock);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            throw Fault(entry, payload.Manifest, $"its writes cannot be stored: {cause.Message}", cause);
        }

        // An entry between evaluation and apply may have made room in the session. The client then retries.
        if (transaction.IsSkipped)
            return SessionEntryResults.Of(entry.Id, verdict == EntryVerdict.New ? EntryVerdict.BeyondLimit : verdict,
                known);

        _output.LastRun = entry.Index;
        var (first, error, failure) = (transaction.Repeats?.Index, transaction.Repeats?.Error, transaction.Failure);
        if (entry.Stamp is { } stamp && verdict == EntryVerdict.New)
            Record(stamp, new SessionResult(first ?? entry.Index, transaction.Result, error) { Failure = failure });
        return new EntryResult(entry.Id, transaction.Result, error) { Failure = failure, AppliedAt = first };
    }

    // An oversized result would evict all others from its session, and then be evicted itself.
    void Record(SessionStamp stamp, SessionResult result) => state.Sessions.Record(stamp,
        state.Format < Formats.Tables || !state.Sessions.IsTooLarge(stamp, result) ? result : result.Forgotten());

    EntryResult? RequireSameKind(LogEntry entry) =>
        MachineKinds.WhyNot(machine.TransactionsSince, state.IsTransactional, state.Version) is { } why
            ? throw new StateMachineFailedException(entry.Id, "the group's kind of state machine",
                $"The state machine {machine.Type} could not apply entry {entry.Index}, and the node stops: {why}. No "
                + "data is lost.", null)
            : null;

    EntryResult? Apply(NoteEntry entry, CommittedEntry committed)
    {
        if (entry.Note is CheckBegun && !committed.IsCheckOver) _output.Captured = Capture(entry.Id);
        if (entry.Note is TimerFired or DeliveryEnded or ActionOrder)
            ApplyAction(entry, committed.Recorded is not null);
        if (entry.Note is not FailureRecord record) return null;
        foreach (var failed in record.Commands)
        {
            // This node may run another build, and may have run the command before the record was committed. If the
            // handler changed nothing, the state is correct, and only the result in the session must be replaced.
            var hasWritten = Writes.HasWritten(failed.Index, entry.Index);
            if (hasWritten == true) throw new ReplayRequiredException(failed.Index);
            _output.IsInDoubt |= hasWritten is null;
            state.Sessions.Fail(failed);
        }

        _output.Recorded = _output.Recorded.AddRange(record.Commands);
        return null;
    }

    // Applies a timer's firing, an outbox delivery's outcome, or an operator's request to resume or drop either. Each
    // runs at most one handler, so its failure is recorded and skipped like a command's.
    void ApplyAction(NoteEntry note, bool hasFailed)
    {
        Writes.Record(note.Index, hasWritten: false);
        switch (note.Note)
        {
            case TimerFired fired when state.Timers.Fire(fired, note.Moment.Clock) is { } command && !hasFailed:
                Run(As(command), Decode(As(command), command));
                break;
            case DeliveryEnded ended when state.Outbox.End(ended) is { } stored && !hasFailed:
                if (ended.Result is { } result) Run(As(result), Decode(As(result), result));
                if (ended.Error is not { } error) break;
                var message = Decode(As(stored), stored);
                if (machine.Actions.FailureHandlerOf(message) is not { } onFailure) break;
                Run(As(stored), message, _ =>
                {
                    onFailure(message, error);
                    return null;
                });
                break;
            case ActionOrder order:
                var selected = order.OfOutbox ? state.Outbox.ApplyOrder(order) : state.Timers.ApplyOrder(order);
                _output.Orders = _output.Orders.Add((note.Id, selected));
                if (!order.Drops) _output.ResumedAt = note.Index;
                break;
        }

        CommandEntry As(Payload command) => new(note.Id, note.Time, command) { Moment = note.Moment };
    }

    object Decode(CommandEntry entry, Payload command)
    {
        try
        {
            return codec.Decode(command);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            throw Fault(entry, command.Manifest, $"it cannot be read: {QuotedError.WithoutOutcome(cause.Message)}",
                cause);
        }
    }

    /// <returns>The handler's result, or a <see cref="CommandFailure"/>.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "What a handler throws is its command's outcome, or a fault.")]
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    object? Run(CommandEntry entry, object command, Func<object, object?>? handler = null)
    {
        handler ??= machine.Commands.Find(command, state.Version)
            ?? throw Fault(entry, command.GetType().ToString(), "it has no handler", null);
        var form = machine.StateAt(state.Version);
        object? result = null;
        Exception? thrown = null;
        _output.LastRun = entry.Index;
        scope.Begin(entry, state);
        Activity.Begin(MachineWork.Command, entry.Index.Value, command.GetType());
        Observer?.HandlerRuns(entry);
        try
        {
            result = handler(command);
            Observer?.HandlerReturns(entry);
        }
        catch (Exception cause)
        {
            thrown = cause;
        }
        finally
        {
            scope.End();
        }

        // The other nodes can read their disks, so this must never become the command's outcome.
        if (Disk?.Fault is { } unreadable) throw Fault(entry, $"{command.GetType()}", unreadable.Message, unreadable);
        // Only for tables: as in release 0.2, a state machine with fields continues, with an error as the result.
        if (form is { Form: Proto.SnapshotForm.Tables } && TypedResults.WhyAsync(result) is { } why)
            thrown = new InvalidOperationException($"The command failed: {why}.");
        if ((scope.Fault ?? thrown) is { } failure) return Fail(entry, command.GetType(), form, failure);
        if (form?.Commit() != false) Writes.Record(entry.Index, hasWritten: true);
        if (actions.Commit()) Writes.Record(entry.Index, hasWritten: true);
        return result;
    }

    CommandFailure Fail(CommandEntry entry, Type type, IUserState? form, Exception cause)
    {
        actions.Discard();
        // An error that is local to this node must not fail the command, because the other nodes apply it.
        var isLocal = scope.Fault is not null || ProcessFaults.Includes(cause);
        var isRolledBack = !isLocal && form?.TryRollBack() == true;
        var captured = UserErrors.Capture(cause);
        if (isLocal || !(isRolledBack || FailsCommands))
        {
            throw Fault(entry, type.ToString(), scope.Fault is not null ? cause.Message
                : $"its handler threw {cause.GetType().Name}: {captured.Message}", UserErrors.Restore(captured),
                isLocal ? ""
                : (cause is RequestRefusedException ? " State in fields cannot be rolled back, so refuse a command "
                    + "by its result." : "")
                + $" Or set akka.raft.{Settings.SettingKeys.OnHandlerError} = fail-command on all nodes: then the "
                + "command fails, and what its handler changed before it threw stays.");
        }

        var failure = CommandFailure.Of(isRolledBack ? FailureEffect.Unrecorded : FailureEffect.Partial, captured);
        _output.Thrown = _output.Thrown.Add(
            new ThrownCommand(entry, type, cause is RequestRefusedException ? cause : captured, failure));
        return failure;
    }

    [SuppressMessage("Design", "CA1031", Justification = "The command was applied; only its result is lost.")]
    SessionResult Encode(CommandEntry entry, object? result)
    {
        if (result is null or CommandFailure)
            return new SessionResult(entry.Index, null, null) { Failure = (CommandFailure?)result };

        try
        {
            using var limit = PayloadLimit.ForReplicas(entry.Moment.Format);
            return new SessionResult(entry.Index, codec.Encode(result, entry.Moment.Format), null);
        }
        catch (Exception cause)
        {
            if (entry.Stamp is not null) _output.UnwritableResults = _output.UnwritableResults.Add((entry.Id, cause));
            return new SessionResult(entry.Index, null, SessionEntryResults.NotSerializable(entry.Id, result,
                entry.Stamp is null ? cause : null));
        }
    }

    EntryResult? Agree(AgreementEntry entry)
    {
        var from = state.Version;
        if (machine.Versions.WhyTooOld(entry.Gained) is { } why) throw Fault(entry, "the group's agreement", why, null);
        state.Agree(entry.Gained);
        RequireSameKind(entry);
        if (state.Version == from) return null;
        _output.LastRun = entry.Index;
        if (state.IsTransactional) _output.UpgradedAt = entry.Index;
        scope.Begin(entry, state);
        try
        {
            machine.Versions.Upgrade(from, state.Version);
            actions.Commit();
            return (scope.Fault ?? Disk?.Fault) is { } fault ? throw fault : null;
        }
        catch (Exception cause)
        {
            throw Fault(entry, $"the upgrade from version {from} to {state.Version}",
                $"it threw {cause.GetType().Name}: {UserErrors.MessageOf(cause)}",
                UserErrors.Restore(UserErrors.Capture(cause)));
        }
        finally
        {
            scope.End();
        }
    }

    StateMachineFailedException Fault(LogEntry entry, string commandType, string what, Exception? cause,
        string alternative = "") => new(entry.Id, commandType,
        $"The state machine {machine.Type} could not apply entry {entry.Index} of term {entry.Term}, "
        + $"{(entry is CommandEntry ? "command " : "")}{commandType}: {what.TrimEnd('.')}. Nothing after it was "
        + "applied, and the node stops, because an entry is never skipped. Repair the state machine so that it can "
        + "apply this entry, or take the release of the application that could, and start the node again."
        + alternative, cause);
}
