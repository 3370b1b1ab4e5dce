using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>
/// Migrates a node's journals and snapshots from SQLite to the WAL, once the group uses a format that the SQLite-only
/// releases cannot read. The SQLite file stays authoritative until its owner row says that the data has moved.
/// </summary>
internal sealed class SqliteMigration(ActorSystem system, RaftSettings settings, GroupFolder folder)
{
    /// <summary>The replies to a batch must fit into an <see cref="Inbox" />.</summary>
    const int MaxBatchEvents = 500;
    const int MaxBatchBytes = 1024 * 1024;

    /// <summary>Free space for the WAL's own files, and for concurrent writes.</summary>
    const long SpareBytes = 64 * 1024 * 1024;

    /// <summary>A disk that takes longer is considered hung.</summary>
    static readonly TimeSpan BatchTimeout = TimeSpan.FromMinutes(1);

    readonly ILoggingAdapter _log = Notices.Logger(system);

    string File => SqliteStorage.FileIn(folder.Path);

    /// <summary>Returns the storage with the migrated data; null if the data stays in SQLite for now.</summary>
    /// <exception cref="RaftStorageException">The file is another node's, or cannot be read.</exception>
    public WalStorage? Run(string owner)
    {
        var file = new SqliteJournalFile(File);
        file.Prepare(settings.ClusterId, settings.GroupId, settings.NodeId);
        using var connection = new SqliteConnection($"{file.ConnectionString};Pooling=False");
        connection.Open();
        if (!IsDue(connection)) return null;
        var marker = new WalMarker(owner, Math.Max(1, RaftSetup.Of(system).Entropy()), WalMarkerState.Moving);
        WalStorage? storage = null;
        var isCopied = false;
        DiscardCopy();
        try
        {
            RequireFreeSpace();
            marker.Store(folder.Files);
            storage = WalStorage.Open(system, new DataFolder(settings.DataDir), marker, folder);
            storage.AddTo(system);
            Copy(connection, Persistence.Instance.Apply(system).JournalFor(storage.JournalPluginId));
            if (FileErrors.Exists(SqliteStorage.SnapshotsIn(folder.Path)))
                SnapshotMove.Copy(SqliteStorage.SnapshotsIn(folder.Path),
                    SnapshotStore.PersistenceIdOf(settings.ClusterId, settings.GroupId, settings.NodeId),
                    storage.SnapshotFolder);
            isCopied = true;
            // From here on the WAL is authoritative, and earlier releases refuse the file.
            file.MarkMigrated();
            storage.Moved();
            _log.Info("node {0}: its journals are now in the data folder's write-ahead log; {1} is no longer used",
                settings.NodeId, File);
            return storage;
        }
        catch (Exception failure) when (IsOfStorage(failure))
        {
            storage?.Leave();
            // A failed commit of the owner row may still be on disk. Only the next start can tell, so keep the copy.
            if (!isCopied) DiscardCopy();
            _log.Warning("node {0}: its journals stay in {1} until the next start, because they cannot be moved to the "
                + "write-ahead log: {2}", settings.NodeId, File, failure.Message);
            return null;
        }
    }

    static bool IsOfStorage(Exception failure) => failure is IOException or UnauthorizedAccessException
        or TimeoutException or RaftStorageException or InvalidDataException or SqliteException;

    /// <summary>Frees the space of an unfinished copy, for SQLite and for the next attempt.</summary>
    void DiscardCopy()
    {
        try
        {
            if (WalMarker.Read(folder.Files) is { State: WalMarkerState.Moving } unfinished)
                WalStorage.Discard(system, settings, folder, unfinished);
        }
        catch (Exception failure)
            when (IsOfStorage(failure) || failure is RaftInvariantException or JournalRefusedException)
        {
            _log.Warning("node {0}: data copied by an unfinished migration to the write-ahead log stays on disk for "
                + "now: {1}", settings.NodeId, failure.Message);
        }
    }

