using System.Globalization;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.DistributedData;
using AkkaRaft.Benchmarks.Contenders.Raft;
using Microsoft.Data.Sqlite;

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

    /// <summary>Creates the files of <see cref="Sqlite"/> in WAL mode, in which SQLite syncs each commit.</summary>
    public static void CreateSqlite(string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var file in (string[])["journal.db", "snapshots.db"])
        {
            using var connection = new SqliteConnection($"Data Source={Path.Combine(folder, file)};Pooling=False");
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA journal_mode = WAL";
            command.ExecuteNonQuery();
        }
    }

    public static Config Sqlite(string folder) =>
        ConfigurationFactory.ParseString(string.Create(CultureInfo.InvariantCulture,
        $$"""
        akka.persistence {
          journal {
            plugin = "akka.persistence.journal.sql"
            sql {
              class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
              connection-string = "Data Source={{folder}}/journal.db"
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
              connection-string = "Data Source={{folder}}/snapshots.db"
              provider-name = "SQLite.MS"
              auto-initialize = true
            }
          }
        }
        """));
}
