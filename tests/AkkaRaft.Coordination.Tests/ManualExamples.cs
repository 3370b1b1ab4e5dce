using Akka.Hosting;
using AkkaRaft.Tests.Journals;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace AkkaRaft.Coordination.Tests;

/// <summary>The examples of docs/locks.md, docs/key-value.md and docs/leases.md.</summary>
public sealed class ManualExamples(CoordinationHost host, PostgresServer server)
    : IClassFixture<CoordinationHost>, IClassFixture<PostgresServer>
{
    const string Quiet = "akka { loglevel = ERROR, stdout-loglevel = OFF, raft.client.request-timeout = 60s }";

    [Fact]
    public async Task A_process_without_a_node_shares_locks_with_one_that_has_one()
    {
        var folder = Directory.CreateTempSubdirectory("akkaraft-coordination-");
        var member = $"1=127.0.0.1:{FreePort.Next()}";
        using var node = Build(new()
        {
            ["Raft:ClusterId"] = "shop", ["Raft:NodeId"] = "1", ["Raft:Members:0"] = member,
            ["Raft:DataDir"] = folder.FullName,
        }, builder =>
        {
            builder.Services.AddRaftCoordination();
            builder.Services.AddAkka("shop", akka => akka
                .WithRaftCoordination(builder.Configuration.GetSection("Raft")));
        });
        using var client = Build(new()
        {
            ["Raft:ClusterId"] = "shop", ["Raft:ContactPoints:0"] = member, ["Raft:Host"] = "127.0.0.1",
            ["Raft:Port"] = "0",
        }, builder => builder.Services.AddRaftCoordination().AddAkka("shop", akka => akka
            .WithRaftCoordinationClient(builder.Configuration.GetSection("Raft"))));
        await node.StartAsync();
        await client.StartAsync();

        await using (await client.Services.GetRequiredService<RaftLocks>().Acquire("shared", CoordinationHost.Patience))
            (await node.Services.GetRequiredService<RaftLocks>().TryAcquire("shared")).ShouldBeNull();
        await client.Services.GetRequiredService<KeyValueStore>().Put("large", new byte[1536 * 1024]);

        await client.StopAsync();
        await node.StopAsync();
        folder.Delete(recursive: true);

        static IHost Build(Dictionary<string, string?> settings, Action<HostApplicationBuilder> add)
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration.AddInMemoryCollection(settings);
            add(builder);
            var host = builder.Build();
            host.Services.GetRequiredService<AkkaConfigurationBuilder>().AddHocon(Quiet, HoconAddMode.Append);
            return host;
        }
    }

    [FactWith(Needs.PostgreSql), Slow]
    public async Task A_table_refuses_the_write_of_an_earlier_holder()
    {
        var name = server.CreateDatabase();
        server.Run(name,
            "CREATE TABLE reports (id int, body text, token bigint); INSERT INTO reports VALUES (7, '', 0)");
        await using var database = NpgsqlDataSource.Create(server.ConnectionString(name));
        using var locks = host.NewLocks();

        await WriteReport("first");
        server.Run(name, $"UPDATE reports SET token = {long.MaxValue}");

        await Should.ThrowAsync<InvalidOperationException>(WriteReport("late"));

        async Task WriteReport(string body)
        {
            await using var held = await locks.Acquire("report 7", TimeSpan.FromSeconds(30));
            await using var update = database.CreateCommand(
                "UPDATE reports SET body = $1, token = $2 WHERE id = 7 AND token <= $2");
            update.Parameters.AddWithValue(body);
            update.Parameters.AddWithValue(held.FencingToken);
            if (await update.ExecuteNonQueryAsync(held.Lost) == 0)
                throw new InvalidOperationException("A later holder has written the report.");
        }
    }

    [Fact]
    public async Task A_watch_continues_after_a_page()
    {
        var keys = host.Services.GetRequiredService<KeyValueStore>();
        using var limit = new CancellationTokenSource(CoordinationHost.Patience);
        var stop = limit.Token;

        // The key exists while this process runs.
        await using var registration = await keys.Register("workers/ann", "10.0.0.7", TimeSpan.FromSeconds(30));

        var page = await keys.Prefix("workers/");
        var workers = page.Entries.ToDictionary(entry => entry.Key, entry => entry.Text);
        await keys.Put("workers/bob", "10.0.0.8");
        await foreach (var revision in keys.Watch("workers/", page.Revision, stop))
        {
            foreach (var (key, entry) in revision.Changes)
            {
                if (entry is null) workers.Remove(key);
                else workers[key] = entry.Text;
            }

            if (workers.Count == 2) break;
        }

        workers.Keys.ShouldBe(["workers/ann", "workers/bob"]);
    }
}
