using Akka.Configuration;

namespace AkkaRaft.Storage;

/// <summary>
/// The SQLite file of a node's snapshots, with its plug-in. It is no part of the journal's: snapshot writes would delay
/// the log's.
/// </summary>
internal sealed class SqliteSnapshotFile : IDisposable
{
    readonly SqliteJournalFile _file;

    SqliteSnapshotFile(string path, SqliteJournalFile file, string pluginId)
    {
        Path = path;
        _file = file;
        PluginId = pluginId;
        Config = NodeStorage.SnapshotPluginConfig(pluginId, file.ConnectionString);
    }

    public string Path { get; }

    public string PluginId { get; }

    public Config Config { get; }

    /// <exception cref="RaftStorageException">The file is another node's, or cannot be written.</exception>
    public static SqliteSnapshotFile Open(string folder, ClusterId cluster, GroupId group, NodeId node)
    {
        var path = PathIn(folder);
        var file = new SqliteJournalFile(path, SqliteJournalFile.LargePages);
        file.Prepare(cluster, group, node);
        return new SqliteSnapshotFile(path, file,
            $"akka.persistence.snapshot-store.{NodeStorage.PluginName(group, node, folder)}");
    }

    public static string PathIn(string folder) => System.IO.Path.Combine(folder, "snapshots.db");

    public void Dispose() => _file.CloseIdleConnections();
}
