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
    public async Task Who_brings_work_does_it()
    {
        var (brought, done) = await _source.Add(() => { });

        done.ShouldBe(brought);
    }

    [Fact]
    public async Task While_one_waits_for_a_disk_another_one_waits_at_the_source()
    {
        using var disk = new ManualResetEventSlim();
        var begun = new TaskCompletionSource();
        var standing = _source.Add(() =>
        {
            DiskWait.Begin();
            begun.SetResult();
            disk.Wait(Patience).ShouldBeTrue();
            DiskWait.End();
        });
        await begun.Task.WaitAsync(Patience);

        var (brought, _) = await _source.Add(() => { });

        disk.Set();
        (await standing).Done.ShouldNotBe(brought);
    }

    [Fact]
    public async Task The_deputy_has_the_source_during_a_wait_and_sleeps_on_if_nothing_comes()
    {
        // A thread becomes the deputy when it has nothing to do.
        await Eventually.Holds("a wait that wakes nobody", async () =>
        {
            var (during, after) = (false, true);
            await _source.Add(() =>
            {
                DiskWait.Begin();
                during = _source is { IsWithDeputy: true, HasDeputy: true };
                DiskWait.End();
                after = _source.IsWithDeputy;
            });
            return during && !after;
        }, Patience);
    }

    [Fact]
    public async Task Work_behind_a_wait_that_was_to_be_short_is_done_meanwhile()
    {
        _threads.LookWith(_system.Scheduler.Advanced);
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
    public async Task What_is_to_run_last_waits_for_other_work_but_no_longer_than_the_patience(int patience, int others)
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
    public async Task One_that_blocks_without_a_word_is_replaced_too()
    {
        _threads.LookWith(_system.Scheduler.Advanced);
        using var gate = new ManualResetEventSlim();
        var begun = new TaskCompletionSource();
        var blocked = _source.Add(() =>
        {
            begun.SetResult();
            gate.Wait(Patience).ShouldBeTrue();
        });
        await begun.Task.WaitAsync(Patience);

        var (brought, _) = await _source.Add(() => { });

        gate.Set();
        (await blocked).Done.ShouldNotBe(brought);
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
        readonly ConcurrentQueue<(Action Work, TaskCompletionSource<(Thread Brought, Thread Done)> End)> _come = new();
        readonly SemaphoreSlim _some = new(0);
        readonly SemaphoreSlim _deputy = new(0);
        volatile bool _deputyHas;
        volatile bool _hasDeputy;

        public bool HasDeputy => _hasDeputy;

        public bool IsWithDeputy => _deputyHas;

        public Task<(Thread Brought, Thread Done)> Add(Action work)
        {
            var end = new TaskCompletionSource<(Thread, Thread)>(TaskCreationOptions.RunContinuationsAsynchronously);
            _come.Enqueue((work, end));
            Wake();
            if (_deputyHas) WakeDeputy();
            return end.Task.WaitAsync(Patience);
        }

        public void Bring(bool waits)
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

        public void Deputize()
        {
            _hasDeputy = true;
            _deputy.Wait();
            _hasDeputy = false;
        }

        public void GiveToDeputy(bool has)
        {
            _deputyHas = has;
            if (has && !_come.IsEmpty) WakeDeputy();
        }

        public void WakeDeputy() => _deputy.Release();
    }
}
