namespace AkkaRaft.Storage;

/// <summary>The folders below <c>akka.raft.data-dir</c>. The simulation implements it, too.</summary>
internal interface IDataFolder
{
    /// <summary>The write-ahead log of all groups.</summary>
    IDiskFolder Log { get; }

    SegmentLogOptions LogOptions { get; }

    /// <summary>Creates the log's folder, and keeps other processes out of it.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    /// <exception cref="RaftStorageException">Another process uses it.</exception>
    IDisposable? LockLog();

    /// <summary>A group's own folder; it may not exist.</summary>
    IDiskFolder Group(GroupId group);

    /// <summary>Creates the folder of a group's snapshots.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    IDiskFolder Snapshots(GroupId group);

    /// <summary>For a group's folder without a <see cref="WalMarker"/>: whether an operator emptied it.</summary>
    /// <exception cref="RaftStorageException">Access is denied.</exception>
    bool IsEmptied(GroupId group);
}

/// <summary>The <see cref="IDataFolder"/> of the real file system.</summary>
internal sealed class DataFolder(string path) : IDataFolder
{
    // A group's folder alone has no entries, and a start frees those of a group whose folder is gone.
    const string SharingRemedy = "If the other process runs other groups, the two cannot share one akka.raft.data-dir: "
        + "stop both, give each a copy of the entire folder, and delete the other's groups in each copy.";

    public IDiskFolder Log { get; } = new DiskFolder(WalStorage.FolderIn(path));

    public SegmentLogOptions LogOptions { get; } = new();

    public IDisposable LockLog()
    {
        DurableFolder.Create(Log.Path);
        return FolderLock.Take(Log.Path, SharingRemedy);
    }

    public IDiskFolder Group(GroupId group) => new DiskFolder(GroupFolder.PathOf(path, group));

    public IDiskFolder Snapshots(GroupId group)
    {
        DurableFolder.Create(SnapshotsOf(group));
        return new DiskFolder(SnapshotsOf(group));
    }

    public string SnapshotsOf(GroupId group) => Path.Combine(GroupFolder.PathOf(path, group), "snapshots");

    public bool IsEmptied(GroupId group)
    {
        var folder = GroupFolder.PathOf(path, group);
        // A link to an unmounted disk is no proof that the folder was emptied.
        return !GroupFolder.IsUsed(folder)
            && (Directory.Exists(folder) || new DirectoryInfo(folder).LinkTarget is null);
    }
}
