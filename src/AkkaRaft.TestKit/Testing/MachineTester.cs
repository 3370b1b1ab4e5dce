using System.Runtime.ExceptionServices;
using Akka.Actor;
using AkkaRaft.Backups;
using AkkaRaft.Client;
using AkkaRaft.Node;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Testing;

namespace AkkaRaft.TestKit;

/// <summary>
/// Runs one state machine in a unit test: synchronously, without a cluster, in any test framework. Commands, results
/// and snapshots are serialized as in production, with its size limits, and time moves only on request.
/// </summary>
/// <remarks>Use it from one thread at a time. Every run has the same times and random numbers.</remarks>
/// <typeparam name="T">The state machine.</typeparam>
public sealed class MachineTester<T> : IDisposable where T : RaftStateMachine
{
    static readonly Term Term = new(1);

    readonly Func<T> _make;
    readonly ActorSystem _system;
    readonly PayloadCodec _codec;
    HostedMachine _hosted;
    DateTimeOffset _start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    ulong _origin = 1;

    // Each new machine verifies its indexes, as a new leader does. Negative, to differ from the terms in a backup.
    long _leadership = -1;

    /// <summary>Starts a machine with an empty state.</summary>
    /// <param name="make">Makes the machine; null for its constructor without parameters.</param>
    /// <param name="version">The <c>Version</c> that the group runs; null for the machine's newest.</param>
    /// <param name="types">Registers further payload types, as the application does at its start.</param>
    /// <exception cref="InvalidOperationException">A node would refuse to start with this machine.</exception>
    public MachineTester(Func<T>? make = null, int? version = null, Action<PayloadTypes>? types = null)
        : this(make, version, types, hocon: "")
    {
    }

    /// <summary>Starts a machine with an empty state, and with the application's own serializers.</summary>
    /// <param name="make">Makes the machine; null for its constructor without parameters.</param>
    /// <param name="version">The <c>Version</c> that the group runs; null for the machine's newest.</param>
    /// <param name="types">Registers further payload types, as the application does at its start.</param>
    /// <param name="hocon">The application's <c>akka.actor.serializers</c> and <c>serialization-bindings</c>.</param>
    /// <exception cref="InvalidOperationException">A node would refuse to start with this machine.</exception>
    public MachineTester(Func<T>? make, int? version, Action<PayloadTypes>? types, string hocon)
    {
        ArgumentNullException.ThrowIfNull(hocon);
        _system = TesterSystem.With(hocon);
        var registry = TesterSystem.NewTypes(hocon);
        _make = () => registry.AsRegistryOfSystem(make ?? Activator.CreateInstance<T>);
        types?.Invoke(registry);
        _codec = registry.Codec;
        _hosted = Host();
        if (_hosted.Started.Tables.FirstOrDefault(keys => keys.OwnEquality is not null) is { } table)
        {
            Dispose();
            throw new InvalidOperationException(
                $"A node would refuse to start with {typeof(T)}: {StoredKeys.IgnoredEquality(table)}.");
        }

        Deploy(version, isTransactional: Machine.Definition.TransactionsSince == 1);
    }

