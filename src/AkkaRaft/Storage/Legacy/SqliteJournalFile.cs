using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>
/// The SQLite file in which releases up to 0.6 could keep a node's two journals. One of its rows names the owner.
/// </summary>
internal sealed class SqliteJournalFile(string path)
{
    /// <summary>SQLite's result codes.</summary>
    const int Corrupt = 11;
    const int NoDatabase = 26;
    const int Busy = 5;
    const int Locked = 6;
    const int ReadOnly = 8;
    const int Full = 13;

    /// <summary>The owner, or <see cref="MovedFile.Owner" />; null if a first start ended too early.</summary>
    /// <exception cref="RaftStorageException">The file cannot be read.</exception>
    public string? ReadOwner() => Use("read", connection => HasTable(connection, "raft_owner")
        ? Run(connection, "SELECT owner FROM raft_owner")
        : null) as string;

    /// <summary>Whether <see cref="MarkMigrated"/> was called.</summary>
    /// <exception cref="RaftStorageException">The file cannot be read.</exception>
    public bool IsMigrated() => ReadOwner() == MovedFile.Owner;

    /// <summary>Whether any event was ever stored: a deletion keeps a journal's last row.</summary>
    /// <exception cref="RaftStorageException">The file cannot be read.</exception>
    public bool HasEvents() => Use("read", connection => HasTable(connection, "journal")
        ? Run(connection, "SELECT 1 FROM journal LIMIT 1")
        : null) is not null;

    /// <summary>Durably replaces the owner with <see cref="MovedFile.Owner" />.</summary>
    /// <exception cref="RaftStorageException">The file cannot be written.</exception>
    public void MarkMigrated() => Use("written", connection =>
    {
        // With a lower level, a power failure could undo the commit.
        Run(connection, "PRAGMA synchronous = FULL");
        return Run(connection, "UPDATE raft_owner SET owner = $value", MovedFile.Owner);
    });

    /// <summary>Reads and verifies a journal's events, from the first one that is not deleted.</summary>
    /// <exception cref="InvalidDataException">An event is missing or corrupt.</exception>
    /// <exception cref="SqliteException">SQLite cannot read the file.</exception>
    public IEnumerable<Persistent> Events(string persistenceId)
    {
        using var connection = Open();
        using var command = Command(connection,
            "SELECT sequence_number, deleted, message, identifier, manifest, writer_uuid FROM journal "
            + "WHERE persistence_id = $value AND sequence_number >= coalesce((SELECT min(sequence_number) FROM journal "
            + "WHERE persistence_id = $value AND deleted = 0), 0) ORDER BY sequence_number", persistenceId);
        using var row = command.ExecuteReader();
        long? previous = null;
        while (row.Read())
        {
            var number = row.GetInt64(0);
            if (number - 1 > previous)
                throw new InvalidDataException($"Event {previous + 1} of {persistenceId} is missing.");
            previous = number;
            yield return new Persistent(EventIn(row, persistenceId), number, persistenceId, null, false,
                ActorRefs.NoSender, row[5] as string ?? "");
        }
    }

    /// <summary>Advice for an operator.</summary>
    public static string Remedy(SqliteException failure) => failure.SqliteErrorCode switch
    {
        Corrupt or NoDatabase => $"The file is corrupt, or is not a SQLite database. {SnapshotErrors.Remedies}",
        Busy or Locked =>
            "Another program has the file open, such as a SQLite shell or a copy that is being made: end it.",
        ReadOnly =>
            "Let the user that this process runs as write to the file and to its folder, and check that they are "
            + "not mounted read-only.",
        Full => "Free some space there: the disk, or this user's quota, is full.",
        _ => "Check the disk, its free space, the file's permissions, and this process's limit of open files.",
    };

    static SerializedEvent EventIn(SqliteDataReader row, string persistenceId)
    {
        // A deleted row becomes a rejected event, to keep its sequence number: the last row may be deleted.
        if (row.GetBoolean(1)) return new SerializedEvent(EventWriter.Rejected, "", []);
        var what = $"Event {row.GetInt64(0)} of {persistenceId} is corrupt";
        if (row[2] is not byte[] message || row[3] is not (long)RaftJournalSerializer.Id
            || row[4] is not string manifest) throw new InvalidDataException($"{what}.");
        try
        {
            // SQLite has no checksums, and in the WAL these bytes would get a valid one.
            RaftJournalSerializer.Read(message, manifest);
            return new SerializedEvent(RaftJournalSerializer.Id, manifest, message);
        }
        catch (Exception cause) when (cause is SerializationException or InvalidProtocolBufferException)
        {
            throw new InvalidDataException($"{what}: {cause.Message}", cause);
        }
    }

    object? Use(string verb, Func<SqliteConnection, object?> work)
    {
        try
        {
            using var connection = Open();
            return work(connection);
        }
        catch (SqliteException broken)
        {
            throw new RaftStorageException($"The journal file {path} cannot be {verb}: {broken.Message} "
                + Remedy(broken), broken);
        }
    }

    // Not pooled, so that no handle stays open. A missing file is an error: an empty one would look like a new node.
    SqliteConnection Open()
    {
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder
            { DataSource = path, Mode = SqliteOpenMode.ReadWrite, Pooling = false }.ToString());
        connection.Open();
        return connection;
    }

    static bool HasTable(SqliteConnection connection, string name) =>
        Run(connection, "SELECT 1 FROM sqlite_master WHERE name = $value", name) is not null;

    static object? Run(SqliteConnection connection, string sql, string value = "")
    {
        using var command = Command(connection, sql, value);
        return command.ExecuteScalar();
    }

    static SqliteCommand Command(SqliteConnection connection, string sql, string value)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        command.Parameters.AddWithValue("$value", value);
        return command;
    }
}
