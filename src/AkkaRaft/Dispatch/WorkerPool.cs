using Akka.Actor;
using Akka.Dispatch;

namespace AkkaRaft.Dispatch;

/// <summary>
/// A thread pool that minimizes wakeups. A running thread also takes the next work item. Another thread is woken only
/// if work has been queued for longer than the <c>patience</c> setting, up to the number of processors, or if all
/// running threads are stuck. While every thread is blocked, more are started: Akka.Remote may run here, and if it
/// starves, the cluster downs the process.
/// </summary>
/// <remarks>It uses a lock and a queue because SemaphoreSlim and BlockingCollection spin before they sleep.</remarks>
internal sealed class WorkerPool : ExecutorService
{
    static readonly TimeSpan WatchdogInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>How often the source (<see cref="IWorkSource"/>) is polled while there is work.</summary>
    static readonly TimeSpan PollInterval = TimeSpan.FromMicroseconds(200);

    /// <summary>How long work or the source must have waited before threads are added.</summary>
    static readonly TimeSpan StarvedAfter = TimeSpan.FromMilliseconds(50);

    // Values of BusySince for a thread that is not running work; otherwise it is a timestamp.
    const long Idle = 0;
    const long Blocked = -1;

    [ThreadStatic]
    static Worker? t_me;

    readonly Lock _gate = new();
    readonly Queue<(IRunnable Run, long Since)> _work = new();
    readonly Queue<(IRunnable Run, long Since)> _deferred = new();
    readonly TimeSpan _patience;

    // A thread that has spent this long on one work item counts as stuck.
    readonly TimeSpan _stuckAfter;
    readonly int _minThreads;
    readonly List<Worker> _workers = [];

    // The thread that worked last is woken first: its caches are warm.
    readonly Stack<Worker> _asleep = new();

    int _started;
    int _busy;
    int _waking;
    bool _ended;

    Cancelable? _watchdog;

    IWorkSource? _source;
    Worker? _poller;
    long _lastPoll;

    // The standby thread sleeps on the source. It is active, so that events wake it, while all others are blocked.
    Worker? _standby;
    bool _isStandbyActive;

    /// <summary>
    /// Starts the threads. Work waits for <paramref name="patience"/> before another is woken; zero wakes one at once.
    /// </summary>
    public WorkerPool(string id, int threads, TimeSpan patience)
        : base(id)
    {
        _patience = patience;
        _stuckAfter = patience > WatchdogInterval ? patience : WatchdogInterval;
        _minThreads = threads;
        lock (_gate) StartThreads(threads);
    }

    enum Duty
    {
        Run,
        Poll,
        PollBlocking,
        WaitAsStandby,
        Sleep,
        End,
    }

    /// <summary>The number of work items queued in the calling thread's pool; 0 outside a pool.</summary>
    public static int Backlog => t_me?.Pool._work.Count ?? 0;

    /// <summary>Whether the backlog is so long that CPU time matters more than latency.</summary>
    public static bool IsBusy => t_me is null ? SimulatedRunLast is not null : Backlog >= 4;

    /// <summary>Set by the simulation while its thread runs a busy process: takes the deferred work.</summary>
    [field: ThreadStatic]
    public static Action<IRunnable>? SimulatedRunLast { get; set; }

    static long Now => TimeProvider.System.GetTimestamp();

    bool HasWork => _work.Count + _deferred.Count > 0;

    // No thread is polling right now. Running threads still poll between work items.
    bool IsSourceUnpolled => _source is not null && _poller is null;

    /// <summary>
    /// Declares that the calling thread may block, so that others take over the source and the queue.
    /// </summary>
    /// <param name="isShort">Whether the wait is probably shorter than a wakeup. Work that is already queued is then
    /// left to the watchdog.</param>
    public static void BeginWait(bool isShort = false) => t_me?.Pool.Block(t_me, isShort);

    /// <summary>Declares that the calling thread is running again.</summary>
    public static void EndWait() => t_me?.Pool.Unblock(t_me);