    /// <summary>
    /// The settings whose limits apply, by default production's: <see cref="RaftSettings.MaxCommandSize"/>,
    /// <see cref="RaftSettings.MaxPayloadSize"/>, <see cref="RaftSettings.IdempotencyRetention"/> and
    /// <see cref="RaftSettings.IdempotencyMaxBytes"/>. A transactional handler is stopped after twelve times
    /// <see cref="RaftSettings.StallTimeout"/> in real time, unless a debugger is attached. No other setting counts.
    /// </summary>
    public RaftSettings Limits { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        RaftSettings.Default;

    /// <summary>
    /// The services that handlers take as parameters. Without a provider, only the other handlers can be tested.
    /// </summary>
    /// <exception cref="InvalidOperationException">A handler takes a service that is not registered.</exception>
    public IServiceProvider? Services
    {
        get;
        init
        {
            var services = Machine.Definition.Services;
            services.Provider = field = value;
            if (value is null || services.WhyIncomplete() is not { } missing) return;
            Dispose();
            throw new InvalidOperationException($"A node would refuse to start with {typeof(T)}: {missing}");
        }
    }

    /// <summary>The machine. A restore replaces it.</summary>
    public T Machine => (T)_hosted.Machine;

    /// <summary>The <c>Entry.Time</c> of the next command. It starts at 2030-01-01T00:00:00Z.</summary>
    public DateTimeOffset Time => _start + GroupClock;

    /// <summary>The <c>Entry.GroupClock</c> of the next command. It starts at zero.</summary>
    public TimeSpan GroupClock { get; private set; }

    /// <summary>Applies a command.</summary>
    /// <typeparam name="TResult">The type of its result.</typeparam>
    /// <param name="command">The command. It may have an idempotency key.</param>
    /// <exception cref="RequestRefusedException">Its handler refused it.</exception>
    /// <exception cref="CommandFailedException">Its handler threw, and the tables were rolled back.</exception>
    /// <exception cref="StateMachineFailedException">It would have stopped the node.</exception>
    /// <exception cref="RaftException">A client would have got this error.</exception>
    public TResult Apply<TResult>(IRaftCommand<TResult> command) => (TResult)Apply((object)command)!;

    /// <inheritdoc cref="Apply{TResult}" />
    /// <returns>The result; null if there is none.</returns>
    public object? Apply(object command)
    {
        ArgumentNullException.ThrowIfNull(command);
        var plain = (command as IdempotentCommand)?.Command ?? command;
        if (Machine.Definition.Commands.Find(plain, Machine.Replicated.Version) is null)
            throw new CommandRejectedException($"{typeof(T)} has no handler for the command {plain.GetType()} in "
                + $"version {Machine.Replicated.Version}. Nothing was changed. Register one in its constructor.");
        var payload = Encode(isCommand: true, command);
        if (command is IdempotentCommand && !Machine.Replicated.IsTransactional)
            throw Machine.Definition.TransactionsSince is { } since
                ? new CommandNotAgreedException($"{typeof(T)} takes idempotency keys from version {since} on. Nothing "
                    + "was changed. Call Upgrade first.")
                : new CommandRejectedException(IdempotencyFailures.Unsupported)
                    { KeyError = IdempotencyKeyError.Unsupported };
        var owner = (command as IdempotentCommand)?.Owner ?? KeyOwners.Unknown;
        var result = Propose(new Proposal(1, payload) { KeyOwner = owner }).Results[0];
        if (result.Failure is { } failure) throw ReplyErrors.HandlerThrew(failure, result.Entry.Index);
        return Decode(result.Value, result.Error, result.AppliedAt ?? result.Entry.Index, isQuery: false);
    }

    /// <summary>Runs a query.</summary>
    /// <typeparam name="TResult">The type of its answer.</typeparam>
    /// <param name="query">The query.</param>
    /// <exception cref="RequestRefusedException">Its handler refused it.</exception>
    /// <exception cref="QueryFailedException">It is too large or has no handler, its handler threw, or its answer
    /// cannot be serialized.</exception>
    /// <exception cref="ResultUnavailableException">Its answer is too large.</exception>
    public TResult Query<TResult>(IRaftQuery<TResult> query) => (TResult)Query((object)query)!;

    /// <inheritdoc cref="Query{TResult}" />
    /// <returns>The answer.</returns>
    public object? Query(object query)
    {
        ArgumentNullException.ThrowIfNull(query);
        var copy = _codec.Decode(Encode(isCommand: false, query));
        var answer = Serve(replica =>
        {
            if (!_hosted.Started.LongQueries.Contains(copy.GetType())) return replica.Queries.Answer(new(0, copy));
            var view = replica.Queries.Freeze();
            replica.Entries.Activity.Watch(view.Run);
            return replica.Queries.Answer(new RunQuery(0, copy), view);
        });
        if (answer.Error is not { } error) return Decode(answer.Value, error: null, answer.Index, isQuery: true);
        throw !answer.IsRefusal ? new QueryFailedException(error) : RequestRefusedException.Received(
            RaftOutcome.NotApplied, error, answer.Index, answer.RefusalData, ReadDetail);
    }

    /// <summary>
    /// Moves both clocks forward, fires each timer at its time, and removes expired rows. Zero does what is due.
    /// </summary>
    /// <param name="time">Not negative.</param>
    /// <exception cref="CommandFailedException">A timer's handler has thrown; the time stops there. As in a group, the
    /// timer fires again later.</exception>
    public void AdvanceTime(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        var until = GroupClock + time;
        while (NextTimer() is var (firing, due) && due <= until)
        {
            if (due > GroupClock) GroupClock = due;
            ExpireRows();
            Propose(new Proposal { Note = firing });
        }

        GroupClock = until;
        ExpireRows();
    }

    /// <summary>
    /// The declared indexes. The tester builds them at each restore, so this shows the duplicates in a backup.
    /// </summary>
    public IReadOnlyList<RaftIndexStatus> Indexes() => ReportIndexes()?.Indexes ?? [];

    /// <summary>Resumes the timers and the expiry that <see cref="RestoreBackup"/> has paused.</summary>
    public void ResumeTimers() => Propose(new Proposal { Note = ActionOrder.ResumeHeldTimers });

    /// <summary>The names of the timers that are set, in order.</summary>
    public IReadOnlyList<string> Timers() =>
        [.. View.Timers.All.Scan().Select(row => Encoding.UTF8.GetString(row.Key))];

    /// <summary>The outbox messages of this type that wait for delivery, oldest first.</summary>
    public IReadOnlyList<TMessage> Outbox<TMessage>() => [.. Pending<TMessage>().Select(found => found.Message)];

    /// <summary>
    /// Delivers the messages of this type that wait now, in order, and applies the results. As in a group, a message
    /// waits while an earlier one with its key is undelivered.
    /// </summary>
    /// <param name="handler">Returns a command or null. If it throws, the message has used up its attempts.</param>
    /// <returns>How many messages it was given.</returns>
    /// <exception cref="CommandFailedException">The handler of a result has thrown. The message is kept.</exception>
    /// <exception cref="InvalidOperationException">A result is not a command, or is too large.</exception>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1031", Justification = "It is a failed delivery.")]
    public int Deliver<TMessage>(Func<TMessage, object?> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        var given = 0;
        foreach (var (ordinal, message) in Pending<TMessage>().ToList())
        {
            if (IsBlocked(ordinal)) continue;
            given++;
            object? result = null;
            string? error = null;
            try
            {
                result = handler(message);
            }
            catch (Exception cause)
            {
                error = $"{cause.GetType()}: {cause.Message}";
            }

            if (result is not null && Machine.Definition.Commands.Find(result) is null)
                throw OutboxDelivery.NoCommand(result);
            var command = result is null ? null : EncodeResult(result);
            if (command?.Bytes.Length > Limits.MaxCommandSize)
                throw OutboxDelivery.TooLarge(command, Limits.MaxCommandSize);
            Propose(new Proposal { Note = new DeliveryEnded(ordinal, command, error) });
        }

        return given;
    }

    /// <summary>All that was published to a feed, in order.</summary>
    /// <exception cref="ArgumentException">The machine declares no such feed of this type.</exception>
    public IReadOnlyList<TChange> Changes<TChange>(string feed) =>
        Machine.Definition.Actions.Feeds.TryGetValue(feed, out var type) && typeof(TChange).IsAssignableFrom(type)
            ? [.. (View.Feeds.GetValueOrDefault(feed)?.Rows.Scan() ?? [])
                .Select(row => (TChange)_codec.Decode(ActionRows.PayloadOf(ActionRows.ChangeIn(row).Change_)))]
            : throw new ArgumentException($"{typeof(T)} declares no feed \"{feed}\" of {typeof(TChange)}.",
                nameof(feed));

    /// <summary>Runs the pending steps, as a group does in a deployment.</summary>
    /// <param name="version">Up to this one; null for the machine's newest.</param>
    /// <exception cref="StateMachineFailedException">A step threw, or the machine lacks that version.</exception>
    public void Upgrade(int? version = null)
    {
        var to = version ?? Machine.Definition.Versions.Newest;
        var build = new MachineTypes(_hosted.Started, _codec).Capabilities;
        var (state, since) = (Machine.Replicated, Machine.Definition.TransactionsSince);
        // As in a group, only the steps up to the switch to transactions run when their entry is applied.
        if (!state.IsTransactional && since < to) Upgrade(since);
        var gained = build with { Version = to, IsTransactional = since <= to };
        if (state.IsTransactional && to > state.Version) AppendPieces(gained);
        Append(new Proposal { Agreement = gained with { Indexes = Capabilities.None.Indexes } });
        BuildIndexes();
    }

    /// <summary>Takes a snapshot, for this tester or for one of another build.</summary>
    /// <exception cref="InvalidOperationException">The machine takes no snapshots.</exception>
    public MachineSnapshot Snapshot()
    {
        var pieces = _hosted.Run(replica => replica.Form is not null ? replica.Capture()
            : throw new InvalidOperationException($"{typeof(T)} takes no snapshots. Register them with Snapshot."));
        using var bytes = new MemoryStream();
        Wait(async () =>
        {
            await foreach (var piece in pieces) bytes.Write(piece.Span);
        });
        return new MachineSnapshot(new EntryId(Machine.Replicated.Applied, Term), GroupClock, bytes.ToArray());
    }

    /// <summary>Makes a new machine from a snapshot, as a restart does. State that is not in it is lost.</summary>
    /// <param name="snapshot">It also brings back its time and version.</param>
    public void Restore(MachineSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var (last, bytes) = (snapshot.Last, snapshot.Bytes);
        var next = Host();
        var reader = new SnapshotReader(
            new StoredSnapshot(new SnapshotMeta(last, Configuration.Empty), bytes.Length, SnapshotChecksum.Of(bytes)),
            offset => Task.FromResult<IReadOnlyList<ReadOnlyMemory<byte>>>(offset == 0 ? [bytes] : []));
        Load(next, reader, last);
        _hosted.Dispose();
        (_hosted, GroupClock) = (next, snapshot.GroupClock);
        _leadership = -Machine.Replicated.Applied.Value;
        BuildIndexes();
    }

    /// <summary>
    /// Like <see cref="Restore"/>, but as an operator restores a backup: a new <see cref="GroupHistory"/> begins, and
    /// timers and outbox messages are paused until resumed.
    /// </summary>
    /// <param name="snapshot">The backup. What was applied after it is lost.</param>
    public void RestoreBackup(MachineSnapshot snapshot)
    {
        // The wall clock does not go back with the state, and revisions depend on that.
        var now = Time.AddSeconds(1);
        Restore(snapshot);
        (_start, _origin) = (now - GroupClock, _origin + 1);
        Append(id => new NoOpEntry(id, Time) { Seed = _origin, Origin = _origin });
    }

    /// <summary>
    /// Tries this build on the data of an earlier one: restores a backup file, runs the pending steps,
    /// and reads every row, timer, outbox message and feed change.
    /// </summary>
    /// <remarks>
    /// The clocks continue from the backup. As in a deployment, timers and outbox messages are not paused. The whole
    /// state is loaded into memory, even if the group keeps its tables on disk. The file is not changed.
    /// </remarks>
    /// <param name="path">A file of <c>akkaraft backup</c> or of a scheduled backup, from any release.</param>
    /// <param name="ignore">Selects data that may be unreadable, such as a feed that was removed on purpose.</param>
    /// <exception cref="UnreadableDataException">It lists the data that this build cannot use.</exception>
    /// <exception cref="RaftBackupException">The file is missing, damaged or not a backup, or this machine cannot
    /// restore it at all. The tester keeps its state.</exception>
    /// <exception cref="StateMachineFailedException">A step threw.</exception>
    public void RestoreBackupFile(string path, Predicate<UnreadableData>? ignore = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        using var backup = BackupFile.Open(path);
        var next = Host(backup, path);
        _hosted.Dispose();
        (_hosted, GroupClock) = (next, backup.Header.Snapshot.Meta.Moment.Clock);
        (_start, _origin) = (Machine.Replicated.WallClock - GroupClock, Math.Max(1, Machine.Replicated.Origin));
        Deploy(version: null, Machine.Replicated.IsTransactional);
        if (FindUnreadable(_hosted).FindAll(item => ignore?.Invoke(item) != true) is [_, ..] found)
            throw new UnreadableDataException($"The backup {path} has data that {typeof(T)} cannot use. Change the "
                + "types so that they read it (docs/changing-types.md), or convert it in a migration.", found);
    }

    /// <summary>
    /// Checks that this build fits the data of the build that wrote a schema file, and keeps the file current. The file
    /// lists each table's key, indexes and stored members. Commit it, so that a reviewer sees each change of them.
    /// </summary>
    /// <remarks>It runs new steps on other, empty tables, to see what they drop and rename.</remarks>
    /// <param name="path">The file in the source tree. It is created if it does not exist.</param>
    /// <exception cref="SchemaChangedException">The change is incompatible, and the message has the remedy. Or the file
    /// has been written, and the next run will pass.</exception>
    /// <exception cref="InvalidOperationException">The machine has no tables.</exception>
    /// <exception cref="StateMachineFailedException">A step threw.</exception>
    public void VerifySchema(string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        if (Machine.Definition.Tables is null)
            throw new InvalidOperationException($"{typeof(T)} has no tables, and so no schema.");
        new SchemaFile(path, Machine).Verify(MovesAfter);
    }

    /// <summary>Stops the machine's actor.</summary>
    public void Dispose() => _hosted.Dispose();

    // Brings the state to this build's format and version, as a new leader does once all members have the build.
    void Deploy(int? version, bool isTransactional)
    {
        Append(id => new NoOpEntry(id, Time) { Seed = _origin, Origin = _origin, IsTransactional = isTransactional });
        BuildIndexes();
        Upgrade(version);
    }

    IReadOnlyList<TableMove> MovesAfter(int version)
    {
        if (!(Machine.Definition.TransactionsSince <= version) || version >= _hosted.Started.Version) return [];
        var own = _hosted;
        using var empty = _hosted = Host();
        try
        {
            Deploy(version, isTransactional: Machine.Definition.TransactionsSince == 1);
            return AppendPieces(Capabilities.None with { Version = Machine.Definition.Versions.Newest }).Moves;
        }
        finally
        {
            _hosted = own;
        }
    }

    // As on a node, no index is built on a state that waits for a Migration.
    IndexReport? ReportIndexes() =>
        _hosted.Started.Indexes.Count == 0 || IsInStandby ? null
        : _hosted.Run(replica => replica.ReportIndexes(_leadership));

    void BuildIndexes()
    {
        while (ReportIndexes()?.Need > PassNeed.None) Propose(new Proposal { Note = new IndexSlice(_leadership) });
    }

    void ExpireRows()
    {
        BuildIndexes();
        while (ReportIndexes()?.NextExpiry <= Time.UtcTicks)
            Propose(new Proposal { Note = new IndexSlice(_leadership, Time.UtcTicks) });
    }

    HostedMachine Host(BackupFile backup, string path)
    {
        var next = Host();
        try
        {
            using var pieces = backup.Content().GetEnumerator();
            Load(next, SnapshotReader.Of(backup.Header.Snapshot, pieces), backup.Header.Snapshot.Last);
            return next;
        }
        catch (Exception cause)
        {
            using var failed = next;
            if (cause is RaftBackupException) throw;
            if (next.Machine.Replica.RestoredGap is not null)
                throw new UnreadableDataException($"The backup {path} has data that {typeof(T)} cannot use. A node of "
                    + "a deterministic group would refuse to start, before any Version step could run. Keep the types "
                    + "and handlers that this data needs (docs/changing-types.md).", FindUnreadable(next));
            throw new RaftBackupException($"{typeof(T)} cannot restore the backup {path}, which is of the group "
                + $"\"{backup.Header.Group}\" in the cluster \"{backup.Header.Cluster}\": "
                + $"{UserErrors.MessageOf(cause).TrimEnd('.')}.", RaftBackupFailure.NotReplayable, cause);
        }
    }

    static void Load(HostedMachine target, SnapshotReader reader, EntryId last) =>
        Wait(() => target.Run(replica => replica.Form is not null ? replica.Restore(reader, last)
            : throw new InvalidOperationException($"{typeof(T)} restores no snapshots. Register them with Snapshot.")));

    List<UnreadableData> FindUnreadable(HostedMachine hosted) =>
        [.. new UnreadableDataSearch(hosted.Machine.Definition, hosted.Machine.Replicated, _codec).Run()];

    // On the pool: the test's synchronization context may have only the thread that waits here.
    static void Wait(Func<Task> work) => Task.Run(work).GetAwaiter().GetResult();

    HostedMachine Host() =>
        new(_system, _make, new StartMachine(_codec)
            { Services = Services, Time = new TesterClock(() => Time) });

    EntryId NextId => new(Machine.Replicated.Applied.Next, Term);

    bool IsInStandby => Machine.Replica.Entries.Activity.Fitness.IsStandby;

    LogMoment Moment => new(Formats.Newest, GroupClock);

    // As on a leader, a transactional handler's changes take effect only when its entry is applied.
    ApplyOutput Propose(Proposal proposal)
    {
        if (!Machine.Replicated.IsTransactional) return Append(proposal);
        var batch = Serve(replica => replica.Evaluator.Evaluate(new EvaluateBatch(
            new BatchBasis(NextId, Time, Moment), [], [new Candidate(proposal)],
            EvaluationRules.Unfragmented with { Idempotency = IdempotencyLimits.Of(Limits) })));
        var output = batch.Entries.ConvertAll(Append)[^1];
        if (batch.Failures is not [var (failed, _, cause, _)]) return output;
        var failure = output.Results is [{ Failure: { } stored }] ? stored
            : CommandFailure.Of(FailureEffect.RolledBack, cause);
        throw CommandFailedException.Of(failure, failed.Index, cause, ReadDetail);
    }

    TResult Serve<TResult>(Func<Replica, TResult> work)
    {
        if (IsInStandby)
            throw new InvalidOperationException($"{typeof(T)} has a pending Migration, and runs no handler on the "
                + $"state of version {Machine.Replicated.Version}. Call Upgrade first. To get such a state, restore a "
                + "snapshot or a backup of the previous build.");
        using var limit = RunLimit.Start(Machine.Replica.Entries.Activity, Limits);
        return _hosted.Run(work);
    }

    MigrationEvaluated AppendPieces(Capabilities gained)
    {
        var request = new EvaluateMigration(new BatchBasis(NextId, Time, Moment), gained, Limits.FragmentBytes);
        var evaluated = _hosted.Run(replica => replica.Migrations.Evaluate(request));
        if (evaluated.Failure is { } failure)
            throw new StateMachineFailedException(NextId,
                $"the upgrade from version {Machine.Replicated.Version} to {gained.Version}",
                $"{typeof(T)} cannot migrate to version {gained.Version}, because {failure}. Nothing was changed, and "
                + "a group would keep serving in its old version. Correct the step or the data.",
                UserErrors.Restore(failure.Cause));
        while (evaluated.Pieces.TryDequeue(out var piece)) Append(new Proposal(0, piece));
        return evaluated;
    }

    ApplyOutput Append(Proposal proposal) => Append(id => Proposals.EntryOf(proposal, id, Time, Moment));

    ApplyOutput Append(Func<EntryId, LogEntry> make)
    {
        var entry = make(NextId) with { Moment = Moment };
        var output = _hosted.Run(replica => replica.Entries.Apply([new CommittedEntry(entry, WantsResult: true)]));
        if (output.Fault is { } fault) ExceptionDispatchInfo.Throw(fault);
        return output.Commands.Thrown is [var (failed, _, cause, failure)]
            ? throw CommandFailedException.Of(failure with { Effect = FailureEffect.RolledBack }, failed.Index, cause)
            : output;
    }

    ActionView View => Machine.Replicated.View;

    (TimerFired Firing, TimeSpan Due)? NextTimer() =>
        View.Timers.ByClock.Scan().Take(1).Select(row => (TimerSection.FiringOf(row), TimerSection.DueOf(row)))
            .Concat(View.Timers.ByWall.Scan().Take(1)
                .Select(row => (TimerSection.FiringOf(row), TimerSection.DueOf(row) - _start.UtcTicks)))
            .OrderBy(next => next.Item2).ToList() is [var (firing, due), ..] ? (firing, new TimeSpan(due)) : null;

    IEnumerable<(ActionOrdinal Place, TMessage Message)> Pending<TMessage>()
    {
        foreach (var row in View.Outbox.Rows.Scan())
        {
            if (ActionRows.MessageIn(row) is { State: Serialization.Proto.ActionState.Pending } stored
                && _codec.Decode(ActionRows.PayloadOf(stored.Message)) is TMessage message)
                yield return (ActionOrdinal.Of(row.Key), message);
        }
    }

    bool IsBlocked(ActionOrdinal ordinal) =>
        ActionRows.MessageIn(View.Outbox.Rows.Find(ordinal.Key)) is { HasKey: true, Key: var key }
        && View.Outbox.Rows.Scan().TakeWhile(row => ActionOrdinal.Of(row.Key) != ordinal)
            .Any(row => ActionRows.MessageIn(row) is { HasKey: true } earlier && earlier.Key == key);

    Payload EncodeResult(object command)
    {
        using var rules = ValueRules.OfThisProcess.Use();
        return _codec.Encode(command, Formats.Newest);
    }

    object ReadDetail(Payload detail, Type? expected) => _codec.Decode(detail);

    // As the client of a node with these limits does.
    Payload Encode(bool isCommand, object body)
    {
        var client = RaftClientSettings.Default with { Nodes = Limits, MaxPayloadSize = Limits.MaxPayloadSize };
        return new RequestEncoder(_codec, client).Encode(isCommand, body).Whole;
    }

    object? Decode(Payload? value, string? error, LogIndex index, bool isQuery) =>
        (error ?? ResultLimit.WhyNotSent(ref value, Limits, _codec)) is { } why
            ? throw new ResultUnavailableException(why, index) { IsQuery = isQuery }
            : value is null ? null : _codec.Decode(value);

    sealed class TesterClock(Func<DateTimeOffset> now) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => now();

        public override long GetTimestamp() => now().UtcTicks;
    }
}
