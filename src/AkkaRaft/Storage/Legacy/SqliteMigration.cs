using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using AkkaRaft.Settings;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>
/// Migrates a node's journals and snapshot from SQLite to the WAL. The SQLite files stay authoritative, and unchanged,
/// until one commit replaces their owner. So a migration that is interrupted before that simply starts over.
/// </summary>
internal sealed class SqliteMigration(ActorSystem system, DataFolder data, GroupFolder folder, string owner)
{
    /// <summary>The replies to a batch must fit into an <see cref="Inbox" />.</summary>
    const int MaxBatchEvents = 500;
    const int MaxBatchBytes = 1024 * 1024;

    /// <summary>Free space for the WAL's own files, and for concurrent writes.</summary>
    const long SpareBytes = 64 * 1024 * 1024;

    /// <summary>A disk that takes longer is considered hung.</summary>
    static readonly TimeSpan BatchTimeout = TimeSpan.FromMinutes(1);

    readonly ILoggingAdapter _log = Notices.Logger(system);
    readonly (ClusterId Cluster, GroupId Group, NodeId Node) _ids = WalMarker.IdsOf(owner);
    readonly string _journals = GroupFolder.JournalFileIn(folder.Path);
    readonly string _snapshots = SnapshotsIn(folder.Path);

    string SnapshotsId => SnapshotStore.PersistenceIdOf(_ids.Cluster, _ids.Group, _ids.Node);

    /// <summary>Whether the data of a group's folder with this marker may still be in SQLite.</summary>
    /// <exception cref="RaftStorageException">The SQLite file cannot be read.</exception>
    public static bool IsDue(string folder, WalMarker? marker)
    {
        var file = GroupFolder.JournalFileIn(folder);
        return marker is null
            ? GroupFolder.IsUsed(folder) && !MovedFile.HasItsSize(file)
            : marker.State == WalMarkerState.Moving && !new SqliteJournalFile(file).IsMigrated();
    }

    /// <summary>The existing files of a group's SQLite data. After a crash, the last commits are in "-wal".</summary>
    public static IEnumerable<string> FilesIn(string folder) =>
        ((string[])[GroupFolder.JournalFileIn(folder), SnapshotsIn(folder)])
        .SelectMany(file => (string[])[file, $"{file}-wal"]).Where(FileErrors.Exists);

    /// <summary>Deletes the SQLite data of a group that has migrated. The stub takes the journal's place.</summary>
    /// <exception cref="IOException">A file cannot be deleted or written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static void DeleteSource(string folder)
    {
        // First, because the commit that has ended the migration may be only in the "-wal" file.
        var (journals, snapshots) = (GroupFolder.JournalFileIn(folder), SnapshotsIn(folder));
        if (FileErrors.Exists(journals) && !MovedFile.IsAt(journals)) MovedFile.Store(journals);
        var files = SqliteRowFile.NamesOf(snapshots).Concat(SqliteRowFile.NamesOf(journals)).Except([journals]);
        foreach (var file in files.Where(FileErrors.Exists)) DurableFolder.DeleteFile(file);
    }

    /// <summary>Afterwards the WAL is authoritative, although the marker still says that the data is moving.</summary>
    /// <exception cref="RaftStorageException">The data is another node's, or stays in SQLite.</exception>
    public void Run()
    {
        var file = new SqliteJournalFile(_journals);
        var found = file.ReadOwner();
        if (found == MovedFile.Owner) throw WalMarker.Missing(_ids.Node, _journals);
        if (found is not null && found != owner) throw WalMarker.OfAnother(_journals, found, owner);
        try
        {
            if (!file.HasEvents())
            {
                RemoveUnusedFile();
                return;
            }

            if (found is null) throw new InvalidDataException("The file does not name its owner.");
            Copy(file);
        }
        catch (Exception failure) when (IsOfStorage(failure))
        {
            DiscardCopy();
            throw Refusal(failure);
        }

        // If this fails, the commit may still be on disk. Only the next start can tell, so the copy stays.
        file.MarkMigrated();
        _log.Info("node {0}: its journals are now in the data folder's write-ahead log; {1} is no longer used",
            _ids.Node, _journals);
    }

    static string SnapshotsIn(string folder) => Path.Combine(folder, "snapshots.db");

    static bool IsOfStorage(Exception failure) => failure is IOException or UnauthorizedAccessException
        or TimeoutException or RaftStorageException or InvalidDataException or SqliteException
        or RaftInvariantException or JournalRefusedException;

