using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>A started state machine, without its actor: entries, queries and snapshots.</summary>
internal sealed class Replica
{
    readonly MachineDefinition _machine;
    readonly ReplicatedState _state;
    readonly StartMachine _start;
    readonly ActionScope _actions;
    readonly CommandApplier _commands;

    // Created at the first batch, when the codec knows the machine's types.
    readonly Lazy<BatchEvaluator> _evaluator;

    public Replica(MachineDefinition machine, ApplyScope scope, ReplicatedState state, StartMachine start,
        ActionScope actions)
    {
        (_machine, _state, _start, _actions) = (machine, state, start, actions);
        actions.Codec = start.Codec;
        if (start.TablesOnDisk) machine.Tables?.UseDisk();
        Disk = machine.Tables?.Disk;
        machine.Tables?.Indexes.Due.Start = start;
        _commands = new CommandApplier(machine, scope, state, start.Codec, actions)
            { Observer = start.Observer, FailsCommands = start.FailsCommands, Disk = Disk, Activity = start.Activity };
        var steps = new StepRunner(machine, scope, state, actions);
        Trial = new BuildTrial(machine, state, steps, start);
        Migrations = new MigrationEvaluator(steps, Trial, state, start);
        Entries = new EntryApplier(machine, state, _commands, steps, Trial)
        {
            Observer = start.Observer,
            Capture = CaptureForCheck,
            Activity = start.Activity,
            Time = start.Time,
            MayStandBy = start.IsOfNode,
        };
        _evaluator = new(() => new BatchEvaluator(machine, scope, state, start,
            new CommandEvaluator(machine, scope, state, start, actions), Trial));
        Queries = new QueryRunner(machine, scope, state, start);
        QueryTurn = new QueryTurn(Queries, start) { AdvisesLongQuery = machine.TransactionsSince is not null };
    }

    public INodeObserver? Observer => _start.Observer;

    public EntryApplier Entries { get; }

    public BatchEvaluator Evaluator => _evaluator.Value;

    public MigrationEvaluator Migrations { get; }

    public BuildTrial Trial { get; }

    public QueryRunner Queries { get; }

    public QueryTurn QueryTurn { get; }

    /// <summary>The machine's tables on disk; null if it has none there.</summary>
    public DiskTables? Disk { get; }

    /// <summary>The current snapshot form (value, stream or tables); null if there are no snapshots.</summary>
    public IUserState? Form => _machine.StateAt(_state.Version);

    /// <summary>What this build lacks to use the last restored snapshot.</summary>
    public string? RestoredGap { get; private set; }

    public bool HasTables => Form is { Form: Proto.SnapshotForm.Tables };

    /// <summary>Captures user state and sections at one index (B58). The bytes are produced lazily.</summary>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> Capture() =>
        SnapshotLayout.Write(_state, Form!.Capture(_start.Codec, _state));

    /// <summary>Captures a snapshot: the changed rows if the tables are on disk, else the entire state.</summary>
    public WriteSnapshot Capture(SnapshotMeta at)
    {
        var flush = Form!.Flush(_state);
        Observer?.Reads(flush is null ? "a snapshot" : "a flush");
        return flush is null ? new WriteSnapshot(at, Capture()) : new WriteSnapshot(at, null, flush);
    }

    /// <summary>
    /// Ends the reads of tables on disk. Called before any reply, because a handler may have caught a read failure.
    /// </summary>
    /// <exception cref="TablesUnreadableException">The disk has failed.</exception>
    public void EndReads()
    {
        Disk?.EndReads();
        if (Disk?.Fault is { } fault) throw new TablesUnreadableException(fault);
    }

    public IndexReport ReportIndexes(long leadership) =>
        new IndexReporter(_machine.Tables!.Indexes, _start.Time).Report(leadership);

    /// <summary>Collects the audit's next rows, and leaves their decoding to the thread pool.</summary>
    public void BeginRound(RowAudit audit)
    {
        audit.Collect(_machine.Tables!);
        EndReads();
        ThreadPool.UnsafeQueueUserWorkItem(audit, preferLocal: false);
    }

