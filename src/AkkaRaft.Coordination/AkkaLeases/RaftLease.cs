using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using AkkaRaft.Coordination.AkkaLeases;

namespace AkkaRaft.Coordination;

/// <summary>
/// Akka.NET's lease on a group of <see cref="CoordinationMachine"/>, for the split-brain resolver, singletons and
/// sharding (docs/leases.md). It is a <see cref="RaftLock"/> with the lease's name.
/// </summary>
public sealed class RaftLease : Lease
{
    /// <summary>The section to name in <c>use-lease</c> and <c>lease-implementation</c>.</summary>
    public const string ConfigPath = "akka.coordination.lease.raft";

    static readonly TimeSpan BetweenReminders = TimeSpan.FromMilliseconds(100);

    readonly Lock _gate = new();
    readonly SystemLeases _system;
    readonly LeaseSource _source;
    readonly ILoggingAdapter _log;
    Attempt? _attempt;

    /// <summary>Akka.NET calls this, perhaps before the group has started.</summary>
    public RaftLease(LeaseSettings settings, ActorSystem system) : base(settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        _log = Logging.GetLogger(system, typeof(RaftLease));
        _system = SystemLeases.Of(system);
        _source = _system.SourceFor(settings.LeaseConfig, settings.TimeoutSettings);
    }

    /// <summary>The fencing token of the current grant; null while the lease is not held.</summary>
    public long? FencingToken => _attempt?.Held is { IsHeld: true } held ? held.FencingToken : null;

    /// <summary>The section <see cref="ConfigPath"/> with its defaults (hocon/lease.conf).</summary>
    public static Config DefaultConfig() => LeaseConfigs.Defaults;

    /// <summary>
    /// <see cref="DefaultConfig"/>, and the settings that make the split-brain resolver, singletons and sharding use
    /// the lease (hocon/lease-cluster.conf).
    /// </summary>
    public static Config ClusterConfig() => LeaseConfigs.Users.WithFallback(DefaultConfig());

    /// <summary>
    /// <see cref="ClusterConfig"/>, and times under which a killed singleton has a successor within 10 s
    /// (hocon/lease-fast-failover.conf). In return, a member that is paused or partitioned for about 5 s is downed.
    /// </summary>
    public static Config FastFailoverConfig() => LeaseConfigs.FastFailover.WithFallback(ClusterConfig());

    /// <summary>
    /// Checks the setup, and waits until a trial lease has been acquired. Call it in an application without a host,
    /// after the start of its coordination node, if it has one.
    /// </summary>
    /// <exception cref="ConfigurationException">The group is not in this system, or the times cannot work.</exception>
    /// <exception cref="LeaseTimeoutException">No lease was granted within the time of an acquire.</exception>
    public static async Task Verify(ActorSystem system, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(system);
        var source = SystemLeases.Of(system).Configured();
        await source.CheckSetup().NoContext();
        await source.Trial.Passed(cancellationToken).NoContext();
    }

    /// <summary>
    /// The fencing token under which a singleton or a sharded entity runs. Read it once, in the constructor: an actor
    /// that is still stopping must not get the token of its successor.
    /// </summary>
    /// <exception cref="InvalidOperationException">Neither it nor an ancestor has acquired such a lease.</exception>
    public static long Token(IActorContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return SystemLeases.Of(context.System).HeldBy(context.Self.Path)?.FencingToken
            ?? throw new InvalidOperationException($"The actor {context.Self.Path} does not run under a Raft lease. "
                + $"Call WithRaftLease, or set use-lease = \"{ConfigPath}\" for its singleton or shard region.");
    }

    /// <summary>
    /// Whether the grant of an actor's <see cref="Token"/> is still valid, by the monotonic clock. After a pause it is
    /// false at once, while the actor may still handle the messages that are ahead of its stop.
    /// </summary>
    public static bool IsHeld(IActorContext context, long token)
    {
        ArgumentNullException.ThrowIfNull(context);
        return SystemLeases.Of(context.System).HeldBy(context.Self.Path) is { IsHeld: true } held
            && held.FencingToken == token;
    }

    /// <inheritdoc />
    public override Task<bool> Acquire() => Acquire(null);

