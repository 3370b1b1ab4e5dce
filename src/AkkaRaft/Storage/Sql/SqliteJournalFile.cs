using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>A node's SQLite file: WAL mode, synced commits, and a row that names its owner.</summary>
/// <param name="path">The file.</param>
/// <param name="pageBytes">The page size of a new file: a power of two from 512 to 65536.</param>
internal sealed class SqliteJournalFile(string path, int pageBytes = SqliteJournalFile.SmallPages)
{
    /// <summary>FULL: a commit is on disk. NORMAL loses acknowledged entries in a power failure.</summary>
    const long SynchronousFull = 2;

    /// <summary>SQLite's result codes.</summary>
    const int Corrupt = 11;
    const int NoDatabase = 26;
    const int Busy = 5;
    const int Locked = 6;
    const int ReadOnly = 8;
    const int Full = 13;

    /// <summary>SQLite's default page size, for small rows.</summary>
    public const int SmallPages = 4096;

    /// <summary>The page size for rows of a megabyte, which halves the CPU time.</summary>
    public const int LargePages = 32 * 1024;

    public string ConnectionString { get; } =
        new SqliteConnectionStringBuilder { DataSource = path, Mode = SqliteOpenMode.ReadWriteCreate }.ToString();

    /// <exception cref="RaftStorageException">The file is another node's, or cannot keep what is written.</exception>
    public void Prepare(ClusterId cluster, GroupId group, NodeId node)
    {
        try
        {
            using (var connection = OpenUnpooled())
            {
                RequireWal(connection);
                RequireOwner(connection, cluster, group, node);
            }

            // A new connection: SQLite has another default for a file already in WAL mode.
            using (var connection = OpenUnpooled()) RequireFullSync(connection);
        }
        catch (SqliteException corrupt) when (corrupt.SqliteErrorCode is Corrupt or NoDatabase)
        {
            throw new RaftStorageException(
                $"The file {path} of node \"{node}\" is corrupt, or is not a SQLite database: {corrupt.Message} The "
                + $"node does not start. {SnapshotErrors.Remedies}", corrupt);
        }
        catch (SqliteException broken)
        {
            throw new RaftStorageException(
                $"The journal file {path} of node \"{node}\" cannot be opened and written: {broken.Message} The node "
                + $"does not start. {Remedy(broken)}", broken);
        }
    }

    /// <summary>Durably replaces the owner with <see cref="MovedFile.Owner" />.</summary>
    /// <exception cref="RaftStorageException">It cannot be written.</exception>
    public void MarkMigrated() => Use("written", connection =>
    {
        RequireFullSync(connection);
        return Run(connection, "UPDATE raft_owner SET owner = $owner", MovedFile.Owner);
    });

    /// <summary>Whether <see cref="MarkMigrated"/> was called.</summary>
    /// <exception cref="RaftStorageException">It cannot be read.</exception>
    public bool IsMigrated() => Use("read", OwnerIn) is MovedFile.Owner;

    /// <summary>Closes pooled connections, so that the folder can be moved or deleted.</summary>
    public void CloseIdleConnections()
    {
        using var connection = new SqliteConnection(ConnectionString);
        SqliteConnection.ClearPool(connection);
    }

    object? Use(string verb, Func<SqliteConnection, object?> work)
    {
        try
        {
            using var connection = OpenUnpooled();
            return work(connection);
        }
        catch (SqliteException broken)
        {
            throw new RaftStorageException($"The journal file {path} cannot be {verb}: {broken.Message} "
                + Remedy(broken), broken);
        }
    }

    static string Remedy(SqliteException failure) => failure.SqliteErrorCode switch
    {
        Busy or Locked =>
            "Another program has the file open, such as a SQLite shell or a copy that is being made: end it.",
        ReadOnly =>
            "Let the user that this process runs as write to the file and to its folder, and check that they are "
            + "not mounted read-only.",
        Full => "Free some space there: the disk, or this user's quota, is full.",
        _ => "Check the disk, its free space, the file's permissions, and this process's limit of open files.",
    };

    // Not pooled: has the default settings, and leaves no handle open.
    SqliteConnection OpenUnpooled()
    {
        PrivateFiles.Prepare(path);
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder(ConnectionString)
            { Pooling = false }.ToString());
        connection.Open();
        return connection;
    }

    void RequireWal(SqliteConnection connection)
    {
        // The page size takes effect only in a new file.
        Run(connection, string.Create(CultureInfo.InvariantCulture, $"PRAGMA page_size = {pageBytes}"));
        var mode = Run(connection, "PRAGMA journal_mode = WAL") as string;
        if (!string.Equals(mode, "wal", StringComparison.OrdinalIgnoreCase))
            throw new RaftStorageException(
                $"The journal file {path} cannot be used in WAL mode: SQLite stays in mode \"{mode}\". Network file "
                + "systems cannot do it. Put akka.raft.data-dir on a local disk.");
    }

    void RequireFullSync(SqliteConnection connection)
    {
        // SQLite sets its default at the first read.
        OwnerIn(connection);
        var synchronous = Run(connection, "PRAGMA synchronous");
        if (synchronous is not SynchronousFull)
            throw new RaftStorageException(
                $"The SQLite library of this process opens {path} with synchronous = {synchronous}, the journal "
                + $"needs {SynchronousFull} (FULL): a lower value loses acknowledged entries when the power fails. "
                + "Use SQLitePCLRaw.bundle_e_sqlite3 as Microsoft.Data.Sqlite brings it.");
    }

    // Incrementing the number of starts shows at once whether the file is writable.
    void RequireOwner(SqliteConnection connection, ClusterId cluster, GroupId group, NodeId node)
    {
        using var transaction = connection.BeginTransaction();
        Run(connection,
            "CREATE TABLE IF NOT EXISTS raft_owner (one INTEGER PRIMARY KEY CHECK (one = 1), owner TEXT NOT NULL, "
            + "starts INTEGER NOT NULL)");
        var ours = WalMarker.OwnerOf(cluster, group, node);
        Run(connection, "INSERT INTO raft_owner VALUES (1, $owner, 0) ON CONFLICT DO NOTHING", ours);
        var owner = OwnerIn(connection) as string;
        if (owner == MovedFile.Owner)
            throw new RaftStorageException($"Node \"{node}\" refuses to start: its data is in the write-ahead log of "
                + $"the data folder, and the file {WalMarker.FileName} beside {path}, which says where, is missing. "
                + "Nothing was changed. Restore the entire data-dir, or remove the node and add it again with an empty "
                + "one.");
        if (owner != ours) throw OfAnother(node, path, owner, ours);
        Run(connection, "UPDATE raft_owner SET starts = starts + 1");
        transaction.Commit();
    }

    public static RaftStorageException OfAnother(NodeId node, string file, string? owner, string ours) => new(
        $"Node \"{node}\" refuses to start: the journal file {file} was made for {owner} (cluster/group/node), the "
        + $"configuration says {ours}. Nothing was changed. Correct akka.raft.cluster-id, group or node-id if one of "
        + "them is mistyped; else point akka.raft.data-dir to this node's own folder, or remove the node and add it "
        + "again with an empty one. If all of these are right, the file is corrupt: restore a copy of the entire "
        + "data-dir that was made after the node last ran.");

    static object? OwnerIn(SqliteConnection connection) => Run(connection, "SELECT owner FROM raft_owner");

    // A command that the connection creates joins its open transaction.
    static object? Run(SqliteConnection connection, string sql, string? owner = null)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        if (owner is not null) command.Parameters.AddWithValue("$owner", owner);
        return command.ExecuteScalar();
    }
}
