using Akka.Actor;
using Akka.Dispatch;

namespace AkkaRaft.Dispatch;

/// <summary>
/// An awake thread also takes the next work. Another one is woken only for work that waits longer than the patience, up
/// to the number of processors, or when all awake threads are held up. When every thread is blocked, more are started
/// for as long as that lasts: Akka.Remote may run here, and a starved one gets the process downed by its cluster.
/// </summary>
/// <remarks>A lock and a queue: SemaphoreSlim and BlockingCollection spin before they sleep.</remarks>
internal sealed class WorkerPool : ExecutorService
{
    static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(10);

    /// <summary>While there is work, a thread looks at the source so often.</summary>
    static readonly TimeSpan SourceEvery = TimeSpan.FromMicroseconds(200);

    /// <summary>How long work or the source must have waited before threads are added.</summary>
    static readonly TimeSpan StarvedAfter = TimeSpan.FromMilliseconds(50);

    // In BusySince, for a thread that is not awake.
    const long Sleeps = 0;
    const long Stands = -1;

    [ThreadStatic]
    static Worker? t_me;

    readonly Lock _gate = new();
    readonly Queue<(IRunnable Run, long Since)> _work = new();
    readonly Queue<(IRunnable Run, long Since)> _last = new();
    readonly TimeSpan _patience;

    // After so long in one piece of work a thread is held up.
    readonly TimeSpan _heldUp;
    readonly int _leastThreads;
    readonly List<Worker> _workers = [];

    // The thread that worked last is woken first: its caches are warm.
    readonly Stack<Worker> _asleep = new();

    int _started;
    int _busy;
    int _waking;
    bool _ended;

    Cancelable? _looking;

    IWorkSource? _source;
    Worker? _atSource;
    long _leftSource;

    // It sleeps behind the source, and has the source while all others stand.
    Worker? _deputy;
    bool _deputyHasSource;

    /// <summary>
    /// <paramref name="patience"/>: how long work waits before another thread is woken; zero wakes one at once.
    /// </summary>
    public WorkerPool(string id, int threads, TimeSpan patience)
        : base(id)
    {
        _patience = patience;
        _heldUp = patience > LookEvery ? patience : LookEvery;
        _leastThreads = threads;
        lock (_gate) StartThreads(threads);
    }

    enum Duty
    {
        Run,
        LookAtSource,
        WaitAtSource,
        Deputize,
        Sleep,
        End,
    }

    /// <summary>How many pieces of work wait behind the caller's; 0 on a thread of anybody else.</summary>
    public static int Backlog => t_me?.Threads._work.Count ?? 0;

    /// <summary>Whether so much work waits behind the caller's that CPU time matters more than latency.</summary>
    public static bool IsBusy => Backlog >= 4;

    static long Now => TimeProvider.System.GetTimestamp();

    bool HasWork => _work.Count + _last.Count > 0;

    // Threads that are awake look at the source, too.
    bool IsSourceAlone => _source is not null && _atSource is null;

    /// <summary>This thread may stand now: another one has the source, and nobody counts on this one.</summary>
    /// <param name="isShort">
    /// The wait is probably shorter than waking a thread: work that is queued already stays until the next look.
    /// </param>
    public static void BeginWait(bool isShort = false) => t_me?.Threads.Stand(t_me, isShort);

    /// <summary>It goes on.</summary>
    public static void EndWait() => t_me?.Threads.GoOn(t_me);

    /// <summary>
    /// For what is cheaper the more has gathered: it runs when no other work is left, or after the patience. On a
    /// thread of anybody else it runs at once.
    /// </summary>
    public static void RunLast(IRunnable run)
    {
        if (t_me is not { BusySince: > 0, Threads: var threads } || threads._patience == TimeSpan.Zero)
        {
            run.Run();
            return;
        }

        lock (threads._gate) threads._last.Enqueue((run, Now));
    }

    public override void Execute(IRunnable run)
    {
        Worker? woken = null;
        var (now, caller) = (Now, t_me is { } me && me.Threads == this ? me : null);
        lock (_gate)
        {
            if (_ended) throw new RejectedExecutionException($"The threads of {Id} have ended.");
            _work.Enqueue((run, now));
            // It comes from the source with work.
            if (caller is { BusySince: Sleeps }) Set(caller, now);
            // An awake thread checks the queue before it sleeps.
            if (IsAnotherNeeded(now, isOneAwake: caller is not null)) woken = Call();
        }

        woken?.Wake();
    }

    /// <summary>From now on one thread waits there whenever there is no work.</summary>
    /// <returns>False if they have another source already, or have ended.</returns>
    public bool Attach(IWorkSource source)
    {
        lock (_gate)
        {
            if (_source is not null || _ended) return false;
            _source = source;
            Call()?.Wake();
            return true;
        }
    }

    /// <summary>A thread may still be there when this returns.</summary>
    public void Detach(IWorkSource source)
    {
        lock (_gate)
        {
            if (_source == source) (_source, _deputy, _deputyHasSource) = (null, null, false);
        }

        source.Wake();
        source.WakeDeputy();
    }

    /// <summary>Finds out with this scheduler when all threads that are awake are held up.</summary>
    public void LookWith(IAdvancedScheduler scheduler)
    {
        try
        {
            _looking = new Cancelable(scheduler);
            scheduler.ScheduleRepeatedly(LookEvery, LookEvery, Look, _looking);
        }
        catch (SchedulerException)
        {
            // The ActorSystem ends.
        }
    }

