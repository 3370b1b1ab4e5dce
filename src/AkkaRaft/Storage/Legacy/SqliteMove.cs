using System.Collections.Immutable;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using AkkaRaft.Journals;
using AkkaRaft.Serialization;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>
/// Moves a node's journals from the SQLite file of earlier releases to the log, when the group runs a format that these
/// cannot read. The file stays as it is, and counts until its owner's mark says that the data is elsewhere.
/// </summary>
internal sealed class SqliteMove
{
    /// <summary>Their answers fit into an <see cref="Inbox"/>.</summary>
    const int MostEvents = 500;
    const int MostBytes = 1024 * 1024;

    /// <summary>For the log's files and what is written meanwhile.</summary>
    const long RoomBeside = 64 * 1024 * 1024;

    /// <summary>For one batch: a disk that takes longer hangs.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    readonly ActorSystem _system;
    readonly RaftSettings _settings;
    readonly GroupFolder _folder;
    readonly ILoggingAdapter _log;

    SqliteMove(ActorSystem system, RaftSettings settings, GroupFolder folder)
    {
        _system = system;
        _settings = settings;
        _folder = folder;
        _log = Logging.GetLogger(system, typeof(Raft));
    }

    string File => NodeStorage.FileIn(_folder.Path);

    /// <summary>Returns the log with the data; null if that stays in SQLite for now.</summary>
    /// <exception cref="RaftStorageException">The file is another node's, or cannot be read.</exception>
    public static LogStorage? Run(ActorSystem system, RaftSettings settings, GroupFolder folder, string owner) =>
        new SqliteMove(system, settings, folder).Run(owner);

    LogStorage? Run(string owner)
    {
        var file = new SqliteJournalFile(File);
        file.Prepare(_settings.ClusterId, _settings.GroupId, _settings.NodeId);
        using var connection = new SqliteConnection($"{file.ConnectionString};Pooling=False");
        connection.Open();
        if (!IsDue(connection)) return null;
        var mark = new LogMarker(owner, Math.Max(1, RaftSetup.Of(_system).Entropy()), LogMarkerState.Moving);
        LogStorage? storage = null;
        var isCopied = false;
        DiscardCopy();
        try
        {
            RequireRoom();
            mark.Store(_folder.Files);
            storage = LogStorage.Open(_system, new DataFolder(_settings.DataDir), mark, _folder);
            storage.AddTo(_system);
            Copy(connection, Persistence.Instance.Apply(_system).JournalFor(storage.JournalPluginId));
            if (FileErrors.Exists(SqliteSnapshotFile.PathIn(_folder.Path)))
                SnapshotMove.Copy(SqliteSnapshotFile.PathIn(_folder.Path),
                    SnapshotStore.PersistenceIdOf(_settings.ClusterId, _settings.GroupId, _settings.NodeId),
                    storage.SnapshotFolder);
            isCopied = true;
            // From here on the log counts, and earlier releases refuse the file.
            file.GiveUpTo(MovedFile.Owner);
            storage.Moved();
            _log.Info("node {0}: its journals are now in the data folder's write-ahead log; {1} is no longer used",
                _settings.NodeId, File);
            return storage;
        }
        catch (Exception failure) when (IsOfStorage(failure))
        {
            storage?.Leave();
            // A commit that failed may be on the disk all the same: only the next start knows.
            if (!isCopied) DiscardCopy();
            _log.Warning("node {0}: its journals stay in {1} until the next start, because they cannot be moved to the "
                + "write-ahead log: {2}", _settings.NodeId, File, failure.Message);
            return null;
        }
    }

    static bool IsOfStorage(Exception failure) => failure is IOException or UnauthorizedAccessException
        or TimeoutException or RaftStorageException or InvalidDataException or SqliteException;

    /// <summary>SQLite and the next try need the room.</summary>
    void DiscardCopy()
    {
        try
        {
            if (LogMarker.Read(_folder.Files) is { State: LogMarkerState.Moving } unfinished)
                LogStorage.Discard(_system, _settings, _folder, unfinished);
        }
        catch (Exception failure)
            when (IsOfStorage(failure) || failure is RaftInvariantException or JournalRefusedException)
        {
            _log.Warning("node {0}: data copied by an unfinished migration to the write-ahead log stays on disk for "
                + "now: {1}",
                _settings.NodeId, failure.Message);
        }
    }

    /// <summary>Whether an earlier release could not go on with this data anyway.</summary>
    bool IsDue(SqliteConnection connection)
    {
        try
        {
            return HasJournal(connection) && NewestFormat(connection) >= Formats.OwnLog;
        }
        catch (Exception damaged) when (damaged is SqliteException or SerializationException)
        {
            // The node reads it, too, and says what to do.
            return false;
        }
    }

    static bool HasJournal(SqliteConnection connection) =>
        Read(connection, "SELECT 1 FROM sqlite_master WHERE name = 'journal'", _ => true).Any();

    int NewestFormat(SqliteConnection connection)
    {
        var serializer = new RaftJournalSerializer(null!);
        var newest = Read(connection, "SELECT message, manifest FROM journal WHERE persistence_id = $id "
            + "AND deleted = 0 AND manifest = 'EA' ORDER BY sequence_number DESC LIMIT 1",
            row => serializer.FromBinary((byte[])row[0], row.GetString(1)), IdOf(JournalKind.Log));
        return newest.FirstOrDefault() is EntriesAppended { Entries: [.., var last] } ? last.Moment.Format : 0;
    }

    void RequireRoom()
    {
        var snapshots = new FileInfo(SqliteSnapshotFile.PathIn(_folder.Path));
        var needed = new FileInfo(File).Length + (snapshots.Exists ? snapshots.Length : 0) + RoomBeside;
        var free = new DriveInfo(_folder.Path).AvailableFreeSpace;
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
                bytes += ((MovedEvent)one.Payload).Payload.Length;
                if (events.Count < MostEvents && bytes < MostBytes) continue;
                Write(events, journal);
                (events, bytes) = ([], 0);
            }

            if (events.Count > 0) Write(events, journal);
        }
    }

    // Deleted rows are no events, but their numbers count: the last one may be deleted.
    static IEnumerable<Persistent> Events(SqliteConnection connection, string id) => Read(connection,
        "SELECT sequence_number, deleted, message, identifier, manifest, writer_uuid FROM journal "
        + "WHERE persistence_id = $id AND sequence_number >= coalesce((SELECT min(sequence_number) FROM journal "
        + "WHERE persistence_id = $id AND deleted = 0), 0) ORDER BY sequence_number",
        row => new Persistent(
            row.GetBoolean(1) ? new MovedEvent(EventWriter.Rejected, "", [])
                : new MovedEvent(row.GetInt32(3), row.IsDBNull(4) ? "" : row.GetString(4), (byte[])row[2]),
            row.GetInt64(0), id, null, false, ActorRefs.NoSender, row.IsDBNull(5) ? "" : row.GetString(5)), id);

    void Write(IReadOnlyList<Persistent> events, IActorRef journal)
    {
        using var inbox = Inbox.Create(_system);
        inbox.Send(journal, new WriteMessages([.. events.Select(one => new AtomicWrite(one))], inbox.Receiver, 0));
        for (var left = events.Count + 1; left > 0; left--)
        {
            if (inbox.Receive(Patience) is WriteMessagesFailed { Cause: var cause })
                throw cause as IOException ?? new IOException(cause.Message, cause);
        }
    }

    string IdOf(JournalKind kind) =>
        NodeJournal.PersistenceIdOf(kind, _settings.ClusterId, _settings.GroupId, _settings.NodeId);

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
