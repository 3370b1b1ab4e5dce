using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Dispatch;
using AkkaRaft.Journals;

namespace AkkaRaft.Storage;

/// <summary>A node's data: in the log that all groups of the data folder share, and in its own folder.</summary>
internal sealed class LogStorage : INodeStorage
{
    /// <summary>No group has such a name.</summary>
    const string LogFolder = "+log";

    readonly GroupFolder? _held;
    readonly IDiskFolder _files;
    readonly LogMarker _mark;
    readonly LogStore _store;
    readonly LogGroup _group;

    LogStorage(GroupFolder? held, IDiskFolder files, IDiskFolder snapshots, LogMarker mark, LogStore store,
        LogGroup group)
    {
        _held = held;
        _files = files;
        _mark = mark;
        _store = store;
        _group = group;
        SnapshotFolder = snapshots;
        JournalPluginId = PluginIdOf(store.Path);
        Vote = new VoteFile(files, mark.Number);
    }

    public string Folder => _files.Path;

    public string JournalPluginId { get; }

    public string? SnapshotPluginId => null;

    public IDiskFolder SnapshotFolder { get; }

    public string SnapshotPath => SnapshotFolder.Path;

    public VoteFile Vote { get; }

    /// <summary>Null if <see cref="LogMarker"/> was intact.</summary>
    public NodeFault? FoundAtOpen => _mark.Fault is { } fault ? new(JournalKind.Log, FaultType.Rewritten, fault) : null;

    public static string PluginIdOf(string logFolder) =>
        $"akka.persistence.journal.raft-log~{NodeStorage.FolderMark(logFolder)}";

    public static string FolderIn(string dataFolder) => Path.Combine(Path.GetFullPath(dataFolder), LogFolder);

    /// <param name="system">Its other groups share the log.</param>
    /// <param name="data">The data folder.</param>
    /// <param name="mark">What the group's folder says.</param>
    /// <param name="held">The lock of the group's folder; who gets the storage gives it up.</param>
    /// <param name="isOffline">No node runs on it.</param>
    /// <exception cref="RaftStorageException">Another process uses the data folder, or it cannot be
    /// written.</exception>
    public static LogStorage Open(ActorSystem system, IDataFolder data, LogMarker mark, GroupFolder? held,
        bool isOffline = false)
    {
        var files = data.Group(GroupOf(mark.Owner));
        var store = StoreOf(system, data);
        var group = new LogGroup(mark.Owner, mark.Number)
        {
            HasBegun = mark.State == LogMarkerState.There,
            // A file without a checksum gets one with the first write, when the log has confirmed its number.
            IsMarked = mark is { State: LogMarkerState.There, IsChecked: true },
            IsOffline = isOffline,
            ReadVote = () => VoteFile.Read(files),
            // What moves counts when all of it is there.
            WhenBegun = mark.State == LogMarkerState.Moving ? () => { }
                : () => (mark with { State = LogMarkerState.There }).Store(files),
        };
        try
        {
            var snapshots = data.Snapshots(GroupOf(mark.Owner));
            if (mark.Fault is { } fault && !isOffline)
            {
                mark.Store(files);
                Logging.GetLogger(system, typeof(Raft)).Warning("{0}; it was written again from the file {1}. Have "
                    + "the disk checked.", fault, VoteFile.FileName);
            }

            store.Join(group, data.LockLog);
            return new LogStorage(held, files, snapshots, mark, store, group);
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new RaftStorageException($"The data folder {Path.GetDirectoryName(data.Log.Path)} cannot be written: "
                + $"{FileErrors.Words(broken)}. Nothing was changed. {FileErrors.Remedy(broken)}", broken);
        }
    }

    /// <summary>Frees the room of what a move that did not end has copied.</summary>
    /// <exception cref="IOException">A file cannot be deleted or written.</exception>
    /// <exception cref="RaftStorageException">Another process uses the data folder.</exception>
    public static void Discard(ActorSystem system, RaftSettings settings, GroupFolder folder, LogMarker moving)
    {
        Invariant.Holds(moving.State == LogMarkerState.Moving);
        var data = new DataFolder(settings.DataDir);
        var snapshots = data.SnapshotsOf(settings.GroupId);
        if (Directory.Exists(snapshots)) Directory.Delete(snapshots, recursive: true);
        // No group has this number, so the copy is abandoned.
        (moving with { Number = 0 }).Store(folder.Files);
        if (Directory.Exists(data.Log.Path)) StoreOf(system, data).Discard(moving.Owner, data.LockLog);
    }

    public void AddTo(ActorSystem system)
    {
        if (system.Settings.Config.HasPath(JournalPluginId)) return;
        system.Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString($$"""
            {{JournalPluginId}} {
              class = "{{typeof(SegmentJournal).FullName}}, AkkaRaft"
              folder = {{NodeStorage.Quoted(_store.Path)}}
              plugin-dispatcher = {{RaftDispatcher.Id}}
              recovery-event-timeout = 30s
              replay-filter.mode = fail
            }
            """));
    }

    public void Restored() => _held?.Restored();

    /// <summary>Notes that all data is in the log now. If that fails, the next start does.</summary>
    public void Moved()
    {
        try
        {
            (_mark with { State = LogMarkerState.There }).Store(_files);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The old file says it, too.
        }
    }

    /// <summary>Verifies the node's files in the data folder, but for its snapshots.</summary>
    public LogScrub BeginScrub() => new(_store, _group, _files, Vote);

    /// <summary>Gives up the log, and leaves the group's folder to whoever has it.</summary>
    public void Leave() => _store.Leave(_group);

    public void Dispose()
    {
        Leave();
        _held?.Dispose();
    }

    /// <summary>Whether the owner's folder has another number, was emptied, or is gone.</summary>
    public static bool IsAbandoned(IDataFolder data, string owner, ulong number)
    {
        try
        {
            // Without a checksum, another number may be this one with a flipped bit.
            return LogMarker.Read(data.Group(GroupOf(owner))) is { } mark
                ? mark.Number != number && (mark.IsChecked || mark.State != LogMarkerState.There)
                : data.IsEmptied(GroupOf(owner));
        }
        catch (RaftStorageException)
        {
            return false;   // who cannot look there must not throw it away
        }
    }

    static GroupId GroupOf(string owner) => new(owner.Split('/')[1]);

    static LogStore StoreOf(ActorSystem system, IDataFolder data) => LogStores.Of(system).Get(data.Log.Path,
        _ => new LogStore(data.Log, data.LogOptions, RaftSetup.Of(system).Entropy)
        {
            IsAbandoned = (owner, number) => IsAbandoned(data, owner, number), Time = RaftSetup.Of(system).TimeProvider,
        });
}
