using System.Runtime.Serialization;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>
/// Migrates a node's newest snapshot from the legacy SQLite file to plain files. The SQLite file is not changed.
/// </summary>
internal static class SnapshotMove
{
    /// <summary>
    /// On return, the folder durably holds the SQLite file's newest snapshot, and no other. It can be called again
    /// after any interruption. The node must not be running.
    /// </summary>
    /// <param name="snapshotsDb">The file <c>snapshots.db</c>.</param>
    /// <param name="persistenceId">See <see cref="SnapshotStore.PersistenceIdOf"/>.</param>
    /// <param name="folder">The target folder.</param>
    /// <exception cref="InvalidDataException">The snapshot is corrupt.</exception>
    /// <exception cref="SqliteException">SQLite cannot read the file.</exception>
    /// <exception cref="IOException">The folder cannot be written, or the disk is full.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static void Copy(string snapshotsDb, string persistenceId, IDiskFolder folder)
    {
        var options = new SnapshotOptions { PluginId = "", Location = folder.Path, Folder = folder };
        var existing = SnapshotNames.ReadDirectory(folder);
        DeleteOthers(folder, existing);
        using var rows = Open(snapshotsDb);
        var newest = Directory(rows, snapshotsDb, persistenceId)?.Slots.MaxBy(slot => slot.Snapshot.Last.Index);
        if (newest is null && existing is null) return;
        if (newest is null || existing?.Slots is not [var only] || only.Snapshot != newest.Snapshot)
        {
            // An unused number: the old list of snapshots stays valid until the new one is stored.
            var number = (existing?.LastSlot ?? 0) + 1;
            SnapshotSlot[] slots = newest is null ? [] : [Written(newest, number)];
            var next = existing = new SnapshotDirectory((existing?.Version ?? 0) + 1, slots) { LastSlot = number };
            RunAndWait(answer => SnapshotNames.WriteDirectory(folder, next, answer), Throw);
        }

        DeleteOthers(folder, existing);

        SnapshotSlot Written(SnapshotSlot source, int number)
        {
            var writer = new FileWriter(
                folder, SnapshotNames.OfSlot(number), RunAndWait, options, SnapshotReceiver.MaxUnsynced);
            try
            {
                for (var row = 1; row <= source.Chunks; row++)
                {
                    var chunk = Read(rows, snapshotsDb, $"{persistenceId}/{source.Number}", row,
                        SnapshotFormat.ReadChunk);
                    writer.Add(chunk.Bytes, isLast: row == source.Chunks, Throw);
                }
            }
            finally
            {
                writer.End();
            }

            return writer.Length == source.Snapshot.Length && writer.Checksum == source.Snapshot.Checksum
                ? writer.ToSlot(number, source.Snapshot.Meta)
                : throw new InvalidDataException($"The snapshot {persistenceId}/{source.Number} in {snapshotsDb} is "
                    + $"corrupt: its {writer.Length} bytes have the checksum {writer.Checksum:x16}; "
                    + $"{source.Snapshot.Length} bytes with {source.Snapshot.Checksum:x16} were written.");
        }
    }

    /// <summary>Whether the SQLite file has a snapshot of this node.</summary>
    public static bool HasAny(string snapshotsDb, string persistenceId)
    {
        using var rows = Open(snapshotsDb);
        return Directory(rows, snapshotsDb, persistenceId)?.Slots.Count > 0;
    }

    static SqliteConnection Open(string snapshotsDb)
    {
        var rows = new SqliteConnection(new SqliteConnectionStringBuilder
            { DataSource = snapshotsDb, Mode = SqliteOpenMode.ReadOnly, Pooling = false }.ToString());
        rows.Open();
        return rows;
    }

    // Deletes the files that an interrupted or earlier copy has left.
    static void DeleteOthers(IDiskFolder folder, SnapshotDirectory? directory)
    {
        foreach (var slot in SnapshotNames.SlotsIn(folder).ToArray())
        {
            if (directory?.Slots.Any(named => named.Number == slot) != true) folder.Delete(SnapshotNames.OfSlot(slot));
        }
    }

    static SnapshotDirectory? Directory(SqliteConnection rows, string file, string id) =>
        // The file of a node with another snapshot store has no such table.
        Query(rows, "SELECT 1 FROM sqlite_master WHERE name = 'snapshot'", id) is not null
        && Query(rows, "SELECT MAX(sequence_number) FROM snapshot WHERE persistence_id = $id", id) is long number
            ? Read(rows, file, id, number,
                bytes => SnapshotFormat.Read(Parser<Serialization.Proto.SnapshotDirectory>.Read(bytes)))
            : null;

    static object? Query(SqliteConnection rows, string sql, string id, long number = 0)
    {
        using var command = rows.CreateCommand();
        command.CommandText = sql;
        command.Parameters.AddWithValue("$id", id);
        command.Parameters.AddWithValue("$number", number);
        return command.ExecuteScalar();
    }

    static T Read<T>(SqliteConnection rows, string file, string id, long number, Func<byte[], T> parse)
    {
        const string select = "SELECT snapshot FROM snapshot WHERE persistence_id = $id AND sequence_number = $number";
        try
        {
            return Query(rows, select, id, number) is byte[] bytes
                ? parse(bytes)
                : throw new InvalidDataException($"Row {number} of {id} in {file} is missing.");
        }
        catch (Exception cause) when (cause is SerializationException or InvalidProtocolBufferException)
        {
            throw new InvalidDataException($"Row {number} of {id} in {file} is corrupt: {cause.Message}", cause);
        }
    }

    static void Throw(Exception? failure)
    {
        if (failure is not null) throw failure;
    }

    /// <summary>A <see cref="DiskRunner"/> that blocks its caller.</summary>
    static void RunAndWait(Action<Action<Exception?>> operation, Action<Exception?> done)
    {
        var ended = new TaskCompletionSource<Exception?>();
        operation(ended.SetResult);
        done(ended.Task.Result);
    }
}
