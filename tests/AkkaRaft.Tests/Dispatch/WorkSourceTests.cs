using System.Collections.Concurrent;
using Akka.Dispatch;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Tests.Dispatch;

public sealed class WorkSourceTests : IDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    readonly ActorSystem _system = ActorSystem.Create("source", "akka { loglevel = OFF, stdout-loglevel = OFF }");
    readonly WorkerPool _threads = new("source", threads: 4, patience: TimeSpan.FromMilliseconds(1));
    readonly Source _source;

    public WorkSourceTests()
    {
        _source = new Source(_threads);
        _threads.Attach(_source).ShouldBeTrue();
    }

    [Fact]
    public async Task The_polling_thread_runs_the_work_that_it_finds()
    {
        var (polled, done) = await _source.Add(() => { });

        done.ShouldBe(polled);
    }

    [Fact]
    public async Task While_one_thread_waits_for_a_disk_another_polls_the_source()
    {
        using var disk = new ManualResetEventSlim();
        var begun = new TaskCompletionSource();
        var blocked = _source.Add(() =>
        {
            DiskWait.Begin();
            begun.SetResult();
            disk.Wait(Patience).ShouldBeTrue();
            DiskWait.End();
        });
        await begun.Task.WaitAsync(Patience);

        var (polled, _) = await _source.Add(() => { });

        disk.Set();
        (await blocked).Done.ShouldNotBe(polled);
    }

    [Fact]
    public async Task The_standby_is_active_during_a_wait_and_is_not_woken_without_an_event()
    {
        // A thread becomes the standby when it has nothing to do.
        await Eventually.Holds("a wait that wakes no thread", async () =>
        {
            var (during, after) = (false, true);
            await _source.Add(() =>
            {
                DiskWait.Begin();
                during = _source is { IsStandbyActive: true, HasStandby: true };
                DiskWait.End();
                after = _source.IsStandbyActive;
            });
            return during && !after;
        }, Patience);
    }

    [Fact]
    public async Task Work_behind_an_unexpectedly_long_wait_runs_on_another_thread()
    {
        _threads.StartWatchdog(_system.Scheduler.Advanced);
        using var both = new CountdownEvent(2);
        var isDone = false;

        await _source.Add(() =>
        {
            _threads.Execute(new ActionRunnable(() => both.Signal()));
            WorkerPool.RunLast(new ActionRunnable(() => both.Signal()));
            WorkerPool.BeginWait(isShort: true);
            isDone = both.Wait(Patience);
            WorkerPool.EndWait();
        });

        isDone.ShouldBeTrue();
    }

    [Theory, InlineData(3_600_000, 100), InlineData(1, int.MaxValue)]
    public async Task Deferred_work_waits_for_other_work_but_no_longer_than_the_patience(int patience, int others)
    {
        var one = new WorkerPool("one", threads: 1, TimeSpan.FromMilliseconds(patience));
        var left = others;
        var last = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);

        one.Execute(new ActionRunnable(() =>
        {
            WorkerPool.RunLast(new ActionRunnable(() => last.SetResult(left)));
            Other();
        }));

        (await last.Task.WaitAsync(Patience) == 0).ShouldBe(others == 100);
        one.Shutdown();

        void Other()
        {
            if (--left > 0 && !last.Task.IsCompleted) one.Execute(new ActionRunnable(Other));
        }
    }

    /// <summary>As an application's own actor may on these threads.</summary>
    [Fact]
    public async Task A_thread_that_blocks_without_declaring_it_is_replaced_too()
    {
        _threads.StartWatchdog(_system.Scheduler.Advanced);
        using var gate = new ManualResetEventSlim();
        var begun = new TaskCompletionSource();
        var blocked = _source.Add(() =>
        {
            begun.SetResult();
            gate.Wait(Patience).ShouldBeTrue();
        });
        await begun.Task.WaitAsync(Patience);

        var (polled, _) = await _source.Add(() => { });

        gate.Set();
        (await blocked).Done.ShouldNotBe(polled);
    }

    [Fact]
    public void Only_one_source_is_served()
    {
        var other = new Source(_threads);
        _threads.Attach(other).ShouldBeFalse();

        _threads.Detach(_source);

        _threads.Attach(other).ShouldBeTrue();
        _threads.Detach(other);
    }

    [Fact]
    public async Task Threads_end_when_the_source_has_gone_too()
    {
        var (thread, _) = await _source.Add(() => { });

        _threads.Shutdown();
        thread.IsAlive.ShouldBeTrue();
        _threads.Detach(_source);

        await Eventually.Holds("the thread has ended", () => !thread.IsAlive, Patience);
    }

    public void Dispose()
    {
        _threads.Detach(_source);
        _threads.Shutdown();
        _system.Terminate();
    }

    sealed class Source(WorkerPool threads) : IWorkSource
    {
        readonly ConcurrentQueue<(Action Work, TaskCompletionSource<(Thread Polled, Thread Done)> End)> _come = new();
        readonly SemaphoreSlim _some = new(0);
        readonly SemaphoreSlim _standby = new(0);
        volatile bool _deputyHas;
        volatile bool _hasDeputy;

        public bool HasStandby => _hasDeputy;

        public bool IsStandbyActive => _deputyHas;

        public Task<(Thread Polled, Thread Done)> Add(Action work)
        {
            var end = new TaskCompletionSource<(Thread, Thread)>(TaskCreationOptions.RunContinuationsAsynchronously);
            _come.Enqueue((work, end));
            Wake();
            if (_deputyHas) WakeStandby();
            return end.Task.WaitAsync(Patience);
        }

        public void Poll(bool waits)
        {
            if (waits) _some.Wait();
            var here = Thread.CurrentThread;
            while (_come.TryDequeue(out var next))
            {
                threads.Execute(new ActionRunnable(() =>
                {
                    next.Work();
                    next.End.SetResult((here, Thread.CurrentThread));
                }));
            }
        }

        public void Wake() => _some.Release();

        public void WaitAsStandby()
        {
            _hasDeputy = true;
            _standby.Wait();
            _hasDeputy = false;
        }

        public void SetStandbyActive(bool isActive)
        {
            _deputyHas = isActive;
            if (isActive && !_come.IsEmpty) WakeStandby();
        }

        public void WakeStandby() => _standby.Release();
    }
}
