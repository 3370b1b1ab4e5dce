using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using AkkaRaft.Dispatch;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>
/// The base of a replicated state machine: an actor whose state results from the committed commands, in log order, and
/// so is equal on every node (Raft 2). Register handlers in the constructor with <c>Command</c> and <c>Query</c>.
/// Prefer <see cref="TransactionalStateMachine"/>, which needs no snapshot code and no deterministic handlers.
/// </summary>
/// <remarks>
/// <para>Unless the machine is transactional, a command handler runs on every node. It may then use only the command,
/// the state and <see cref="Entry"/>: no clock, no random numbers, no files, no answers of other actors. Otherwise the
/// nodes' states differ. No handler may keep or change the command object after it returns.</para>
/// <para>With state in fields, a handler that throws stops every node, unless <c>akka.raft.on-handler-error</c>
/// says otherwise. To refuse a command, return a result.</para>
/// <para>The machine is an ordinary actor, with <c>Context</c>, <c>Self</c> and children. <c>Become</c> replaces
/// only <see cref="OnMessage"/>, and only on this node. The node supervises the machine with Stop: a restart in place
/// would lose the state, and so fails.</para>
/// </remarks>
public abstract partial class RaftStateMachine : UntypedActor
{
    static readonly TimeSpan LongPause = TimeSpan.FromMilliseconds(100);

    readonly CancellationTokenSource _stopped = new();
    readonly HandlerWait _wait = new();
    readonly Receive _receiveAll;
    Receive? _behavior;
    bool _isInBehavior;
    Replica? _replica;
    MachineActivity _activity = new();
    bool _hasWarnedOfPause;

    /// <summary>Creates a state machine without handlers.</summary>
    protected RaftStateMachine()
    {
        Definition = new MachineDefinition(GetType());
        Actions = new ActionScope(Definition, Scope, Replicated);
        _receiveAll = Receive;
    }

    /// <summary>The log entry of the running command: its index and time.</summary>
    /// <exception cref="InvalidOperationException">No command handler is running.</exception>
    protected EntryContext Entry => Scope.OutsideSelector(Scope.Entry, nameof(Entry)) ?? throw Misuse.Error(
        "Entry was read outside a command handler, where there is none. Keep what a query needs of it in the state, "
        + "in a command handler.");

    internal TimeProvider NodeTime { get; private set; } = TimeProvider.System;

    internal ApplyScope Scope { get; } = new();

    internal MachineDefinition Definition { get; }

    internal ActionScope Actions { get; }

    /// <summary>The library's part of the replicated state. A snapshot holds it with the user's.</summary>
    internal ReplicatedState Replicated { get; } = new();

    /// <summary>The state that the calling handler sees. That of a long query is frozen.</summary>
    ReplicatedState Visible => Scope.View?.State ?? Replicated;

    /// <summary>The same, for a handler that reads its index, which each entry changes.</summary>
    ReplicatedState Position
    {
        get
        {
            Scope.Reads?.AddEverything();
            return Visible;
        }
    }

    internal Replica Replica
    {
        get
        {
            if (_replica is null) Invariant.Broken("the state machine is given work before StartMachine");
            return _replica;
        }
    }

    /// <summary>
    /// Registers the handler of a command with a result. Commands run one at a time, in log order; the proposer gets
    /// the result.
    /// </summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <param name="handler">Changes the state and returns the result; null for no result. An assignment is an
    /// expression too: its value is returned to the client and kept in its session. To avoid that, use a block: <c>put
    /// => { _values[put.Key] = put.Value; }</c>.</param>
    /// <exception cref="ArgumentException">The type is registered already or not concrete, or the handler is
    /// asynchronous.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    [OverloadResolutionPriority(1)]
    protected void Command<TCommand>(Func<TCommand, object?> handler) where TCommand : notnull =>
        CommandsFor<TCommand>().Add(typeof(TCommand), null, handler, command => handler((TCommand)command));

    /// <summary>Registers the handler of a command without a result. Commands run one at a time.</summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <param name="handler">Changes the state.</param>
    /// <inheritdoc cref="Command{TCommand}(Func{TCommand, object})" path="/exception" />
    protected void Command<TCommand>(Action<TCommand> handler) where TCommand : notnull =>
        CommandsFor<TCommand>().Add(typeof(TCommand), null, handler, WithoutResult(handler));

    /// <summary>
    /// Registers the handler of a command, and its result type with the payload serializer: use it for your own types.
    /// </summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="handler">Changes the state and returns the result; null for no result.</param>
    /// <inheritdoc cref="Command{TCommand}(Func{TCommand, object})" path="/exception" />
    protected void Command<TCommand, TResult>(Func<TCommand, TResult> handler) where TCommand : notnull =>
        CommandsFor<TCommand>().Add(typeof(TCommand), typeof(TResult), handler, command => handler((TCommand)command));

