using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using AkkaRaft.Hosting.Health;
using AkkaRaft.Hosting.Starting;

namespace AkkaRaft.Cluster;

/// <summary>One call of <c>JoinClusterWhenReady</c>.</summary>
internal sealed class ClusterJoin(AkkaConfigurationBuilder akka, IReadOnlyList<Address> givenSeeds)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>An ordinary start takes less, and logs nothing.</summary>
    static readonly TimeSpan LongWait = TimeSpan.FromSeconds(30);

    static readonly ConditionalWeakTable<AkkaConfigurationBuilder, object?> JoiningAtOnce = [];

    /// <summary>The autopilot and the address hints need gossip before a node can become ready.</summary>
    public static void DoNotWait(AkkaConfigurationBuilder akka) => JoiningAtOnce.AddOrUpdate(akka, null);

    /// <summary>Checks the settings, and leaves the waiting to the background, so that the host can start.</summary>
    public async Task Start(ActorSystem system)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        if (!cluster.Settings.SeedNodes.IsEmpty)
            throw new ConfigurationException("Akka.Cluster has seed nodes in its settings, so it does not wait for "
                + "JoinClusterWhenReady. The host stops. Remove them, and pass them to that call.");

        var nodes = await GroupStarts.NodesOf(akka).NoContext();
        var seeds = givenSeeds.Count > 0 ? givenSeeds : MembersOf(nodes, cluster.SelfAddress);
        _ = Join(system, JoiningAtOnce.TryGetValue(akka, out _) ? [] : nodes, seeds);
    }

    static List<Address> MembersOf(IReadOnlyList<RaftGroup> nodes, Address self) =>
        nodes.FirstOrDefault(node => node.Settings.Members.Count > 0)?.Settings.Members
            .OrderBy(member => member.Address, StringComparer.Ordinal)
            .Select(member => Address.Parse($"{self.Protocol}://{self.System}@{member.Address}")).ToList()
        ?? throw new ConfigurationException("JoinClusterWhenReady has no seed nodes, and no Raft node of this process "
            + "has Members to take them from. The host stops. Pass the seed nodes to that call.");

    [SuppressMessage("Design", "CA1031", Justification = "Nobody awaits it.")]
    static async Task Join(ActorSystem system, IReadOnlyList<RaftGroup> nodes, IReadOnlyList<Address> seeds)
    {
        var (log, time) = (Logging.GetLogger(system, typeof(RaftCluster)), RaftSetup.Of(system).TimeProvider);
        try
        {
            var since = time.GetTimestamp();
            while (await WhyNotReady(nodes).NoContext() is { } why)
            {
                if (nodes.Any(node => node.WhenStopped.IsCompleted)) return;

                if (time.GetElapsedTime(since) >= LongWait)
                {
                    log.Warning("This process has not joined Akka.Cluster yet, because {0}", why);
                    since = time.GetTimestamp();
                }

                await Task.Delay(PollInterval, time, CancellationToken.None).NoContext();
            }

            Akka.Cluster.Cluster.Get(system).JoinSeedNodes(seeds);
        }
        catch (Exception cause)
        {
            log.Error(cause, "This process cannot join Akka.Cluster: {0} Restart it.", cause.Message);
        }
    }

    static async Task<string?> WhyNotReady(IReadOnlyList<RaftGroup> nodes)
    {
        foreach (var node in nodes)
        {
            if (await Readiness.WhyNot(node, nodes, CancellationToken.None).NoContext() is { } why)
                return $"group \"{node.Settings.GroupId}\" is not ready. {why}";
        }

        return null;
    }
}
