using System.Runtime.Serialization;
using AkkaRaft.Backups;
using AkkaRaft.Client;
using AkkaRaft.Offline;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft;

/// <summary>
/// The log and the snapshot in a stopped node's data folder, or the snapshot in a backup, as JSON. It needs none of the
/// application's types, and changes nothing.
/// </summary>
internal sealed class RaftStoredData : IDisposable
{
    readonly string _path;
    readonly StoredSnapshot? _snapshot;
    readonly Func<IEnumerable<ReadOnlyMemory<byte>>> _content;
    readonly IReadOnlyList<LogEntry> _entries;
    readonly IDisposable _held;

    RaftStoredData(string path, StoredSnapshot? snapshot, Func<IEnumerable<ReadOnlyMemory<byte>>> content,
        IReadOnlyList<LogEntry> entries, IDisposable held) =>
        (_path, _snapshot, _content, _entries, _held) = (path, snapshot, content, entries, held);

    /// <summary>The last entry that the snapshot covers; null if there is no snapshot.</summary>
    public EntryId? SnapshotLast => _snapshot?.Last;

    /// <summary>The first and the last entry of the log; null if it has none, as in a backup.</summary>
    public (EntryId First, EntryId Last)? Log => _entries is [var first, ..] ? (first.Id, _entries[^1].Id) : null;

    /// <summary>Why the log ends before its last stored entry; null unless it is corrupt.</summary>
    public string? Corruption { get; private init; }

    /// <summary>Opens a folder or a file. No node can start on the folder until this is disposed of.</summary>
    /// <param name="path">A data folder, <see cref="RaftSettings.DataDir"/>, or a backup.</param>
    /// <param name="group">The group; it may be null if there is only one.</param>
    /// <exception cref="RaftStorageException">The folder is in use, has no such log, or cannot be read.</exception>
    /// <exception cref="RaftBackupException">The file is not an intact backup.</exception>
    public static RaftStoredData Open(string path, GroupId? group = null)
    {
        BackupStore.RequireLocal(path);
        if (!File.Exists(path)) return OpenFolder(Path.GetFullPath(path), group);
        var backup = BackupFile.Open(path);
        if (group is null || group == backup.Header.Group) return Of(path, backup);
        backup.Dispose();
        throw new RaftStorageException($"The backup {path} is of group {backup.Header.Group}, not {group}.");
    }

    /// <summary>The entries of the log, in order. The last ones may never have been committed.</summary>
    /// <param name="raw">Whether payloads keep their stored form, <c>[["Seat"],"A1"]</c> for
    /// <c>{"Seat":"A1"}</c>.</param>
    public IEnumerable<RaftStoredEntry> Entries(bool raw = false) => StoredEntries.Of(_entries, raw);

    /// <summary>The rows in the snapshot, by table and key. A state in fields is one row without a table.</summary>
    /// <param name="raw">As for <see cref="Entries"/>.</param>
    /// <exception cref="RaftStorageException">The snapshot is corrupt, or is an application's byte stream.</exception>
    public IAsyncEnumerable<RaftStoredRow> Rows(bool raw = false) => RowsWith(null, RaftRowFilter.All, raw);

    /// <summary>All rows of the other tables, and those of one table that match a filter.</summary>
    /// <exception cref="ArgumentException">A key does not fit the table.</exception>
    internal async IAsyncEnumerable<RaftStoredRow> RowsWith(string? table, RaftRowFilter filter, bool raw)
    {
        var rows = ReadRows(table, filter, raw).GetAsyncEnumerator();
        await using var closing = rows.NoContext();
        while (true)
        {
            try
            {
                if (!await rows.MoveNextAsync().NoContext()) break;
            }
            catch (Exception cause) when (IsUnreadable(cause))
            {
                throw Unreadable($"The snapshot in {_path}", cause);
            }

            yield return rows.Current;
        }
    }

    /// <summary>The data of an open backup, which it then owns.</summary>
    internal static RaftStoredData Of(string name, BackupFile backup) =>
        new(name, backup.Header.Snapshot, () => backup.Content(), [], backup);

    /// <summary>Passes each stored table to a function, which must read all its rows or return false to stop.</summary>
    /// <returns>The library's own state; null if there is no snapshot, or if its state is not in tables.</returns>
    /// <exception cref="RaftStorageException">The snapshot is corrupt.</exception>
    internal async Task<ReplicatedState?> ReadTables(Func<SavedTable, Task<bool>> read)
    {
        if (_snapshot is null) return null;
        try
        {
            using var pieces = _content().GetEnumerator();
            var (reader, state) = (SnapshotReader.Of(_snapshot, pieces), new ReplicatedState());
            var header = await SnapshotLayout.ReadHeader(reader).NoContext();
            if (header.Form != Proto.SnapshotForm.Tables) return null;
            await SnapshotLayout.Restore(reader, state).NoContext();
            await foreach (var table in TableSnapshots.Read(header, reader).NoContext())
            {
                if (!await read(table).NoContext()) break;
            }

            return state;
        }
        catch (Exception cause) when (IsUnreadable(cause))
        {
            throw Unreadable($"The snapshot in {_path}", cause);
        }
    }

