using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>Decides where a node keeps its data in its data folder.</summary>
internal static class StorageChoice
{
    /// <summary>Data that may move does so first, unless <paramref name="isOffline"/>.</summary>
    /// <exception cref="RaftStorageException">The folder is in use, another node's, or not writable.</exception>
    public static INodeStorage Open(ActorSystem system, RaftSettings settings, bool isRestoring, bool isOffline = false)
    {
        var owner = LogMarker.OwnerOf(settings.ClusterId, settings.GroupId, settings.NodeId);
        var setup = RaftSetup.Of(system);
        // A simulated data folder has no SQLite files and no other process.
        if (setup.DataFolder is { } simulated)
        {
            var files = simulated.Group(settings.GroupId);
            return LogStorage.Open(system, simulated,
                ReadMark(settings, files, owner) ?? LogMarker.Begin(files, owner, setup.Entropy), null, isOffline);
        }

        var folder = GroupFolder.Open(settings.DataDir, settings.GroupId, settings.NodeId, isRestoring);
        try
        {
            var isEmpty = !NodeStorage.Exists(folder.Path);
            if (FindLog(settings, folder, owner, setup.Entropy) is { } mark)
                return OpenLog(system, settings, folder, mark, isEmpty && mark.State == LogMarkerState.New, isOffline);
            if (!isOffline && UsesLog(settings) && SqliteMove.Run(system, settings, folder, owner) is { } moved)
                return moved;
            return NodeStorage.Open(folder, settings.ClusterId, settings.GroupId, settings.NodeId);
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    static LogStorage OpenLog(ActorSystem system, RaftSettings settings, GroupFolder folder, LogMarker mark, bool isNew,
        bool isOffline)
    {
        try
        {
            return LogStorage.Open(system, new DataFolder(settings.DataDir), mark, folder, isOffline);
        }
        catch (RaftStorageException) when (isNew)
        {
            // Another process may have the log: the node can still begin in SQLite.
            File.Delete(NodeStorage.FileIn(folder.Path));
            File.Delete(Path.Combine(folder.Path, LogMarker.FileName));
            throw;
        }
    }

    static bool UsesLog(RaftSettings settings) =>
        settings.JournalStore == RaftJournalStore.Log && settings.MaxFormat >= Formats.OwnLog;

    /// <summary>Null if the data is in SQLite, or is to begin there.</summary>
    static LogMarker? FindLog(RaftSettings settings, GroupFolder folder, string owner, Func<ulong> entropy)
    {
        var file = NodeStorage.FileIn(folder.Path);
        var mark = ReadMark(settings, folder.Files, owner);
        if (mark?.State == LogMarkerState.Moving)
        {
            if (!new SqliteJournalFile(file).IsGivenUp()) return null;
            // Only this was missing.
            mark = mark with { State = LogMarkerState.There };
            mark.Store(folder.Files);
        }

        var isNew = !NodeStorage.Exists(folder.Path);
        if (mark is null)
        {
            if (!isNew || !UsesLog(settings)) return null;
            mark = LogMarker.Begin(folder.Files, owner, entropy);
        }

        if (isNew || (MovedFile.HasItsSize(file) && !MovedFile.IsAt(file))) MovedFile.Store(file);
        else if (!MovedFile.IsAt(file) && !new SqliteJournalFile(file).IsGivenUp()) throw InTwoPlaces(settings, file);
        return mark;
    }

    static LogMarker? ReadMark(RaftSettings settings, IDiskFolder files, string owner) =>
        LogMarker.Read(files) is not { } mark ? null
        : mark.Owner == owner ? mark
        : throw SqliteJournalFile.OfAnother(settings.NodeId, Path.Combine(files.Path, LogMarker.FileName), mark.Owner,
            owner);

    static RaftStorageException InTwoPlaces(RaftSettings settings, string file) => new(
        $"Node \"{settings.NodeId}\" refuses to start: it has data in two places, in the write-ahead log "
        + $"{LogStorage.FolderIn(settings.DataDir)} and in {file}, which was put back, or made by an earlier release. "
        + "Nothing was changed. Keep a copy of the data folder. If the node last ran with that file, delete "
        + $"{LogMarker.FileName} and {VoteFile.FileName} beside it; if it last ran with the write-ahead log, delete the "
        + "file.");
}
