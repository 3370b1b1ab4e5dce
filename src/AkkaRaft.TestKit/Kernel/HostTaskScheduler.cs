namespace AkkaRaft.TestKit.Kernel;

/// <summary>Runs the continuations of awaits as steps of the simulation.</summary>
internal sealed class HostTaskScheduler(SimulatedHost host) : TaskScheduler
{
    bool _isRunning;

    public override int MaximumConcurrencyLevel => 1;

    /// <summary>Runs the action on this scheduler, and rethrows its exception.</summary>
    public void Run(Action run)
    {
        if (_isRunning)
        {
            run();
            return;
        }

        _isRunning = true;
        try
        {
            var task = new Task(run);
            task.RunSynchronously(this);
            if (task.IsFaulted) task.GetAwaiter().GetResult();
        }
        finally
        {
            _isRunning = false;
        }
    }

    protected override void QueueTask(Task task) =>
        host.Kernel.Ready(host, host.NextTaskKey(), () => TryExecuteTask(task));

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        !taskWasPreviouslyQueued && _isRunning && host.Kernel.IsDriverThread && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks() => [];
}
