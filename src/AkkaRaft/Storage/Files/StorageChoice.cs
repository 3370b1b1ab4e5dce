using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>Opens a node's data folder with the storage engine that it needs: the WAL or SQLite.</summary>
internal static class StorageChoice
{
    /// <summary>First migrates SQLite data to the WAL if that is due, unless <paramref name="isOffline" />.</summary>
    /// <exception cref="RaftStorageException">The folder is in use, another node's, or not writable.</exception>
    public static INodeStorage Open(ActorSystem system, RaftSettings settings, bool isRestoring, bool isOffline = false)
    {
        var owner = WalMarker.OwnerOf(settings.ClusterId, settings.GroupId, settings.NodeId);
        var setup = RaftSetup.Of(system);
        // A simulated data folder has no SQLite files and no other process.
        if (StorageSetup.Of(system).DataFolder is { } simulated)
        {
            var files = simulated.Group(settings.GroupId);
            return WalStorage.Open(system, simulated,
                ReadMarker(settings, files, owner) ?? WalMarker.Begin(files, owner, setup.Entropy), null, isOffline);
        }

        var folder = GroupFolder.Open(settings.DataDir, settings.GroupId, settings.NodeId, isRestoring);
        try
        {
            var isEmpty = !SqliteStorage.Exists(folder.Path);
            if (FindLog(settings, folder, owner, setup.Entropy) is { } marker)
                return OpenLog(system, settings, folder, marker, isEmpty, isOffline);
            if (!isOffline && UsesLog(settings)
                && new SqliteMigration(system, settings, folder).Run(owner) is { } migrated) return migrated;
            return new SqliteStorage(folder, settings.ClusterId, settings.GroupId, settings.NodeId);
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    static WalStorage OpenLog(ActorSystem system, RaftSettings settings, GroupFolder folder, WalMarker marker,
        bool isEmpty, bool isOffline)
    {
        try
        {
            return WalStorage.Open(system, new DataFolder(settings.DataDir), marker, folder, isOffline);
        }
        catch (RaftStorageException) when (isEmpty && marker.State == WalMarkerState.New)
        {
            // Another process may hold the WAL. Undo, so that the node can still start with SQLite.
            File.Delete(SqliteStorage.FileIn(folder.Path));
            File.Delete(Path.Combine(folder.Path, WalMarker.FileName));
            throw;
        }
    }

    static bool UsesLog(RaftSettings settings) =>
        settings.JournalStore == RaftJournalStore.Log && settings.MaxFormat >= Formats.OwnLog;

    /// <summary>Finds or creates the marker of data in the WAL; null if the node is to use SQLite.</summary>
    static WalMarker? FindLog(RaftSettings settings, GroupFolder folder, string owner, Func<ulong> entropy)
    {
        var file = SqliteStorage.FileIn(folder.Path);
        var marker = ReadMarker(settings, folder.Files, owner);
        if (marker?.State == WalMarkerState.Moving)
        {
            if (!new SqliteJournalFile(file).IsMigrated()) return null;
            // The migration was complete except for this update.
            marker = marker with { State = WalMarkerState.There };
            marker.Store(folder.Files);
        }

        var isNew = !SqliteStorage.Exists(folder.Path);
        if (marker is null)
        {
            if (!isNew || !UsesLog(settings)) return null;
            marker = WalMarker.Begin(folder.Files, owner, entropy);
        }

        if (isNew || (MovedFile.HasItsSize(file) && !MovedFile.IsAt(file))) MovedFile.Store(file);
        else if (!MovedFile.IsAt(file) && !new SqliteJournalFile(file).IsMigrated()) throw InBothStores(settings, file);
        return marker;
    }

    static WalMarker? ReadMarker(RaftSettings settings, IDiskFolder files, string owner) =>
        WalMarker.Read(files) is not { } marker ? null
        : marker.Owner == owner ? marker
        : throw SqliteJournalFile.OfAnother(settings.NodeId, Path.Combine(files.Path, WalMarker.FileName), marker.Owner,
            owner);

    static RaftStorageException InBothStores(RaftSettings settings, string file) => new(
        $"Node \"{settings.NodeId}\" refuses to start: it has data in two places, in the write-ahead log "
        + $"{WalStorage.FolderIn(settings.DataDir)} and in {file}, which was put back, or made by an earlier release. "
        + "Nothing was changed. Keep a copy of the data folder. If the node last ran with that file, delete "
        + $"{WalMarker.FileName} and {VoteFile.FileName} beside it; if it last ran with the write-ahead log, delete "
        + "the file.");
}
