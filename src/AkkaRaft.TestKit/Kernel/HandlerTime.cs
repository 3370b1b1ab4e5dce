namespace AkkaRaft.TestKit.Kernel;

/// <summary>Makes the handlers of a host's state machine take virtual time.</summary>
/// <remarks>
/// The kernel runs each message in an instant. So the machine runs ahead: during one message, it sees a clock that has
/// advanced by the time of its handlers. What it sends, and its next message, wait until the world has caught up. The
/// node's other actors keep running meanwhile, as they do on their own threads.
/// </remarks>
internal sealed class HandlerTime(SimulatedHost host)
{
    (string? Actor, TimeSpan Until) _busy;

    /// <summary>How far the running state machine is ahead of the kernel; zero while anything else runs.</summary>
    public TimeSpan Ahead { get; private set; }

    public void Spend(string machine, TimeSpan time)
    {
        Ahead += time;
        _busy = (machine, host.Kernel.Now + host.Clock.ToTrue(Ahead));
    }

    public void OnJobEnded() => Ahead = TimeSpan.Zero;

    public bool Blocks(string actor) => actor == _busy.Actor && host.Kernel.Now < _busy.Until;

    /// <summary>Runs the action when the handlers have returned. Actions keep their order.</summary>
    public void Defer(Action action) => host.Kernel.At(_busy.Until, host.Key, host, action);
}
