using System.Runtime.InteropServices;
using Akka.Actor;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>
/// A temporary data folder with the groups of a real one that are still in SQLite, migrated to the WAL. Commands that
/// change nothing read this copy. The originals stay locked, so that their nodes cannot start meanwhile.
/// </summary>
internal sealed class MigratedCopy : IDisposable
{
    const string Silent = "akka { loglevel = OFF, stdout-loglevel = OFF }";

    readonly List<FolderLock> _locks = [];
    readonly List<GroupId> _groups = [];

    // Only this user can read it.
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-migrated-");

    readonly PosixSignalRegistration[] _onEnd;

    // These signals end the process without any Dispose, and the copy has all the node's data.
    MigratedCopy() => _onEnd =
    [
        PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => Delete()),
        PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Delete()),
    ];

    public string DataDir => _folder.FullName;

    public IReadOnlyList<GroupId> Groups => _groups;

    /// <summary>Copies and migrates; null if no such group is in SQLite.</summary>
    /// <param name="dataDir">The real data folder.</param>
    /// <param name="group">The only group to copy; null for all.</param>
    /// <param name="owner">If set, only the data of this node is of use.</param>
    /// <exception cref="RaftStorageException">The data is in use or corrupt, or there is no space for it.</exception>
    public static MigratedCopy? Of(string dataDir, GroupId? group, string? owner = null)
    {
        MigratedCopy? copy = null;
        try
        {
            string[] folders = group is { } only ? [GroupFolder.PathOf(dataDir, only)]
                : Directory.Exists(dataDir) ? Directory.GetDirectories(Path.GetFullPath(dataDir)) : [];
            foreach (var folder in folders.Order(StringComparer.Ordinal).Where(MayBeInSqlite))
                (copy ??= new MigratedCopy()).Add(folder, owner);
            if (copy?.Groups.Count > 0) return copy;
            copy?.Dispose();
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or RaftStorageException)
        {
            copy?.Dispose();
            throw new RaftStorageException($"The SQLite data in {Path.GetFullPath(dataDir)} cannot be read from a copy "
                + $"in {Path.GetTempPath()}. The original was not changed. {FileErrors.MessageOf(failure)}. "
                + FileErrors.KnownRemedy(failure), failure);
        }
    }

    public void Dispose()
    {
        _locks.ForEach(held => held.Dispose());
        Delete();
        foreach (var registration in _onEnd) registration.Dispose();
    }

    void Delete() => FileErrors.Try(() => _folder.Delete(recursive: true));

    static bool MayBeInSqlite(string folder)
    {
        try
        {
            return SqliteMigration.IsDue(folder, WalMarker.Read(new DiskFolder(folder)));
        }
        catch (RaftStorageException)
        {
            return false;   // a foreign folder such as lost+found, or one whose own reader reports the error
        }
    }

    void Add(string original, string? wanted)
    {
        var held = FolderLock.Take(original);
        _locks.Add(held);
        var folder = _folder.CreateSubdirectory(Path.GetFileName(original)).FullName;
        // Even a reader of SQLite writes files, so the originals are not opened.
        var unfinished = Path.Combine(original, GroupFolder.UnfinishedName);
        foreach (var file in SqliteMigration.FilesIn(original).Append(unfinished).Where(FileErrors.Exists))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));

        var owner = new SqliteJournalFile(GroupFolder.JournalFileIn(folder)).ReadOwner();
        // Neither a renamed copy of a group's folder nor a file that has migrated is a node's data.
        if (owner is not null && WalMarker.GroupIn(owner) is { } group && GroupFolder.PathOf(DataDir, group) == folder
            && (wanted is null || owner == wanted) && Migrate(owner))
        {
            _groups.Add(group);
            return;
        }

        Directory.Delete(folder, recursive: true);
        held.Dispose();
    }

    /// <summary>Returns false if the node has stored nothing.</summary>
    bool Migrate(string owner)
    {
        var (_, group, node) = WalMarker.IdsOf(owner);
        using var system = ActorSystem.Create("migration", Silent);
        Raft.Get(system);   // adds the dispatcher of the WAL's plug-in
        using var folder = GroupFolder.Open(DataDir, group, node, isRestoring: false);
        new SqliteMigration(system, new DataFolder(DataDir), folder, owner).Run();
        if (WalMarker.Read(folder.Files) is not { } marker) return false;
        (marker with { State = WalMarkerState.There }).Store(folder.Files);
        return true;
    }
}
