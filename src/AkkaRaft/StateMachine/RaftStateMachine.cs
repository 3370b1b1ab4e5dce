using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaRaft.Dispatch;
using AkkaRaft.Journals;
using AkkaRaft.Node;
using AkkaRaft.Protocol;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using Akka.Event;

namespace AkkaRaft;

/// <summary>
/// The base of a replicated state machine: an actor whose state is made by the committed commands, in log order, and so
/// is equal on every node (Raft 2). Register handlers in the constructor with <c>Command</c> and <c>Query</c>.
/// </summary>
/// <remarks>
/// <para>A command handler may use only the command, the state and <see cref="Entry"/>: no clock, no random numbers, no
/// files, no answers of other actors. Otherwise the nodes' states differ. It must not keep or change the command object
/// after it returns.</para>
/// <para>A handler that throws stops every node: to refuse a command, return a result.</para>
/// <para>Otherwise it is an ordinary actor, with <c>Context</c>, <c>Self</c> and children, but must not call
/// <c>Become</c>. Its node supervises it with Stop: a restart in place would lose the state, and so fails.</para>
/// </remarks>
public abstract partial class RaftStateMachine : UntypedActor
{
    readonly MachineHandlers _commands = new("command");
    readonly MachineHandlers _queries = new("query");
    readonly SnapshotHandlers _snapshots = new();
    readonly CancellationTokenSource _stopped = new();
    readonly HandlerWait _wait = new();
    IPayloadCodec? _codec;
    INodeObserver? _observer;
    LogIndex _applied = LogIndex.Zero;
    EntryContext? _entry;

    /// <summary>Replicated state, like the user's; a snapshot has both.</summary>
    internal SessionTable Sessions { get; private set; } = new();

    /// <summary>The entry that is being applied.</summary>
    /// <exception cref="InvalidOperationException">No command handler is running.</exception>
    protected EntryContext Entry => _entry ?? throw new InvalidOperationException(
        "Entry was read outside a command handler, where there is none. Keep what a query needs of it in the state, "
        + "in a command handler.");

    internal IReadOnlyList<Type> QueryTypes => _queries.Types;

    internal IReadOnlyList<Type> CommandTypes => _commands.Types;

    /// <summary>As far as the registrations name them.</summary>
    internal IReadOnlyList<Type> ResultTypes => [.. _commands.ResultTypes.Union(_queries.ResultTypes)];

    /// <summary>
    /// Registers the handler of a command with a result. It runs on every node, in log order; the proposer gets the
    /// result.
    /// </summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <param name="handler">Changes the state and returns the result; null for no result. An assignment has a value,
    /// too, which goes back to the client and stays in its session. Without it:
    /// <c>put => { _values[put.Key] = put.Value; }</c>.</param>
    /// <exception cref="ArgumentException">The type is registered already or not concrete, or the handler is
    /// asynchronous.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    [OverloadResolutionPriority(1)]
    protected void Command<TCommand>(Func<TCommand, object?> handler) where TCommand : notnull =>
        _commands.Add(typeof(TCommand), null, handler, command => handler((TCommand)command));

    /// <summary>Registers the handler of a command without a result. It runs on every node, in log order.</summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <param name="handler">Changes the state.</param>
    /// <exception cref="ArgumentException">The type is registered already or not concrete, or the handler is
    /// asynchronous.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Command<TCommand>(Action<TCommand> handler) where TCommand : notnull =>
        _commands.Add(typeof(TCommand), null, handler, WithoutResult(handler));

    /// <summary>
    /// Registers the handler of a command, and its result type with the payload serializer: use it for your own types.
    /// </summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="handler">Changes the state and returns the result; null for no result.</param>
    /// <exception cref="ArgumentException">The type is registered already or not concrete, or the handler is
    /// asynchronous.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Command<TCommand, TResult>(Func<TCommand, TResult> handler) where TCommand : notnull =>
        _commands.Add(typeof(TCommand), typeof(TResult), handler, command => handler((TCommand)command));

    /// <summary>
    /// Registers the handler of a query. It runs on one node, once the requested consistency is met, and must not
    /// change the state.
    /// </summary>
    /// <typeparam name="TQuery">The exact, concrete type of the query.</typeparam>
    /// <param name="handler">Answers from the state; null is an answer. If it throws, only the query fails.</param>
    /// <exception cref="ArgumentException">The type is registered already or not concrete, or the handler is
    /// asynchronous.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Query<TQuery>(Func<TQuery, object?> handler) where TQuery : notnull =>
        _queries.Add(typeof(TQuery), null, handler, query => handler((TQuery)query));

