using System.IO.Hashing;
using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft.Storage;

/// <summary>The SQLite storage engine: two files in the group's folder, and a plug-in for each.</summary>
internal sealed class SqliteStorage : INodeStorage
{
    readonly GroupFolder _folder;
    readonly SqliteJournalFile _file;

    // A file of its own, so that snapshot writes do not delay the log's.
    readonly SqliteJournalFile _snapshots;

    /// <exception cref="RaftStorageException">The files are another node's, or cannot be written.</exception>
    public SqliteStorage(GroupFolder folder, ClusterId cluster, GroupId group, NodeId node)
    {
        _folder = folder;
        _file = new SqliteJournalFile(FileIn(Folder));
        _file.Prepare(cluster, group, node);
        _snapshots = new SqliteJournalFile(SnapshotPath, SqliteJournalFile.LargePages);
        _snapshots.Prepare(cluster, group, node);
        // Akka caches a plug-in by name for the life of its system, so the name must differ by group, node and folder.
        // '.' would split the path; ';' and '~' are legal, and no id contains them.
        var name = $"raft~{group}~{node}~{FolderHash(Folder)}".Replace('.', ';');
        JournalPluginId = $"akka.persistence.journal.{name}";
        SnapshotPluginId = $"akka.persistence.snapshot-store.{name}";
        Config = JournalPluginConfig(JournalPluginId, _file.ConnectionString)
            .WithFallback(SnapshotPluginConfig(SnapshotPluginId, _snapshots.ConnectionString));
    }

    public string Folder => _folder.Path;

    public string JournalPluginId { get; }

    public string SnapshotPluginId { get; }

    public IDiskFolder? SnapshotFolder => null;

    public string SnapshotPath => SnapshotsIn(Folder);

    public Config Config { get; }

    /// <summary>
    /// Whether a node has used this folder. With the WAL, the journal file is a <see cref="MovedFile" />.
    /// </summary>
    /// <exception cref="RaftStorageException">Access is denied, or the disk failed.</exception>
    public static bool Exists(string dataFolder, GroupId group) => Exists(GroupFolder.PathOf(dataFolder, group));

    /// <exception cref="RaftStorageException">Access is denied, or the disk failed.</exception>
    public static bool Exists(string folder)
    {
        var path = FileIn(folder);
        try
        {
            return FileErrors.Exists(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new RaftStorageException($"It is not known whether {path} holds a node's data: "
                + $"{FileErrors.MessageOf(failure)}. Nothing was changed. " + (failure is IOException
                    ? Remedies.OfReadError
                    : "Let the user that this process runs as read and write there."), failure);
        }
    }

    public static string FileIn(string folder) => Path.Combine(folder, Settings.DataDirLayout.JournalFileName);

    public static string SnapshotsIn(string folder) => Path.Combine(folder, "snapshots.db");

    /// <exception cref="RaftStorageException">The folder is in use, another node's, or not writable.</exception>
    public static SqliteStorage Open(string dataFolder, ClusterId cluster, GroupId group, NodeId node)
    {
        var folder = GroupFolder.Open(dataFolder, group, node, isRestoring: false);
        try
        {
            return new SqliteStorage(folder, cluster, group, node);
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    public void AddTo(ActorSystem system) => system.Settings.InjectTopLevelFallback(Config);

    public void Restored() => _folder.Restored();

    public void Dispose()
    {
        _file.CloseIdleConnections();
        _snapshots.CloseIdleConnections();
        _folder.Dispose();
    }

    /// <summary>Distinguishes the plug-in names of different folders.</summary>
    public static string FolderHash(string folder) =>
        Crc32.HashToUInt32(Encoding.UTF8.GetBytes(folder)).ToString("x8", CultureInfo.InvariantCulture);

    // parallelism = 1: SQLite has one writer, and its driver retries a busy file only after 150 ms. Small windows:
    // replay buffers whole events of up to max-event-bytes.
    static Config JournalPluginConfig(string pluginId, string connectionString) => PluginConfig(
        pluginId, "Akka.Persistence.Sql.Journal.SqlWriteJournal", connectionString, threads: 3, """
          tag-write-mode = Csv
          parallelism = 1
          replay-batch-size = 64
          recovery-event-timeout = 30s
          replay-filter {
            mode = fail
            window-size = 16
            max-old-writers = 1000
          }
        """);

    static Config SnapshotPluginConfig(string pluginId, string connectionString) => PluginConfig(
        pluginId, "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore", connectionString, threads: 2,
        "snapshot-is-optional = false");

    // Dedicated threads, so that disk waits and busy actors do not delay each other. A cloned connection would compute
    // its mapping for each write. The circuit breaker only times out a hung write: the node itself restarts a failed
    // journal with backoff.
    static Config PluginConfig(string pluginId, string type, string connectionString, int threads, string more) =>
        ConfigurationFactory.ParseString($$"""
        {{pluginId}} {
          class = "{{type}}, Akka.Persistence.Sql"
          plugin-id = {{Quoted(pluginId)}}
          connection-string = {{Quoted(connectionString)}}
          provider-name = {{Quoted(SqliteInserts.ProviderName)}}
          auto-initialize = true
          use-clone-connection = false
          plugin-dispatcher = {{Quoted(pluginId + ".io-dispatcher")}}
          materializer-dispatcher = {{Quoted(pluginId + ".io-dispatcher")}}
          replay-dispatcher = {{Quoted(pluginId + ".io-dispatcher")}}
          {{more}}
          circuit-breaker {
            max-failures = 10
            call-timeout = 10s
            reset-timeout = 1s
          }
          io-dispatcher {
            type = "AkkaRaft.Dispatch.RaftDispatcher, AkkaRaft"
            throughput = 5
            threads = {{threads}}
            patience = 0ms
          }
        }
        """);

    /// <summary>Quotes a string for HOCON.</summary>
    public static string Quoted(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (var character in text)
        {
            if (char.IsControl(character)) quoted.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
            else if (character is '"' or '\\') quoted.Append('\\').Append(character);
            else quoted.Append(character);
        }

        return quoted.Append('"').ToString();
    }
}
