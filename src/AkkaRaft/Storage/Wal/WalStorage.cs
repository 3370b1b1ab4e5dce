using System.IO.Hashing;
using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Dispatch;
using AkkaRaft.Settings;

namespace AkkaRaft.Storage;

/// <summary>
/// A node's storage in its data folder. The journals are in the WAL that all groups of the data folder share; the
/// snapshots and the vote file are in the group's own folder. Dispose it after the journals have stopped.
/// </summary>
internal sealed class WalStorage(GroupFolder? held, IDiskFolder files, IDiskFolder snapshots, WalMarker marker,
    WalStore store, WalGroup group) : IDisposable
{
    /// <summary>The WAL's folder in the data folder. No group id can collide with it.</summary>
    const string LogFolder = "+log";

    public string Folder => files.Path;

    public string JournalPluginId { get; } = PluginIdOf(store.Path);

    public IDiskFolder SnapshotFolder => snapshots;

    public VoteFile Vote { get; } = new(files, marker.Number);

    /// <summary>The fault of a <see cref="WalMarker"/> that had to be rebuilt; null if it was intact.</summary>
    public NodeFault? FoundAtOpen =>
        marker.Fault is { } fault ? new(JournalKind.Log, FaultType.Rewritten, fault) : null;

    /// <summary>Akka keeps a plug-in by its name for the life of its system, so each folder has its own.</summary>
    public static string PluginIdOf(string logFolder) =>
        $"akka.persistence.journal.raft-log~{Crc32.HashToUInt32(Encoding.UTF8.GetBytes(logFolder)):x8}";

    public static string FolderIn(string dataFolder) => Path.Combine(Path.GetFullPath(dataFolder), LogFolder);

    /// <summary>Whether a data folder has a WAL. Another user's private folder must not look empty.</summary>
    /// <exception cref="RaftStorageException">Access is denied.</exception>
    public static bool ExistsIn(string dataFolder) =>
        FileErrors.Try(() => FileErrors.Exists(FolderIn(dataFolder))) is UnauthorizedAccessException denied
            ? throw new RaftStorageException($"Access to {Path.GetFullPath(dataFolder)} is denied. Nothing was "
                + "changed. Run this as the user that owns the folder, or as root.", denied)
            : Directory.Exists(FolderIn(dataFolder));

    /// <summary>Joins the WAL. The result owns <paramref name="held"/>, the lock of the group's folder.</summary>
    /// <exception cref="RaftStorageException">Another process uses the data folder, or it cannot be
    /// written.</exception>
    public static WalStorage Open(ActorSystem system, IDataFolder data, WalMarker marker, GroupFolder? held,
        bool isOffline = false)
    {
        var files = data.Group(GroupOf(marker.Owner));
        var store = StoreOf(system, data);
        var group = new WalGroup(marker.Owner, marker.Number)
        {
            HasBegun = marker.State == WalMarkerState.There,
            // A file without a checksum gets one with the first write, when the log has confirmed its number.
            HasMarker = marker is { State: WalMarkerState.There, IsChecked: true },
            IsOffline = isOffline,
            ReadVote = () => VoteFile.Read(files),
            DeleteMigrated = held is null ? () => { } : () => SqliteMigration.DeleteSource(held.Path),
            // Migrated data counts only once it is complete.
            WhenBegun = marker.State == WalMarkerState.Moving ? () => { }
                : () => (marker with { State = WalMarkerState.There }).Store(files),
        };
        try
        {
            var snapshots = data.Snapshots(GroupOf(marker.Owner));
            if (marker.Fault is { } fault && !isOffline)
            {
                marker.Store(files);
                Notices.Logger(system).Warning("{0}; it was written again from the file {1}. Have the disk checked.",
                    fault, VoteFile.FileName);
            }

            store.Join(group, data.LockLog);
            return new WalStorage(held, files, snapshots, marker, store, group);
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new RaftStorageException($"The data folder {Path.GetDirectoryName(data.Log.Path)} cannot be written: "
                + $"{FileErrors.MessageOf(broken)}. Nothing was changed. {FileErrors.Remedy(broken)}", broken);
        }
    }

    /// <summary>Deletes what an unfinished migration has copied.</summary>
    /// <exception cref="IOException">A file cannot be deleted or written.</exception>
    /// <exception cref="RaftStorageException">Another process uses the data folder.</exception>
    public static void Discard(ActorSystem system, DataFolder data, WalMarker moving)
    {
        Invariant.Holds(moving.State == WalMarkerState.Moving);
        var snapshots = data.SnapshotsOf(GroupOf(moving.Owner));
        if (Directory.Exists(snapshots)) Directory.Delete(snapshots, recursive: true);
        // No group has this number, so the copy is abandoned.
        (moving with { Number = 0 }).Store(data.Group(GroupOf(moving.Owner)));
        if (Directory.Exists(data.Log.Path)) StoreOf(system, data).Discard(moving.Owner, data.LockLog);
    }

    /// <summary>Adds the plug-in, also to a running system.</summary>
    public void AddTo(ActorSystem system)
    {
        if (system.Settings.Config.HasPath(JournalPluginId)) return;
        system.Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString($$"""
            {{JournalPluginId}} {
              class = "{{typeof(Journals.SegmentJournal).FullName}}, AkkaRaft"
              folder = "{{JsonEncodedText.Encode(store.Path)}}"
              plugin-dispatcher = {{RaftDispatcher.Id}}
              recovery-event-timeout = 30s
              replay-filter.mode = fail
            }
            """));
    }

    /// <summary>Marks the restore of a backup as complete, so that the node may start.</summary>
    public void Restored() => held?.Restored();

    /// <summary>Begins to verify the node's files in the data folder, except for its snapshots.</summary>
    public WalScrub BeginScrub() => new(store, group, files, Vote);

    public void Dispose()
    {
        store.Leave(group);
        held?.Dispose();
    }

    /// <summary>Whether this WAL data is obsolete: its owner's folder has another number, or was emptied.</summary>
    public static bool IsAbandoned(IDataFolder data, string owner, ulong number)
    {
        try
        {
            // Without a checksum, another number may be this one with a flipped bit.
            return WalMarker.Read(data.Group(GroupOf(owner))) is { } marker
                ? marker.Number != number && (marker.IsChecked || marker.State != WalMarkerState.There)
                : data.IsEmptied(GroupOf(owner));
        }
        catch (RaftStorageException)
        {
            return false;   // keep the data if its folder cannot be read
        }
    }

    static GroupId GroupOf(string owner) => new(owner.Split('/')[1]);

    static WalStore StoreOf(ActorSystem system, IDataFolder data) => WalStores.Of(system).Get(data.Log.Path,
        _ => new WalStore(data.Log, data.LogOptions, RaftSetup.Of(system).Entropy)
        {
            IsAbandoned = (owner, number) => IsAbandoned(data, owner, number), Time = RaftSetup.Of(system).TimeProvider,
        });
}
