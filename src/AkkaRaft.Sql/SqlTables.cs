using System.Data;
using System.Data.Common;
using Akka.Persistence.Sql.Db;
using AkkaRaft.Storage;
using LinqToDB;
using LinqToDB.Async;

namespace AkkaRaft.Sql;

/// <summary>
/// Creates the SQL plug-ins' tables, only if they are missing. With <c>auto-initialize</c>, Akka.Persistence.Sql runs
/// its statements at each start. They lock the tables, wait for a long reader such as a dump, and hold up all writes.
/// They need more rights than a node, and nothing reports their failure.
/// </summary>
internal sealed class SqlTables(AkkaPersistenceDataConnectionFactory connections, bool mayCreate)
{
    public const IsolationLevel Isolation = IsolationLevel.ReadCommitted;

    bool _exist = !mayCreate;

    /// <summary>Creates the tables, unless the first one, of <typeparamref name="TRow"/>, exists.</summary>
    public async Task Ensure<TRow>(
        Func<AkkaDataConnection, CancellationToken, Task> create, CancellationToken cancellation)
        where TRow : class
    {
        if (_exist) return;
        if (!await Exists<TRow>(cancellation))
        {
            try
            {
                await Create(create, cancellation);
            }
            catch (DbException)
            {
                // Another node may have created them.
                if (!await Exists<TRow>(cancellation)) throw;
            }
        }

        _exist = true;
    }

    async Task<bool> Exists<TRow>(CancellationToken cancellation)
        where TRow : class
    {
        try
        {
            await using var connection = connections.GetConnection();
            await connection.GetTable<TRow>().Take(0).ToListAsync(cancellation);
            return true;
        }
        catch (DbException missing) when (StorageFailure.IsMissingTable(missing))
        {
            return false;
        }
    }

    // In one transaction: a journal without its unique index is unsafe.
    async Task Create(Func<AkkaDataConnection, CancellationToken, Task> create, CancellationToken cancellation)
    {
        await using var connection = connections.GetConnection();
        await using var transaction = await connection.BeginTransactionAsync(Isolation, cancellation);
        await create(connection, cancellation);
        await transaction.CommitAsync(cancellation);
    }
}
