using Akka.Actor;
using Akka.Hosting;
using AkkaRaft.Hosting.Starting;

namespace AkkaRaft.Cluster;

/// <summary>Akka.Cluster for the groups of an application with Akka.Hosting.</summary>
public static class RaftClusterHostingExtensions
{
    /// <summary>Runs Akka.Cluster, and attaches each group that <c>WithRaft</c> starts.</summary>
    /// <remarks>
    /// <para>Call it before <c>WithRaft</c>, which then picks Akka.Remote defaults that suit a cluster.</para>
    /// <para>Set the seed nodes and this member's Akka.Cluster roles in HOCON. The host does not start if those roles
    /// do not match the Raft node.</para>
    /// </remarks>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="configure">Changes the settings of <c>akka.raft.cluster</c>; null to use them as they are.</param>
    public static AkkaConfigurationBuilder WithRaftCluster(this AkkaConfigurationBuilder akka,
        Func<RaftClusterSettings, RaftClusterSettings>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(akka);
        return akka.WithActorRefProvider(ProviderSelection.Cluster.Instance).AddStartup(async (system, _) =>
        {
            var settings = RaftClusterSettings.Create(system);
            settings = configure?.Invoke(settings) ?? settings;
            foreach (var group in await GroupStarts.NodesOf(akka).NoContext())
                RaftCluster.Get(system).Attach(group, settings);
        });
    }
}
