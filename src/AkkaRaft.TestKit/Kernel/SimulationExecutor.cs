using Akka.Configuration;
using Akka.Dispatch;

namespace AkkaRaft.TestKit.Kernel;

/// <summary>Makes every Akka dispatcher queue its work in <see cref="SimulationKernel"/>, not on threads.</summary>
internal sealed class SimulationExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    readonly SimulatedHost _host = SimulationSetup.HostOf(prerequisites.Settings);

    public override ExecutorService Produce(string id) => new SimulationExecutor(id, _host);
}

internal sealed class SimulationExecutor(string id, SimulatedHost host) : ExecutorService(id)
{
    public override void Execute(IRunnable run)
    {
        var queue = (run as Mailbox)?.MessageQueue as SimulationQueue;
        var key = queue?.Key ?? host.NextTaskKey();
        if (queue is not null && host.MachineStall.Blocks(queue.Actor)) Hold(queue.Actor, run);
        else if (queue is not null && host.HandlerTime.Blocks(queue.Actor)) Defer(run);
        else host.Kernel.Ready(host, key, run.Run);
    }

    void Hold(string actor, IRunnable run) => host.MachineStall.Hold(actor, () => Execute(run));

    void Defer(IRunnable run) => host.HandlerTime.Defer(() => Execute(run));

    public override void Shutdown()
    {
    }
}
