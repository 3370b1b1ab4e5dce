namespace AkkaRaft.Storage;

/// <summary>The locked folder of one group's node, below the data folder.</summary>
internal sealed class GroupFolder : IDisposable
{
    const string UnfinishedName = "restore.unfinished";

    readonly FolderLock _lock;

    GroupFolder(string path, FolderLock folderLock)
    {
        Path = path;
        _lock = folderLock;
    }

    public string Path { get; }

    public IDiskFolder Files => new DiskFolder(Path);

    /// <summary>Creates and locks the folder. A restore marks it unusable until <see cref="Restored"/>.</summary>
    /// <exception cref="RaftStorageException">The folder is in use or not writable.</exception>
    public static GroupFolder Open(string dataFolder, GroupId group, NodeId node, bool isRestoring)
    {
        // Absolute: SQLite must find no keyword in it, such as ":memory:", "file:" or "|DataDirectory|".
        var path = PathOf(dataFolder, group);
        if (FileErrors.Try(() => DurableFolder.Create(path)) is { } broken)
            throw new RaftStorageException(
                $"The data folder {path} of node \"{node}\" cannot be created: {FileErrors.MessageOf(broken)}. "
                + $"{FileErrors.Remedy(broken)} It is named by akka.raft.data-dir.", broken);

        var folderLock = FolderLock.Take(path);
        try
        {
            var unfinished = System.IO.Path.Combine(path, UnfinishedName);
            if (isRestoring) DurableFolder.CreateFile(unfinished);
            else if (FileErrors.Exists(unfinished)) throw Unfinished(path, node);
            return new GroupFolder(path, folderLock);
        }
        catch
        {
            folderLock.Dispose();
            throw;
        }
    }

    public void Restored() => DurableFolder.DeleteFile(System.IO.Path.Combine(Path, UnfinishedName));

    public void Dispose() => _lock.Dispose();

    public static string PathOf(string dataFolder, GroupId group) => Settings.DataDirLayout.FolderOf(dataFolder, group);

    static RaftStorageException Unfinished(string path, NodeId node) => new(
        $"Node \"{node}\" refuses to start: the restore of a backup into its data folder {path} was interrupted "
        + $"({UnfinishedName} is there). Nothing was changed. Empty the folder, and restore the backup again.");
}