    /// <summary>
    /// Defers work that benefits from batching until the queue is empty, but for no longer than the patience. Outside a
    /// pool it runs at once.
    /// </summary>
    public static void RunLast(IRunnable run)
    {
        if (t_me is not { BusySince: > 0, Pool: var pool } || pool._patience == TimeSpan.Zero)
        {
            if (SimulatedRunLast is { } defer) defer(run);
            else run.Run();
            return;
        }

        lock (pool._gate) pool._deferred.Enqueue((run, Now));
    }

    public override void Execute(IRunnable run)
    {
        Worker? woken = null;
        var (now, caller) = (Now, t_me is { } me && me.Pool == this ? me : null);
        lock (_gate)
        {
            if (_ended) throw new RejectedExecutionException($"The threads of {Id} have ended.");
            _work.Enqueue((run, now));
            // The caller was idle in a poll, and will run this work when it returns.
            if (caller is { BusySince: Idle }) SetBusySince(caller, now);
            // An awake thread checks the queue before it sleeps.
            if (IsAnotherNeeded(now, isOneAwake: caller is not null)) woken = NextToWake();
        }

        woken?.Wake();
    }

    /// <summary>Makes one thread poll the source whenever there is no work.</summary>
    /// <returns>False if the pool already has a source, or has shut down.</returns>
    public bool Attach(IWorkSource source)
    {
        lock (_gate)
        {
            if (_source is not null || _ended) return false;
            _source = source;
            NextToWake()?.Wake();
            return true;
        }
    }

    /// <summary>Stops polling the source. A thread may still be inside it when this returns.</summary>
    public void Detach(IWorkSource source)
    {
        lock (_gate)
        {
            if (_source == source) (_source, _standby, _isStandbyActive) = (null, null, false);
        }

        source.Wake();
        source.WakeStandby();
    }

    /// <summary>Checks periodically whether all running threads are stuck, and if so wakes or starts another.</summary>
    public void StartWatchdog(IAdvancedScheduler scheduler)
    {
        try
        {
            _watchdog = new Cancelable(scheduler);
            scheduler.ScheduleRepeatedly(WatchdogInterval, WatchdogInterval, CheckProgress, _watchdog);
        }
        catch (SchedulerException)
        {
            // The ActorSystem is terminating.
        }
    }

    public override void Shutdown()
    {
        _watchdog?.Cancel();
        lock (_gate)
        {
            _ended = true;
            while (_asleep.Count > 0) NextToWake()!.Wake();
        }
    }

    static TimeSpan Elapsed(long since, long now) => TimeProvider.System.GetElapsedTime(since, now);

    void CheckProgress()
    {
        lock (_gate)
        {
            var now = Now;
            if (!(HasWork || (IsSourceUnpolled && !_isStandbyActive)) || !AreAllStuck(now)) return;
            if (_asleep.Count > 0 || _standby is not null || _poller is { BusySince: Idle }) NextToWake()?.Wake();
            else if (!_ended && IsStarved(now)) Grow();
        }
    }

    bool IsStarved(long now) => Elapsed(_work.TryPeek(out var next) || _deferred.TryPeek(out next) ? next.Since
        : _lastPoll, now) >= StarvedAfter;

    // Starts a thread per queued item, at most doubling the pool: queued work may block too, and remoting's work may be
    // behind all of it. An actor occupies one thread at a time, so the number of actors bounds the pool.
    void Grow()
    {
        try
        {
            StartThreads(Math.Clamp(_work.Count, 1, _workers.Count));
        }
        catch (OutOfMemoryException)
        {
            // The operating system's limit on threads was reached; the watchdog retries.
        }
    }

