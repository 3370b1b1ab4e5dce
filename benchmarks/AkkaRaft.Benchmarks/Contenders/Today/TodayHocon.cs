using System.Globalization;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.DistributedData;
using AkkaRaft.Benchmarks.Contenders.Raft;

namespace AkkaRaft.Benchmarks.Contenders.Today;

/// <summary>Akka.Cluster's defaults over our own nodes' settings, with the same message serializer.</summary>
internal static class TodayHocon
{
    public static Config Node(string address, IEnumerable<string> addresses) => ConfigurationFactory.ParseString(
        $$"""
        akka.actor.provider = cluster
        akka.cluster {
          seed-nodes = [{{string.Join(", ", addresses.Select(seed => $"\"akka.tcp://{RaftHocon.SystemName}@{seed}\""))}}]
          downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
          log-info = off
        }
        """)
        .WithFallback(RaftHocon.Node(address))
        .WithFallback(ClusterSingleton.DefaultConfig())
        .WithFallback(DistributedData.DefaultConfig());

    /// <summary>As our own nodes' SQLite.</summary>
    public static Config Sqlite(string journal, string snapshots) =>
        ConfigurationFactory.ParseString(string.Create(CultureInfo.InvariantCulture,
        $$"""
        akka.persistence {
          journal {
            plugin = "akka.persistence.journal.sql"
            sql {
              class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
              connection-string = "{{journal}}"
              provider-name = "SQLite.MS"
              auto-initialize = true
              tag-write-mode = Csv
              parallelism = 1
            }
          }
          snapshot-store {
            plugin = "akka.persistence.snapshot-store.sql"
            sql {
              class = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore, Akka.Persistence.Sql"
              connection-string = "{{snapshots}}"
              provider-name = "SQLite.MS"
              auto-initialize = true
            }
          }
        }
        """));
}
