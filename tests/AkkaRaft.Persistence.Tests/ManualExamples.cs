using Akka.Hosting;
using Akka.Persistence.Journal;
using Akka.Persistence.Sql;
using Akka.Streams;
using Akka.Streams.Dsl;
using AkkaRaft.Hosting;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Persistence.Tests;

public sealed record Deposited(int Amount);

public sealed class Tagger : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, ["deposit"]);
}

/// <summary>The code of docs/persistence.md, which other tests run. The export is as release 0.6 shows it.</summary>
internal static class ManualExamples
{
    public static void Node(HostApplicationBuilder builder)
    {
        builder.Services.AddRaft();
        builder.Services.AddAkka("bank", akka => akka
            .WithRaftPersistence(builder.Configuration.GetSection("Raft"),
                journal => journal.AddWriteEventAdapter<Tagger>("tagger", [typeof(Deposited)])));
    }

    public static void Client(HostApplicationBuilder builder)
    {
        builder.Services.AddRaft();
        builder.Services.AddAkka("bank", akka => akka
            .WithRaftPersistenceClient(builder.Configuration.GetSection("Journal"),
                journal => journal.AddWriteEventAdapter<Tagger>("tagger", [typeof(Deposited)])));
    }

    public static ActorSystem WithoutHost(string file)
    {
        var system = ActorSystem.Create("bank", HoconFile.Read(file).WithFallback(RaftPersistence.DefaultConfig()));
        return system;
    }

    public static async Task<(int Total, Offset Offset)> Project(ActorSystem system, Offset offset, int count)
    {
        var total = 0;
        var queries = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
        await foreach (var envelope in queries.EventsByTag("deposit", offset).RunAsAsyncEnumerable(system))
        {
            total += ((Deposited)envelope.Event).Amount;
            offset = envelope.Offset;   // store it together with the total
            if (--count == 0) break;
        }

        return (total, offset);
    }

    public static async Task<CopyProgress> Export(string systemName, Config clientConfig, string connection,
        IProgress<CopyProgress> progress)
    {
        var database = $"connection-string = \"{connection}\", provider-name = PostgreSQL.15, auto-initialize = on";
        var plugins = ConfigurationFactory.ParseString($$"""
            akka.persistence {
              raft.mode = client
              journal.sql { {{database}} }
              snapshot-store.sql { {{database}} }
              query.journal.sql { {{database}}, write-plugin = akka.persistence.journal.sql }
            }
            """);
        using var system = ActorSystem.Create(systemName, plugins.WithFallback(clientConfig)
            .WithFallback(RaftPersistence.DefaultConfig()).WithFallback(SqlPersistence.DefaultConfiguration));

        var sql = new OtherJournal("akka.persistence.journal.sql", "akka.persistence.snapshot-store.sql",
            "akka.persistence.query.journal.sql");
        var result = await JournalCopy.Export(system, sql, progress: progress);
        return result;
    }

    public static async Task<CopyProgress> Import(ActorSystem system, Npgsql.NpgsqlDataSource database,
        IProgress<CopyProgress> progress)
    {
        var ids = new List<string>();
        await using var query = database.CreateCommand(
            "SELECT persistence_id FROM journal UNION SELECT persistence_id FROM snapshot");
        await using (var rows = await query.ExecuteReaderAsync())
        {
            while (await rows.ReadAsync()) ids.Add(rows.GetString(0));
        }

        var sql = new OtherJournal("akka.persistence.journal.sql", "akka.persistence.snapshot-store.sql",
            "akka.persistence.query.journal.sql");
        var result = await JournalCopy.Import(system, sql, unlistedIds: ids, progress);
        return result;
    }
}
