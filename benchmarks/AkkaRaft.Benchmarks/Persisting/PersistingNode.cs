using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Persistence.Sql;
using AkkaRaft.Benchmarks.Bars;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Persistence;

namespace AkkaRaft.Benchmarks.Persisting;

/// <summary>A member of an Akka.Cluster with sharding, a node of the persistence group, and a SQL journal.</summary>
internal static class PersistingNode
{
    public const string Kind = "persisting-node";
    public const string SqlJournal = "akka.persistence.journal.sql";

    const int Shards = 30;

    static readonly Config WithoutOwnNode = ConfigurationFactory.ParseString("akka.persistence.raft.mode = client")
        .WithFallback(Persistence.Setup.GroupDefaults.ForNode("persistence", _ => false));

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <param name="run">Has the folder.</param>
    /// <param name="ports">Of all nodes.</param>
    /// <param name="node">From 0.</param>
    /// <param name="database">A connection string; empty for none.</param>
    /// <param name="environment">Further variables.</param>
    public static Task<WorkerProcess> Start(BarRun run, int[] ports, int node, string database = "",
        params (string Name, string Value)[] environment) =>
        WorkerProcess.Start(Path.Combine(run.Folder, $"{Kind}-{node}.log"), ["bar", BarProgram.Command, Kind,
            $"{node + 1}", string.Join(',', ports), Path.Combine(run.Folder, $"node-{node}"), database], environment);

    public static async Task<int> Run(string id, string ports, string folder, string database)
    {
        RaftMember[] members =
            [.. ports.Split(',').Select((port, place) => RaftMember.Parse($"{place + 1}=127.0.0.1:{port}"))];
        var config = ConfigurationFactory.ParseString($$"""
            akka.actor.provider = cluster
            akka.cluster {
              seed-nodes = ["akka.tcp://{{RaftHocon.SystemName}}@{{members[0].Address}}"]
              min-nr-of-members = {{members.Length}}
              failure-detector.acceptable-heartbeat-pause = 60s
              sharding { state-store-mode = ddata, passivate-idle-entity-after = off, rebalance-interval = 1h }
            }
            akka.raft {
              cluster-id = {{RaftHocon.Cluster}}
              node-id = {{id}}
              members = [{{string.Join(", ", members.Select(member => $"\"{member}\""))}}]
              data-dir = "{{folder.Replace('\\', '/')}}"
            }
            {{SqlJournal}} { connection-string = "{{database}}", provider-name = "PostgreSQL.15", auto-initialize = on }
            """)
            .WithFallback(ArchivingNode.Folder is null ? Config.Empty : WithoutOwnNode)
            .WithFallback(RaftPersistence.DefaultConfig())
            .WithFallback(RaftHocon.OurNode(members.Single(member => member.Id.Value == id).Address))
            .WithFallback(ClusterSharding.DefaultConfig()).WithFallback(SqlPersistence.DefaultConfiguration);
        using var system = ActorSystem.Create(RaftHocon.SystemName, config);
        if (ArchivingNode.Folder is { } archive) StartWithArchive(system, archive);
        var isUp = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Akka.Cluster.Cluster.Get(system).RegisterOnMemberUp(isUp.SetResult);
        await isUp.Task;
        var regions = new[] { RaftPersistence.JournalPluginId, SqlJournal }.ToDictionary(journal => journal,
            journal => ClusterSharding.Get(system).Start(journal,
                entity => Props.Create(() => new WritingEntity(journal, entity)),
                ClusterShardingSettings.Create(system), HashCodeMessageExtractor.Create(Shards, _ => null)));
        var probes = new NodeProbes(system);
        await WorkerProgram.Serve(null, order => probes.Run(order) ?? Carry(order, regions[order.Journal]));
        return 0;
    }

    // Only a host archives, so the plug-ins are a client of this node, which has their defaults.
    static void StartWithArchive(ActorSystem system, string archive) => ArchivingNode.Start(system,
        Props.Create(() => new PersistenceMachine()), RaftSettings.Create(system, "persistence"), archive);

    static async Task<long> Carry(PersistOrder order, IActorRef region)
    {
        var text = order.ToText();
        return (await Task.WhenAll(Enumerable.Range(0, order.Actors).Select(actor =>
            region.Ask<long>(new ShardingEnvelope($"{order.Name}-{actor}", text), Patience)))).Sum();
    }
}
