using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Applies the entries whose handlers run on every replica, which only a deterministic group has. For a command it
/// deduplicates, decodes, runs the handler and encodes its result. The rest of the library uses this folder only
/// through this class and its <see cref="CommandReport"/>.
/// </summary>
internal sealed class CommandApplier(
    MachineDefinition machine, ApplyScope scope, ReplicatedState state, IPayloadCodec codec, ActionScope actions)
{
    /// <summary>Replicas compare a message's error, and the text of an exception may differ between them.</summary>
    const string ResultFailed = "The message was delivered, but the handler of its result threw. See the leader's log.";

    readonly RecentWrites _writes = new();

    // Whether each timer or result that has thrown here was refused, until the leader's record of it is applied.
    readonly Dictionary<LogIndex, bool> _awaitingRecord = [];

    public INodeObserver? Observer { get; init; }

    /// <summary>Whether to continue after a handler throws and its changes cannot be rolled back.</summary>
    public bool FailsCommands { get; init; }

    public DiskTables? Disk { get; init; }

    public required MachineActivity Activity { get; init; }

    public CommandReport NewReport() => new(_writes);

    public void OnRestored(LogIndex last)
    {
        _writes.Forget(last);
        _awaitingRecord.Clear();
    }

    /// <summary>
    /// Applies a command exactly once (thesis 6.3): the session table, equal on every node, decides whether the handler
    /// runs.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public EntryResult? Apply(CommandEntry entry, Payload payload, CommittedEntry committed, ApplyOutput output,
        out object? result)
    {
        result = null;
        if (entry.Stamp is { } attempt
            && state.Sessions.Judge(attempt, out var known) is var verdict and not EntryVerdict.New)
            return SessionEntryResults.Of(entry.Id, verdict, known);
        if (IsOutOfTurn(entry)) return SessionEntryResults.Of(entry.Id, EntryVerdict.OutOfTurn, null);

        _writes.Record(entry.Index, hasWritten: false);
        // If the log records a failure, the client was told so. A build with a fixed handler must not apply the
        // command.
        result = committed.Recorded ?? Run(entry, committed.Decoded ?? Decode(entry, payload), output);
        // A session keeps the result even where no client waits, because another leader may have to answer a retry.
        if (entry.Stamp is null && !committed.WantsResult) return null;
        // Encoded immediately, because the next command may change the returned object.
        var encoded = Encode(entry, result, output.Commands);
        if (entry.Stamp is not { } stamp)
            return new EntryResult(entry.Id, encoded.Value, encoded.Error) { Failure = encoded.Failure };
        state.RecordResult(stamp, encoded);
        return SessionEntryResults.Of(entry.Id, EntryVerdict.Done, encoded);
    }

    /// <summary>
    /// Applies a timer's firing or an outbox delivery's outcome. Each runs at most one handler, so its failure is
    /// recorded and skipped like a command's.
    /// </summary>
    /// <param name="note">The firing or the outcome.</param>
    /// <param name="recorded">The failure that the log records for it, if any.</param>
    /// <param name="output">The output of the batch.</param>
    public void ApplyAction(NoteEntry note, CommandFailure? recorded, ApplyOutput output)
    {
        _writes.Record(note.Index, hasWritten: false);
        switch (note.Note)
        {
            case TimerFired fired when state.Timers.Find(fired) is { } timer:
                // First, because the handler may set the timer again.
                var command = state.Timers.Fire(fired, note.Moment.Clock)!;
                if (RunAction(As(command), recorded, output) is not { } failure) break;
                TimerRetries.PostponeOrHold(timer, note.Index, note.Moment,
                    mayRetry: failure.Effect != FailureEffect.Partial);
                state.Timers.Set(Encoding.UTF8.GetBytes(fired.Name), timer);
                break;
            case DeliveryEnded ended when state.Outbox.Find(ended) is { } delivered:
                var stored = state.Outbox.End(ended)!;
                if (ended.Result is { } result && RunAction(As(result), recorded, output) is not null)
                {
                    (delivered.State, delivered.Error) = (Proto.ActionState.Failed, ResultFailed);
                    state.Outbox.Set(ended.Message.Key, delivered);
                }

                if (ended.Error is not { } error || recorded is not null) break;
                var message = Decode(As(stored), stored);
                if (machine.Actions.FailureHandlerOf(message) is not { } onFailure) break;
                Run(As(stored), message, output, _ =>
                {
                    onFailure(message, error);
                    return null;
                });
                break;
        }

        CommandEntry As(Payload command) => new(note.Id, note.Time, command) { Moment = note.Moment };
    }

    // The client sends the command again after its predecessor. CommandOrder has the argument.
    bool IsOutOfTurn(CommandEntry entry) => entry is { IsOrdered: true, Stamp: { } stamp }
        && state.Sessions.IsNew(stamp with { Sequence = stamp.Sequence - 1 }, state.Clock);

    /// <returns>The failure for which the timer or the message must be kept; null if it is consumed.</returns>
    CommandFailure? RunAction(CommandEntry entry, CommandFailure? recorded, ApplyOutput output)
    {
        var failure = recorded ?? Run(entry, Decode(entry, entry.Command), output) as CommandFailure;
        if (!entry.Moment.Rules.KeepsFailedActions) return null;
        // Even a handler that writes nothing leaves another state here than on a replica where it threw.
        if (failure is null) _writes.Record(entry.Index, hasWritten: true);
        else if (failure.Effect == FailureEffect.Unrecorded) _awaitingRecord[entry.Index] = IsRefusal(failure);
        return failure is null || IsRefusal(failure) ? null : failure;
    }

    static bool IsRefusal(CommandFailure failure) => failure.Type == typeof(RequestRefusedException).FullName;

    /// <exception cref="ReplayRequiredException">A command that has failed on its leader has written here.</exception>
    public void Apply(FailureRecord record, LogIndex at, CommandReport report)
    {
        foreach (var failed in record.Commands)
        {
            // This node may run another build, and may have run the command before the record was committed. If the
            // handler changed nothing, the state is correct, and only the result in the session must be replaced.
            var hasWritten = _writes.HasWritten(failed.Index, at);
            if (hasWritten == true
                || (_awaitingRecord.Remove(failed.Index, out var refused) && refused != IsRefusal(failed.Failure)))
                throw new ReplayRequiredException(failed.Index);
            report.IsInDoubt |= hasWritten is null;
            state.Sessions.Fail(failed);
        }

        report.Recorded = report.Recorded.AddRange(record.Commands);
    }

    object Decode(CommandEntry entry, Payload command)
    {
        try
        {
            return codec.Decode(command);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            throw ApplyFault.Of(machine, entry, command.Manifest,
                $"it cannot be read: {QuotedError.WithoutOutcome(cause.Message)}", cause);
        }
    }

    /// <returns>The handler's result, or a <see cref="CommandFailure"/>.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "What a handler throws is its command's outcome, or a fault.")]
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    object? Run(CommandEntry entry, object command, ApplyOutput output, Func<object, object?>? handler = null)
    {
        handler ??= machine.Commands.Find(command, state.Version)
            ?? throw ApplyFault.Of(machine, entry, command.GetType().ToString(), "it has no handler", null);
        var form = machine.StateAt(state.Version);
        var objects = (form as TableStore)?.ReplicaObjects;
        object? result = null;
        Exception? thrown = null;
        output.LastRun = entry.Index;
        scope.Begin(entry, state);
        Activity.Begin(MachineWork.Command, entry.Index.Value, command.GetType());
        Observer?.HandlerRuns(entry);
        try
        {
            result = handler(command);
            objects?.RequireNoLostChange();
            Observer?.HandlerReturns(entry);
        }
        catch (Exception cause)
        {
            thrown = cause;
        }
        finally
        {
            scope.End();
            objects?.Clear();
        }

        // The other nodes can read their disks, so this must never become the command's outcome.
        if (Disk?.Fault is { } unreadable)
            throw ApplyFault.Of(machine, entry, $"{command.GetType()}", unreadable.Message, unreadable);
        // Only for tables: a state machine with fields continues, with an error as the result.
        if (form is { Form: Proto.SnapshotForm.Tables } && TypedResults.WhyAsync(result) is { } why)
            thrown = new InvalidOperationException($"The command failed: {why}.");
        if ((scope.Fault ?? thrown) is { } failure)
            return Fail(entry, command.GetType(), form, failure, output.Commands);
        if (form?.Commit() != false) _writes.Record(entry.Index, hasWritten: true);
        if (actions.Commit()) _writes.Record(entry.Index, hasWritten: true);
        return result;
    }

    CommandFailure Fail(CommandEntry entry, Type type, IUserState? form, Exception cause, CommandReport report)
    {
        actions.Discard();
        // An error that is local to this node must not fail the command, because the other nodes apply it.
        var isLocal = scope.Fault is not null || ProcessFaults.Includes(cause);
        var isRolledBack = !isLocal && form?.TryRollBack() == true;
        var captured = UserErrors.Capture(cause);
        if (isLocal || !(isRolledBack || FailsCommands))
        {
            throw ApplyFault.Of(machine, entry, type.ToString(), scope.Fault is not null ? cause.Message
                : $"its handler threw {cause.GetType().Name}: {captured.Message}", UserErrors.Restore(captured),
                isLocal ? ""
                : (cause is RequestRefusedException ? " State in fields cannot be rolled back, so refuse a command "
                    + "by its result." : "")
                + $" Or set akka.raft.{Settings.SettingKeys.OnHandlerError} = fail-command on all nodes: then the "
                + "command fails, and what its handler changed before it threw stays.");
        }

        var failure = CommandFailure.Of(isRolledBack ? FailureEffect.Unrecorded : FailureEffect.Partial, captured);
        if (cause is RequestRefusedException refusal && state.Rules.StoresRefusalStatus)
            failure = failure with { Refusal = RefusalData.Of(refusal.Status, detail: null) };
        report.Thrown = report.Thrown.Add(
            new ThrownCommand(entry, type, cause is RequestRefusedException ? cause : captured, failure));
        return failure;
    }

    [SuppressMessage("Design", "CA1031", Justification = "The command was applied; only its result is lost.")]
    SessionResult Encode(CommandEntry entry, object? result, CommandReport report)
    {
        if (result is null or CommandFailure)
            return new SessionResult(entry.Index, null, null) { Failure = (CommandFailure?)result };

        try
        {
            using var limit = PayloadLimit.ForReplicas(entry.Moment.Format);
            using var rules = ValueRules.OfReplicas(entry.Moment.Format).ForReading.Use();
            return new SessionResult(entry.Index, codec.Encode(result, entry.Moment.Format), null);
        }
        catch (Exception cause)
        {
            if (entry.Stamp is not null) report.UnwritableResults = report.UnwritableResults.Add((entry.Id, cause));
            return new SessionResult(entry.Index, null, SessionEntryResults.NotSerializable(entry.Id, result,
                entry.Stamp is null ? cause : null));
        }
    }
}
