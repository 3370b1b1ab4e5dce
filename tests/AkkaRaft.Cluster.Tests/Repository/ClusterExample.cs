using Akka.Actor;
using Akka.Configuration;
using AkkaRaft;
using AkkaRaft.Cluster;

public static class ClusteredCounter
{
    public static async Task<RaftClusterGroup> Start(
        Props counter, string node, string address, string seed, bool isFirst, string dataFolder)
    {
        var system = ActorSystem.Create("counter", ConfigurationFactory.ParseString($$"""
            akka.actor.provider = cluster
            akka.remote.prune-quarantine-marker-after = 5d   # not for Raft, but for Akka.Cluster
            akka.remote.dot-netty.tcp {
              hostname = "127.0.0.1"
              port = {{address.Split(':')[1]}}
            }
            akka.cluster {
              roles = [raft, raft-node-{{node}}]
              seed-nodes = ["akka.tcp://counter@{{seed}}"]
            }
            akka.raft {
              cluster-id = counter
              node-id = "{{node}}"
              data-dir = "{{dataFolder}}"
              cluster.autopilot.enabled = on   # adds the nodes that join
            }
            """).WithFallback(Raft.RemotingConfig()));
        var settings = RaftSettings.Create(system);
        settings = isFirst ? settings.WithMembers(RaftMember.Parse($"{node}={address}")) : settings.WithJoin(true);
        var group = Raft.Get(system).Start(counter, settings);
        var attached = RaftCluster.Get(system).Attach(group, RaftClusterSettings.Create(system));
        await group.WhenReady;
        return attached;
    }
}
