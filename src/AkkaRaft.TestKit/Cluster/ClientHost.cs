using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>A process that several simulated clients share.</summary>
internal sealed class ClientHost(SimulationKernel kernel, SimulatedHost host, RaftSettings cluster)
{
    int _made;

    public SimulatedHost Host => host;

    /// <returns>A client that knows only the contact points, and its actor's name.</returns>
    public (RaftClient Client, string ActorName) MakeClient()
    {
        var settings = RaftClientSettings.Create(host.System!)
            .WithClusterId(cluster.ClusterId).WithGroupId(cluster.GroupId).WithContactPoints(cluster.Members);
        // Each seed draws that limit. With one command more, the run of a full batch is cut too.
        settings = settings with
            { MaxBatchRequests = (int)Math.Min(settings.MaxBatchRequests, cluster.AppendMaxEntries + 1L) };
        if (cluster.MaxPayloadSize > 0)
        {
            var whole = Math.Min(settings.MaxCommandSize, cluster.MaxCommandSize);
            settings = settings with
            {
                MaxPayloadSize = cluster.MaxPayloadSize,
                Nodes = settings.Nodes.With(Settings.SettingKeys.MaxCommandSize, whole),
            };
        }

        RaftClient? client = null;
        kernel.RunAs(host, () => client = RaftClient.Create(host.System!, settings));
        return (client!, $"raft-client-{++_made}");
    }
}