    void StartThreads(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var worker = new Worker(this);
            // UnsafeStart does not capture the caller's execution context.
            new Thread(() => Work(worker))
            {
                IsBackground = true,
                Name = string.Create(CultureInfo.InvariantCulture, $"{Id}-{++_started}"),
            }.UnsafeStart();
            _workers.Add(worker);
            _waking++;
        }
    }

    void Block(Worker me, bool isShort)
    {
        Worker? woken = null;
        lock (_gate)
        {
            SetBusySince(me, Blocked);
            if (_busy + _waking > 0) return;
            if ((HasWork && !isShort) || (IsSourceUnpolled && _standby is null)) woken = NextToWake();
            else if (IsSourceUnpolled) SetStandbyActive(true);
        }

        woken?.Wake();
    }

    void Unblock(Worker me)
    {
        lock (_gate)
        {
            if (me.BusySince == Blocked) SetBusySince(me, Now);
            SetStandbyActive(false);
        }
    }

    void SetStandbyActive(bool isActive)
    {
        if (_isStandbyActive != isActive) _source!.SetStandbyActive(_isStandbyActive = isActive);
    }

    void SetBusySince(Worker worker, long since)
    {
        _busy += (since > 0 ? 1 : 0) - (worker.BusySince > 0 ? 1 : 0);
        worker.BusySince = since;
    }

    /// <summary>
    /// Picks a sleeping thread for the caller to wake, preferably outside the lock, which that thread needs at once. If
    /// none sleeps, it interrupts the poller and the standby, and returns null.
    /// </summary>
    Worker? NextToWake()
    {
        if (_asleep.TryPop(out var worker))
        {
            _waking++;
            return worker;
        }

        if (_poller is { BusySince: Idle }) _source?.Wake();
        if (_standby is not null) _source!.WakeStandby();
        return null;
    }

    bool IsAnotherNeeded(long now, bool isOneAwake)
    {
        if (_patience == TimeSpan.Zero || (_busy + _waking == 0 && !isOneAwake)) return true;
        return _busy + _waking < Environment.ProcessorCount && Elapsed(_work.Peek().Since, now) >= _patience;
    }

    // Whether every running thread has spent _stuckAfter on its current item. Also true if no thread is awake.
    bool AreAllStuck(long now)
    {
        if (_waking > 0) return false;
        if (_busy == 0) return true;
        foreach (var worker in _workers)
        {
            if (worker.BusySince > 0 && Elapsed(worker.BusySince, now) < _stuckAfter) return false;
        }

        return true;
    }

    void Work(Worker me)
    {
        t_me = me;
        using var signal = me.Signal;
        var duty = Duty.Sleep;   // a new thread counts in _waking, like one that was woken
        while ((duty = Next(me, duty, out var run, out var source)) != Duty.End)
        {
            if (duty == Duty.Run) run!.Run();
            else if (duty == Duty.Sleep) signal.WaitOne();
            else if (duty == Duty.WaitAsStandby) source!.WaitAsStandby();
            else source!.Poll(waits: duty == Duty.PollBlocking);
        }
    }

    // After shutdown, queued work still runs, and a source is polled until it is detached.
    Duty Next(Worker me, Duty done, out IRunnable? run, out IWorkSource? source)
    {
        var now = Now;
        lock (_gate)
        {
            (run, source) = (null, _source);
            if (done == Duty.Sleep) _waking--;
            if (_poller == me) (_poller, _lastPoll) = (null, now);
            if (_standby == me) _standby = null;
            SetStandbyActive(false);
            SetBusySince(me, HasWork ? now : Idle);
            if (IsSourceUnpolled && (HasWork ? Elapsed(_lastPoll, now) >= PollInterval : AreAllStuck(now)))
            {
                _poller = me;
                return HasWork ? Duty.Poll : Duty.PollBlocking;
            }

            if (HasWork)
            {
                var isDue = _deferred.TryPeek(out var last)
                    && (_work.Count == 0 || Elapsed(last.Since, now) >= _patience);
                run = (isDue ? _deferred : _work).Dequeue().Run;
                return Duty.Run;
            }

            if (_ended) return Duty.End;
            if (_source is not null && _standby is null)
            {
                _standby = me;
                return Duty.WaitAsStandby;
            }

            if (_workers.Count > _minThreads && _asleep.Count > 0)
            {
                _workers.Remove(me);
                return Duty.End;
            }

            _asleep.Push(me);
            return Duty.Sleep;
        }
    }

    sealed class Worker(WorkerPool pool)
    {
        public WorkerPool Pool => pool;

        public AutoResetEvent Signal { get; } = new(initialState: false);

        public long BusySince { get; set; }

        public void Wake() => Signal.Set();
    }
}
