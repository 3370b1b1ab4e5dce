using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace AkkaRaft.TestKit.Kernel;

/// <summary>Runs all hosts on one thread and virtual clock. Only the seed decides which ready job is next.</summary>
internal sealed class SimulationKernel
{
    const int MinStepCost = 10;     // 1 us, in ticks of 100 ns
    const int MaxStepCost = 200;    // 20 us

    /// <summary>
    /// How long ready jobs may run beyond a time limit, in ticks. Hosts that are never idle would otherwise keep a
    /// script from its next step, which may be the one that ends the fault.
    /// </summary>
    const long MaxOverrun = TimeSpan.TicksPerSecond;

    readonly PriorityQueue<SimulationEvent, (long At, ulong Key, long Sequence)> _events = new();
    readonly List<Job> _ready = [];
    readonly SimulationRandom _choice;
    readonly int _thread = Environment.CurrentManagedThreadId;

    long _now;
    long _sequence;

    public SimulationKernel(ulong seed)
    {
        Seed = seed;
        _choice = new SimulationRandom(seed, "interleaving");
        Load = new CpuLoad(this);
    }

    public ulong Seed { get; }

    /// <summary>Virtual time since the run began.</summary>
    public TimeSpan Now => new(_now);

    /// <summary>The host whose work is running; null between steps and in the kernel's own events.</summary>
    public SimulatedHost? Running { get; private set; }

    /// <summary>An error of the simulation, such as a foreign thread: the run proves nothing.</summary>
    public string? Leak { get; private set; }

    /// <summary>A hash of the run so far, equal only for runs with the same steps and times.</summary>
    public ulong TraceHash { get; private set; } = 0x5EED;

    public CpuLoad Load { get; }

    /// <summary>Messages that actors have handled.</summary>
    public long Delivered { get; private set; }

    /// <summary>Messages that the running mailbox may still take.</summary>
    public int Budget { get; set; }

    /// <summary>After each job or event of a host.</summary>
    public Action<SimulatedHost>? AfterStep { get; set; }

    /// <summary>
    /// Finds work for the thread pool or a real timer, which is not simulated. Nothing else may run in the process.
    /// </summary>
    public bool WatchesThreads { get; init; }

    /// <summary>The last delivered message, which identifies the source of a leak.</summary>
    public TraceLine LastDelivered { get; private set; }

    public void Mix(ulong value) => TraceHash = StableHash.Mix(TraceHash, value);

    public void OnDelivered(TraceLine line)
    {
        Delivered++;
        LastDelivered = line;
    }

    public void ReportLeak(string what) => Leak ??= what;

    public bool IsDriverThread => Environment.CurrentManagedThreadId == _thread;

    /// <summary>
    /// Schedules an event; a past time means now. <paramref name="key"/> orders simultaneous ones. A crash of the
    /// <paramref name="host"/> drops the event, a pause delays it; null for the kernel.
    /// </summary>
    public SimulationEvent At(TimeSpan at, ulong key, SimulatedHost? host, Action run)
    {
        RequireDriver($"an event");
        var due = Math.Max(at.Ticks, _now);
        var scheduled = new SimulationEvent(host, run, key);
        _events.Enqueue(scheduled, (due, key, ++_sequence));
        return scheduled;
    }

    public SimulationEvent After(TimeSpan delay, ulong key, SimulatedHost? host, Action run) =>
        At(Now + delay, key, host, run);

    public void Ready(SimulatedHost host, ulong key, Action run)
    {
        if (!RequireDriver($"a job of {host.Name}") || !host.IsUp) return;
        if (host.IsPaused) host.Hold(new Job(host, key, run));
        else _ready.Add(new Job(host, key, run));
    }

    /// <returns>False if there is nothing to do up to <paramref name="until"/>, or if it is long past.</returns>
    public bool Step(TimeSpan until)
    {
        if (_now - MaxOverrun > until.Ticks) return false;
        while (true)
        {
            if (_events.TryPeek(out var next, out var order) && order.At <= _now)
            {
                _events.Dequeue();
                if (next.IsCancelled || next.Host is { IsUp: false }) continue;
                if (next.Host is { IsPaused: true } paused)
                {
                    paused.Hold(next);
                    continue;
                }

                if (next.Host is { } host) Run(host, next.Run);
                else next.Run();
                return true;
            }

            if (_ready.Count > 0)
            {
                var job = TakeReady();
                Budget = 1;
                Run(job.Host, job.Run);
                return true;
            }

            if (!_events.TryPeek(out _, out order) || order.At > until.Ticks)
            {
                _now = Math.Max(_now, until.Ticks);
                return false;
            }

            _now = order.At;
        }
    }

