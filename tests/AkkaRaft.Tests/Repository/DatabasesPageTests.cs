using AkkaRaft.Tests.Groups;
using AkkaRaft.Tests.Journals;
using Npgsql;

namespace AkkaRaft.Tests.Repository;

[Trait("Category", "Integration")]
public sealed class DatabasesPageTests(PostgresServer server) : IClassFixture<PostgresServer>
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    [FactWith(Needs.Shell | Needs.PostgreSql), Slow]
    public async Task Tables_are_created_a_group_is_recovered_and_a_node_is_emptied()
    {
        var page = new ManualPage("docs/databases.md");
        var connection = server.ConnectionString("raft");
        var psql = $"export PATH=\"{Build.Prerequisites.PostgreSqlFolder}:$PATH\" PGHOST=127.0.0.1 PGUSER=raft "
            + $"PGPORT={new NpgsqlConnectionStringBuilder(connection).Port}\n";
        server.Run("postgres", "CREATE DATABASE raft");
        await Bash.Succeeds(RepositoryRoot.Folder, psql + page["tables"]);
        await using var cluster = new LocalCluster(3, "orders", PostgresConf.Shipped(connection));
        var client = await cluster.StartAll<Tally>();
        await client.Propose<long>(new Increase(1), Patience);

        // A failover to a standby without the newest rows.
        await cluster.AllHaveStoredTheLog(Patience);
        server.Run("raft", "CREATE TABLE standby AS TABLE journal");
        await client.Propose<long>(new Increase(1), Patience);
        await cluster.AllHaveStoredTheLog(Patience);
        server.Run("raft", "DELETE FROM journal WHERE ordering NOT IN (SELECT ordering FROM standby)");
        await Task.WhenAll(cluster.Groups.Values.Select(group => group.WhenStopped)).WaitAsync(Patience);
        for (var node = 1; node <= 3; node++) await cluster.Stop(node);
        await File.WriteAllTextAsync(cluster.FileNamed("node.conf"),
            $"{PostgresConf.Shipped(connection)}\nakka.raft.cluster-id = orders");
        await Bash.Succeeds(cluster.FileNamed(""), page["lost rows"]);

        server.Run("raft", page["delete"]);
        (await Bash.Succeeds("/", psql + "psql -At -c \"SELECT DISTINCT split_part(persistence_id, '/', 4) "
            + "FROM journal WHERE persistence_id LIKE 'raft/orders/default/%' ORDER BY 1\"")).ShouldBe("1\n2\n");
        cluster.Start(2);
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(2);
    }
}
