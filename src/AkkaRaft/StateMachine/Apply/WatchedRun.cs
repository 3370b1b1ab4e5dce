namespace AkkaRaft.StateMachine;

/// <summary>The scope of a run on the machine's own thread. The node may stop the run until this is disposed.</summary>
internal readonly struct WatchedRun : IDisposable
{
    readonly MachineActivity _activity;
    readonly HandlerRun.Entered _entered;

    public WatchedRun(StartMachine start, HandlerRun run)
    {
        (_activity = start.Activity).Watch(run);
        start.Observer?.RunBegins(run);
        _entered = run.Enter();
    }

    public void Dispose()
    {
        _entered.Dispose();
        _activity.Watch(null);
    }
}
