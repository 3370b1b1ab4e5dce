using Akka.Actor;
using Akka.Event;
using AkkaRaft.Dispatch;
using AkkaRaft.Serialization;
using AkkaRaft.Transport;

namespace AkkaRaft.Client;

/// <summary>
/// The callers' side of a <see cref="RaftClientActor"/>: it submits operations from any thread, and computes their
/// deadlines. A deadline is a time on the client's clock, <see cref="Now"/>; <see cref="TimeSpan.MaxValue"/> is none.
/// </summary>
/// <remarks>All awaits in the client stay on the caller's scheduler, so that a simulation is deterministic.</remarks>
internal sealed class RequestChannel
{
    static readonly TimeSpan ShortestTimeout = TimeSpan.FromMilliseconds(1);

    readonly Func<NodeAddress, ICanTell>? _resolve;
    readonly Lazy<(IActorRef, CancellationToken)> _proxy;
    long _lastId;
    long _warnedAt;

    /// <summary>Starts the actor, as a system actor if shared. Tests pass <paramref name="resolve"/>.</summary>
    public RequestChannel(ActorSystem system, RaftClientSettings settings, bool isShared,
        Func<NodeAddress, ICanTell>? resolve = null, OwnReplica? replica = null)
        : this(system, settings, resolve, replica, (props, name) => isShared
            ? ((ExtendedActorSystem)system).SystemActorOf(props, $"shared-{name}")
            : system.ActorOf(props, name), SystemClients.Of(system).NextName())
    {
    }

    RequestChannel(ActorSystem system, RaftClientSettings settings, Func<NodeAddress, ICanTell>? resolve,
        OwnReplica? replica, Func<Props, string, IActorRef> actorOf, string name)
    {
        (System, Settings, Time) = (system, settings, RaftSetup.Of(system).TimeProvider);
        (_resolve, Replica) = (resolve, replica);
        Open = new OpenOperations(settings, Time);
        var discovery = ContactDiscovery.Of(system, settings.Discovery, "akka.raft.client.discovery");
        var nodes = resolve ?? Resolver(system, settings);
        Actor = Start(Props.Create(() => new RaftClientActor(settings, Open, nodes, discovery, replica)), name);
        _proxy = new(() =>
        {
            var stopped = new CancellationTokenSource();
            var codec = PayloadCodec.Get(system);
            var proxy = Start(Props.Create(() => new GroupProxy(this, codec, stopped)), $"{name}-proxy");
            if (!RaftSetup.Of(system).IsSimulated) ProxyShutdown.Add(this, stopped.Token);
            return (proxy, stopped.Token);
        });

        IActorRef Start(Props props, string actorName)
        {
            try
            {
                return actorOf(RaftDispatcher.Run(props), actorName);
            }
            catch (InvalidOperationException terminating)
            {
                throw ClientErrors.SystemTerminating(system.Name, terminating);
            }
        }
    }

    public IActorRef Actor { get; }

    /// <summary>The <see cref="GroupProxy"/>, and a token that is canceled after its last reply.</summary>
    public (IActorRef Actor, CancellationToken Stopped) Proxy => _proxy.Value;

    public ActorSystem System { get; }

    public RaftClientSettings Settings { get; }

    /// <summary>The node in this process; null if the client is not that of a node.</summary>
    public OwnReplica? Replica { get; }

    public TimeProvider Time { get; }

    public OpenOperations Open { get; }

    public TimeSpan Now => Open.Now;

    public ILoggingAdapter Log => Logging.GetLogger(System, typeof(RaftClient));

    public bool IsOpen => !Open.WhenClosed.IsCompleted && !System.WhenTerminated.IsCompleted;

    /// <summary>Observes the failure of a request that nobody will await.</summary>
    public static void Abandon(Task request) => _ = request.ContinueWith(static task => task.Exception,
        CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Current);

    /// <summary>Starts a second client of the group, whose commands run in the order of their calls.</summary>
    public RequestChannel OrderedChildOf(IActorRefFactory parent)
    {
        // The contact points may have been replaced by members that only this client has heard of.
        var known = Settings.ContactPoints.UnionBy(Open.Members, member => member.Id);
        return new(System, Settings.WithContactPoints(known) with { Sessions = true, IsOrdered = true }, _resolve,
            Replica, parent.ActorOf, "ordered");
    }

    /// <summary>An id for a request that keeps its id when it is retried.</summary>
    public long NextId() => Interlocked.Increment(ref _lastId);

