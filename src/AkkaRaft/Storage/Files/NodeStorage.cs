using System.IO.Hashing;
using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft.Storage;

/// <summary>A node's data in SQLite files of its group's folder, with the plug-ins for them.</summary>
internal sealed class NodeStorage : INodeStorage
{
    const string JournalFileName = "journal.db";

    readonly GroupFolder _folder;
    readonly SqliteJournalFile _file;
    readonly SqliteSnapshotFile _snapshots;

    NodeStorage(GroupFolder folder, SqliteJournalFile file, SqliteSnapshotFile snapshots, string pluginName)
    {
        _snapshots = snapshots;
        _folder = folder;
        _file = file;
        JournalPluginId = $"akka.persistence.journal.{pluginName}";
        Config = JournalPluginConfig(JournalPluginId, file.ConnectionString).WithFallback(snapshots.Config);
    }

    public string Folder => _folder.Path;

    public string JournalPluginId { get; }

    public string SnapshotPluginId => _snapshots.PluginId;

    public IDiskFolder? SnapshotFolder => null;

    public string SnapshotPath => _snapshots.Path;

    public Config Config { get; }

    /// <summary>Whether a node has begun in this folder; if it uses the log, the file only says so.</summary>
    /// <exception cref="RaftStorageException">This user may not look there.</exception>
    public static bool Exists(string dataFolder, GroupId group) => Exists(GroupFolder.PathOf(dataFolder, group));

    /// <exception cref="RaftStorageException">This user may not look there.</exception>
    public static bool Exists(string folder)
    {
        var path = FileIn(folder);
        try
        {
            return FileErrors.Exists(path);
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new RaftStorageException(
                $"It is not known whether {path} holds a node's data: {FileErrors.Words(denied)}. Nothing was "
                + "changed. Let the user that this process runs as read and write there.",
                denied);
        }
        catch (IOException failure)
        {
            throw new RaftStorageException($"It is not known whether {path} holds a node's data: "
                + $"{FileErrors.Words(failure)}. Nothing was changed. {Remedies.OfReadError}", failure);
        }
    }

    public static string FileIn(string folder) => Path.Combine(folder, JournalFileName);

    /// <exception cref="RaftStorageException">The folder is in use, another node's, or not writable.</exception>
    public static NodeStorage Open(string dataFolder, ClusterId cluster, GroupId group, NodeId node)
    {
        var folder = GroupFolder.Open(dataFolder, group, node, isRestoring: false);
        try
        {
            return Open(folder, cluster, group, node);
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    /// <exception cref="RaftStorageException">The files are another node's, or cannot be written.</exception>
    public static NodeStorage Open(GroupFolder folder, ClusterId cluster, GroupId group, NodeId node)
    {
        var file = new SqliteJournalFile(FileIn(folder.Path));
        file.Prepare(cluster, group, node);
        var snapshots = SqliteSnapshotFile.Open(folder.Path, cluster, group, node);
        return new NodeStorage(folder, file, snapshots, PluginName(group, node, folder.Path));
    }

    public void AddTo(ActorSystem system) => system.Settings.InjectTopLevelFallback(Config);

    public void Restored() => _folder.Restored();

    public void Dispose()
    {
        _file.CloseIdleConnections();
        _snapshots.Dispose();
        _folder.Dispose();
    }

    // Akka keeps a plug-in by name as long as its system runs: the name must differ by group, node and folder. '.'
    // would split the path; ';' and '~' are legal, and no id contains them.
    public static string PluginName(GroupId group, NodeId node, string folder) =>
        $"raft~{group}~{node}~{FolderMark(folder)}".Replace('.', ';');

    /// <summary>Tells the plug-ins of different folders apart.</summary>
    public static string FolderMark(string folder) =>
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

    public static Config SnapshotPluginConfig(string pluginId, string connectionString) => PluginConfig(
        pluginId, "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore", connectionString, threads: 2,
        "snapshot-is-optional = false");

    // Own threads: disk waits and busy actors do not delay each other. A cloned connection would compute its mapping
    // for each write. The breaker only cuts a hanging write: the node itself restarts a failed journal with back-off.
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

    /// <summary>As a text in HOCON.</summary>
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
