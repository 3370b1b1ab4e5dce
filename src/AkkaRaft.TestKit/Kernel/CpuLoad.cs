using Akka.Dispatch;

namespace AkkaRaft.TestKit.Kernel;

/// <summary>
/// Simulates processes that are short of CPU. The library then defers sends and log writes to batch them, and skips
/// ticks.
/// </summary>
internal sealed class CpuLoad(SimulationKernel kernel)
{
    readonly SimulationRandom _random = new(kernel.Seed, "cpu load");

    public TimeSpan BusyUntil { get; set; }

    /// <summary>The time that each handler takes, and when handlers become quick again.</summary>
    public (TimeSpan Command, TimeSpan Query, TimeSpan Until) SlowHandlers { get; set; }

    /// <summary>When the running work was deferred; null for other work.</summary>
    public TimeSpan? DeferredAt { get; private set; }

    public Action<IRunnable>? RunLast => kernel.Now < BusyUntil && kernel.Running is not null ? Defer : null;

    void Defer(IRunnable work)
    {
        var (host, at) = (kernel.Running!, kernel.Now);
        kernel.After(_random.Between(TimeSpan.Zero, 5.Milliseconds()), host.NextTaskKey(), host, () =>
        {
            DeferredAt = at;
            work.Run();
            DeferredAt = null;
        });
    }
}