    /// <summary>
    /// In a <see cref="TransactionalStateMachine"/>, registers a command handler that takes services as further
    /// parameters: <c>Command((Register c, IValidator&lt;Register&gt; validator) => ...)</c>.
    /// </summary>
    /// <remarks>
    /// Each run has its own scope, which is disposed when the result is serialized. A parameter may have
    /// <c>[FromKeyedServices]</c>. If a service is not registered, the node refuses to start, unless the parameter has
    /// the default value null. A <c>CancellationToken</c> parameter is canceled when the run reaches its time limit.
    /// </remarks>
    /// <param name="handler">Takes the command, followed by the services. It may return a result.</param>
    /// <param name="since">In a machine that switches to transactions, the version of the switch.</param>
    /// <inheritdoc cref="Command{TCommand}(Func{TCommand, object})" path="/exception" />
    // In a derived class, this overload would hide the typed ones, because every handler converts to Delegate.
    [OverloadResolutionPriority(-1)]
    protected void Command(Delegate handler, int since = 1)
    {
        if (!(since >= Definition.TransactionsSince))
            throw new ArgumentException("A command handler that runs on every node cannot take services, because they "
                + "could make the replicas differ. " + (Definition.TransactionsSince is { } first
                    ? $"Register it with since: {first}, the version from which this machine is transactional."
                    : $"Derive the state machine from {nameof(TransactionalStateMachine)}."));
        InjectedHandler.Register(handler, since, Definition.ToRegister("A handler").Commands, Definition.Services);
    }

    /// <summary>
    /// Registers a query handler that takes services as further parameters:
    /// <c>Query((Find q, IPriceList prices) => ...)</c>.
    /// </summary>
    /// <param name="handler">Takes the query, followed by the services, and returns the answer.</param>
    /// <param name="since">The <see cref="Version"/> from which this handler is used.</param>
    /// <inheritdoc cref="Command(Delegate, int)" path="/remarks|/exception" />
    [OverloadResolutionPriority(-1)]
    protected void Query(Delegate handler, int since = 1)
    {
        ArgumentNullException.ThrowIfNull(handler);
        if (handler.Method.ReturnType == typeof(void))
            throw new ArgumentException("The handler of a query returns nothing. Return the answer, or use Command.");
        InjectedHandler.Register(handler, since, Definition.ToRegister("A handler").Queries, Definition.Services);
    }

    /// <summary>
    /// Registers the handler of a query. It runs on one node, once the requested consistency is met, and must not
    /// change the state.
    /// </summary>
    /// <typeparam name="TQuery">The exact, concrete type of the query.</typeparam>
    /// <param name="handler">Answers from the state; null is an answer. If it throws, only the query fails.</param>
    /// <inheritdoc cref="Command{TCommand}(Func{TCommand, object})" path="/exception" />
    protected void Query<TQuery>(Func<TQuery, object?> handler) where TQuery : notnull =>
        QueriesFor<TQuery>().Add(typeof(TQuery), null, handler, query => handler((TQuery)query));

    /// <summary>
    /// Registers the handler of a query, and its answer's type with the payload serializer: use it for your own types.
    /// </summary>
    /// <typeparam name="TQuery">The exact, concrete type of the query.</typeparam>
    /// <typeparam name="TResult">The type of the answer.</typeparam>
    /// <param name="handler">Answers from the state; null is an answer. If it throws, only the query fails.</param>
    /// <inheritdoc cref="Command{TCommand}(Func{TCommand, object})" path="/exception" />
    protected void Query<TQuery, TResult>(Func<TQuery, TResult> handler) where TQuery : notnull =>
        QueriesFor<TQuery>().Add(typeof(TQuery), typeof(TResult), handler, query => handler((TQuery)query));

    /// <summary>
    /// Registers how snapshots of a state in fields are taken and restored, with the whole state as one object
    /// (Raft 7). Without snapshots the log grows without bound, and a node that starts applies all of it again. A
    /// machine with tables takes its snapshots itself, and must not register any.
    /// </summary>
    /// <typeparam name="T">A type that the payload serializer can write; this registers it. The serialized state is in
    /// memory for a while, and at most 2 GiB: above some tens of megabytes use the streaming form.</typeparam>
    /// <param name="take">Returns the state, between two commands. Unless its type is deeply immutable, it is
    /// serialized before the next command runs. If it throws, no snapshot is taken, and the node continues.</param>
    /// <param name="restore">Replaces the state with the one that <paramref name="take"/> returned. The state machine
    /// may have applied commands before. If it throws, the node stops.</param>
    /// <exception cref="ArgumentException">Snapshots are registered already.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Snapshot<T>(Func<T> take, Action<T> restore) where T : notnull => Snapshot(take, restore, false);

