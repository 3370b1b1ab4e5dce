using System.Data.Common;
using Akka.Configuration;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Db;
using Akka.Persistence.Sql.Journal;
using Akka.Persistence.Sql.Journal.Types;
using AkkaRaft.Storage;
using LinqToDB;

namespace AkkaRaft.Sql;

/// <summary>Akka.Persistence.Sql's journal, with the checks that Raft needs; see <see cref="SqlPlugins" />.</summary>
internal sealed class SqlJournal : SqlWriteJournal
{
    readonly JournalConfig _config;
    readonly AkkaPersistenceDataConnectionFactory _connections;
    readonly SqlTables _tables;
    readonly Func<ulong> _entropy = RaftSetup.Of(Context.System).Entropy;

    volatile bool _hasUniqueIndex;

    public SqlJournal(Config plugin)
        : base(SqlPlugins.Changed(plugin))
    {
        var config = SqlPlugins.Changed(plugin).WithFallback(SqlPersistence.DefaultJournalConfiguration);
        _config = new JournalConfig(config);
        if (SqlPlugins.OptionsOf(Context.System, _config.PluginId) is { } options)
            _config = _config.WithDataOptions(options);
        _connections = new AkkaPersistenceDataConnectionFactory(_config);
        _tables = new SqlTables(_connections, SqlPlugins.MayCreateTables(plugin));
    }

    /// <summary>Each replay asks this before any write, so a failure here reaches the journal's actor.</summary>
    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        await _tables.Ensure<JournalRow>(Create, cancellationToken);
        if (!_hasUniqueIndex) await RequireUniqueNumbers(persistenceId, cancellationToken);
        var highest = await base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);
        // Before a replay (the only caller that passes 0), makes sure that the rows are durable: see Commit.
        for (var kept = 0L; fromSequenceNr == 0 && highest > kept;)
        {
            kept = highest;
            await Commit(persistenceId, cancellationToken);
            // An abandoned write may have finished before this one.
            highest = await base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);
        }

        return highest;
    }

    // The rows that we read may exist on this server only: a timeout, an operator or a crash can end a commit's wait
    // for its standby. A standby that confirms this new commit has all earlier ones too.
    async Task Commit(string persistenceId, CancellationToken cancellation)
    {
        var row = new JournalRow { PersistenceId = $"{persistenceId}/seen", SequenceNumber = (long)(_entropy() >> 1) };
        await using var connection = _connections.GetConnection();
        await using var transaction = await connection.BeginTransactionAsync(SqlTables.Isolation, cancellation);
        await connection.InsertAsync(row, cancellation);
        await connection.GetTable<JournalRow>()
            .Where(stored => stored.PersistenceId == row.PersistenceId && stored.SequenceNumber == row.SequenceNumber)
            .DeleteAsync(cancellation);
        await transaction.CommitAsync(cancellation);
    }

    /// <summary>
    /// Only the unique index keeps two processes from writing one journal, and hand-made tables may lack it. This
    /// inserts a duplicate to test it, and rolls back.
    /// </summary>
    async Task RequireUniqueNumbers(string persistenceId, CancellationToken cancellation)
    {
        await using var connection = _connections.GetConnection();
        await using var transaction = await connection.BeginTransactionAsync(SqlTables.Isolation, cancellation);
        var row = new JournalRow { PersistenceId = $"{persistenceId}/is-unique", SequenceNumber = 1 };
        await connection.InsertAsync(row, cancellation);
        try
        {
            await connection.InsertAsync(row, cancellation);
        }
        catch (DbException)
        {
            // The expected error. If it was a broken connection instead, the rollback fails.
            _hasUniqueIndex = true;
            return;
        }
        finally
        {
            await transaction.RollbackAsync(CancellationToken.None);
        }

        var table = _config.TableConfig.EventJournalTable;
        throw new JournalRefusedException(
            $"the table \"{table.Name}\" accepts two events with the same number, so two processes could write to one "
            + "node's journal",
            $"Nothing was changed. Give it a unique index on ({table.ColumnNames.PersistenceId}, "
            + $"{table.ColumnNames.SequenceNumber}), as Akka.Persistence.Sql does.");
    }

    async Task Create(AkkaDataConnection connection, CancellationToken cancellation)
    {
        const TableOptions missing = TableOptions.CreateIfNotExists;
        await connection.CreateTableAsync<JournalRow>(missing, _config.GenerateJournalFooter(), cancellation);
        if (_config.PluginConfig.TagMode != TagMode.Csv)
            await connection.CreateTableAsync<JournalTagRow>(missing, _config.GenerateTagFooter(), cancellation);
        if (_config.DaoConfig.SqlCommonCompatibilityMode)
            await connection.CreateTableAsync<JournalMetaData>(missing, null, cancellation);
    }
}