    /// <summary>True at most once per interval, for a warning that many callers would repeat.</summary>
    public bool MayWarn(TimeSpan interval)
    {
        var (now, last) = (Now.Ticks, Volatile.Read(ref _warnedAt));
        return now - last >= interval.Ticks && Interlocked.CompareExchange(ref _warnedAt, now, last) == last;
    }

    public (TimeSpan Timeout, TimeSpan Deadline) LimitOf(TimeSpan? timeout)
    {
        var limit = timeout ?? Settings.RequestTimeout;
        if (limit == Timeout.InfiniteTimeSpan) return (limit, TimeSpan.MaxValue);
        if (limit > TimeSpan.Zero && limit <= RaftClient.MaxTimeout) return (limit, Now + limit);
        throw new ArgumentOutOfRangeException(nameof(timeout), limit,
            "A timeout must be above 0 and at most 1 day, or infinite. Nothing was sent.");
    }

    public TimeSpan DeadlineOf(TimeSpan? timeout) => LimitOf(timeout).Deadline;

    /// <summary>The deadline of one step of a longer call: by default, one request timeout from now.</summary>
    public TimeSpan StepDeadline(TimeSpan deadline, TimeSpan? longest = null) =>
        Now + (longest ?? Settings.RequestTimeout) is var step && step < deadline ? step : deadline;

    /// <summary>The timeout that ends at a deadline. At least 1 ms, because 0 is an invalid argument.</summary>
    public TimeSpan Left(TimeSpan deadline) =>
        deadline == TimeSpan.MaxValue ? Timeout.InfiniteTimeSpan
        : deadline - Now is var left && left > ShortestTimeout ? left : ShortestTimeout;

    public Task Pause(CancellationToken cancellation) => Task.Delay(Settings.LeaderPollInterval, Time, cancellation);

    public Task<LeaderInfo> FindLeader(TimeSpan? timeout, CancellationToken cancellation) =>
        Ask(new FindLeaderOperation(), timeout, cancellation);

    /// <summary>Runs a request. Every error, including an invalid timeout, fails the task.</summary>
    public async Task<TAnswer> Ask<TAnswer>(RequestOperation<TAnswer> request, TimeSpan? timeout,
        CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        (request.Timeout, request.Deadline) = LimitOf(timeout);
        return (TAnswer)await Submit(request, cancellation).NoContext();
    }

    /// <summary>Submits an operation that has its deadline. Throws if the client is closed or at its limits.</summary>
    public Task<TAnswer> Submit<TAnswer>(Operation<TAnswer> operation, CancellationToken cancellation)
    {
        operation.CanBeCanceled = cancellation.CanBeCanceled;
        try
        {
            if (Open.Admit(operation)) AnswerBatch.NotifyOfArrival(Actor);
        }
        catch (Exception refused) when (refused is OverloadedException or ClientClosedException)
        {
            if (operation is CommandOrQuery call)
                OperationMetrics.Refused(Settings, call.IsCommand, call.Span, refused);
            throw;
        }

        return cancellation.CanBeCanceled ? UntilCanceled(operation, cancellation) : operation.Answer;
    }

    public Task Close()
    {
        System.Stop(Actor);
        return _proxy.IsValueCreated ? WhenProxyStopped() : Open.WhenClosed;
    }

    async Task WhenProxyStopped()
    {
        await Open.WhenClosed.NoContext();
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = Proxy.Stopped.Register(stopped.SetResult);
        await stopped.Task.NoContext();
    }

    // Resolves the path for each message, so that an actor that has replaced another one is found. Akka would cache the
    // result for a path given as text, and an ActorSelection copies each message twice more. Not thread-safe.
    static Func<NodeAddress, ICanTell> Resolver(ActorSystem system, RaftClientSettings settings)
    {
        var provider = ((ExtendedActorSystem)system).Provider;
        var (protocol, nodes) = (NodePath.ProtocolOf(system), settings.SystemNameIn(system));
        (NodeAddress? Address, ActorPath? Path) last = default;
        return address =>
        {
            if (address != last.Address)
                last = (address, ActorPath.Parse(NodePath.Of(protocol, nodes, address.ToString(), settings.GroupId)));
            return provider.ResolveActorRef(last.Path);
        };
    }

    async Task<TAnswer> UntilCanceled<TAnswer>(Operation<TAnswer> operation, CancellationToken cancellation)
    {
        // Registered after admission, so the actor finds the operation when it handles the cancellation.
        using var registration = cancellation.UnsafeRegister(
            (_, token) => Actor.Tell(new CancelOperation(operation, token), ActorRefs.NoSender), null);
        return await operation.Answer.NoContext();
    }
}