    public override void Shutdown()
    {
        _looking?.Cancel();
        lock (_gate)
        {
            _ended = true;
            while (_asleep.Count > 0) Call()!.Wake();
        }
    }

    static TimeSpan Between(long since, long now) => TimeProvider.System.GetElapsedTime(since, now);

    void Look()
    {
        lock (_gate)
        {
            var now = Now;
            if (!(HasWork || (IsSourceAlone && !_deputyHasSource)) || !AreAllHeldUp(now)) return;
            if (_asleep.Count > 0 || _deputy is not null || _atSource is { BusySince: Sleeps }) Call()?.Wake();
            else if (!_ended && IsStarved(now)) Grow();
        }
    }

    bool IsStarved(long now) => Between(_work.TryPeek(out var next) || _last.TryPeek(out next) ? next.Since
        : _leftSource, now) >= StarvedAfter;

    // Doubles at most: what is queued may block too, and remoting's work may be behind all of it. An actor occupies
    // one thread at a time, so the number of actors is the bound.
    void Grow()
    {
        try
        {
            StartThreads(Math.Clamp(_work.Count, 1, _workers.Count));
        }
        catch (OutOfMemoryException)
        {
            // The system's limit on threads; the next look tries again.
        }
    }

    void StartThreads(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var worker = new Worker(this);
            // Unsafe: keeps no execution context of its first caller.
            new Thread(() => Work(worker))
            {
                IsBackground = true,
                Name = string.Create(CultureInfo.InvariantCulture, $"{Id}-{++_started}"),
            }.UnsafeStart();
            _workers.Add(worker);
            _waking++;
        }
    }

    void Stand(Worker me, bool isShort)
    {
        Worker? woken = null;
        lock (_gate)
        {
            Set(me, Stands);
            if (_busy + _waking > 0) return;
            if ((HasWork && !isShort) || (IsSourceAlone && _deputy is null)) woken = Call();
            else if (IsSourceAlone) GiveToDeputy(true);
        }

        woken?.Wake();
    }

    void GoOn(Worker me)
    {
        lock (_gate)
        {
            if (me.BusySince == Stands) Set(me, Now);
            GiveToDeputy(false);
        }
    }

    void GiveToDeputy(bool has)
    {
        if (_deputyHasSource != has) _source!.GiveToDeputy(_deputyHasSource = has);
    }

    void Set(Worker worker, long since)
    {
        _busy += (since > 0 ? 1 : 0) - (worker.BusySince > 0 ? 1 : 0);
        worker.BusySince = since;
    }

    /// <summary>The caller wakes the result, best outside the lock: the woken thread needs that at once.</summary>
    Worker? Call()
    {
        if (_asleep.TryPop(out var worker))
        {
            _waking++;
            return worker;
        }

        if (_atSource is { BusySince: Sleeps }) _source?.Wake();
        if (_deputy is not null) _source!.WakeDeputy();
        return null;
    }

    bool IsAnotherNeeded(long now, bool isOneAwake)
    {
        if (_patience == TimeSpan.Zero || (_busy + _waking == 0 && !isOneAwake)) return true;
        return _busy + _waking < Environment.ProcessorCount && Between(_work.Peek().Since, now) >= _patience;
    }

    // Also true if no thread is awake.
    bool AreAllHeldUp(long now)
    {
        if (_waking > 0) return false;
        if (_busy == 0) return true;
        foreach (var worker in _workers)
        {
            if (worker.BusySince > 0 && Between(worker.BusySince, now) < _heldUp) return false;
        }

        return true;
    }

    void Work(Worker me)
    {
        t_me = me;
        using var bell = me.Bell;
        var duty = Duty.Sleep;   // it counts as waking until here
        while ((duty = Next(me, duty, out var run, out var source)) != Duty.End)
        {
            if (duty == Duty.Run) run!.Run();
            else if (duty == Duty.Sleep) bell.WaitOne();
            else if (duty == Duty.Deputize) source!.Deputize();
            else source!.Bring(waits: duty == Duty.WaitAtSource);
        }
    }

    // Queued work is still done after the end, and a source is served until it is detached.
    Duty Next(Worker me, Duty done, out IRunnable? run, out IWorkSource? source)
    {
        var now = Now;
        lock (_gate)
        {
            (run, source) = (null, _source);
            if (done == Duty.Sleep) _waking--;
            if (_atSource == me) (_atSource, _leftSource) = (null, now);
            if (_deputy == me) _deputy = null;
            GiveToDeputy(false);
            Set(me, HasWork ? now : Sleeps);
            if (IsSourceAlone && (HasWork ? Between(_leftSource, now) >= SourceEvery : AreAllHeldUp(now)))
            {
                _atSource = me;
                return HasWork ? Duty.LookAtSource : Duty.WaitAtSource;
            }

            if (HasWork)
            {
                var isDue = _last.TryPeek(out var last) && (_work.Count == 0 || Between(last.Since, now) >= _patience);
                run = (isDue ? _last : _work).Dequeue().Run;
                return Duty.Run;
            }

            if (_ended) return Duty.End;
            if (_source is not null && _deputy is null)
            {
                _deputy = me;
                return Duty.Deputize;
            }

            if (_workers.Count > _leastThreads && _asleep.Count > 0)
            {
                _workers.Remove(me);
                return Duty.End;
            }

            _asleep.Push(me);
            return Duty.Sleep;
        }
    }

    sealed class Worker(WorkerPool threads)
    {
        public WorkerPool Threads => threads;

        public AutoResetEvent Bell { get; } = new(initialState: false);

        public long BusySince { get; set; }

        public void Wake() => Bell.Set();
    }
}