    public void Drop(SimulatedHost host) => _ready.RemoveAll(job => job.Host == host);

    /// <summary>Sets a paused host's ready jobs aside until the pause ends.</summary>
    public void HoldReady(SimulatedHost host)
    {
        foreach (var job in _ready)
        {
            if (job.Host == host) host.Hold(job);
        }

        Drop(host);
    }

    public void Release(Job job) => _ready.Add(job);

    public void Release(SimulationEvent held) => _events.Enqueue(held, (_now, held.Key, ++_sequence));

    /// <summary>Runs an action at once as this host, for boots and scripts.</summary>
    public void RunAs(SimulatedHost host, Action run)
    {
        var before = Running;
        SwitchTo(host);
        try
        {
            host.Tasks.Run(run);
        }
        finally
        {
            SwitchTo(before);
        }
    }

    void SwitchTo(SimulatedHost? host)
    {
        Running = host;
        Dispatch.WorkerPool.SimulatedRunLast = Load.RunLast;
    }

    Job TakeReady()
    {
        // Akka's order depends on string hash codes, which differ between processes.
        var nonce = _choice.Bits();
        var best = 0;
        if (_ready.Count > 1)
        {
            var least = ulong.MaxValue;
            for (var i = 0; i < _ready.Count; i++)
            {
                var weight = StableHash.Mix(nonce, _ready[i].Key);
                if (weight >= least) continue;
                least = weight;
                best = i;
            }
        }

        var job = _ready[best];
        _ready[best] = _ready[^1];
        _ready.RemoveAt(_ready.Count - 1);
        _now += MinStepCost + (long)(nonce % (MaxStepCost - MinStepCost + 1));
        return job;
    }

    [SuppressMessage("Design", "CA1031",
        Justification = "What a job throws past its actor is a fault of the simulation, and ends the run with a "
            + "report.")]
    void Run(SimulatedHost host, Action run)
    {
        var before = WatchesThreads ? RealWork() : default;
        try
        {
            RunAs(host, run);
        }
        catch (Exception escaped)
        {
            ReportLeak($"a job of {host.Name} threw past its actor: {escaped}");
        }

        host.HandlerTime.OnJobEnded();
        if (WatchesThreads && RealWork() is var after && (after.Pool > before.Pool || after.Timers > before.Timers))
        {
            ReportLeak($"{host.Name}{LastDelivered.Actor} gave work to "
                + $"{(after.Pool > before.Pool ? "the thread pool" : "a real timer")} when it handled "
                + $"{LastDelivered.Message?.GetType().ToString() ?? "no message yet"}: Task.Run, Task.Delay, PipeTo, "
                + "a timeout of real time ... must not be used in what is simulated");
        }

        AfterStep?.Invoke(host);
    }

    static (long Pool, long Timers) RealWork() =>
        (ThreadPool.CompletedWorkItemCount + ThreadPool.PendingWorkItemCount, Timer.ActiveCount);

    /// <summary>Whether this is the kernel's thread. If not, it reports a leak; drop the work then.</summary>
    public bool RequireDriver([InterpolatedStringHandlerArgument("")] ref FailureText what)
    {
        if (IsDriverThread) return true;
        ReportLeak($"{what.ToStringAndClear()} came from a foreign thread: something escaped from the simulation to "
            + $"the thread pool. {Environment.StackTrace}");
        return false;
    }
}

internal readonly record struct Job(SimulatedHost Host, ulong Key, Action Run);

internal sealed class SimulationEvent(SimulatedHost? host, Action run, ulong key)
{
    public SimulatedHost? Host => host;

    public Action Run => run;

    public ulong Key => key;

    public bool IsCancelled { get; private set; }

    public void Cancel() => IsCancelled = true;
}
