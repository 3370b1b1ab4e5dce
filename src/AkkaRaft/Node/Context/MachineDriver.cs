using Akka.Actor;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// The node's handle on its state machine actor: it sends all work, and keeps the machine's last reported state.
/// The messages arrive in <see cref="RaftStateMachine.OnReceive"/>.
/// </summary>
internal sealed class MachineDriver(NodeContext context)
{
    /// <summary>Half the default MaxApplyEntries, so the node decodes one part while another is applied.</summary>
    const int MaxEntriesAtOnce = 2048;

    int _sent;
    IActorRef? _migrating;

    /// <summary>What the current machine actor is doing.</summary>
    public MachineActivity Activity { get; private set; } = new();

    /// <summary>Rises whenever the state is replaced: by a snapshot, or with the whole machine.</summary>
    public int Generation { get; private set; }

    public bool IsBusy => Activity.Work != MachineWork.None || Activity.Taken != _sent;

    /// <summary>Whether it has yet to answer an <see cref="EvaluateMigration"/>, even of a past leadership.</summary>
    public bool IsEvaluatingMigration => _migrating?.Equals(Machine) == true;

    public Fitness Fitness => Activity.Fitness;

    /// <summary>The indexes, as the machine has last reported them. Metrics read them on other threads.</summary>
    public IReadOnlyList<RaftIndexStatus> Indexes { get; set; } = [];

    /// <summary>The machine's health. It survives an internal restart; metrics read it on other threads.</summary>
    public RaftMachineStatus Status { get; set; } = RaftMachineStatus.Healthy;

    /// <summary>The newest version that the machine has; 0 until the node has joined its group.</summary>
    public int Version { get; set; }

    /// <summary>The value as of the last applied entry. Metrics read it on other threads.</summary>
    public RaftStateCheckStatus Check { get; set; } = RaftStateCheckStatus.None;

    /// <inheritdoc cref="Check" />
    public ActionView Actions { get; set; } = ActionView.Empty;

    /// <summary>The machine's average time for an entry, in the last batch that it has applied.</summary>
    public TimeSpan TimePerEntry { get; set; }

    /// <inheritdoc cref="ApplyEntries.ReportsKeys" />
    public bool ReportsKeys { get; set; }

    /// <summary>On a leader: what is left of the wait after a restore. Metrics call it on other threads.</summary>
    public Func<RaftRestoreWait?>? RestoreWait { get; set; }

    public RaftActionStatus ActionStatus =>
        Actions.StatusUnder(context.Settings) with { RestoreWait = RestoreWait?.Invoke() };

    IActorRef Machine => context.Children.Machine;

    IActorRef Store => context.Children.SnapshotStore;

    public void Start()
    {
        // A replay may produce a different state, so readers must not get the old one.
        Actions = ActionView.Empty;
        (Activity, _sent) = (new MachineActivity(context.Options.Marker), 0);
        Generation++;
        var machine = context.Children.OpenMachine();
        context.Options.Observer?.MachineOpened(machine);
        machine.Tell(new StartMachine(context.Options.Codec)
        {
            Observer = context.Options.Observer,
            Time = context.Options.Time,
            Activity = Activity,
            IsOfNode = true,
            AcceptedSchema = context.Settings.Get(Settings.SettingKeys.AcceptSchema),
            FailsCommands = context.Settings.OnHandlerError == RaftHandlerError.FailCommand,
            MaxAnswerBytes = context.Settings.LargestAnswer,
            Services = context.Options.Services,
            TablesOnDisk = context.Settings.TableStore == RaftTableStore.Disk,
        }, context.Self);
    }

