using System.Text.Json;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Tests.Journals;

/// <summary>Akka.Persistence.Sql's plug-ins on two files, in place of a database server.</summary>
internal sealed class SqliteDatabase : IDisposable
{
    public const string JournalPluginId = "akka.persistence.journal.sqlite";
    public const string SnapshotPluginId = "akka.persistence.snapshot-store.sqlite";

    public SqliteDatabase(string folder)
    {
        Folder = Directory.CreateDirectory(folder).FullName;
        foreach (var file in (string[])[JournalPath, SnapshotPath]) Run(file, "PRAGMA journal_mode = WAL");
    }

    public string Folder { get; }

    public string JournalPath => Path.Combine(Folder, "journal.db");

    public string SnapshotPath => Path.Combine(Folder, "snapshots.db");

    public Config Config => ConfigurationFactory.ParseString(Hocon);

    /// <summary>It also makes a node use the plug-ins.</summary>
    public string Hocon => $$"""
        akka.raft.journal.plugin-id = {{JournalPluginId}}
        akka.raft.snapshot.plugin-id = {{SnapshotPluginId}}
        {{JournalPluginId}} {
          class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
          plugin-id = {{JournalPluginId}}
          connection-string = "{{JsonEncodedText.Encode(ConnectionTo(JournalPath))}}"
          provider-name = SQLite.MS
          auto-initialize = on
          tag-write-mode = Csv
          parallelism = 1
          replay-batch-size = 64
          replay-filter { mode = fail, window-size = 16, max-old-writers = 1000 }
        }
        {{SnapshotPluginId}} {
          class = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore, Akka.Persistence.Sql"
          plugin-id = {{SnapshotPluginId}}
          connection-string = "{{JsonEncodedText.Encode(ConnectionTo(SnapshotPath))}}"
          provider-name = SQLite.MS
          auto-initialize = on
        }

        """;

    /// <summary>Returns the first value of the first row.</summary>
    public static object? Run(string file, string sql)
    {
        using var connection = new SqliteConnection($"{ConnectionTo(file)};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    /// <summary>Closes the plug-ins' idle connections.</summary>
    public void Dispose()
    {
        foreach (var file in (string[])[JournalPath, SnapshotPath])
        {
            using var connection = new SqliteConnection(ConnectionTo(file));
            SqliteConnection.ClearPool(connection);
        }
    }

    static string ConnectionTo(string file) => $"Data Source={file}";
}
