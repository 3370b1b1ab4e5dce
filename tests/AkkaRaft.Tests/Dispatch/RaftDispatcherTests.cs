using Akka.Dispatch;
using Akka.TestKit.Xunit2;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Tests.Dispatch;

public sealed class RaftDispatcherTests(ITestOutputHelper output) : TestKit(Settings, "dispatcher", output)
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    static readonly Config Settings = ConfigurationFactory.ParseString("""
        akka.loglevel = ERROR
        eager-dispatcher {
          type = "AkkaRaft.Dispatch.RaftDispatcher, AkkaRaft"
          throughput = 5
          threads = 2
          patience = 0ms
          shutdown-timeout = 50ms
        }
        patient-dispatcher {
          type = "AkkaRaft.Dispatch.RaftDispatcher, AkkaRaft"
          threads = 2
          patience = 1h
        }
        small-dispatcher {
          type = "AkkaRaft.Dispatch.RaftDispatcher, AkkaRaft"
          threads = 2
        }
        threadless-dispatcher {
          type = "AkkaRaft.Dispatch.RaftDispatcher, AkkaRaft"
          threads = 0
        }
        default-dispatcher.type = "AkkaRaft.Dispatch.RaftDispatcher, AkkaRaft"
        """);

    sealed class Worker : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is ManualResetEventSlim gate) gate.Wait(Patience).ShouldBeTrue();
            if (message is Disk disk)
            {
                DiskWait.Begin();
                disk.Answers.Wait(Patience).ShouldBeTrue();
                DiskWait.End();
            }

            Sender.Tell(Thread.CurrentThread);
        }
    }

    sealed record Disk(ManualResetEventSlim Answers);

    IActorRef NewWorker(string dispatcher = "eager-dispatcher") =>
        Sys.ActorOf(Props.Create(() => new Worker()).WithDispatcher(dispatcher));

    [Fact]
    public void A_blocked_actor_does_not_delay_another_and_each_runs_on_its_own_thread()
    {
        using var gate = new ManualResetEventSlim();
        NewWorker().Tell(gate, TestActor);

        NewWorker().Tell("go", TestActor);
        var free = ExpectMsg<Thread>(Patience);
        gate.Set();
        var held = ExpectMsg<Thread>(Patience);

        free.ShouldNotBe(held);
        new[] { free, held }.ShouldAllBe(thread => thread.IsBackground && !thread.IsThreadPoolThread);
    }

    [Fact]
    public async Task Threads_exit_without_actors_and_new_ones_serve_later_actors()
    {
        var first = NewWorker();
        first.Tell("go", TestActor);
        var thread = ExpectMsg<Thread>(Patience);
        Watch(first);
        Sys.Stop(first);
        ExpectTerminated(first, Patience);
        await Eventually.Holds("the thread to end", () => !thread.IsAlive, Patience);

        NewWorker().Tell("go", TestActor);

        ExpectMsg<Thread>(Patience).ShouldNotBe(thread);
    }

    [Fact]
    public async Task A_running_thread_takes_the_next_work_and_wakes_no_other()
    {
        // A thread that has just started takes work without being woken. So the test first brings both threads to a
        // known place: one into a work item, and the other to sleep.
        NewWorker("patient-dispatcher").Tell("go", TestActor);
        ExpectMsg<Thread>(Patience);
        var pool = RaftDispatcher.ThreadsOf(Sys.Dispatchers.Lookup("patient-dispatcher"))!;
        using var step = new SemaphoreSlim(0);
        void Report() => TestActor.Tell(Thread.CurrentThread);
        pool.Execute(new ActionRunnable(() =>
        {
            WorkerPool.BeginWait();
            Report();
            step.Wait(Patience);
            WorkerPool.EndWait();
            Report();
            step.Wait(Patience);
        }));
        var running = ExpectMsg<Thread>(Patience);
        Thread? other = null;
        pool.Execute(new ActionRunnable(() => Volatile.Write(ref other, Thread.CurrentThread)));
        await Eventually.Holds("the other thread to sleep",
            () => Volatile.Read(ref other)?.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin) == true);
        step.Release();
        ExpectMsg<Thread>(Patience);

        pool.Execute(new ActionRunnable(Report));
        step.Release();

        ExpectMsg<Thread>(Patience).ShouldBe(running);
    }

    [Fact]
    public void A_disk_wait_delays_no_other_work_whatever_the_patience()
    {
        using var answers = new ManualResetEventSlim();
        NewWorker("patient-dispatcher").Tell(new Disk(answers), TestActor);

        NewWorker("patient-dispatcher").Tell("go", TestActor);

        var free = ExpectMsg<Thread>(Patience);
        answers.Set();
        ExpectMsg<Thread>(Patience).ShouldNotBe(free);
    }

    [Fact]
    public void A_disk_wait_does_not_make_a_foreign_thread_a_worker()
    {
        var runs = 0;
        var deferred = new ActionRunnable(() => runs++);

        Should.NotThrow(DiskWait.Begin);
        Should.NotThrow(DiskWait.End);
        Should.NotThrow(DiskWait.End);
        WorkerPool.RunLast(deferred);

        runs.ShouldBe(1, "A worker would have queued it.");
    }

    [Fact]
    public void A_blocking_handler_does_not_delay_the_only_queued_work()
    {
        using var gate = new ManualResetEventSlim();
        NewWorker("default-dispatcher").Tell(gate, TestActor);

        NewWorker("default-dispatcher").Tell("go", TestActor);

        var free = ExpectMsg<Thread>(Patience);
        gate.Set();
        ExpectMsg<Thread>(Patience).ShouldNotBe(free);
    }

    [Theory]
    [InlineData("small-dispatcher", false), InlineData("small-dispatcher", true), InlineData("eager-dispatcher", false)]
    public async Task Blocked_actors_never_take_the_last_thread_and_added_threads_end(string dispatcher, bool inDisk)
    {
        const int blocked = 40;
        using var gate = new ManualResetEventSlim();
        for (var i = 0; i < blocked; i++) NewWorker(dispatcher).Tell(inDisk ? new Disk(gate) : gate, TestActor);
        var free = CreateTestProbe();

        NewWorker(dispatcher).Tell("go", free);

        free.ExpectMsg<Thread>(Patience);
        gate.Set();
        var threads = ReceiveN(blocked, Patience).Cast<Thread>().Distinct().ToList();
        threads.Count.ShouldBeGreaterThan(2);
        await Eventually.Holds("two are left", () => threads.Count(thread => thread.IsAlive) <= 2);
    }

    [Fact]
    public void A_dispatcher_without_threads_is_refused()
    {
        var refused = Should.Throw<ConfigurationException>(() => NewWorker("threadless-dispatcher"));

        refused.ToString().ShouldContain("threadless-dispatcher.threads = 0");
    }

    [Fact]
    public void Nodes_run_on_it_unless_their_props_name_another_dispatcher()
    {
        var props = Props.Create(() => new Worker());

        RaftDispatcher.Run(props).Dispatcher.ShouldBe(RaftDispatcher.Id);
        RaftDispatcher.Run(props.WithDispatcher("my-dispatcher")).Dispatcher.ShouldBe("my-dispatcher");
    }
}