    /// <summary>Throws if the machine has a type that cannot be sent or stored.</summary>
    public void Validate(MachineStarted machine)
    {
        try
        {
            new TypeAdmission(machine, context.Options.Codec).Admit();
        }
        catch (ArgumentException refused)
        {
            throw Refusal($"its state machine has a type that "
                + $"cannot be sent or stored: {QuotedError.WithoutOutcome(refused.Message)} Nothing was changed.",
                refused);
        }

        if (machine.Actions.Outboxes.FirstOrDefault(type => !context.Options.Outbox.Handles(type)) is { } unhandled)
            throw Refusal($"its state machine has an outbox of {unhandled}, and there is "
                + $"no handler for it. Nothing was changed. Register an IOutboxHandler<{unhandled.Name}> as a service, "
                + "or without a host pass it to Raft.Start in OutboxHandlers. To deliver to an actor, call "
                + $"WithRaftOutbox<{unhandled.Name}, TActorKey>().");
        if (machine.WhyNoServices is { } missing) throw Refusal($"{missing} Nothing was changed.");
        if (machine.WhyInvalid is { } invalid) throw Refusal($"its state machine {invalid}");
        if (machine.TablesSince is not null && context.Settings.TableStore == RaftTableStore.Disk
            && !context.Options.HasSnapshotFiles)
            throw Refusal($"{context.Settings.PathOf(Settings.SettingKeys.TableStore)} = "
                + "disk needs a data folder with the write-ahead log, and this node keeps its snapshots in a database "
                + "or plug-in. Nothing was changed. Use memory, or a node with the default storage.");
        if (machine.WhyNoSnapshots is { } why)
            throw Refusal($"the state of its state machine cannot be stored in "
                + $"snapshots: {QuotedError.WithoutOutcome(why)} Nothing was changed.");
    }

    // Akka's own message for a constructor that throws does not include the cause.
    public Exception WhyEnded(Exception? cause) => cause is null or ActorInitializationException
        ? new RaftNodeException(RaftNodeFailure.MachineEnded, $"Node \"{context.Id}\" stops: its state machine "
            + (cause is null ? "ended by itself"
                : $"cannot be created: {cause.GetBaseException().Message.TrimEnd('.')}")
            + ". Its journals are kept."
            + (IsAboutScope(cause) ? $" {HandlerServices.ScopedInConstructor}" : ""), cause)
        : cause;

    // The container has no exception type for this. A host finds the simple cases earlier, but not indirect ones.
    static bool IsAboutScope(Exception? cause) => cause?.GetBaseException() is InvalidOperationException error
        && error.Message.Contains("scoped service", StringComparison.Ordinal);

    public void Apply(CommittedEntry[] entries)
    {
        if (entries.Length <= MaxEntriesAtOnce) Send(new ApplyEntries(entries) { ReportsKeys = ReportsKeys });
        else foreach (var some in entries.Chunk(MaxEntriesAtOnce)) Apply(some);
    }

    public void Evaluate(EvaluateBatch batch) => Send(batch);

    public void Evaluate(EvaluateMigration migration)
    {
        _migrating = Machine;
        Send(migration);
    }

    public void OnMigrationEvaluated(IActorRef machine)
    {
        if (machine.Equals(_migrating)) _migrating = null;
    }

    public void Run(RunTrial trial) => Send(trial);

    public void Run(RunQueries queries) => Send(queries);

    public void Capture(SnapshotMeta at) => Send(new CaptureSnapshot(at));

    /// <param name="snapshot">What to restore.</param>
    /// <param name="transfer">The transfer, if the snapshot is still being received.</param>
    /// <param name="isFromLeader">False at the node's start.</param>
    public void Restore(StoredSnapshot snapshot, TransferId? transfer = null, bool isFromLeader = true)
    {
        ResourceWatch.WarnIfTooLarge(context, snapshot);
        Generation++;
        Store.Tell(new BeginReading(snapshot, Machine, transfer) { IsAtStart = !isFromLeader });
        Machine.Tell(new RestoreSnapshot(snapshot, Store, context.Options.SnapshotPath)
            { IsFromLeader = isFromLeader });
    }

    /// <summary>Stops the machine, and starts a new one with an empty state.</summary>
    public void Replace()
    {
        Store.Tell(new EndReading(Machine, null));
        context.Children.StopMachine();
        Start();
    }

    RaftNodeException Refusal(string why, Exception? cause = null) =>
        new(RaftNodeFailure.RefusedToStart, $"Node \"{context.Id}\" refuses to start: {why}", cause);

    void Send(object work)
    {
        _sent++;
        Machine.Tell(work);
    }
}
