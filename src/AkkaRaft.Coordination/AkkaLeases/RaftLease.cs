using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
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

    static readonly TimeSpan BetweenPolls = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan HalfOfHeadStart = TimeSpan.FromMilliseconds(50);

    readonly Lock _gate = new();
    readonly SystemLeases _system;
    readonly RaftLocks _locks;
    Attempt? _attempt;

    /// <summary>Akka.NET calls this, perhaps before the group has started.</summary>
    public RaftLease(LeaseSettings settings, ActorSystem system) : base(settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        _system = SystemLeases.Of(system);
        _locks = _system.LocksFor(settings);
    }

    /// <summary>The fencing token of the present grant; null while the lease is not held.</summary>
    public long? FencingToken => _attempt?.Held is { IsHeld: true } held ? held.FencingToken : null;

    /// <summary>The section <see cref="ConfigPath"/> with its defaults (hocon/lease.conf).</summary>
    public static Config DefaultConfig() =>
        ConfigurationFactory.FromResource<RaftLease>("AkkaRaft.Coordination.lease.conf");

    /// <summary>
    /// The fencing token under which a singleton or a sharded entity runs. Read it once, in the constructor: an actor
    /// that is still stopping must not get the token of its successor.
    /// </summary>
    /// <exception cref="InvalidOperationException">Neither it nor an ancestor has acquired such a lease.</exception>
    public static long Token(IActorContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        var acquired = SystemLeases.Of(context.System).ByActor;
        for (var path = context.Self.Path; path is not null; path = path.Parent)
        {
            if (acquired.TryGetValue(path, out var held)) return held.FencingToken;
        }

        throw new InvalidOperationException($"The actor {context.Self.Path} does not run under a Raft lease. Call "
            + $"WithRaftLease, or set use-lease = \"{ConfigPath}\" for its singleton or shard region.");
    }

    /// <inheritdoc />
    public override Task<bool> Acquire() => Acquire(null);

    /// <summary>
    /// Acquires the lease. The answer is false only if another owner is seen to be alive; for one that is silent it
    /// waits until the lease has expired. A split-brain resolver downs its own side when it hears false.
    /// </summary>
    /// <param name="leaseLostCallback">Called at most once, if the lease is lost before its release. It must not
    /// block.</param>
    /// <returns>Fails with <see cref="LeaseTimeoutException"/> if the group has no leader for too long.</returns>
    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        lock (_gate)
        {
            if (_attempt is not ({ Answer.Task.IsCompleted: false } or { Held.IsHeld: true }))
            {
                // After a pause, this call may be the first to notice the loss.
                _attempt?.TellLoss();
                _ = _attempt?.Abandon();
                _attempt = new Attempt(this, ActorCell.GetCurrentSelfOrNoSender()?.Path) { OnLost = _attempt?.OnLost };
            }

            _attempt.OnLost = leaseLostCallback ?? _attempt.OnLost;
            return _attempt.Answer.Task;
        }
    }

    /// <summary>Releases the lease, or ends an acquire. If the group is unreachable, the lease expires.</summary>
    public override async Task<bool> Release()
    {
        Task? released;
        lock (_gate) (released, _attempt) = (_attempt?.Abandon(), null);
        if (released is not null) await released;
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
        readonly ActorPath? _actor;
        bool _isTold;

        public Attempt(RaftLease lease, ActorPath? actor)
        {
            (_lease, _actor) = (lease, actor);
            _ = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.None, TaskScheduler.Default);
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
            if (_actor is not null) _lease._system.ByActor.TryRemove(KeyValuePair.Create(_actor, Held));
            return Held.DisposeAsync().AsTask();
        }

        [SuppressMessage("Design", "CA1031", Justification = "The error is the caller's answer.")]
        async Task Run()
        {
            var limit = Settings.TimeoutSettings.HeartbeatTimeout + Settings.TimeoutSettings.OperationTimeout;
            using var deadline = new CancellationTokenSource(limit, TimeProvider.System);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, _abandoned.Token);
            try
            {
                OnAnswered(await Poll(end.Token));
                // Akka's singleton manager gets the answer through the thread pool and the loss directly, and ignores a
                // loss that comes first. So the answer gets a head start, in two waits, since a pause can swallow one.
                await Task.Delay(HalfOfHeadStart, TimeProvider.System);
                await Task.Delay(HalfOfHeadStart, TimeProvider.System);
                Held?.Lost.Register(TellLoss);
            }
            catch (OperationCanceledException)
            {
                Answer.TrySetException(new LeaseTimeoutException($"The lease \"{Settings.LeaseName}\" was not granted "
                    + $"within {limit}: the coordination group has no leader, has not started, or was just restored."));
            }
            catch (Exception error)
            {
                Answer.TrySetException(error);
            }
        }

        async Task<RaftLock?> Poll(CancellationToken cancellationToken)
        {
            // The first renewal that is seen may have been in flight when its owner died, so it takes two.
            HashSet<long> renewals = [];
            for (; ; await Task.Delay(BetweenPolls, TimeProvider.System, cancellationToken))
            {
                try
                {
                    var (held, seen) = await _lease._locks.Take(
                        Settings.LeaseName, TimeSpan.Zero, Settings.OwnerName, cancellationToken);
                    if (held is not null || (seen != 0 && renewals.Add(seen) && renewals.Count > 2)) return held;
                }
                catch (Exception error) when (Leases.Connection.IsTransient(error))
                {
                    // Wait for a leader: an exception would count as a refusal.
                }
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

                if ((Held = held) is not null && _actor is not null) _lease._system.ByActor[_actor] = Held;
                Answer.SetResult(held is not null);
            }
        }

        // Under the gate, so that the callback cannot come after a release, when it would stop the next singleton.
        public void TellLoss()
        {
            lock (_lease._gate)
            {
                if (Held is null || _abandoned.IsCancellationRequested || _isTold) return;
                _isTold = true;
                OnLost?.Invoke(new LeaseException($"The lease \"{Settings.LeaseName}\" was not renewed in time. This "
                    + "process was paused or could not reach a leader, or the group was restored."));
            }
        }
    }
}
