using System.Runtime.CompilerServices;
using AkkaRaft.Settings;

namespace AkkaRaft.StateMachine;

/// <summary>The context of the handler that is running. One instance serves all calls of a machine.</summary>
internal sealed class ApplyScope
{
    [ThreadStatic]
    static ApplyScope? _running;

    ReplicatedState? _state;
    EntryRandom? _random;
    int _selectingThread;
    bool _hasLongQueries;

    /// <summary>
    /// The state of the caller's long query; null in any other code. Such a query runs concurrently with other
    /// handlers, so their entry and their transaction, which has uncommitted rows, are hidden from it.
    /// </summary>
    public FrozenView? View => _hasLongQueries ? HandlerRun.Current?.View : null;

    /// <summary>The entry being applied; null outside of command handlers and upgrade steps.</summary>
    public EntryContext? Entry { get => View is null ? field : null; private set; }

    /// <summary>Records what the caller reads, if that is a watched query; otherwise null.</summary>
    public ReadRecorder? Reads { get => View is { } view ? view.Reads : field; set; }

    public bool IsUpgrade { get; private set; }

    /// <summary>During an upgrade, the version whose step is running.</summary>
    public int Step { get; set; }

    /// <summary>The version from which the state is in tables; null if it never is.</summary>
    public int? TablesSince { get; set; }

    /// <summary>Whether the running handler has no state in fields. The step that fills the tables still has.</summary>
    public bool HasOnlyTables => IsUpgrade ? Step > TablesSince : Entry?.Version >= TablesSince;

    /// <summary>Whether the calling thread is in the selector of an index or an expiry.</summary>
    public bool IsSelecting
    {
        get => _selectingThread != 0 && _selectingThread == Environment.CurrentManagedThreadId;
        set => _selectingThread = value ? Environment.CurrentManagedThreadId : 0;
    }

    /// <summary>Whether the caller is the handler, and not a task that an earlier one has left behind.</summary>
    public bool IsRunning => _running == this;

    /// <summary>The transaction that the leader is evaluating; null in any other handler.</summary>
    public TransactionScope? Transaction { get => View is null ? field : null; set; }

    /// <summary>The record of the steps that are running on a fork of the tables; otherwise null.</summary>
    public MigrationWrites? Migration { get; set; }

    /// <summary>Whether a command or a step is running that no replica repeats, so new rules may fail it.</summary>
    public bool IsOnLeader => Transaction is { } transaction && (!transaction.IsMigration || Migration is not null);

    /// <summary>An error of this node alone. It stops the node even if the handler catches it.</summary>
    public Exception? Fault { get; private set; }

    /// <summary>Set if memory ran out in the middle of a transaction's write, which no rollback can undo.</summary>
    public OutOfMemoryException? TornWrite { get; set; }

    public static EntryRandom RandomOf(LogIndex index)
    {
        if (_running is not { _state: { } state } scope || scope.Entry!.Value.Index != index)
            throw Misuse.Error("Entry.Random or Entry.NewGuid() was used outside the handler of its "
                + "entry, to which its numbers belong. Draw in the command handler, and keep the value.");
        if (!state.Rules.HasSeed)
            throw Misuse.Error($"Entry.Random or Entry.NewGuid() was used in an entry of format {state.Format}, which "
                + "has no random numbers. Register that handler for a new Version.");
        return scope._random ??= new EntryRandom(state.Seed, index);
    }

    // The time is never before the state's wall clock. A leader with a compacted log may not know the latest time in
    // it, and may stamp an earlier one.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Begin(LogEntry entry, ReplicatedState state)
    {
        Entry = new EntryContext(entry.Index, entry.Term, entry.Time > state.WallClock ? entry.Time : state.WallClock)
            { GroupClock = entry.Moment.Clock, Version = state.Version };
        (_running, _state, _random, IsUpgrade) = (this, state, null, entry is AgreementEntry);
    }

    /// <summary>Returns the value, unless a selector asks for it: a change of it would not update the index.</summary>
    public T OutsideSelector<T>(T value, string name) => !IsSelecting ? value
        : throw Misuse.Error($"The selector uses \"{name}\". Compute the key from the row alone.");

    public void AllowViews() => _hasLongQueries = true;

    /// <summary>Like <see cref="Poison"/>, but it also fails a query whose handler catches the error.</summary>
    public Exception FailRequest(Exception fault) => Poison(HandlerRun.Current?.Fail(fault) ?? fault);

    public void End() => (_running, Entry) = (null, null);

    /// <summary>
    /// Records that this build cannot do what another may, and returns the error to be thrown. It ends a transaction,
    /// and is the <see cref="Fault"/> of any other handler.
    /// </summary>
    public Exception Poison(Exception fault)
    {
        if (Transaction is { } transaction) transaction.Unreadable ??= fault;
        else if (IsRunning) Fault ??= fault;
        return fault;
    }
}
