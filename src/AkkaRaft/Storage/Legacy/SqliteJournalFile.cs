using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>A node's SQLite file: WAL mode, synced commits, and a mark of its owner.</summary>
internal sealed class SqliteJournalFile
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

    /// <summary>SQLite's default; for small rows.</summary>
    public const int SmallPages = 4096;

    /// <summary>For rows of a megabyte: half the CPU of small pages.</summary>
    public const int LargePages = 32 * 1024;

    readonly string _path;
    readonly int _pageBytes;

    /// <summary><paramref name="pageBytes"/>: for a new file, a power of two from 512 to 65536.</summary>
    public SqliteJournalFile(string path, int pageBytes = SmallPages)
    {
        _path = path;
        _pageBytes = pageBytes;
        ConnectionString = new SqliteConnectionStringBuilder
            { DataSource = path, Mode = SqliteOpenMode.ReadWriteCreate }.ToString();
    }

    public string ConnectionString { get; }

    /// <exception cref="RaftStorageException">The file is another node's, or cannot keep what is written.</exception>
    public void Prepare(ClusterId cluster, GroupId group, NodeId node)
    {
        try
        {
            using (var connection = Fresh())
            {
                RequireWal(connection);
                RequireOwner(connection, cluster, group, node);
            }

            // A new connection: SQLite has another default for a file already in WAL mode.
            using (var connection = Fresh()) RequireFullSync(connection);
        }
        catch (SqliteException damaged) when (damaged.SqliteErrorCode is Corrupt or NoDatabase)
        {
            throw new RaftStorageException(
                $"The file {_path} of node \"{node}\" is corrupt, or is not a SQLite database: {damaged.Message} The "
                + $"node does not start. {SnapshotErrors.Remedies}", damaged);
        }
        catch (SqliteException broken)
        {
            throw new RaftStorageException(
                $"The journal file {_path} of node \"{node}\" cannot be opened and written: {broken.Message} The node "
                + $"does not start. {Remedy(broken)}", broken);
        }
    }

    /// <summary>In place of the owner: where the data is now. Durable when it returns.</summary>
    /// <exception cref="RaftStorageException">It cannot be written.</exception>
    public void GiveUpTo(string place)
    {
        try
        {
            using var connection = Fresh();
            RequireFullSync(connection);
            Run(connection, null, "UPDATE raft_owner SET owner = $owner", place);
        }
        catch (SqliteException broken)
        {
            throw new RaftStorageException($"The journal file {_path} cannot be written: {broken.Message} "
                + Remedy(broken), broken);
        }
    }

    /// <summary>Whether <see cref="GiveUpTo"/> was done.</summary>
    /// <exception cref="RaftStorageException">It cannot be read.</exception>
    public bool IsGivenUp()
    {
        try
        {
            using var connection = Fresh();
            return Scalar(connection, "SELECT owner FROM raft_owner") is MovedFile.Owner;
        }
        catch (SqliteException broken)
        {
            throw new RaftStorageException($"The journal file {_path} cannot be read: {broken.Message} "
                + Remedy(broken), broken);
        }
    }

    /// <summary>Lets the folder be moved or deleted.</summary>
    public void CloseIdleConnections()
    {
        using var connection = new SqliteConnection(ConnectionString);
        SqliteConnection.ClearPool(connection);
    }

    static string Remedy(SqliteException failure) => failure.SqliteErrorCode switch
    {
        Busy or Locked =>
            "Another program has the file open, such as a SQLite shell or a copy that is being made: end it.",
        ReadOnly =>
            "Let the user that this process runs as write to the file and to its folder, and see that they are not "
            + "mounted read-only.",
        Full => "Make room there: the disk, or this user's share of it, is full.",
        _ => "See whether the disk works and has room, and whether this process may open the file, and as many as it "
            + "needs.",
    };

    // Not pooled: has the default settings, and leaves no handle open.
    SqliteConnection Fresh()
    {
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder(ConnectionString)
            { Pooling = false }.ToString());
        connection.Open();
        return connection;
    }

    void RequireWal(SqliteConnection connection)
    {
        // Only for a new file.
        Run(connection, null, string.Create(CultureInfo.InvariantCulture, $"PRAGMA page_size = {_pageBytes}"));
        // The file keeps the mode.
        var mode = Scalar(connection, "PRAGMA journal_mode = WAL") as string;
        if (!string.Equals(mode, "wal", StringComparison.OrdinalIgnoreCase))
            throw new RaftStorageException(
                $"The journal file {_path} cannot be used in WAL mode: SQLite stays in mode \"{mode}\". Network file "
                + "systems cannot do it. Put akka.raft.data-dir on a local disk.");
    }

    void RequireFullSync(SqliteConnection connection)
    {
        // SQLite sets its default at the first read.
        Scalar(connection, "SELECT owner FROM raft_owner");
        var synchronous = Scalar(connection, "PRAGMA synchronous");
        if (synchronous is not SynchronousFull)
            throw new RaftStorageException(
                $"The SQLite library of this process opens {_path} with synchronous = {synchronous}, the journal "
                + $"needs {SynchronousFull} (FULL): a lower value loses acknowledged entries when the power fails. "
                + "Use SQLitePCLRaw.bundle_e_sqlite3 as Microsoft.Data.Sqlite brings it.");
    }

    // Counting the starts shows at once whether the file is writable.
    void RequireOwner(SqliteConnection connection, ClusterId cluster, GroupId group, NodeId node)
    {
        using var transaction = connection.BeginTransaction();
        Run(connection, transaction,
            "CREATE TABLE IF NOT EXISTS raft_owner (one INTEGER PRIMARY KEY CHECK (one = 1), owner TEXT NOT NULL, "
            + "starts INTEGER NOT NULL)");
        var ours = $"{cluster}/{group}/{node}";
        Run(connection, transaction, "INSERT INTO raft_owner VALUES (1, $owner, 0) ON CONFLICT DO NOTHING", ours);
        var owner = Scalar(connection, "SELECT owner FROM raft_owner", transaction) as string;
        if (owner == MovedFile.Owner)
            throw new RaftStorageException($"Node \"{node}\" refuses to start: its data is in the write-ahead log of "
                + $"the data folder, and the file {LogMarker.FileName} beside {_path}, which says where, is missing. "
                + "Nothing was changed. Restore the entire data-dir, or remove the node and add it again with an empty "
                + "one.");
        if (owner != ours) throw OfAnother(node, _path, owner, ours);
        Run(connection, transaction, "UPDATE raft_owner SET starts = starts + 1");
        transaction.Commit();
    }

    public static RaftStorageException OfAnother(NodeId node, string file, string? owner, string ours) => new(
        $"Node \"{node}\" refuses to start: the journal file {file} was made for {owner} (cluster/group/node), the "
        + $"configuration says {ours}. Nothing was changed. Correct akka.raft.cluster-id, group or node-id if one of "
        + "them is mistyped; else point akka.raft.data-dir to this node's own folder, or remove the node and add it "
        + "again with an empty one. If all of these are right, the file is corrupt: restore a copy of the entire "
        + "data-dir that was made after the node last ran.");

    static object? Scalar(SqliteConnection connection, string sql, SqliteTransaction? transaction = null)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.Transaction = transaction;
        return command.ExecuteScalar();
    }

    static void Run(SqliteConnection connection, SqliteTransaction? transaction, string sql, string? owner = null)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.Transaction = transaction;
        if (owner is not null) command.Parameters.AddWithValue("$owner", owner);
        command.ExecuteNonQuery();
    }
}