    /// <summary>The node's first start ended before it stored anything, so it starts as a new node.</summary>
    void RemoveUnusedFile()
    {
        if (WalMarker.Read(folder.Files) is not null
            || (FileErrors.Exists(_snapshots) && SnapshotMove.HasAny(_snapshots, SnapshotsId)))
            throw new InvalidDataException("The file has lost all its events.");
        File.Delete(_journals);
    }

    void Copy(SqliteJournalFile file)
    {
        DiscardCopy();
        RequireFreeSpace();
        var marker = new WalMarker(owner, Math.Max(1, RaftSetup.Of(system).Entropy()), WalMarkerState.Moving);
        // Before the marker, so that a node whose data-dir is in use by another process leaves none.
        using var storage = WalStorage.Open(system, data, marker, held: null);
        marker.Store(folder.Files);
        storage.AddTo(system);
        var journal = Persistence.Instance.Apply(system).JournalFor(storage.JournalPluginId);
        foreach (var kind in (JournalKind[])[JournalKind.Term, JournalKind.Log])
            Copy(file, PersistenceIds.Of(kind, _ids.Cluster, _ids.Group, _ids.Node), journal);
        if (FileErrors.Exists(_snapshots)) SnapshotMove.Copy(_snapshots, SnapshotsId, storage.SnapshotFolder);
    }

    void Copy(SqliteJournalFile file, string persistenceId, IActorRef journal)
    {
        using var inbox = Inbox.Create(system);
        // After a failed attempt in this ActorSystem, the plug-in accepts no write until a replay has reopened the WAL.
        inbox.Send(journal, new ReplayMessages(1, 0, 0, persistenceId, inbox.Receiver));
        if (inbox.Receive(BatchTimeout) is ReplayMessagesFailure failed) throw failed.Cause;
        var (events, bytes) = (new List<Persistent>(), 0);
        foreach (var one in file.Events(persistenceId))
        {
            events.Add(one);
            bytes += ((SerializedEvent)one.Payload).Payload.Length;
            if (events.Count < MaxBatchEvents && bytes < MaxBatchBytes) continue;
            Write(events, journal, inbox);
            (events, bytes) = ([], 0);
        }

        if (events.Count > 0) Write(events, journal, inbox);
    }

    static void Write(List<Persistent> events, IActorRef journal, Inbox inbox)
    {
        inbox.Send(journal, new WriteMessages([.. events.Select(one => new AtomicWrite(one))], inbox.Receiver, 0));
        for (var left = events.Count + 1; left > 0; left--)
        {
            if (inbox.Receive(BatchTimeout) is WriteMessagesFailed { Cause: var cause })
                throw cause as IOException ?? new IOException(cause.Message, cause);
        }
    }

    /// <summary>Frees the space of an unfinished copy, for other groups and for the next attempt.</summary>
    void DiscardCopy()
    {
        try
        {
            // The copy of a node whose SQLite file has lost its events may be all that is left.
            if (WalMarker.Read(folder.Files) is { State: WalMarkerState.Moving } unfinished
                && new SqliteJournalFile(_journals).HasEvents()) WalStorage.Discard(system, data, unfinished);
        }
        catch (Exception failure) when (IsOfStorage(failure))
        {
            _log.Warning("node {0}: data copied by an unfinished migration to the write-ahead log stays on disk for "
                + "now: {1}", _ids.Node, failure.Message);
        }
    }

    // A full disk would also stop the other groups in this data folder.
    void RequireFreeSpace()
    {
        var needed = FilesIn(folder.Path).Sum(file => new FileInfo(file).Length) + SpareBytes;
        var free = new DriveInfo(folder.Path).AvailableFreeSpace;
        if (free < needed)
            throw new IOException(string.Create(CultureInfo.InvariantCulture,
                $"{free >> 20} MB are free there, and up to {needed >> 20} MB are needed. Free some space."));
    }

    RaftStorageException Refusal(Exception failure)
    {
        var remedy = failure switch
        {
            InvalidDataException => SnapshotErrors.Remedies,
            SqliteException sqlite => SqliteJournalFile.Remedy(sqlite),
            _ => StorageFailure.Remedy(failure) ?? FileErrors.KnownRemedy(failure),
        };
        return new RaftStorageException($"Node \"{_ids.Node}\" refuses to start: its data stays in {_journals}, "
            + $"because it cannot be migrated to the write-ahead log. {FileErrors.MessageOf(failure)}. {remedy}"
                .TrimEnd(), failure);
    }
}
