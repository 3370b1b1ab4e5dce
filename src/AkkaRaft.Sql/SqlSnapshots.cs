using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Db;
using Akka.Persistence.Sql.Snapshot;
using LinqToDB;

namespace AkkaRaft.Sql;

/// <summary>
/// Akka.Persistence.Sql's snapshot store, but it creates only missing tables; see <see cref="SqlPlugins" />.
/// </summary>
internal sealed class SqlSnapshots : SqlSnapshotStore
{
    readonly SnapshotConfig _config;
    readonly SqlTables _tables;

    public SqlSnapshots(Config plugin)
        : base(SqlPlugins.Changed(plugin))
    {
        var config = SqlPlugins.Changed(plugin).WithFallback(SqlPersistence.DefaultSnapshotConfiguration);
        _config = new SnapshotConfig(config);
        if (SqlPlugins.OptionsOf(Context.System, _config.PluginId) is { } options)
            _config = _config.WithDataOptions(options);
        _tables = new SqlTables(new AkkaPersistenceDataConnectionFactory(_config), SqlPlugins.MayCreateTables(plugin));
    }

    protected override async Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        await Ensure(cancellationToken);
        return await base.LoadAsync(persistenceId, criteria, cancellationToken);
    }

    protected override async Task SaveAsync(
        SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        await Ensure(cancellationToken);
        await base.SaveAsync(metadata, snapshot, cancellationToken);
    }

    // SQL Server stores the time as a date, other databases as a number.
    Task Ensure(CancellationToken cancellation) =>
        _config.ProviderName.StartsWith("SqlServer", StringComparison.OrdinalIgnoreCase)
        ? _tables.Ensure<DateTimeSnapshotRow>(Create<DateTimeSnapshotRow>, cancellation)
        : _tables.Ensure<LongSnapshotRow>(Create<LongSnapshotRow>, cancellation);

    Task Create<TRow>(AkkaDataConnection connection, CancellationToken cancellation)
        where TRow : class => connection.CreateTableAsync<TRow>(
            TableOptions.CreateIfNotExists, _config.GenerateSnapshotFooter(), cancellation);
}
