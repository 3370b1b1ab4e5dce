using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>How one run of a handler ended. Unless it has an error or a gap, its writes are in the tables.</summary>
/// <param name="Type">The name of the command's type.</param>
internal readonly record struct HandlerOutcome(string Type)
{
    public Payload? Result { get; init; }

    public Exception? Error { get; init; }

    /// <summary>Set if the error is that the handler was not run.</summary>
    public Withholding Withheld { get; init; }

    /// <summary>Whether the handler could not run to its end, so a timer or message waits for an operator.</summary>
    public bool MaySucceedLater { get; init; }

    public BuildGap? Gap { get; init; }

    /// <summary>Set if the error is a duplicate primary key, which is the caller's mistake and no bug.</summary>
    public RefusalData? Duplicate { get; init; }

    /// <summary>Set if no handler ran, because the command's idempotency key is reused or has no room.</summary>
    public CommandFailure? IdempotencyFailure { get; init; }

    /// <inheritdoc cref="Transaction.Repeats" />
    public RepeatedCommand? Repeats { get; init; }
}

/// <summary>Runs one handler on the leader, and collects its writes, or rolls them back if it fails.</summary>
internal sealed class CommandEvaluator(
    MachineDefinition machine, ApplyScope scope, ReplicatedState state, StartMachine start, ActionScope actions)
{
    readonly TableStore _tables = machine.Tables!;
    readonly TransactionScope _transaction = new();
    (Type? Type, string Name) _lastType;
    (string? Manifest, long Id) _lastManifest;

    /// <summary>The writes of the last run; empty if it did not succeed.</summary>
    public List<StateWrite> Writes => _transaction.Writes;

    public long ReplacedBytes => _transaction.ReplacedBytes;

    public RowWarnings Warnings { get; } = new();

    /// <summary>Forgets the last run, without a rollback.</summary>
    public void Reset() => _transaction.Reset();

    /// <param name="entry">The entry that the transaction will be, with the command as its payload.</param>
    /// <param name="candidate">What it runs for.</param>
    /// <param name="rules">Whether unknown members may be dropped.</param>
    [SuppressMessage("Design", "CA1031", Justification = "What a handler throws is its command's outcome.")]
    public HandlerOutcome Run(CommandEntry entry, Candidate candidate, EvaluationRules rules)
    {
        Reset();
        var mark = _tables.Undo.Count;
        var outcome = new HandlerOutcome(TypeNames.CurrentIn(entry.Command.Manifest));
        // This follows the lookup of an idempotency key: a run that some leader has completed keeps its result.
        var (run, type) = (HandlerRunId.Of(candidate.Proposal), TypeIdOf(entry.Command.Manifest));
        if (rules.Withheld.Of(run, type) is var reason and not Withholding.None)
            return outcome with
            {
                Withheld = reason,
                MaySucceedLater = true,
                Error = new InvalidOperationException(rules.Withheld.Explain(reason, type)),
            };

        // Commands may wait behind the agreement that switches a group to transactions, and so begins the standby.
        if (_tables.WhyInStandby is { } standby)
            return outcome with { Gap = new BuildGap($"The command did not run, because {standby}.") };

        start.Activity.Prepare(type, state.Applied);
        var running = _transaction.Run = new HandlerRun { Claim = candidate.Claim };
        scope.Transaction = _transaction;
        _transaction.Kept.IsEnabled = !rules.DropsUnknownMembers;
        (_transaction.HeapLimit, _transaction.HasRowsOnDisk) = (rules.HeapLimit, _tables.Disk is not null);
        var watched = new WatchedRun(start, running);
        try
        {
            Run(entry, candidate, run, rules, ref outcome);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            // No caller is to blame for the duplicate key of a timer or a delivery, so that is no refusal.
            var hasCaller = candidate.Proposal.Note is null;
            outcome = !hasCaller && cause is RequestRefusedException { Detail: DuplicateKey }
                ? outcome with { Error = new InvalidOperationException(cause.Message, cause) }
                : AsRefusal(cause) is { } refusal ? outcome with { Error = refusal }
                : outcome with
                    { Error = cause, Duplicate = hasCaller ? DuplicateRows.RefusalOf(cause) : null };
        }
        finally
        {
            scope.End();
            scope.Transaction = null;
            machine.Services.EndRun();
            watched.Dispose();
        }

        if (running.Failure is { } failure && !Reports(outcome.Error, failure))
            outcome = outcome with { Error = failure, Duplicate = null };
        var error = outcome.Error;
        // A refusal needs no capture, because its class is sealed.
        if (error is not (null or RequestRefusedException))
            outcome = outcome
                with { Error = UserErrors.Capture(error), MaySucceedLater = ProcessFaults.IsOutOfMemory(error) };
        RequireSoundNode(entry, outcome);
        if (error is ServiceResolutionException || running.IsStopped) outcome = outcome with { MaySucceedLater = true };
        // The handler is not to blame for what happens from here on.
        start.Activity.Begin(MachineWork.Batch, 0);
        Writes.AddRange(actions.Staged);
        actions.Discard();
        outcome = Judge(outcome, rules);
        if (outcome is { Error: null, Gap: null }) return outcome;
        _tables.Undo.RollBackTo(mark);
        Reset();
        return outcome with { Result = null };
    }

    void Run(CommandEntry entry, Candidate candidate, long run, EvaluationRules rules, ref HandlerOutcome outcome)
    {
        var timer = (candidate.Proposal.Note as TimerFired)?.Name;
        // A stored command has not passed admission, so this build's converters and callbacks may be fatal for it.
        if (candidate.Proposal.Note is not null)
            start.Activity.Begin(MachineWork.Transaction, run, outcome.Type, timer);
        object command;
        try
        {
            // Admission has checked the members of a client's command.
            command = candidate.Proposal.Note is null
                ? candidate.TakeDecoded() ?? RowEditFormat.TryRead(entry.Command) ?? start.Codec.Decode(entry.Command)
                : _transaction.Read(start.Codec.InspectStored(entry.Command));
        }
        catch (PayloadUnreadableException cause)
        {
            outcome = outcome with { Gap = BuildGap.Of(cause) with { Command = outcome.Type } };
            return;
        }

        outcome = new HandlerOutcome(IsEdit(command) ? RowEditFormat.Name : NameOf(command.GetType()));
        var handler = HandlerOf(command, candidate.Proposal);
        outcome = outcome with { Gap = handler is null ? BuildGap.OfHandler(outcome.Type) : DroppedMembers(rules) };
        if (handler is null || outcome.Gap is not null) return;

        start.Activity.Begin(MachineWork.Transaction, run, command.GetType(), timer);
        start.Observer?.HandlerFound(isCommand: true);
        scope.Begin(entry, state);
        var result = handler(command);
        start.Observer?.HandlerEvaluated(entry);
        scope.End();
        if (result is not null) outcome = outcome with { Result = Encode(result) };
        _tables.StoreChanges();
        _tables.Indexes.Writer.RequireUnique();
        _transaction.LostChanges.RequireNone(_tables, actions.Staged, outcome.Result);
        if (_transaction.UnsetId is { } table) Warnings.NoteUnsetId(outcome.Type, table);
    }

    // The error for a value that cannot be stored may have been given more context on its way out of the handler. If a
    // lazy member has thrown the application's own exception, it may also have become a refusal.
    static bool Reports(Exception? error, Exception failure) =>
        error is not null && failure is PayloadUnwritableException or PayloadUnreadableException
        && UserErrors.ChainOf(error).Intersect(UserErrors.ChainOf(failure), ReferenceEqualityComparer.Instance).Any();

    // After the handler has returned, an exception is the library's own, unless a lazy sequence has thrown it.
    Exception? AsRefusal(Exception cause)
    {
        var thrown = scope.IsRunning || cause is RequestRefusedException or PayloadUnwritableException ? cause
            : cause.InnerException as PayloadUnwritableException;
        scope.End();
        return thrown is null ? null : machine.Refusals.Translate(thrown, start.Codec, state.Format);
    }

    Func<object, object?>? HandlerOf(object command, Proposal proposal)
    {
        if (IsEdit(command)) return Edit;
        if (proposal.Note is not DeliveryEnded { Error: { } error })
            return machine.Commands.Find(command, state.Version);
        return message =>
        {
            machine.Actions.FailureHandlerOf(message)?.Invoke(message, error);
            return null;
        };
    }

    static bool IsEdit(object command) => command is Proto.RowEdit or Proto.OperatorCommand;

    byte[]? Edit(object edit) => new RowEditor(_tables, start.Codec, state).Apply(edit, _transaction);

    // Nothing is committed yet, so a result that its caller could never get fails the command.
    Payload Encode(object result)
    {
        if (TypedResults.WhyAsync(result) is { } why)
            throw new InvalidOperationException($"The command failed: {why}.");
        try
        {
            using var limit = new PayloadLimit(TransactionScope.MaxBytes);
            using var rules = ValueRules.OfThisProcess.ForReading.Use();
            var encoded = start.Codec.Encode(result, state.Format);
            _transaction.Count(encoded.Size);
            return encoded;
        }
        catch (PayloadUnwritableException cause)
        {
            if (PayloadLimit.HasCaused(cause)) _transaction.Count(TransactionScope.MaxBytes + 1);
            throw new InvalidOperationException(
                $"The handler's result cannot be serialized: {QuotedError.WithoutOutcome(cause.Message)}", cause);
        }
    }

    // The handler may have caught that error, and gone on with a default.
    HandlerOutcome Judge(HandlerOutcome outcome, EvaluationRules rules)
    {
        if (_transaction.Unreadable is { } unreadable)
            return outcome with { Gap = BuildGap.Of(unreadable), Error = null };
        // A write could put a row back without its new members, or rest on a decision that ignored them.
        return outcome is { Error: null, Gap: null } && Writes.Count > 0
            ? outcome with { Gap = DroppedMembers(rules) ?? Warnings.JudgeDroppedIndexes(_transaction, rules) }
            : outcome;
    }

    BuildGap? DroppedMembers(EvaluationRules rules)
    {
        if (_transaction.Unknown.Count == 0) return null;
        if (BuildGap.Of(_transaction.Unknown) is var gap && rules.HasSuccessor(gap)) return gap;
        if (rules.DropsUnknownMembers) return null;
        if (_transaction.Kept.AtRisk.Count > 0) return BuildGap.Of([.. _transaction.Kept.AtRisk]);
        Warnings.NoteKept(_transaction.Unknown);
        return null;
    }

    // These are faults of this node, and must not become a command's outcome. They may also have struck in the middle
    // of a write, so that no rollback can be trusted. The batch is lost with the machine.
    // A handler that only asked for too much memory is no such fault: no other replica runs it, so it can simply fail.
    void RequireSoundNode(CommandEntry entry, HandlerOutcome outcome)
    {
        if (_tables.Disk?.Fault is { } unreadable) throw new Storage.TablesUnreadableException(unreadable);
        // What the handler has read must be garbage before the heap is judged.
        if (outcome.MaySucceedLater) _transaction.ForgetObjects();
        if (scope.TornWrite is null && (!outcome.MaySucceedLater || ProcessFaults.HasMemory())) return;
        start.Activity.Abort();
        throw new StateMachineFailedException(entry.Id, outcome.Type, $"The handler of command {outcome.Type} ran "
            + "out of memory, and the node stops. Nothing of that run was appended, and no data is lost. Start the "
            + $"node again, and make the handler use less memory. {ProcessFaults.MemoryAdvice}",
            scope.TornWrite ?? outcome.Error);
    }

    long TypeIdOf(string manifest) => (_lastManifest.Manifest == manifest ? _lastManifest
        : _lastManifest = (manifest, HandlerRunId.OfType(manifest))).Id;

    string NameOf(Type type) => (_lastType.Type == type ? _lastType : _lastType = (type, TypeNames.Of(type))).Name;
}
