using System.Collections.Concurrent;

namespace AkkaRaft.Tests.Client;

/// <summary>Continuations run on the test's thread, and only in <see cref="TakeAll"/>.</summary>
public sealed class Turns : TaskScheduler
{
    readonly ConcurrentQueue<Task> _waiting = [];
    volatile Thread? _running;

    public T Begin<T>(Func<T> call)
    {
        var task = new Task<T>(call);
        Run(() => task.RunSynchronously(this));
        return task.GetAwaiter().GetResult();
    }

    /// <returns>Whether there were any.</returns>
    public bool TakeAll()
    {
        var any = false;
        for (; _waiting.TryDequeue(out var turn); any = true) Run(() => TryExecuteTask(turn));
        return any;
    }

    protected override void QueueTask(Task task) => _waiting.Enqueue(task);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        _running == Thread.CurrentThread && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks() => _waiting;

    void Run(Action turn)
    {
        // An await would prefer xunit's context to this scheduler.
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _running = Thread.CurrentThread;
        turn();
        _running = null;
        SynchronizationContext.SetSynchronizationContext(before);
    }
}