    /// <summary>Replaces the state with a snapshot. After an exception the state is unusable.</summary>
    public async Task Restore(SnapshotReader reader, EntryId last, bool mayStandBy = false)
    {
        var header = await SnapshotLayout.ReadHeader(reader);
        await SnapshotLayout.Restore(reader, _state);
        if ((MachineKinds.WhyNot(_machine.TransactionsSince, _state.IsTransactional, _state.Version)
            ?? (mayStandBy && _state is { IsTransactional: true, Rules.StepsRunOnLeader: true } ? null
                : _machine.Versions.WhyTooOld(_state.Agreed))) is { } why)
            throw new IncompatibleStateException(why);
        var lacking = WhyActionsLackHandlers();
        var form = Form!;
        if (header.Form != form.Form)
            throw new IncompatibleStateException($"it has {NameOf(header.Form)}, and for version {_state.Version} the "
                + $"state machine registers {NameOf(form.Form)}. To change the form, keep the old registration, and "
                + "add the new one with a new Version (docs/deterministic-machines.md)");
        await form.Restore(header, reader, _start.Codec);
        RestoredGap = _machine.Tables?.RestoredGap?.Why ?? lacking;
        // A transactional replica only stores such data, which waits for a leader that can use it. A deterministic one
        // would stop at it. It fails only now, so that a test can list all that is wrong with the state.
        if (RestoredGap is not null && !_state.IsTransactional)
            throw _machine.Tables?.RestoredGap?.Cause ?? new IncompatibleStateException(RestoredGap);
        _state.Term = last.Term;
        _state.Applied = last.Index;
        _commands.OnRestored(last.Index);
        Trial.OnRestored();
        _start.Observer?.Restored(last);
    }

    /// <summary>The current state, with timers, outbox and feeds; null if it cannot be compared.</summary>
    public ComparableState? Compare()
    {
        if (CompareOwn() is not { } own) return null;
        var view = _state.View;
        var contracts = !_machine.Actions.Types.Any() ? own.Contracts
            : ComparableState.ContractsOf(_start.Codec, _machine.Actions.Types, [$"{own.Contracts}"]);
        var (codec, isTransactional) = (_start.Codec, _state.IsTransactional);
        return new ComparableState(contracts, own.Count + view.Count, own.Rows.Concat(view.Compared(stored =>
            isTransactional ? ComparedRow.OfTransactional(stored, codec)
                : new CanonicalBytes(codec.Canonical(codec.Decode(stored))))));
    }

    string? WhyActionsLackHandlers()
    {
        try
        {
            _actions.RequireHandlers();
            return null;
        }
        catch (IncompatibleStateException lacking)
        {
            return lacking.Message;
        }
    }

    ComparableState? CompareOwn() => !HasTables && _machine.Checksum is { } of
        ? ComparableState.OfValue(_start.Codec, typeof(long), of())
        : Form?.Compare(_start.Codec);

    [SuppressMessage("Design", "CA1031", Justification = "An exception from user code fails only the check.")]
    CapturedState CaptureForCheck(EntryId check)
    {
        var began = _start.Time.GetTimestamp();
        Disk?.KeepFor(check.Index, _state);
        Observer?.Reads("a state check");
        try
        {
            return Compare() is { } state
                ? new CapturedState(check, state, null) { Took = _start.Time.GetElapsedTime(began) }
                : new CapturedState(check, null,
                    "has no tables, no snapshots in the simple form, and no StateChecksum registration");
        }
        catch (Exception cause)
        {
            return new CapturedState(check, null,
                QuotedError.Short($"could not capture its state: {UserErrors.MessageOf(cause)}"));
        }
    }

    static string NameOf(Proto.SnapshotForm form) => form switch
    {
        Proto.SnapshotForm.Value => "the simple form",
        Proto.SnapshotForm.Stream => "the streaming form",
        _ => "the form of tables",
    };
}
