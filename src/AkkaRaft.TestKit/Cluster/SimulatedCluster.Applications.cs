using Akka.Actor;

namespace AkkaRaft.TestKit;

public sealed partial class SimulatedCluster
{
    /// <summary>Runs beside the client's operations.</summary>
    internal void RunAsClient(int client, Action<RaftClient> call) =>
        Kernel.RunAs(_clients[client - 1].Host, () => call(_clients[client - 1].Client));

    internal Cluster.ISimulatedApplication? Application { get; set; }

    internal ActorSystem SystemOfClient(int client) => _clients[client - 1].Host.System!;
}
