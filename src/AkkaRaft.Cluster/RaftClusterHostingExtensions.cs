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
        ClusterJoin.DoNotWait(akka);
        return akka.WithActorRefProvider(ProviderSelection.Cluster.Instance).AddStartup(async (system, _) =>
        {
            var settings = RaftClusterSettings.Create(system);
            settings = configure?.Invoke(settings) ?? settings;
            foreach (var group in await GroupStarts.NodesOf(akka).NoContext())
                RaftCluster.Get(system).Attach(group, settings);
        });
    }

    /// <summary>Joins Akka.Cluster once the Raft nodes of this process are ready.</summary>
    /// <remarks>
    /// A build that does not fit the data stays unready, and so gets no shards whose entities would fail. With
    /// <see cref="WithRaftCluster"/> the process joins at once, because its nodes may need the cluster to become ready.
    /// Configure no seed nodes besides this call.
    /// </remarks>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="seedNodes">Addresses such as <c>akka.tcp://bank@10.0.0.1:4051</c>, in the same order in every
    /// process. By default they are the <c>Members</c> of the first group that has any.</param>
    /// <exception cref="UriFormatException">A seed node is no address.</exception>
    public static AkkaConfigurationBuilder JoinClusterWhenReady(this AkkaConfigurationBuilder akka,
        params IEnumerable<string>? seedNodes)
    {
        ArgumentNullException.ThrowIfNull(akka);
        var join = new ClusterJoin(akka, [.. (seedNodes ?? []).Select(Address.Parse)]);
        return akka.WithActorRefProvider(ProviderSelection.Cluster.Instance)
            .AddStartup((system, _) => join.Start(system));
    }
}