    /// <summary>
    /// Registers the handler of a query, and its answer's type with the payload serializer: use it for your own types.
    /// </summary>
    /// <typeparam name="TQuery">The exact, concrete type of the query.</typeparam>
    /// <typeparam name="TResult">The type of the answer.</typeparam>
    /// <param name="handler">Answers from the state; null is an answer. If it throws, only the query fails.</param>
    /// <exception cref="ArgumentException">The type is registered already or not concrete, or the handler is
    /// asynchronous.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Query<TQuery, TResult>(Func<TQuery, TResult> handler) where TQuery : notnull =>
        _queries.Add(typeof(TQuery), typeof(TResult), handler, query => handler((TQuery)query));

    /// <summary>
    /// Registers how snapshots are taken and restored, with the whole state as one object (Raft 7). Without snapshots
    /// the log grows for ever, and a node that starts applies all of it again.
    /// </summary>
    /// <typeparam name="T">A type that the payload serializer can write; this registers it. The serialized state is in
    /// memory for a while, and at most 2 GiB: above some tens of megabytes use the streaming form.</typeparam>
    /// <param name="take">Called between two commands; it should return quickly. Its value is serialized later, beside
    /// further commands, and must not change any more: return an immutable value, or a copy. If it throws, no snapshot
    /// is taken, and the node goes on.</param>
    /// <param name="restore">Replaces the state, perhaps of a machine that has applied commands, by the one that
    /// <paramref name="take"/> saw. If it throws, the node stops.</param>
    /// <exception cref="ArgumentException">Snapshots are registered already.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Snapshot<T>(Func<T> take, Action<T> restore) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(take);
        ArgumentNullException.ThrowIfNull(restore);
        _snapshots.OfValue(take, restore);
    }

    /// <summary>
    /// Registers how snapshots are taken and restored as a stream, for states of any size (Raft 7). It needs memory for
    /// one piece and one row of the snapshot store.
    /// </summary>
    /// <param name="take">Called between two commands; it should return quickly. Its pieces are read later, on other
    /// threads and beside further commands: they must give the state of that moment, such as the contents of an
    /// immutable collection. A piece may have any length, and must not change before the next one is asked for. If it
    /// throws, no snapshot is taken, and the node goes on.</param>
    /// <param name="restore">Replaces the state by that of the same bytes, in pieces of other lengths, each checked by
    /// its checksum. A piece is valid until the next one is asked for. It may wait for nothing but the pieces. If it
    /// throws, the node stops. Nothing else is called meanwhile: let go of a big state before you read the new one, or
    /// both are in memory at once.</param>
    /// <exception cref="ArgumentException">Snapshots are registered already.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Snapshot(Func<IAsyncEnumerable<ReadOnlyMemory<byte>>> take,
        Func<IAsyncEnumerable<ReadOnlyMemory<byte>>, Task> restore)
    {
        ArgumentNullException.ThrowIfNull(take);
        ArgumentNullException.ThrowIfNull(restore);
        _snapshots.OfStream(take, restore);
    }

    /// <summary>
    /// Takes messages of other actors, which come on this node only and in no order that the log knows. It must not
    /// change what commands read or write, or the nodes drift apart: propose a command instead. The default leaves them
    /// unhandled.
    /// </summary>
    /// <param name="message">The message.</param>
    protected virtual void OnMessage(object message) => Unhandled(message);

    /// <summary>The node's own messages, and <see cref="OnMessage"/> for all others.</summary>
    /// <param name="message">The message.</param>
    protected sealed override void OnReceive(object message)
    {
        // The handlers are the application's, and may stand: this thread could be the one that reads the sockets.
        _wait.Begin();
        try
        {
            Handle(message);
        }
        finally
        {
            _wait.End();
        }
    }

    void Handle(object message)
    {
        switch (message)
        {
            case ApplyEntries apply:
                Apply(apply);
                break;
            case RunQueries { Queries: var queries }:
                Sender.Tell(new QueriesAnswered([.. queries.Select(Answer)]));
                break;
            case StartMachine start:
                Start(start);
                break;
            case CaptureSnapshot capture:
                Sender.Tell(Capture(capture.At));
                break;
            case RestoreSnapshot restore:
                var node = Sender;
                RunTask(() => Restore(restore, node));
                break;
            default:
                OnMessage(message);
                break;
        }
    }

    /// <summary>Ends what the state machine waits for; only Akka calls it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public sealed override void AroundPostStop()
    {
        // A store that stops during a restore never answers, and would keep this state machine in memory.
        _stopped.Cancel();
        base.AroundPostStop();
    }

    /// <summary>Fails: the new instance has lost the state that the entries made.</summary>
    /// <param name="reason">What the old instance threw.</param>
    protected sealed override void PostRestart(Exception reason) =>
        Invariant.Broken(
            $"the state machine {Self.Path} was restarted in place after \"{reason.Message}\", which loses its state; "
            + "its supervisor must stop it");

    void Start(StartMachine start)
    {
        _codec = start.Codec;
        _observer = start.Observer;
        _commands.Close();
        _queries.Close();
        _snapshots.Close();
        _versions.Close();
        var started = new MachineStarted(_commands.Types, _queries.Types, ResultTypes)
        {
            TakesSnapshots = _snapshots.Any,
            SnapshotType = _snapshots.ValueType,
            Since = _commands.Since,
            Retired = _commands.Retired,
            Version = _versions.Newest,
        };
        Sender.Tell(started with { WhyNoSnapshots = _snapshots.WhyUnwritable(start.Codec, started.Types) });
    }

    // All or nothing: if an entry fails, the node stops, and what was applied before it is lost with this actor.
    void Apply(ApplyEntries apply)
    {
        // Either clients wait for one of many entries here, as at a leader, or for none.
        var results = new List<EntryResult>(apply.Entries is [.., { WantsResult: true }] ? apply.Entries.Count : 0);
        for (var i = 0; i < apply.Entries.Count; i++)
        {
            var committed = apply.Entries[i];
            var (entry, wantsResult) = committed;
            if (entry.Index != _applied.Next)
                Invariant.Broken($"the state machine has applied up to {_applied} and is given entry {entry.Id}; "
                    + "indexes must be consecutive");

            Sessions.Advance(entry.Time, entry.Moment);
            object? result = null;
            if (entry is CommandEntry { Stamp: null } command)
            {
                result = Run(command, committed.Decoded);
                // At once, because the next command may change the returned object.
                if (wantsResult) results.Add(Encode(command, result));
            }
            else if (ApplyToSession(entry, committed.Decoded, ref result) is { } ended && wantsResult)
            {
                results.Add(ended);
            }

            _applied = entry.Index;
            _observer?.Applied(entry, result);
        }

        Sender.Tell(new EntriesApplied(_applied, results)
            { Agreed = Sessions.Agreed, HasDeadlines = Sessions.Count > 0 });
    }

    // State and sessions of one moment, between two entries (B58).
    [SuppressMessage("Design", "CA1031",
        Justification = "The log has all that a snapshot has: whatever it throws costs a snapshot.")]
    object Capture(SnapshotMark at)
    {
        Invariant.Holds(at.Last.Index == _applied);
        try
        {
            return new WriteSnapshot(at, SnapshotContent.Of(_snapshots.Take(), Sessions.Copy(), Codec));
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            return new SnapshotNotCaptured(at, cause);
        }
    }

    async Task Restore(RestoreSnapshot restore, IActorRef node)
    {
        var last = restore.Snapshot.Last;
        var self = Self;
        var reader = new SnapshotReader(restore.Snapshot, async offset =>
            (await restore.Store.Ask<PiecesRead>(new ReadPiece(self, last, offset), Timeout.InfiniteTimeSpan,
                _stopped.Token)).Pieces);
        try
        {
            await reader.ReadHeader();
            var sessions = await reader.ReadSessions();
            if (WhyTooOld(sessions.Agreed) is { } why)
                throw new RaftNodeException(RaftNodeFailure.SnapshotUnreadable,
                    $"The snapshot at {last} in {restore.Place} cannot be restored: {why}. Nothing was changed.");
            await _snapshots.Restore(reader, Codec);
            Sessions = sessions;
        }
        catch (Exception cause) when (cause is not (RaftInvariantException or RaftNodeException))
        {
            throw new RaftNodeException(RaftNodeFailure.SnapshotUnreadable,
                $"The snapshot at {last} in {restore.Place} cannot be restored by the state machine {GetType()}: "
                + $"{cause.Message} {SnapshotErrors.WaysOutOf(cause)}", cause);
        }

        _applied = last.Index;
        _observer?.Restored(last);
        restore.Store.Tell(new EndReading(self, last), self);
        node.Tell(new SnapshotRestored(last) { Agreed = Sessions.Agreed }, self);
    }

    // Exactly once (thesis 6.3): the session table, equal on every node, decides whether the handler runs.
    EntryResult? ApplyToSession(LogEntry entry, object? decoded, ref object? result)
    {
        switch (entry)
        {
            case CommandEntry { Stamp: { } stamp } command:
                var verdict = Sessions.Judge(stamp, out var known);
                if (verdict == SessionVerdict.Apply)
                {
                    result = Run(command, decoded);
                    known = Kept(command, result);
                    Sessions.Record(stamp, known);
                }

                return SessionEntryResults.Of(entry.Id, verdict, known);
            case OpenSessionEntry open:
                return SessionEntryResults.OfOpening(open,
                    Sessions.Open(open.Session, open.Limits, makesRoom: entry.Moment.Format >= Formats.GroupClock));
            case AgreementEntry agreement:
                Agree(agreement);
                return null;
            case KeepSessionEntry keep:
                return SessionEntryResults.OfKeeping(keep,
                    Sessions.Keep(keep.Session, keep.LowestUnanswered, keep.Closes));
            default:
                return null;
        }
    }

    // Also where no client waits: another leader may answer another copy. So nothing of it may differ between nodes.
    SessionResult Kept(CommandEntry entry, object? result)
    {
        if (result is null) return new SessionResult(entry.Index, null, null);

        try
        {
            return new SessionResult(entry.Index, Codec.Encode(result, entry.Moment.Format), null);
        }
        catch (Exception cause)
        {
            Context.GetLogger().Warning(cause, "the result of entry {0} cannot be serialized: {1}", entry.Id,
                cause.Message);
            return new SessionResult(entry.Index, null,
                SessionEntryResults.NotSerializable(entry.Id, result.GetType()));
        }
    }

    object? Run(CommandEntry entry, object? decoded)
    {
        var command = decoded ?? Read(entry);
        var handler = _commands.Find(command, GroupVersion)
            ?? throw Failed(entry, command.GetType().ToString(), "it has no handler", null);
        _entry = ContextOf(entry);
        _observer?.HandlerRuns(entry);
        try
        {
            return handler(command);
        }
        catch (Exception cause)
        {
            throw Failed(entry, command.GetType().ToString(),
                $"its handler threw {cause.GetType().Name}: {cause.Message}", cause);
        }
        finally
        {
            _entry = null;
        }
    }

    // Not the entry's own time: a leader with a compacted log may not know the last time in it, and stamp an earlier
    // one.
    EntryContext ContextOf(LogEntry entry) =>
        new(entry.Index, entry.Term, Sessions.WallClock) { GroupClock = entry.Moment.Clock, Version = GroupVersion };

    object Read(CommandEntry entry)
    {
        try
        {
            return Codec.Decode(entry.Command);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            throw Failed(entry, entry.Command.Manifest,
                $"it cannot be read: {QuotedError.WithoutOutcome(cause.Message)}", cause);
        }
    }

    EntryResult Encode(CommandEntry entry, object? result)
    {
        if (result is null) return new EntryResult(entry.Id, null, null);

        try
        {
            return new EntryResult(entry.Id, Codec.Encode(result, entry.Moment.Format), null);
        }
        catch (Exception cause)
        {
            return new EntryResult(entry.Id, null,
                $"The command of entry {entry.Id} was applied, but its result, a {result.GetType()}, cannot be "
                + $"serialized: {QuotedError.WithoutOutcome(cause.Message)} Do not send the command again. Register "
                + "the result type with PayloadTypes, or return a type that can be serialized.");
        }
    }

    [SuppressMessage("Design", "CA1031",
        Justification = "A query changes nothing, so whatever it throws is the asker's alone.")]
    QueryAnswered Answer(RunQuery request)
    {
        var query = request.Query;
        object? answer;
        try
        {
            var handler = _queries.Find(query);
            if (handler is null)
                return Failed(request,
                    $"The query {query.GetType()} has no handler in {GetType()}. Nothing was changed. Register one "
                    + $"with Query<{query.GetType().Name}>.");

            answer = handler(query);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            return Failed(request, $"The query {TypeNames.Of(query.GetType())} failed: {cause.GetType().Name}: "
                + $"{cause.Message} Nothing was changed.");
        }

        if (answer is null) return new QueryAnswered(request.ReadId, _applied, null, null);

        try
        {
            return new QueryAnswered(request.ReadId, _applied, Codec.Encode(answer, Sessions.Format), null);
        }
        catch (Exception cause)
        {
            return Failed(request,
                $"The query {TypeNames.Of(query.GetType())} was answered with a {answer.GetType()} that cannot be "
                + $"serialized: {QuotedError.WithoutOutcome(cause.Message)} Nothing was changed. Register the type "
                + "with PayloadTypes, or answer with a type that can be serialized.");
        }
    }

    IPayloadCodec Codec
    {
        get
        {
            if (_codec is null) Invariant.Broken("the state machine is given work before StartMachine");
            return _codec;
        }
    }

    QueryAnswered Failed(RunQuery request, string error) => new(request.ReadId, _applied, null, error);

    StateMachineFailedException Failed(LogEntry entry, string commandType, string what,
        Exception? cause) => new(entry.Id, commandType,
        $"The state machine {GetType()} could not apply entry {entry.Index} of term {entry.Term}, "
        + $"{(entry is CommandEntry ? "command " : "")}{commandType}: {what.TrimEnd('.')}. Nothing after it was "
        + "applied, and the node stops, because an entry is never skipped. Repair the state machine so that it can "
        + "apply this entry, or take the release of the application that could, and start the node again.",
        cause);
}