    /// <summary>Whether the data already has a format that the SQLite-only releases cannot read.</summary>
    bool IsDue(SqliteConnection connection)
    {
        try
        {
            return NewestFormat(connection) >= Formats.OwnLog;
        }
        catch (Exception corrupt) when (corrupt is SqliteException or SerializationException)
        {
            // There is no journal table yet. Or it is corrupt, and the node's own replay will report that.
            return false;
        }
    }

    int NewestFormat(SqliteConnection connection)
    {
        var newest = Read(connection, "SELECT message, manifest FROM journal WHERE persistence_id = $id "
            + "AND deleted = 0 AND manifest = 'EA' ORDER BY sequence_number DESC LIMIT 1",
            row => RaftJournalSerializer.Read((byte[])row[0], row.GetString(1)), IdOf(JournalKind.Log));
        return newest.FirstOrDefault() is EntriesAppended { Entries: [.., var last] } ? last.Moment.Format : 0;
    }

    void RequireFreeSpace()
    {
        var snapshots = new FileInfo(SqliteStorage.SnapshotsIn(folder.Path));
        var needed = new FileInfo(File).Length + (snapshots.Exists ? snapshots.Length : 0) + SpareBytes;
        var free = new DriveInfo(folder.Path).AvailableFreeSpace;
        if (free < needed)
            throw new IOException(string.Create(CultureInfo.InvariantCulture,
                $"{free >> 20} MB are free there, and up to {needed >> 20} MB are needed."));
    }

    void Copy(SqliteConnection connection, IActorRef journal)
    {
        foreach (var kind in (JournalKind[])[JournalKind.Term, JournalKind.Log])
        {
            var (events, bytes) = (new List<Persistent>(), 0);
            foreach (var one in Events(connection, IdOf(kind)))
            {
                events.Add(one);
                bytes += ((SerializedEvent)one.Payload).Payload.Length;
                if (events.Count < MaxBatchEvents && bytes < MaxBatchBytes) continue;
                Write(events, journal);
                (events, bytes) = ([], 0);
            }

            if (events.Count > 0) Write(events, journal);
        }
    }

    // Deleted rows are copied as rejected events, to keep their sequence numbers: the last row may be deleted.
    static IEnumerable<Persistent> Events(SqliteConnection connection, string id) => Read(connection,
        "SELECT sequence_number, deleted, message, identifier, manifest, writer_uuid FROM journal "
        + "WHERE persistence_id = $id AND sequence_number >= coalesce((SELECT min(sequence_number) FROM journal "
        + "WHERE persistence_id = $id AND deleted = 0), 0) ORDER BY sequence_number",
        row => new Persistent(
            row.GetBoolean(1) ? new SerializedEvent(EventWriter.Rejected, "", [])
                : new SerializedEvent(row.GetInt32(3), row.IsDBNull(4) ? "" : row.GetString(4), (byte[])row[2]),
            row.GetInt64(0), id, null, false, ActorRefs.NoSender, row.IsDBNull(5) ? "" : row.GetString(5)), id);

    void Write(IReadOnlyList<Persistent> events, IActorRef journal)
    {
        using var inbox = Inbox.Create(system);
        inbox.Send(journal, new WriteMessages([.. events.Select(one => new AtomicWrite(one))], inbox.Receiver, 0));
        for (var left = events.Count + 1; left > 0; left--)
        {
            if (inbox.Receive(BatchTimeout) is WriteMessagesFailed { Cause: var cause })
                throw cause as IOException ?? new IOException(cause.Message, cause);
        }
    }

    string IdOf(JournalKind kind) =>
        PersistenceIds.Of(kind, settings.ClusterId, settings.GroupId, settings.NodeId);

    static IEnumerable<T> Read<T>(SqliteConnection connection, string sql, Func<SqliteDataReader, T> row,
        string id = "")
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.Parameters.AddWithValue("$id", id);
        using var reader = command.ExecuteReader();
        while (reader.Read()) yield return row(reader);
    }
}
