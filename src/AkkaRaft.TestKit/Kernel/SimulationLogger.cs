using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.TestKit.Kernel;

/// <summary>Akka's logger in a simulation: it adds each log event to the host's trace, without an actor.</summary>
internal sealed class SimulationLogger : MinimalLogger
{
    readonly SimulatedHost _host = SimulatedHost.Booting;

    protected override void Log(object message)
    {
        if (message is LogEvent line)
            _host.Trace?.Invoke(new TraceLine(_host.Kernel.Now, _host.Name, "log", line, ActorRefs.NoSender));
    }
}
