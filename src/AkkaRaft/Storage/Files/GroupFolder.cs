namespace AkkaRaft.Storage;

/// <summary>The locked folder of one group's node, below the data folder.</summary>
internal sealed class GroupFolder : IDisposable
{
    /// <summary>The file that marks an unfinished restore.</summary>
    public const string UnfinishedName = "restore.unfinished";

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

    /// <summary>The file that marks a folder as used: a <see cref="MovedFile" />, or data in SQLite.</summary>
    public static string JournalFileIn(string folder) =>
        System.IO.Path.Combine(folder, Settings.DataDirLayout.JournalFileName);

    /// <summary>Whether a node has used this folder.</summary>
    /// <exception cref="RaftStorageException">Access is denied, or the disk failed.</exception>
    public static bool IsUsed(string folder)
    {
        var path = JournalFileIn(folder);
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

    static RaftStorageException Unfinished(string path, NodeId node) => new(
        $"Node \"{node}\" refuses to start: the restore of a backup into its data folder {path} was interrupted "
        + $"({UnfinishedName} is there). Nothing was changed. Empty the folder, and restore the backup again.");
}
