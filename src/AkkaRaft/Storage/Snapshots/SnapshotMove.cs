using System.Runtime.Serialization;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>
/// Copies a node's newest snapshot from the SQLite file of released versions into files. The SQLite file stays as it
/// is.
/// </summary>
internal static class SnapshotMove
{
    /// <summary>
    /// When it returns, the folder has the newest snapshot of the SQLite file, durably, and no other. After any
    /// interruption it can be called again. The node must not run.
    /// </summary>
    /// <param name="snapshotsDb">The file <c>snapshots.db</c>.</param>
    /// <param name="persistenceId">See <see cref="SnapshotStore.PersistenceIdOf"/>.</param>
    /// <param name="folder">Where the files are to be.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    /// <exception cref="SqliteException">SQLite cannot read the file.</exception>
    /// <exception cref="IOException">The folder cannot be written, or the disk is full.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static void Copy(string snapshotsDb, string persistenceId, IDiskFolder folder)
    {
        var options = new SnapshotOptions { PluginId = "", Place = folder.Path, Folder = folder };
        var there = SnapshotNames.ReadDirectory(folder);
        DeleteOthers(folder, there);
        using var rows = new SqliteConnection(new SqliteConnectionStringBuilder
            { DataSource = snapshotsDb, Mode = SqliteOpenMode.ReadOnly, Pooling = false }.ToString());
        rows.Open();
        var newest = Directory(rows, snapshotsDb, persistenceId)?.Slots.MaxBy(slot => slot.Snapshot.Last.Index);
        if (newest is null && there is null) return;
        if (newest is null || there?.Slots is not [var only] || only.Snapshot != newest.Snapshot)
        {
            // Never a number that the directory may name until the new one is stored.
            var number = (there?.LastSlot ?? 0) + 1;
            SnapshotSlot[] slots = newest is null ? [] : [Written(newest, number)];
            Wait(answer => SnapshotNames.WriteDirectory(folder,
                there = new SnapshotDirectory((there?.Version ?? 0) + 1, slots) { LastSlot = number }, answer));
        }

        DeleteOthers(folder, there);

        SnapshotSlot Written(SnapshotSlot source, int number)
        {
            var writer = new FileWriter(folder, SnapshotNames.OfSlot(number), number, new Inline(), options,
                SnapshotStore.AheadOfDisk);
            try
            {
                for (var row = 1; row <= source.Chunks; row++)
                {
                    var bytes = Row(rows, snapshotsDb, $"{persistenceId}/{source.Number}", row);
                    writer.Add(bytes, isLast: row == source.Chunks, Throw);
                }
            }
            finally
            {
                writer.End();
            }

            return writer.Length == source.Snapshot.Length && writer.Checksum == source.Snapshot.Checksum
                ? writer.ToSlot(source.Snapshot.Meta)
                : throw new InvalidDataException($"The snapshot {persistenceId}/{source.Number} in {snapshotsDb} is "
                    + $"corrupt: its {writer.Length} bytes have the checksum {writer.Checksum:x16}; "
                    + $"{source.Snapshot.Length} bytes with {source.Snapshot.Checksum:x16} were written.");
        }
    }

    // Of an interrupted copy, or of an earlier one.
    static void DeleteOthers(IDiskFolder folder, SnapshotDirectory? directory)
    {
        foreach (var slot in SnapshotNames.SlotsIn(folder).ToArray())
        {
            if (directory?.Slots.Any(named => named.Number == slot) != true) folder.Delete(SnapshotNames.OfSlot(slot));
        }
    }

    static SnapshotDirectory? Directory(SqliteConnection rows, string file, string persistenceId)
    {
        using var command = rows.CreateCommand();
        // The file of a node with another snapshot store has no such table.
        command.CommandText = "SELECT 1 FROM sqlite_master WHERE name = 'snapshot'";
        if (command.ExecuteScalar() is null) return null;
        command.CommandText = "SELECT MAX(sequence_number) FROM snapshot WHERE persistence_id = $id";
        command.Parameters.AddWithValue("$id", persistenceId);
        return command.ExecuteScalar() is long number
            ? Read(rows, file, persistenceId, number,
                bytes => SnapshotFormat.Read(Parser<Serialization.Proto.SnapshotDirectory>.Read(bytes)))
            : null;
    }

    static ReadOnlyMemory<byte> Row(SqliteConnection rows, string file, string id, int number) =>
        Read(rows, file, id, number, SnapshotFormat.ReadChunk).Bytes;

    static T Read<T>(SqliteConnection rows, string file, string id, long number, Func<byte[], T> parse)
    {
        using var command = rows.CreateCommand();
        command.CommandText = "SELECT snapshot FROM snapshot WHERE persistence_id = $id AND sequence_number = $number";
        command.Parameters.AddWithValue("$id", id);
        command.Parameters.AddWithValue("$number", number);
        try
        {
            return command.ExecuteScalar() is byte[] bytes
                ? parse(bytes)
                : throw new InvalidDataException($"Row {number} of {id} in {file} is missing.");
        }
        catch (Exception damage) when (damage is SerializationException or InvalidProtocolBufferException)
        {
            throw new InvalidDataException($"Row {number} of {id} in {file} is corrupt: {damage.Message}", damage);
        }
    }

    static void Throw(Exception? failure)
    {
        if (failure is not null) throw failure;
    }

    static void Wait(Action<Action<Exception?>> errand) => new Inline().Run(errand, Throw);

    /// <summary>Waits for each errand.</summary>
    sealed class Inline : IDiskIoQueue
    {
        public void Run(Action<Action<Exception?>> errand, Action<Exception?> done)
        {
            using var answered = new ManualResetEventSlim();
            Exception? failure = null;
            errand(answer =>
            {
                failure = answer;
                answered.Set();
            });
            answered.Wait();
            done(failure);
        }
    }
}
