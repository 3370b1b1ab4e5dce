using AkkaRaft.TestKit.Cluster;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests;

/// <summary>The steps that deployment tests take with a simulated cluster, whatever its state machine.</summary>
internal abstract class ClusterDriver : IDisposable
{
    public abstract SimulatedCluster Cluster { get; }

    public SimulatedNode Leader => Cluster.AllNodes[Cluster.Leader!.Value - 1];

    public void RunUntil(Func<bool> holds) => Cluster.RunUntil(new Condition("the test's condition", _ => holds()));

    public void Settle()
    {
        Cluster.RunFor(5.Seconds());
        Cluster.RunUntil(Converged);
    }

    public void Lead(int node)
    {
        Settle();
        Cluster.TransferLeadership(node);
        Cluster.RunUntil(Leads(node));
    }

    public RaftStatus Status()
    {
        Task<RaftStatus>? status = null;
        Cluster.World.Kernel.RunAs(Leader.Host!, () => status = Leader.Group!.GetStatus());
        RunUntil(() => status!.IsCompleted);
        return status!.Result;
    }

    public void Dispose() => Cluster.Dispose();
}
