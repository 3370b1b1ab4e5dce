using Akka.Persistence.Sql;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Persistence.Tests.Support;

/// <summary>An ActorSystem whose default plug-ins are under test.</summary>
public interface IPlugins
{
    ActorSystem System { get; }

    IReadJournal Queries { get; }
}

/// <summary>A single node.</summary>
public sealed class RaftPlugins : IPlugins, IAsyncLifetime
{
    readonly Group _group = new(1, PairAdapter.Hocon("raft"));

    public ActorSystem System { get; private set; } = null!;

    public IReadJournal Queries => System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);

    public Task InitializeAsync() => new Entity(System = _group.Node()).State();

    public async Task DisposeAsync() => await _group.DisposeAsync();
}

/// <summary>Akka.Persistence.Sql on a PostgreSQL server of its own.</summary>
public sealed class SqlPlugins : IPlugins, IAsyncLifetime
{
    public static readonly OtherJournal Paths = new("akka.persistence.journal.sql",
        "akka.persistence.snapshot-store.sql", "akka.persistence.query.journal.sql");

    ActorSystem? _system;

    public PostgresServer Server { get; } = new();

    public ActorSystem System => _system!;

    public IReadJournal Queries => System.ReadJournalFor<IReadJournal>(Paths.ReadJournalPluginId);

    public static string Hocon(string connection) =>
        string.Concat(((string[])[Paths.JournalPluginId, Paths.SnapshotPluginId, Paths.ReadJournalPluginId])
            .Select(path => $$"""
                {{path}} {
                  connection-string = "{{connection}}"
                  provider-name = "PostgreSQL.15"
                  auto-initialize = on
                  circuit-breaker.call-timeout = 60s
                }

                """)) + $$"""
            {{Paths.ReadJournalPluginId}} {
              write-plugin = {{Paths.JournalPluginId}}
              refresh-interval = 50ms
              journal-sequence-retrieval.query-delay = 50ms
            }
            """;

    /// <summary>Its tables exist once an actor has recovered.</summary>
    public static Task Open(ActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(SqlPersistence.DefaultConfiguration);
        return new Entity(system, plugins: "sql").State();
    }

    public async Task InitializeAsync()
    {
        if (!ThisMachine.Has(Needs.PostgreSql)) return;
        await Server.InitializeAsync();
        await Open(_system = ActorSystem.Create("sql", $"""
            {Group.Patient}
            akka.persistence.journal.plugin = {Paths.JournalPluginId}
            akka.persistence.snapshot-store.plugin = {Paths.SnapshotPluginId}
            {Hocon(Server.ConnectionString("postgres"))}
            {PairAdapter.Hocon("sql")}
            """));
    }

    public async Task DisposeAsync()
    {
        if (_system is not null) await _system.Terminate();
        await Server.DisposeAsync();
    }
}

[CollectionDefinition(nameof(SqlPlugins))]
public sealed class SqlCollection : ICollectionFixture<SqlPlugins>;
