namespace AkkaRaft.StateMachine;

/// <summary>What a state machine can be running. The <see cref="HandlerMarker"/> stores the numbers.</summary>
internal enum MachineWork : byte
{
    None = 0,

    /// <summary>The part of an entry outside its handler: deserialization, a version step, a state check.</summary>
    Entry = 1,
    Command = 2,
    Query = 3,
    Snapshot = 4,
    Restore = 5,
    Message = 6,

    /// <summary>A handler on the leader. Its number is a <see cref="HandlerRunId"/>.</summary>
    Transaction = 7,

    /// <summary>The library's own work between the handlers of a leader's batch.</summary>
    Batch = 8,
}

/// <param name="Type">The type of a query, or the <see cref="HandlerRunId"/> of a command's type.</param>
/// <param name="Name">For the log.</param>
internal sealed record RunningHandler(object Type, string Name);

/// <summary>
/// Tracks which application code a state machine is running. The state machine writes it, and its node reads it on
/// another thread. It needs no lock: the node uses the details only after <see cref="Steps"/> has not changed for
/// seconds.
/// </summary>
internal sealed class MachineActivity(HandlerMarker? marker = null)
{
    volatile int _steps;
    volatile int _taken;
    volatile HandlerRun? _run;
    RunningHandler? _tooDeep;
    object? _type;
    string? _timer;

    /// <summary>Changes whenever the machine makes progress.</summary>
    public int Steps => _steps;

    /// <summary>How many entry batches, query batches and snapshot requests the machine has begun.</summary>
    public int Taken => _taken;

    public MachineWork Work { get; private set; }

    /// <summary>The entry's index, or the query's read id.</summary>
    public long Number { get; private set; }

    /// <summary>The command or query that is running.</summary>
    public RunningHandler Handler => new(Work == MachineWork.Query ? _type! : Transaction.CommandType, ToString());

    /// <summary>The run that the node may stop. Read it before <see cref="Steps"/>, which is then as new.</summary>
    public HandlerRun? Run => _run;

    /// <summary>It is set before the machine's reply, so the node never sees one older than its state.</summary>
    public Fitness Fitness { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } =
        Fitness.Serving;

    /// <summary>How far the node's wall clock is ahead of the majority's. The node sets it, for expiry.</summary>
    public TimeSpan ClockSkew { get; set; }

    /// <summary>The values of the last <see cref="Prepare"/>.</summary>
    public (long CommandType, long Applied) Transaction { get; private set; }

    /// <summary>Whether the current work has made the node stop.</summary>
    public bool IsAborted { get; private set; }

    public bool IsMigrating => Work == MachineWork.Transaction && Number == HandlerRunId.Migration;

    public static string Describe(MachineWork work, long number, string? type, string? timer) => work switch
    {
        MachineWork.Entry => $"the deserialization, version step or state check at index {number}",
        MachineWork.Command => $"the handler of command {type} at index {number}",
        MachineWork.Transaction when number == HandlerRunId.Migration => "the steps or the trial of a migration",
        MachineWork.Transaction when type is not null && StoredTable.IsHidden(type) =>
            $"the decoding or the index selectors of a row, for {type}",
        MachineWork.Transaction when string.IsNullOrEmpty(timer) => $"the handler of command {type}",
        MachineWork.Transaction => $"the handler of command {type} for the timer \"{timer}\"",
        MachineWork.Query => $"the handler of query {type}",
        MachineWork.Snapshot => $"the function that takes the snapshot at index {number}",
        MachineWork.Restore => $"the function that restores the snapshot at index {number}",
        MachineWork.Message => $"OnMessage with a {type}",
        _ => "code outside its handlers, or a wait for a thread",
    };

    public void OnTaken() => _taken++;

    /// <summary>Offers a run to the node, or takes it back with null.</summary>
    /// <remarks>Both count as progress. Otherwise the node would blame an earlier stall on this run, or take the time
    /// of this run for a hang of the work after it, and hand over.</remarks>
    public void Watch(HandlerRun? run)
    {
        if (_run is { IsStopped: true, Failure: InsufficientExecutionStackException }) _tooDeep = Handler;
        _steps++;
        _run = run;
    }

    /// <summary>The last handler that has used up its stack since the previous call.</summary>
    public RunningHandler? TakeTooDeep() => Interlocked.Exchange(ref _tooDeep, null);

    /// <summary>Records what a <see cref="HandlerDeath"/> in the next transaction would report.</summary>
    public void Prepare(long commandType, LogIndex applied)
    {
        if (Transaction == (commandType, applied.Value)) return;
        Transaction = (commandType, applied.Value);
        marker?.Prepare(commandType, applied.Value);
    }

    /// <summary>Begins some work. The type is a <see cref="Type"/>, or a name if nothing is decoded yet.</summary>
    public void Begin(MachineWork work, long number, object? type = null, string? timer = null)
    {
        if (IsAborted) return;
        (Work, Number, _type, _timer) = (work, number, type, timer);
        marker?.Write(work, number, type, timer);
        _steps++;
    }

    /// <summary>Goes on to the next entry of a run of transactions. The marker keeps the first.</summary>
    public void Continue(long index)
    {
        Number = index;
        _steps++;
    }

    /// <summary>Begins a migration or a trial. A death in it counts like one in a handler.</summary>
    public void BeginSteps(LogIndex applied)
    {
        // Steps have no command, so their build takes the place of its type.
        Prepare(marker?.Build ?? 0, applied);
        Begin(MachineWork.Transaction, HandlerRunId.Migration);
    }

    public void End() => Begin(MachineWork.None, 0);

    /// <summary>The node stops because of the current work. That stays on record, as after a crash.</summary>
    public void Abort()
    {
        IsAborted = true;
        marker?.IsKept = true;
    }

    public override string ToString() => Describe(Work, Number, _type?.ToString(), _timer);
}
