using AkkaRaft.Diagnostics;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Reports;

/// <summary>
/// The protocol events of all nodes (docs/internals/trace.md), in memory, so that no file disturbs the run.
/// </summary>
internal sealed class SimulationTrace(SimulationKernel kernel) : ITraceSink
{
    readonly MemoryStream _written = new();
    readonly TraceLines _lines = new(new VirtualTime(kernel));

    /// <summary>Starts tracing all nodes. Call it before the cluster starts.</summary>
    public static SimulationTrace Of(SimulatedCluster cluster)
    {
        var trace = new SimulationTrace(cluster.World.Kernel);
        foreach (var node in cluster.AllNodes) node.TraceTo(trace);
        return trace;
    }

    public void Write(NodeId node, TraceEvent happened) => _written.Write(_lines.Next(node, happened));

    public void CopyTo(Stream stream) => _written.WriteTo(stream);

    /// <summary>The kernel's time, since the nodes' own clocks may be wrong.</summary>
    sealed class VirtualTime(SimulationKernel kernel) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => kernel.Now.Ticks;
    }
}