    /// <inheritdoc cref="Snapshot{T}(Func{T}, Action{T})" />
    /// <param name="take">Returns the state, between two commands.</param>
    /// <param name="restore">Replaces the state.</param>
    /// <param name="takeReturnsCopy">Promises that no later command changes anything that is reachable from what
    /// <paramref name="take"/> returns. Then it is serialized in the background, and commands do not wait.</param>
    /// <param name="since">The <see cref="Version"/> from which this registration replaces an older one.</param>
    protected void Snapshot<T>(Func<T> take, Action<T> restore, bool takeReturnsCopy = false, int since = 1)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(take);
        ArgumentNullException.ThrowIfNull(restore);
        Definition.ToRegister("A snapshot")
            .Add(new ValueState<T>(take, restore) { TakesCopy = takeReturnsCopy }, since);
    }

    /// <summary>
    /// Registers how snapshots of a state in fields are taken and restored as a stream, for states of any size
    /// (Raft 7). It needs memory for one piece and one row of the snapshot store. A machine with tables takes its
    /// snapshots itself, and must not register any.
    /// </summary>
    /// <param name="take">Called between two commands; it should return quickly. Its pieces are read later, on other
    /// threads and concurrently with further commands. They must represent the state at the call, such as the contents
    /// of an immutable collection. A piece may have any length, and must not change before the next one is requested.
    /// If it throws, no snapshot is taken, and the node continues.</param>
    /// <param name="restore">Replaces the state from the same bytes, which arrive verified, in pieces of other lengths.
    /// A piece is valid until the next one is requested. It may await nothing but the pieces. If it throws, the node
    /// stops. No handler runs meanwhile, so release a large state before reading the new one, or both are in memory at
    /// once.</param>
    /// <inheritdoc cref="Snapshot{T}(Func{T}, Action{T})" path="/exception" />
    protected void Snapshot(Func<IAsyncEnumerable<ReadOnlyMemory<byte>>> take,
        Func<IAsyncEnumerable<ReadOnlyMemory<byte>>, Task> restore) => Snapshot(take, restore, since: 1);

    /// <summary>
    /// Registers the streaming form from a version on. Until the group runs that version, the older registration takes
    /// the snapshots, and it restores those that it took.
    /// </summary>
    /// <param name="take">Returns the pieces of the state of that moment.</param>
    /// <param name="restore">Replaces the state by that of the pieces.</param>
    /// <param name="since">The version, declared with <see cref="Version"/>.</param>
    /// <exception cref="ArgumentException">Snapshots are registered for that version already.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Snapshot(Func<IAsyncEnumerable<ReadOnlyMemory<byte>>> take,
        Func<IAsyncEnumerable<ReadOnlyMemory<byte>>, Task> restore, int since)
    {
        ArgumentNullException.ThrowIfNull(take);
        ArgumentNullException.ThrowIfNull(restore);
        Definition.ToRegister("A snapshot").Add(new StreamState(take, restore), since);
    }

    /// <summary>
    /// Registers the checksum by which the replicas of a state machine with fields are compared, and enables the
    /// background check. With streaming snapshots, or none, replicas cannot be compared without it. Tables need none.
    /// </summary>
    /// <param name="checksum">Called between two commands. It must be equal for equal states, in every process and
    /// build: <c>GetHashCode</c> is not.</param>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void StateChecksum(Func<long> checksum)
    {
        ArgumentNullException.ThrowIfNull(checksum);
        Definition.ToRegister("The state's checksum").Checksum = checksum;
    }

    /// <summary>
    /// Handles messages from other actors. They reach only this node, and are not ordered by the log. So this must not
    /// change the state, because the other nodes would not get that change: propose a command instead. The default
    /// leaves the messages unhandled.
    /// </summary>
    /// <param name="message">The message.</param>
    protected virtual void OnMessage(object message) => Unhandled(message);

    /// <summary>Keeps the node's messages from a behavior that <c>Become</c> has set; only Akka calls it.</summary>
    /// <param name="receive">The current behavior.</param>
    /// <param name="message">The message.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected override bool AroundReceive(Receive receive, object message)
    {
        _behavior = receive;
        return base.AroundReceive(_receiveAll, message);
    }

    /// <summary>Handles the node's messages, and passes all others to <see cref="OnMessage"/>.</summary>
    /// <param name="message">The message.</param>
    protected sealed override void OnReceive(object message)
    {
        // This method is also the actor's first behavior.
        if (_isInBehavior)
        {
            OnMessage(message);
            return;
        }

        // The application's handlers may block, and this thread could be the one that reads the sockets.
        _wait.Begin();
        HandlerRun.Leave();
        try
        {
            Handle(message);
        }
        catch (Exception cause) when (cause is not TablesUnreadableException && _replica?.Disk?.Fault is { } fault)
        {
            // Whichever code has met the failed read, this is the exception at which the node repairs its tables.
            throw new TablesUnreadableException(fault);
        }
        finally
        {
            // A restore continues as a task.
            if (message is not RestoreSnapshot) _activity.End();
            _wait.End();
        }
    }

    void Handle(object message)
    {
        if (message is ApplyEntries or EvaluateBatch or EvaluateMigration or RunQueries or CaptureSnapshot or RunTrial)
            _activity.OnTaken();
        switch (message)
        {
            case ApplyEntries apply:
                Apply(apply);
                break;
            case EvaluateBatch batch:
                Reply(Replica.Evaluator.Evaluate(batch));
                break;
            case EvaluateMigration migration:
                Reply(Replica.Migrations.Evaluate(migration));
                break;
            case RunTrial trial:
                Replica.Trial.Run(trial);
                Reply(new TrialEnded());
                break;
            case ForgetTrial:
                Replica.Trial.Assess();
                Reply(new TrialEnded());
                break;
            case RunQueries queries:
                Reply(Replica.QueryTurn.Run(queries));
                break;
            case LongRun run:
                run.Start(Replica.Queries, Context);
                Replica.EndReads();
                break;
            case LongRunEnded ended:
                Replica.EndReads();
                ended.Node.Tell(new QueriesAnswered([ended.Answer]) { IsLong = true });
                break;
            case ReportIndexes request:
                Reply(Replica.ReportIndexes(request.Leadership));
                break;
            case StartMachine start:
                _replica = new Replica(Definition, Scope, Replicated, start, Actions);
                (NodeTime, _activity) = (start.Time, start.Activity);
                (Definition.Services.Provider, Definition.Services.Log) = (start.Services, Context.GetLogger());
                Sender.Tell(Definition.Close(start.Codec));
                break;
            case CaptureSnapshot capture:
                Replica.EndReads();
                Sender.Tell(Capture(capture.At));
                break;
            case AuditRows { Audit: var audit }:
                Replica.BeginRound(audit);
                break;
            case RestoreSnapshot restore:
                var node = Sender;
                RunTask(() => Restore(restore, node));
                break;
            default:
                HandleUserMessage(message);
                break;
        }
    }

    void Reply(object output)
    {
        Replica.EndReads();
        Sender.Tell(output);
    }

    void HandleUserMessage(object message)
    {
        _activity.Begin(MachineWork.Message, 0, message.GetType());
        _replica?.Observer?.Reads(nameof(OnMessage));
        try
        {
            _isInBehavior = true;
            if (!(_behavior ?? _receiveAll)(message)) Unhandled(message);
        }
        catch (IncompatibleStateException unfinished) when (unfinished.IsOfIndex || _activity.Fitness.IsStandby)
        {
            // Every node would stop here whenever an index is built, or a migration is deployed.
            Context.GetLogger().Warning("OnMessage has dropped a {0}: {1}", message.GetType(), unfinished.Message);
        }
        finally
        {
            _isInBehavior = false;
            _replica?.EndReads();
        }
    }

    /// <summary>Cancels a restore in progress; only Akka calls it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public sealed override void AroundPostStop()
    {
        // A store that stops during a restore never answers, and would keep this state machine in memory.
        _stopped.Cancel();
        base.AroundPostStop();
    }

    /// <summary>Always fails, because a restarted instance has lost its state.</summary>
    /// <param name="reason">What the old instance threw.</param>
    protected sealed override void PostRestart(Exception reason) =>
        Invariant.Broken(
            $"the state machine {Self.Path} was restarted in place after \"{reason.Message}\", which loses its state; "
            + "its supervisor must stop it");

    MachineHandlers CommandsFor<T>() => Definition.ToRegister($"The handler of command {typeof(T)}").Commands;

    MachineHandlers QueriesFor<T>() => Definition.ToRegister($"The handler of query {typeof(T)}").Queries;

    // All or nothing: if an entry fails, the node stops, and what was applied before it is lost with this actor.
    void Apply(ApplyEntries apply)
    {
        var began = NodeTime.GetTimestamp();
        var output = Replica.Entries.Apply(apply.Entries, apply.ReportsKeys);
        var projections = ProjectionTable.Read(Definition.Tables, Replicated);
        Replica.EndReads();
        foreach (var (entry, cause) in output.Commands.UnwritableResults)
            Context.GetLogger().Warning(cause, "the result of entry {0} cannot be serialized: {1}", entry,
                cause.Message);
        if (output.Fault is { } fault) throw fault;
        Sender.Tell(new EntriesApplied(Replicated.Applied, output.Results)
        {
            Agreed = Replicated.Agreed,
            IsTransactional = Replicated.IsTransactional,
            HasDeadlines = Replicated.Sessions.Count > 0 || Replicated.Timers.View.NeedsClock,
            Actions = Replicated.View,
            Check = Replicated.Checks.Status,
            Keys = (Replica.Form as TableStore)?.Keys.Review,
            StateBytes = Replica.Form?.Bytes,
            HasShrunk = Replica.Disk?.HasShrunk == true,
            Output = output,
            Projections = projections,
            TimePerEntry = NodeTime.GetElapsedTime(began) / Math.Max(1, apply.Entries.Count),
        });
    }

    [SuppressMessage("Design", "CA1031",
        Justification = "The log still has all entries: an exception loses only the snapshot.")]
    object Capture(SnapshotMeta at)
    {
        Invariant.Holds(at.Last.Index == Replicated.Applied);
        _activity.Begin(MachineWork.Snapshot, at.Last.Index.Value);
        try
        {
            var began = NodeTime.GetTimestamp();
            var captured = Replica.Capture(at);
            if (NodeTime.GetElapsedTime(began) is var pause && pause > LongPause && !_hasWarnedOfPause
                && !Replica.HasTables)
            {
                _hasWarnedOfPause = true;
                Context.GetLogger().Warning("a snapshot of {0} paused its commands for {1}: a mutable state is "
                    + "serialized before the next command runs. Keep the state in tables or immutable collections, or "
                    + "return a copy and register it with takeReturnsCopy: true.", GetType(), Phrase.Time(pause));
            }

            return captured;
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            return new SnapshotNotCaptured(at, UserErrors.Capture(cause));
        }
    }

    async Task Restore(RestoreSnapshot restore, IActorRef node)
    {
        var last = restore.Snapshot.Last;
        var (self, log) = (Self, Context.GetLogger());
        PiecesRead? read = null;
        var reader = new SnapshotReader(restore.Snapshot, async offset =>
        {
            // Time spent waiting for the disk or the leader must not count as a stuck handler.
            _activity.End();
            read = await restore.Store.Ask<PiecesRead>(
                new ReadPiece(self, last, offset), Timeout.InfiniteTimeSpan, _stopped.Token);
            _activity.Begin(MachineWork.Restore, last.Index.Value);
            return read.Pieces;
        }) { OnDisk = () => read?.Tables };
        try
        {
            await Replica.Restore(reader, last, mayStandBy: restore.IsFromLeader);
        }
        catch (Exception cause) when (read?.Tables?.File.Fault is not null)
        {
            throw new TablesUnreadableException(cause);
        }
        catch (IncompatibleStateException cause)
        {
            throw new RaftNodeException(RaftNodeFailure.SnapshotUnreadable,
                $"The snapshot at {last} in {restore.Location} cannot be restored: {cause.Message}. "
                + "Nothing was changed.", cause);
        }
        catch (Exception cause) when (cause is not (RaftInvariantException or RaftNodeException))
        {
            throw new RaftNodeException(RaftNodeFailure.SnapshotUnreadable,
                $"The snapshot at {last} in {restore.Location} cannot be restored by the state machine {GetType()}: "
                + $"{UserErrors.MessageOf(cause)} {SnapshotErrors.RemediesOf(cause)}",
                UserErrors.Restore(UserErrors.Capture(cause)));
        }

        _activity.End();
        var projections = ProjectionTable.Read(Definition.Tables, Replicated);
        Replica.EndReads();
        if (Replica.RestoredGap is { } gap)
            log.Warning("the snapshot at {0} has data that this build of {1} cannot use. That is expected of an old "
                + "build during a rolling deployment. Otherwise the requests, timers and deliveries that need it will "
                + "fail: {2}", last, GetType(), gap);
        restore.Store.Tell(new EndReading(self, last), self);
        node.Tell(new SnapshotRestored(last)
        {
            Agreed = Replicated.Agreed,
            IsTransactional = Replicated.IsTransactional,
            Check = Replicated.Checks.Status,
            Actions = Replicated.View,
            Projections = projections,
        }, self);
    }
}
