using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Journals;

/// <summary>A node's data: in the log that all groups of the data folder share, and in its own folder.</summary>
internal sealed class LogStorage : INodeStorage
{
    /// <summary>No group has such a name.</summary>
    const string LogFolder = "+log";

    readonly GroupFolder _folder;
    readonly LogMark _mark;
    readonly LogStore _store;
    readonly LogGroup _group;
    readonly string _logPath;

    LogStorage(GroupFolder folder, LogMark mark, string logPath, LogStore store, LogGroup group)
    {
        _folder = folder;
        _mark = mark;
        _logPath = logPath;
        _store = store;
        _group = group;
        SnapshotFolder = new DiskFolder(SnapshotsIn(folder));
        JournalPluginId = $"akka.persistence.journal.raft-log~{NodeStorage.FolderMark(logPath)}";
    }

    public string Folder => _folder.Path;

    public string JournalPluginId { get; }

    public string? SnapshotPluginId => null;

    public IDiskFolder SnapshotFolder { get; }

    public string SnapshotPlace => SnapshotFolder.Path;

    public static string FolderIn(string dataFolder) => Path.Combine(Path.GetFullPath(dataFolder), LogFolder);

    /// <param name="system">Its other groups share the log.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="folder">The group's folder; who gets the storage gives it up.</param>
    /// <param name="mark">What the group's folder says.</param>
    /// <exception cref="RaftStorageException">Another process uses the data folder, or it cannot be
    /// written.</exception>
    public static LogStorage Open(ActorSystem system, RaftSettings settings, GroupFolder folder, LogMark mark)
    {
        var dataFolder = settings.DataDir;
        var path = FolderIn(dataFolder);
        var store = StoreOf(system, dataFolder);
        var group = new LogGroup(mark.Owner, mark.Number)
        {
            HasBegun = mark.State == LogMarkState.There,
            // What moves counts when all of it is there.
            WhenBegun = mark.State == LogMarkState.Moving ? () => { }
                : () => (mark with { State = LogMarkState.There }).Store(folder.Path),
        };
        try
        {
            DurableFolder.Create(SnapshotsIn(folder));
            store.Join(group, () =>
            {
                DurableFolder.Create(path);
                return FolderLock.Take(path);
            });
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new RaftStorageException($"The data folder {dataFolder} cannot be written: "
                + $"{FileTrouble.Words(broken)}. Nothing was changed. {FileTrouble.WayOut(broken)}", broken);
        }

        return new LogStorage(folder, mark, path, store, group);
    }

    /// <summary>Frees the room of what a move that did not end has copied.</summary>
    /// <exception cref="IOException">A file cannot be deleted or written.</exception>
    /// <exception cref="RaftStorageException">Another process uses the data folder.</exception>
    public static void Discard(ActorSystem system, RaftSettings settings, GroupFolder folder, LogMark moving)
    {
        Invariant.Holds(moving.State == LogMarkState.Moving);
        if (Directory.Exists(SnapshotsIn(folder))) Directory.Delete(SnapshotsIn(folder), recursive: true);
        // No group has this number, so the copy is abandoned.
        (moving with { Number = 0 }).Store(folder.Path);
        var path = FolderIn(settings.DataDir);
        if (Directory.Exists(path))
            StoreOf(system, settings.DataDir).Discard(moving.Owner, () => FolderLock.Take(path));
    }

    public void AddTo(ActorSystem system)
    {
        if (system.Settings.Config.HasPath(JournalPluginId)) return;
        system.Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString($$"""
            {{JournalPluginId}} {
              class = "{{typeof(SegmentJournal).FullName}}, AkkaRaft"
              folder = {{NodeStorage.Quoted(_logPath)}}
              plugin-dispatcher = {{RaftDispatcher.Id}}
              recovery-event-timeout = 30s
              replay-filter.mode = fail
            }
            """));
    }

    public void Restored() => _folder.Restored();

    /// <summary>Notes that all data is in the log now. If that fails, the next start does.</summary>
    public void Moved()
    {
        try
        {
            (_mark with { State = LogMarkState.There }).Store(_folder.Path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The old file says it, too.
        }
    }

    /// <summary>Gives up the log, and leaves the group's folder to whoever has it.</summary>
    public void Leave() => _store.Leave(_group);

    public void Dispose()
    {
        Leave();
        _folder.Dispose();
    }

    static LogStore StoreOf(ActorSystem system, string dataFolder) => LogStores.Of(system).Get(FolderIn(dataFolder),
        path => new LogStore(new DiskFolder(path), new SegmentLogOptions(), RaftSetup.Of(system).Entropy)
            { IsAbandoned = (owner, number) => IsAbandoned(dataFolder, owner, number) });

    static string SnapshotsIn(GroupFolder folder) => Path.Combine(folder.Path, "snapshots");

    /// <summary>Whether the owner's folder has another number, was emptied, or is gone.</summary>
    public static bool IsAbandoned(string dataFolder, string owner, ulong number)
    {
        var folder = GroupFolder.PathOf(dataFolder, new GroupId(owner.Split('/')[1]));
        try
        {
            if (LogMark.Read(folder) is { } mark) return mark.Number != number;
            if (NodeStorage.Exists(folder)) return false;
            // A link to a disk that is not mounted says nothing.
            return Directory.Exists(folder) || new DirectoryInfo(folder).LinkTarget is null;
        }
        catch (RaftStorageException)
        {
            return false;   // who cannot look there must not throw it away
        }
    }
}