    /// <summary>Releases the folder or the file.</summary>
    public void Dispose() => _held.Dispose();

    static FolderLock Lock(string walFolder, string path)
    {
        try
        {
            return FolderLock.Take(walFolder);
        }
        catch (RaftStorageException held)
        {
            throw new RaftStorageException($"{path} cannot be locked for reading. If its node is running, stop it, or "
                + "take a backup and read that. Otherwise check the folder's permissions.", held);
        }
    }

    static RaftStoredData OpenFolder(string path, GroupId? wanted)
    {
        var hasWal = WalStorage.ExistsIn(path);
        var copy = MigratedCopy.Of(path, wanted);
        if (copy is null && !hasWal)
            throw new RaftStorageException($"{path} is neither a backup nor a folder with a log. Name a backup, or "
                + "the folder in akka.raft.data-dir. For a node in a database, make a backup.");
        var held = copy ?? (IDisposable)Lock(WalStorage.FolderIn(path), path);
        WalScan? wal = null;
        try
        {
            if (copy is not null && wanted is null && RaftOfflineLog.GroupsInWal(path).ToList() is [_, ..] others)
                throw NameOne(path, [.. others, .. copy.Groups]);
            var data = new DataFolder(copy?.DataDir ?? path);
            wal = StoredNode.Scan(data);
            var groups = wal.Contents.Groups.Select(one => (Number: one.Key, Id: WalMarker.IdsOf(one.Value).Group))
                .ToList();
            if (groups.FindAll(one => wanted is null || one.Id == wanted) is not [var (number, group)])
                throw NameOne(path, groups.Select(one => one.Id));

            var log = new StoredNode(wal, number, group).ReadLog();
            var folder = new DiskFolder(data.SnapshotsOf(group));
            var newest = StoredNode.Newest(folder, SnapshotNames.ReadDirectory(folder)?.Newest);
            var opened = new RaftStoredData(path, newest?.Snapshot, () => StoredNode.Pieces(folder, newest!),
                log.Entries, held) { Corruption = log.Fault?.ToString() ?? wal.LostEnd };
            held = null;
            return opened;
        }
        catch (Exception cause) when (IsUnreadable(cause))
        {
            throw Unreadable($"The data in {path}", cause);
        }
        finally
        {
            wal?.Close();
            held?.Dispose();
        }
    }

    static RaftStorageException NameOne(string path, IEnumerable<GroupId> groups) => new(
        $"The groups in {path} are [{string.Join(", ", groups.Select(id => id.Value).Order(StringComparer.Ordinal))}]. "
        + "Name one of them.");

    static bool IsUnreadable(Exception cause) => cause is IOException or UnauthorizedAccessException
        or InvalidDataException or SerializationException or JournalRefusedException or RaftInvariantException;

    static RaftStorageException Unreadable(string what, Exception cause) => new(
        $"{what} cannot be read: {FileErrors.MessageOf(cause).TrimEnd('.')}. Nothing was changed. For a folder, "
        + "akkaraft check says more.", cause);

    async IAsyncEnumerable<RaftStoredRow> ReadRows(string? filtered, RaftRowFilter filter, bool raw)
    {
        if (_snapshot is null) yield break;
        using var pieces = _content().GetEnumerator();
        var reader = SnapshotReader.Of(_snapshot, pieces);
        var header = await SnapshotLayout.ReadHeader(reader).NoContext();
        await SnapshotLayout.Restore(reader, new ReplicatedState()).NoContext();
        switch (header.Form)
        {
            case Proto.SnapshotForm.Tables:
                await foreach (var table in TableSnapshots.Read(header, reader).NoContext())
                {
                    var range = table.Name == filtered ? filter.RangeFor(table.KeyShape) : KeyRange.All;
                    var isListed = table.Name == filtered || table.Name != SchemaRecord.Name;
                    await foreach (var row in table.Rows.Where(row => isListed && range.Has(row.Key)).NoContext())
                        yield return RowOf(table.Name, KeyText.Of(row.Key), TableImage.ValueOf(row, table.Forms));
                }

                break;
            case Proto.SnapshotForm.Value:
                var state = await reader.Read(header.StateLength, "its state").NoContext();
                await reader.RequireEnd().NoContext();
                yield return RowOf(null, "null", new Payload(header.Serializer, header.Manifest, state));
                break;
            default:
                throw new RaftStorageException($"The snapshot in {_path} has the streaming form, whose bytes only the "
                    + "application can read. Query the running group instead.");
        }

        RaftStoredRow RowOf(string? table, string key, Payload? value) => StoredEntries.RowOf(table, key, value, raw);
    }
}
