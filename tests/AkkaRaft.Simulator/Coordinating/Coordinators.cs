using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Coordination;
using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.Simulator.Coordinating;

/// <summary>
/// In each node's process, with that process's clock, pauses and crashes: a contender for one lock, and watchers.
/// One of them is slow, so that the readers of the feed split and merge.
/// </summary>
/// <remarks>
/// Ownership begins only when an acquire returns. So if no other owner is valid at each such instant, by its own clock,
/// there are never two.
/// </remarks>
internal sealed class Coordinators(SimulatedCluster cluster) : ISimulatedApplication
{
    /// <summary>Contenders stop after so many attempts, so that long idle periods stay idle.</summary>
    const int Attempts = 6;

    readonly SimulationRandom _random = cluster.World.Random.For("coordinators");
    readonly List<Process> _processes = [];
    readonly List<(SimulatedHost Host, int Pauses, RaftLock Lock)> _owners = [];
    long _lastToken;

    public void KeepRunning()
    {
        foreach (var node in cluster.AllNodes)
        {
            if (node is not { Host: { IsUp: true } host, Group: { } group }
                || _processes.Exists(known => known.Host == host)) continue;
            // The simulated clock rates are from 0.8 to 1.25.
            var options = new CoordinationOptions
            {
                LeaseDuration = _random.Pick(1, 2, 4).Seconds(),
                ClockDriftBound = 0.57,
                Owner = host.Name,
                TimeProvider = host.Time,
                Scheduler = host.Tasks,
                MaxWatchBacklog = 500,
            };
            var process = new Process(node, host, new(group.Client, options), new(group.Client, options));
            _processes.Add(process);
            cluster.World.Kernel.Ready(host, host.NextTaskKey(), () =>
            {
                _ = Guarded(Contend(process));
                foreach (var watch in process.Watches) _ = Guarded(Follow(process, watch));
            });
        }
    }

    public bool Proposes(string manifest) =>
        manifest.Length > 0 && !manifest.Contains(".Transact", StringComparison.Ordinal);

    /// <summary>The lock can be taken again, and the leader's watchers have all changes.</summary>
    public void RunUntilLive(TimeSpan until)
    {
        // No lock is granted for a minute after a recovery.
        until += cluster.Counters.Recoveries > 0 ? 2 * CoordinationMachine.LongestLockLease : TimeSpan.Zero;
        cluster.RunUntil(Conditions.LeaderElected, until - cluster.Now);
        KeepRunning();
        var process = _processes.FindLast(known => known.Node == cluster.AllNodes[cluster.Leader!.Value - 1])!;
        Task<KeyPage>? last = null;
        cluster.World.Kernel.Ready(process.Host, process.Host.NextTaskKey(), () => last = LockAndRead(process));
        cluster.RunUntil(new Condition("the lock is granted, and the watchers have all changes", _ =>
            last is { IsCompletedSuccessfully: true } && process.Watches.All(watch => last.Result.Entries
                .Where(entry => entry.Key.StartsWith(watch.Prefix, StringComparison.Ordinal)).Select(Identity)
                .SequenceEqual(watch.Seen.Values.Select(Identity)))), until - cluster.Now);

        static (string, long, string) Identity(KeyEntry entry) => (entry.Key, entry.Revision, entry.Text);
    }

    async Task<KeyPage> LockAndRead(Process process)
    {
        process.FaultsEnded.TrySetResult();
        await using var held = await process.Locks.Acquire("lock");
        OnAcquired(process.Host, held);
        return await Read(process, "");
    }

