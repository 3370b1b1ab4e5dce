using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>Opens a node's part of its data folder.</summary>
internal static class NodeFolder
{
    /// <summary>First migrates the node's data to the WAL, if it is still in SQLite.</summary>
    /// <exception cref="RaftStorageException">The folder is in use, another node's, or not writable.</exception>
    public static WalStorage Open(ActorSystem system, RaftSettings settings, bool isRestoring, bool isOffline = false)
    {
        var owner = WalMarker.OwnerOf(settings.ClusterId, settings.GroupId, settings.NodeId);
        var setup = RaftSetup.Of(system);
        // A simulated data folder has no SQLite files and no other process.
        if (StorageSetup.Of(system).DataFolder is { } simulated)
        {
            var files = simulated.Group(settings.GroupId);
            return WalStorage.Open(system, simulated,
                ReadMarker(files, owner) ?? WalMarker.Begin(files, owner, setup.Entropy), null, isOffline);
        }

        var folder = GroupFolder.Open(settings.DataDir, settings.GroupId, settings.NodeId, isRestoring);
        try
        {
            var data = new DataFolder(settings.DataDir);
            if (SqliteMigration.IsDue(folder.Path, ReadMarker(folder.Files, owner)))
                new SqliteMigration(system, data, folder, owner).Run();
            var marker = FindMarker(settings, folder, owner, setup.Entropy);
            return WalStorage.Open(system, data, marker, folder, isOffline);
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    /// <summary>Finds or creates the marker of the node's data in the WAL. No migration is due.</summary>
    static WalMarker FindMarker(RaftSettings settings, GroupFolder folder, string owner, Func<ulong> entropy)
    {
        var file = GroupFolder.JournalFileIn(folder.Path);
        var marker = ReadMarker(folder.Files, owner);
        if (marker?.State == WalMarkerState.Moving)
        {
            // The migration is complete except for this update.
            marker = marker with { State = WalMarkerState.There };
            marker.Store(folder.Files);
        }

        var isNew = !GroupFolder.IsUsed(folder.Path);
        marker ??= isNew
            ? WalMarker.Begin(folder.Files, owner, entropy)
            : throw WalMarker.Missing(settings.NodeId, file);
        if (isNew || (MovedFile.HasItsSize(file) && !MovedFile.IsAt(file))) MovedFile.Store(file);
        else if (!MovedFile.IsAt(file) && !new SqliteJournalFile(file).IsMigrated()) throw InBothStores(settings, file);
        return marker;
    }

    static WalMarker? ReadMarker(IDiskFolder files, string owner) =>
        WalMarker.Read(files) is not { } marker ? null
        : marker.Owner == owner ? marker
        : throw WalMarker.OfAnother(Path.Combine(files.Path, WalMarker.FileName), marker.Owner, owner);

    static RaftStorageException InBothStores(RaftSettings settings, string file) => new(
        $"Node \"{settings.NodeId}\" refuses to start: it has data in two places, in the write-ahead log "
        + $"{WalStorage.FolderIn(settings.DataDir)} and in {file}, which was put back, or made by an earlier release. "
        + "Nothing was changed. Keep a copy of the data folder. If the node last ran with that file, delete "
        + $"{WalMarker.FileName} and {VoteFile.FileName} beside it; if it last ran with the write-ahead log, delete "
        + "the file.");
}
