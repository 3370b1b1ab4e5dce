using Akka.Actor;
using AkkaRaft.Client;
using AkkaRaft.Dispatch;
using AkkaRaft.Serialization;
using AkkaRaft.Transport;

namespace AkkaRaft;

/// <summary>
/// Sends commands and queries to a group, from any ActorSystem that can reach the nodes. It finds the leader and
/// follows it. Safe for many threads; their operations share messages.
/// </summary>
/// <remarks>
/// <para>Operations that run at the same time have no order. To order them, await each before the next.</para>
/// <para>
/// Commands are applied once, in a session (thesis 6.3): an unanswered command is retried until its time-out. If its
/// outcome is still not known then, or its session has expired, it ends with <see cref="OutcomeUnknownException"/>.
/// Proposing it again creates a new command. An unused session lasts for the nodes' <c>akka.raft.sessions.timeout</c>,
/// or until the client is disposed of.
/// </para>
/// <para>
/// Without sessions (<see cref="RaftClientSettings.Sessions"/>) a command that may be in a log is never retried. It
/// ends with <see cref="OutcomeUnknownException"/> at its time-out, or when its node is gone or replaced as the leader.
/// </para>
/// <para>
/// Every error is an <see cref="IRaftFailure"/>, whose <see cref="IRaftFailure.Outcome"/> says whether the operation
/// was applied. Only wrong arguments and <see cref="OperationCanceledException"/> are none: a cancelled command may
/// still be applied.
/// </para>
/// </remarks>
public sealed partial class RaftClient : IAsyncDisposable
{
    /// <summary>The longest time-out: 1 day. <see cref="Timeout.InfiniteTimeSpan"/> is allowed too.</summary>
    public static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(1);

    readonly ActorSystem _system;
    readonly IPayloadCodec _codec;
    readonly OpenOperations _intake;
    readonly TimeProvider _time;
    readonly IActorRef _actor;

    // Admitted already: most calls have the types of the call before.
    Type? _lastSent;
    Type? _lastRead;

    RaftClient(ActorSystem system, RaftClientSettings settings, IPayloadCodec codec,
        Func<NodeAddress, ICanTell> resolve, bool isShared)
    {
        _system = system;
        _codec = codec;
        _time = RaftSetup.Of(system).TimeProvider;
        _intake = new OpenOperations(settings, _time);
        Settings = settings;
        var discovery = ContactDiscovery.Of(system, settings.Discovery, "akka.raft.client.discovery");
        try
        {
            var props = RaftDispatcher.Run(RaftClientActor.Props(settings, _intake, resolve, discovery));
            var name = ClientNames.Of(system).Next();
            _actor = isShared
                ? ((ExtendedActorSystem)system).SystemActorOf(props, $"shared-{name}")
                : system.ActorOf(props, name);
        }
        catch (InvalidOperationException ends)
        {
            throw ClientErrors.SystemEnds(system.Name, ends);
        }
    }

    /// <summary>The settings that the client was made with.</summary>
    public RaftClientSettings Settings { get; }

    /// <summary>Makes a client. It connects when it is first used.</summary>
    /// <param name="system">An ActorSystem with Akka.Remote, so that nodes can answer.</param>
    /// <param name="settings">The cluster, its contact points, and limits.</param>
    /// <exception cref="RaftSettingsException">Lists what is wrong, also with the system's settings.</exception>
    /// <exception cref="ClientClosedException">The system ends.</exception>
    public static RaftClient Create(ActorSystem system, RaftClientSettings settings) =>
        Create(system, settings, isShared: false);

    /// <summary>A client that outlives the application's actors, which may use it while they stop.</summary>
    internal static RaftClient CreateShared(ActorSystem system, RaftClientSettings settings) =>
        Create(system, settings, isShared: true);