    /// <summary>
    /// Acquires the lease. The answer is false only if another owner is seen to be alive; for one that is silent it
    /// waits until the lease has expired. A split-brain resolver downs its own side when the answer is false.
    /// </summary>
    /// <param name="leaseLostCallback">Called once if the lease is lost before its release; for Akka's singleton
    /// manager, until it releases. It must not block.</param>
    /// <returns>Fails with <see cref="LeaseTimeoutException"/> if the group has no leader for too long.</returns>
    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        lock (_gate)
        {
            if (_attempt is not ({ Answer.Task.IsCompleted: false } or { Held.IsHeld: true }))
            {
                // After a pause, this call may be the first to notice the loss.
                _attempt?.ReportLoss();
                _ = _attempt?.Abandon();
                _attempt = new Attempt(this, LeaseCaller.Current) { OnLost = _attempt?.OnLost };
            }

            _attempt.OnLost = leaseLostCallback ?? _attempt.OnLost;
            return _attempt.Answer.Task;
        }
    }

    /// <summary>
    /// Releases the lease, or ends an acquire. It waits for the group for at most <c>lease-operation-timeout</c>. If
    /// the group stays unreachable, the lease expires.
    /// </summary>
    public override async Task<bool> Release()
    {
        Task? released;
        lock (_gate) (released, _attempt) = (_attempt?.Abandon(), null);
        // The next owner's acquire waits for a release that is still in flight.
        if (released is not null && LeaseCaller.Current is not { BlocksOnRelease: true })
            await released.WaitAsync(Settings.TimeoutSettings.OperationTimeout, TimeProvider.System)
                .NoContext(ConfigureAwaitOptions.SuppressThrowing);
        return true;
    }

    /// <summary>Whether the lease is held at this instant, by the monotonic clock.</summary>
    public override bool CheckLease() => FencingToken is not null;

    /// <summary>One acquire, and the ownership that follows. The lease's gate guards it.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "The source has no timer.")]
    sealed class Attempt
    {
        readonly CancellationTokenSource _abandoned = new();
        readonly RaftLease _lease;
        readonly LeaseCaller? _caller;
        bool _isReported;

        public Attempt(RaftLease lease, LeaseCaller? caller)
        {
            (_lease, _caller) = (lease, caller);
            _ = lease._source.Group.Detach(Run);
        }

        public TaskCompletionSource<bool> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Action<Exception>? OnLost { get; set; }

        public RaftLock? Held { get; private set; }

        LeaseSettings Settings => _lease.Settings;

        public Task Abandon()
        {
            _ = _abandoned.CancelAsync();
            Answer.TrySetResult(false);
            if (Held is null) return Task.CompletedTask;
            if (_caller is not null) _lease._system.ByActor.TryRemove(KeyValuePair.Create(_caller.Path, Held));
            return Held.DisposeAsync().AsTask();
        }

        [SuppressMessage("Design", "CA1031", Justification = "The error is the caller's answer.")]
        async Task Run()
        {
            try
            {
                OnAnswered(await new LeaseWait(_lease._source.Locks, Settings).Run(_abandoned.Token).NoContext());
                Held?.Lost.Register(() => _ = ReportLossUntilHandled());
            }
            catch (Exception error)
            {
                Answer.TrySetException(error);
            }
        }

        void OnAnswered(RaftLock? held)
        {
            lock (_lease._gate)
            {
                if (_abandoned.IsCancellationRequested)
                {
                    _ = held?.DisposeAsync().AsTask();
                    return;
                }

                if ((Held = held) is not null && _caller is not null) _lease._system.ByActor[_caller.Path] = Held;
                Answer.SetResult(held is not null);
            }
        }

        async Task ReportLossUntilHandled()
        {
            ReportLoss();
            while (_caller is { MayMissALoss: true } && !_abandoned.IsCancellationRequested)
            {
                await Task.Delay(BetweenReminders, TimeProvider.System).NoContext();
                ReportLoss(again: true);
            }
        }

        // Under the gate, so that the callback cannot come after a release, when it would stop the next singleton.
        [SuppressMessage("Design", "CA1031", Justification = "The callback's error must not fail the next acquire.")]
        public void ReportLoss(bool again = false)
        {
            lock (_lease._gate)
            {
                if (Held is null || _abandoned.IsCancellationRequested || (_isReported && !again)) return;
                _isReported = true;
                try
                {
                    OnLost?.Invoke(new LeaseException($"The lease \"{Settings.LeaseName}\" was not renewed in time. "
                        + "This process was paused or could not reach a leader, or the group was restored."));
                }
                catch (Exception error)
                {
                    _lease._log.Error(error, "The lease \"{0}\" is lost, and its callback threw, so the work under it "
                        + "may still be running. Make the callback stop that work.", Settings.LeaseName);
                }
            }
        }
    }
}