    async Task Contend(Process process)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            await Wait(process, _random.Pick(0, 100, 600));
            try
            {
                var timeout = _random.Pick(0, 300, 3000, 10_000).Milliseconds();
                await using var held = await process.Locks.TryAcquire("lock", timeout);
                if (held is null) continue;
                OnAcquired(process.Host, held);
                await Wait(process, _random.Pick(0, 50, 700, 3000));
            }
            catch (RaftException error) when (Coordination.Leases.Connection.IsTransient(error))
            {
                // The group is unavailable.
            }
            catch (CommandFailedException error) when (error.ExceptionType == typeof(IOException).FullName)
            {
                // An injected failure on the leader stands if the claim wrote nothing, as when the lock is busy.
            }
        }
    }

    void OnAcquired(SimulatedHost host, RaftLock held)
    {
        _owners.RemoveAll(owner => !owner.Host.IsUp || owner.Lock.Lost.IsCancellationRequested);
        // A paused process cannot run its timer, and one that has just resumed may not have run it yet.
        // Any other owner must have got its signal.
        if (_owners.Find(owner => owner.Host.Pauses == owner.Pauses || owner.Lock.IsHeld) is { Lock: not null } other)
            cluster.World.Fail("two owners", $"{host.Name} got token {held.FencingToken} while {other.Host.Name} holds "
                + $"token {other.Lock.FencingToken}");
        // Across a recovery the order depends on wall clocks, which are wrong here.
        if (held.FencingToken <= _lastToken && cluster.Counters.Recoveries == 0)
            cluster.World.Fail("fencing tokens grow", $"{host.Name} got {held.FencingToken} after {_lastToken}");
        _lastToken = held.FencingToken;
        _owners.Add((host, host.Pauses, held));
    }

    /// <summary>Most watches are canceled after a while, and resume from their revision when the run ends.</summary>
    async Task Follow(Process process, Watch watch)
    {
        using var limit = new CancellationTokenSource(
            _random.Chance(0.02) ? Timeout.InfiniteTimeSpan : _random.Pick(2, 10, 20).Seconds(), process.Host.Time);
        try
        {
            await Follow(process, watch, limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            await process.FaultsEnded.Task;
            await Follow(process, watch, CancellationToken.None);
        }
    }

    async Task Follow(Process process, Watch watch, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (watch.Revision is null)
            {
                var page = await Read(process, watch.Prefix);
                watch.Seen = new(page.Entries.ToDictionary(entry => entry.Key), StringComparer.Ordinal);
                watch.Revision = page.Revision;
            }

            try
            {
                await foreach (var (revision, changes) in
                    process.Keys.Watch(watch.Prefix, watch.Revision.Value, cancellationToken))
                {
                    foreach (var change in changes) OnWatched(process, watch, change);
                    watch.Revision = revision;
                    if (watch.IsSlow && _random.Chance(0.2)) await Wait(process, 300);
                }
            }
            catch (RevisionCompactedException)
            {
                watch.Revision = null;
            }
        }
    }

    // A transaction has at most two puts, so a version grows by one or two. A key that is created anew starts again.
    void OnWatched(Process process, Watch watch, KeyChange change)
    {
        var old = watch.Seen.GetValueOrDefault(change.Key);
        var follows = change.Entry is not { } entry ? old is not null
            : entry.Revision > (old?.Revision ?? 0) && (entry.CreatedRevision == entry.Revision
                || (entry.CreatedRevision == old?.CreatedRevision && entry.Version - old.Version is 1 or 2));
        if (!follows) cluster.World.Fail("watches miss nothing", $"{process.Host.Name} got {change} after {old}");
        if (change.Entry is null) watch.Seen.Remove(change.Key);
        else watch.Seen[change.Key] = change.Entry;
    }

    static async Task<KeyPage> Read(Process process, string prefix)
    {
        for (var pause = 100; ; pause = Math.Min(2 * pause, 4000))
        {
            try
            {
                return await process.Keys.Prefix(prefix);
            }
            catch (RaftException error) when (Coordination.Leases.Connection.IsTransient(error))
            {
                await Wait(process, pause);
            }
        }
    }

    static Task Wait(Process process, int milliseconds) => Task.Delay(milliseconds.Milliseconds(), process.Host.Time);

    [SuppressMessage("Design", "CA1031", Justification = "Whatever it throws is a failure of the run.")]
    async Task Guarded(Task work)
    {
        try
        {
            await work;
        }
        catch (ClientClosedException)
        {
            // Its node has stopped.
        }
        catch (Exception broken)
        {
            cluster.World.Fail("coordination", broken.ToString());
        }
    }

    sealed record Process(SimulatedNode Node, SimulatedHost Host, RaftLocks Locks, KeyValueStore Keys)
    {
        public TaskCompletionSource FaultsEnded { get; } = new();

        public Watch[] Watches { get; } = [new("", IsSlow: false), new("b", IsSlow: true)];
    }

    sealed record Watch(string Prefix, bool IsSlow)
    {
        public long? Revision { get; set; }

        public SortedDictionary<string, KeyEntry> Seen { get; set; } = [];
    }
}