    static RaftClient Create(ActorSystem system, RaftClientSettings settings, bool isShared)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        ConfigWarnings.Tell(system, settings.Warnings);
        ClientRemotingChecks.Check(system, settings);
        Raft.Get(system);   // makes the serializers known, also where no node runs
        var client = Create(system, settings, PayloadCodec.Get(system), Nodes(system, settings), isShared);
        Open.Add(client, null);
        return client;
    }

    /// <summary>
    /// Resolves a node's path for each message, so that an actor that replaces another one is found. A path given as
    /// text would be resolved once, for Akka keeps the result. An ActorSelection costs two more copies of each message.
    /// </summary>
    /// <remarks>The result keeps the last parsed path, so only one client's actor may call it.</remarks>
    internal static Func<NodeAddress, ICanTell> Nodes(ActorSystem system, RaftClientSettings settings)
    {
        var provider = ((ExtendedActorSystem)system).Provider;
        var nodes = settings.SystemName.Length > 0 ? settings.SystemName : system.Name;
        var protocol = NodePath.ProtocolOf(system);
        (NodeAddress? Address, ActorPath? Path) last = default;
        return address =>
        {
            if (address != last.Address)
                last = (address, ActorPath.Parse(address.PathOf(protocol, nodes, settings.GroupId)));
            return provider.ResolveActorRef(last.Path);
        };
    }

    internal Task Pause(CancellationToken cancellationToken) =>
        Task.Delay(Settings.LeaderPollInterval, _time, cancellationToken);

    internal static RaftClient Create(ActorSystem system, RaftClientSettings settings, IPayloadCodec codec,
        Func<NodeAddress, ICanTell> resolve, bool isShared = false)
    {
        settings.Validate();
        return new RaftClient(system, settings, codec, resolve, isShared);
    }

    /// <summary>Proposes a command, and completes when it is committed and applied (thesis 6.3).</summary>
    /// <typeparam name="T">The type of the state machine's result.</typeparam>
    /// <param name="command">Its type must be known to the payload serializer.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait; the command may still be applied.</param>
    /// <returns>
    /// The result. The task fails with <see cref="NotLeaderException"/>, <see cref="OverloadedException"/>,
    /// <see cref="CommandRejectedException"/> or <see cref="CommandNotAgreedException"/> (definitely not applied),
    /// <see cref="OutcomeUnknownException"/>, or <see cref="ResultUnavailableException"/> (applied).
    /// </returns>
    public async Task<T> Propose<T>(object command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        (await Read<T>(await Run(command, timeout, cancellationToken).NoContext(), cancellationToken).NoContext())
            .Value;

    /// <summary>Proposes a command, and ignores its result.</summary>
    /// <inheritdoc cref="Propose{T}(object, TimeSpan?, CancellationToken)" path="/param"/>
    /// <returns>Fails as <c>Propose&lt;T&gt;</c>, but never with <see cref="ResultUnavailableException"/>.</returns>
    public async Task Propose(object command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        try
        {
            var answer = await Run(command, timeout, cancellationToken).NoContext();
            if (answer.Large is not null) LargeAnswers.Release(answer, Begin);
        }
        catch (ResultUnavailableException)
        {
            // It was applied.
        }
    }

    /// <summary>As <c>Propose&lt;T&gt;</c>, with the command's index and the node that answered.</summary>
    /// <inheritdoc cref="Propose{T}(object, TimeSpan?, CancellationToken)" path="/*[not(self::summary)]"/>
    public async Task<RaftResult<T>> ProposeDetailed<T>(object command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        await Read<T>(await Run(command, timeout, cancellationToken).NoContext(), cancellationToken).NoContext();

    /// <summary>Asks the state machine a query, which changes nothing.</summary>
    /// <typeparam name="T">The type of the answer.</typeparam>
    /// <param name="query">Its type must be known to the payload serializer.</param>
    /// <param name="consistency">How current the answer must be.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// The answer. The task fails with <see cref="NotLeaderException"/> (no leader in time),
    /// <see cref="OutcomeUnknownException"/> (no answer in time), <see cref="OverloadedException"/>,
    /// <see cref="QueryFailedException"/>, or <see cref="ResultUnavailableException"/>.
    /// </returns>
    public async Task<T> Query<T>(object query, ReadConsistency consistency = ReadConsistency.Linearizable,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        (await Read<T>(await Ask(query, OptionsOf(consistency), timeout, cancellationToken).NoContext(),
            cancellationToken).NoContext()).Value;

    /// <summary>As <c>Query</c>, with the index that the answer reflects and the node that answered.</summary>
    /// <inheritdoc cref="Query{T}(object, ReadConsistency, TimeSpan?, CancellationToken)"
    ///   path="/*[not(self::summary)]"/>
    public Task<RaftResult<T>> QueryDetailed<T>(object query,
        ReadConsistency consistency = ReadConsistency.Linearizable, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        QueryDetailed<T>(query, OptionsOf(consistency), timeout, cancellationToken);

    /// <summary>
    /// Asks the state machine a query. The options say how new the answer must be, and which node gives it.
    /// </summary>
    /// <inheritdoc cref="Query{T}(object, ReadConsistency, TimeSpan?, CancellationToken)" path="/param|/typeparam"/>
    /// <returns>
    /// The answer. The task fails as for the other overload, with <see cref="TooStaleException"/>, or with
    /// <see cref="NodeUnreachableException"/> if the named node does not answer.
    /// </returns>
    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    public async Task<T> Query<T>(object query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        (await Read<T>(await Ask(query, options, timeout, cancellationToken).NoContext(),
            cancellationToken).NoContext()).Value;

    /// <summary>As <c>Query</c>, with the index that the answer reflects and the node that answered.</summary>
    /// <inheritdoc cref="Query{T}(object, ReadOptions, TimeSpan?, CancellationToken)" path="/*[not(self::summary)]"/>
    public async Task<RaftResult<T>> QueryDetailed<T>(object query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        await Read<T>(await Ask(query, options, timeout, cancellationToken).NoContext(), cancellationToken).NoContext();

    /// <summary>Proposes a command that names its result type, and completes when it is applied.</summary>
    /// <inheritdoc cref="Propose{T}(object, TimeSpan?, CancellationToken)" path="/*[not(self::summary)]"/>
    public Task<T> Propose<T>(IRaftCommand<T> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Propose<T>((object)command, timeout, cancellationToken);

    /// <inheritdoc cref="ProposeDetailed{T}(object, TimeSpan?, CancellationToken)"/>
    public Task<RaftResult<T>> ProposeDetailed<T>(IRaftCommand<T> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        ProposeDetailed<T>((object)command, timeout, cancellationToken);

    /// <inheritdoc cref="Query{T}(object, ReadConsistency, TimeSpan?, CancellationToken)"/>
    public Task<T> Query<T>(IRaftQuery<T> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Query<T>((object)query, consistency, timeout, cancellationToken);

    /// <inheritdoc cref="Query{T}(object, ReadOptions, TimeSpan?, CancellationToken)"/>
    public Task<T> Query<T>(IRaftQuery<T> query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Query<T>((object)query, options, timeout, cancellationToken);

    /// <inheritdoc cref="QueryDetailed{T}(object, ReadConsistency, TimeSpan?, CancellationToken)"/>
    public Task<RaftResult<T>> QueryDetailed<T>(IRaftQuery<T> query,
        ReadConsistency consistency = ReadConsistency.Linearizable, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        QueryDetailed<T>((object)query, consistency, timeout, cancellationToken);

    /// <inheritdoc cref="QueryDetailed{T}(object, ReadOptions, TimeSpan?, CancellationToken)"/>
    public Task<RaftResult<T>> QueryDetailed<T>(IRaftQuery<T> query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        QueryDetailed<T>((object)query, options, timeout, cancellationToken);

    /// <summary>Finds the leader. Completes when a node says, after this call, that it leads.</summary>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The leader. The task fails with <see cref="NotLeaderException"/> if none answers in time.</returns>
    public Task<LeaderInfo> FindLeader(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Begin((limit, deadline) => new FindLeaderOperation(limit, deadline), timeout, cancellationToken);

    /// <summary>
    /// Asks the leader to hand over (thesis 3.10). Writes wait for some tens of milliseconds and go to the new leader.
    /// If the target does not lead within <c>akka.raft.election-timeout-max</c>, the old leader stays.
    /// </summary>
    /// <param name="to">
    /// The next leader; null for the most up-to-date voter of the highest <c>akka.raft.election-priority</c>.
    /// </param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait; leadership may still change.</param>
    /// <returns>
    /// The new leader, in rare cases not the target. The task fails with <see cref="LeadershipTransferException"/> (the
    /// old leader stays), <see cref="NotLeaderException"/> (no leader was found), or
    /// <see cref="OutcomeUnknownException"/>.
    /// </returns>
    public Task<LeaderInfo> TransferLeadership(NodeId? to = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Begin((limit, deadline) => new TransferOperation(to, limit, deadline), timeout, cancellationToken);

    /// <summary>Has all members compare their states at one index (docs/divergence.md). Writes continue.</summary>
    /// <param name="timeout">Default 10 minutes: each member reads its whole state.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// What was found. The task fails with <see cref="NotLeaderException"/>, or with
    /// <see cref="OutcomeUnknownException"/> if the check takes too long.
    /// </returns>
    public async Task<RaftStateCheck> Verify(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        // Without a leader it fails as early as other operations do. A leader of release 0.2 would never answer.
        var leader = await GetLeaderStatus(UntilOf(timeout), cancellationToken).NoContext();
        if (FormatOf(leader) is var format and < Formats.Tables)
            return RaftStateCheck.InOldFormat(leader.Configuration!.Members.Select(member => member.Id), format);
        return await Begin((limit, deadline) => new VerifyOperation(limit, deadline),
            timeout ?? TimeSpan.FromMinutes(10), cancellationToken).NoContext();
    }

    /// <summary>
    /// Replaces a member's state by that of another one, after they have diverged. The member keeps its log, term and
    /// vote, and takes no part for as long as it needs to restore the state. A leader transfers its leadership first.
    /// </summary>
    /// <param name="node">The member whose state is wrong.</param>
    /// <param name="from">The member whose state is right.</param>
    /// <param name="saveTo">A file that does not exist. The wrong state is written there first, as a backup.</param>
    /// <param name="timeout">Default <see cref="DefaultBackupTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait; the state may still be replaced.</param>
    /// <returns>
    /// The backup of the old state. The task fails as <c>Backup</c> does, with <see cref="ResyncFailedException"/>, or
    /// with <see cref="OutcomeUnknownException"/>.
    /// </returns>
    /// <exception cref="ArgumentException">The two are not different members.</exception>
    public async Task<RaftBackup> Resync(NodeId node, NodeId from, string saveTo, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        if (node == from) throw new ArgumentException($"Node {node} cannot be its own source. Nothing was changed.");
        var until = UntilOf(timeout ?? DefaultBackupTimeout);
        var leader = await GetLeaderStatus(UntilOfStep(until), cancellationToken).NoContext();
        var address = NodeAddress.Parse(Known(leader.Configuration!, node).Address);
        Known(leader.Configuration!, from);
        if (FormatOf(leader) < Formats.Tables)
            throw new ResyncFailedException($"A resync needs format {Formats.Tables}, and the group has format "
                + $"{FormatOf(leader)}. Nothing was changed. Upgrade all members first.");
        var saved = await Backup(saveTo, new RaftBackupOptions { From = node }, null, timeout, cancellationToken)
            .NoContext();
        // An unhealthy leader hands over by itself, if any node can take over.
        if (leader.Node == node && leader.Machine.Condition == RaftMachineCondition.Healthy
            && leader.Configuration!.Members.Any(member => member.Id != node && member.Role == RaftMemberRole.Voter))
            await TransferLeadership(null, Left(UntilOfStep(until)), cancellationToken).NoContext();
        var ended = await Begin((limit, deadline) =>
            new ResyncOperation(node, address, from, _time.GetUtcNow().UtcTicks,
            limit, deadline), Left(until), cancellationToken).NoContext();
        return ended.Outcome == ResyncOutcome.Done ? saved : throw new ResyncFailedException(
            $"Node {node} has not replaced its state: {ended.Why}. Nothing was changed. Try again when that is over.");
    }

    /// <summary>Closes the client. Completes when all operations have ended: as not applied, or as unknown.</summary>
    public async ValueTask DisposeAsync()
    {
        _system.Stop(_actor);
        await _intake.WhenClosed.NoContext();
    }

    static int FormatOf(RaftStatus leader) => leader.Upgrade?.Format ?? Formats.First;

    static ReadOptions OptionsOf(ReadConsistency consistency) => consistency == ReadConsistency.Linearizable
        ? ReadOptions.Default
        : new ReadOptions { Consistency = consistency };

    Task<StateAnswer> Ask(object query, ReadOptions options, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(options);
        var isUsual = ReferenceEquals(options, ReadOptions.Default);
        if (!isUsual) options.Check();
        cancellationToken.ThrowIfCancellationRequested();
        var payload = Encode(isCommand: false, query);
        var (limit, deadline) = LimitOf(timeout);
        return Begin(new CommandOrQuery(false, payload, limit, deadline)
        {
            Terms = isUsual ? QueryTerms.AtLeader : options.ToTerms(limit),
            From = options.FromOrDefault,
            Span = OperationMetrics.Trace(Settings, isCommand: false, query),
        }, cancellationToken);
    }

    Task<StateAnswer> Run(object command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(command);
        cancellationToken.ThrowIfCancellationRequested();
        var payload = Encode(isCommand: true, command);
        var (limit, deadline) = LimitOf(timeout);
        return Begin(new CommandOrQuery(true, payload, limit, deadline)
            { Span = OperationMetrics.Trace(Settings, isCommand: true, command) }, cancellationToken);
    }

    // On the caller's thread: it costs most, and the caller may change the object after this call.
    EncodedRequest Encode(bool isCommand, object body)
    {
        EncodedRequest payload;
        try
        {
            Admit(body.GetType(), ref _lastSent);
            var (format, most) = (_intake.Format, Math.Max(Settings.MaxCommandSize, Settings.MaxPayloadSize));
            // An older group takes no fragments, but it may take the same request in a shorter form.
            payload = EncodedRequest.Of(_codec, body, format, format < Formats.Tables ? Settings.MaxCommandSize : most);
            if (format < Formats.Tables && payload.Size > Settings.MaxCommandSize && most > Settings.MaxCommandSize)
                payload = EncodedRequest.Of(_codec, body, Formats.Tables, most);
        }
        catch (Exception cause)
        {
            throw ClientErrors.NotSerializable(isCommand, body.GetType(), cause);
        }

        if (payload.Size <= Settings.MaxCommandSize) return payload;
        if (payload.Newest.Bytes.Length > Settings.MaxPayloadSize)
            throw ClientErrors.TooLarge(isCommand, body.GetType(), payload.Size, Settings);
        return new EncodedRequest(PayloadReference.To(payload.Newest)) { Large = payload.Newest };
    }

    void Admit(Type type, ref Type? last)
    {
        if (type == last) return;
        _codec.Admit([type]);
        last = type;
    }

    // A caller may ask for any base type of the result, also for one that cannot be registered.
    void AdmitResult(Type type)
    {
        try
        {
            if (type != typeof(object)) Admit(type, ref _lastRead);
        }
        catch (ArgumentException) when (type.IsAbstract)
        {
            _lastRead = type;
        }
    }

    (TimeSpan Limit, TimeSpan Deadline) LimitOf(TimeSpan? timeout)
    {
        var limit = timeout ?? Settings.RequestTimeout;
        if (limit != Timeout.InfiniteTimeSpan && (limit <= TimeSpan.Zero || limit > MaxTimeout))
            throw new ArgumentOutOfRangeException(nameof(timeout), limit,
                string.Create(CultureInfo.InvariantCulture,
                    $"A timeout must be above 0 and at most {MaxTimeout.TotalDays:0} day, or infinite. "
                    + $"Nothing was sent."));
        return (limit, limit == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : _intake.Now + limit);
    }

    async Task<TAnswer> Begin<TAnswer>(Func<TimeSpan, TimeSpan, RequestOperation<TAnswer>> make, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var (limit, deadline) = LimitOf(timeout);
        return (TAnswer)await Begin(make(limit, deadline), cancellationToken).NoContext();
    }

    // Awaits stay on the caller's scheduler: in a simulation nothing may slip to the thread pool.
    Task<TAnswer> Begin<TAnswer>(Operation<TAnswer> operation, CancellationToken cancellationToken)
    {
        try
        {
            if (_intake.Admit(operation)) AnswerRound.TellOfArrival(_actor);
        }
        catch (Exception refused) when (refused is OverloadedException or ClientClosedException)
        {
            OperationMetrics.Refused(Settings, operation, refused);
            throw;
        }

        return cancellationToken.CanBeCanceled ? UntilCanceled(operation, cancellationToken) : operation.Answer;
    }

    async Task<TAnswer> UntilCanceled<TAnswer>(Operation<TAnswer> operation, CancellationToken cancellationToken)
    {
        // After it was admitted: the actor takes what has arrived before it cancels anything.
        using var registration = cancellationToken.UnsafeRegister(
            (_, token) => _actor.Tell(new CancelOperation(operation, token), ActorRefs.NoSender), null);
        return await operation.Answer.NoContext();
    }

    ValueTask<RaftResult<T>> Read<T>(StateAnswer answer, CancellationToken cancellationToken) =>
        answer.Large is null ? new(Read<T>(answer)) : ReadLarge<T>(answer, cancellationToken);

    async ValueTask<RaftResult<T>> ReadLarge<T>(StateAnswer answer, CancellationToken cancellationToken) =>
        Read<T>(answer with { Value = await LargeAnswers.Fetch(answer, Begin, cancellationToken).NoContext() });

    RaftResult<T> Read<T>(StateAnswer answer)
    {
        object? value = null;
        if (answer.Value is { } payload)
        {
            try
            {
                AdmitResult(typeof(T));
                value = _codec.Decode(payload);
            }
            catch (Exception cause)
            {
                throw ClientErrors.Unreadable(answer, typeof(T), cause);
            }
        }

        return value switch
        {
            T result => new RaftResult<T>(result, answer.Index, answer.Answerer),
            null when default(T) is null => new RaftResult<T>(default!, answer.Index, answer.Answerer),
            _ => throw ClientErrors.WrongType(answer, typeof(T), value?.GetType()),
        };
    }
}
