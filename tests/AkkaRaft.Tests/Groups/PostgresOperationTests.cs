using AkkaRaft.Tests.Journals;
using Npgsql;

namespace AkkaRaft.Tests.Groups;

[Slow]
public sealed class PostgresOperationTests(PostgresServer server) : IClassFixture<PostgresServer>
{
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    /// <summary>A dump reads for hours with a lock that allows writes.</summary>
    [FactWith(Needs.PostgreSql)]
    public async Task A_node_restarts_during_a_long_read_and_the_others_keep_writing()
    {
        var connection = server.ConnectionString(server.CreateDatabase());
        await using var cluster = new LocalCluster(3, more: PostgresConf.Shipped(connection));
        foreach (var node in new[] { 1, 2, 3 }) cluster.Start(node);
        await cluster.Groups[1].Propose<long>(new Increase(1), s_patience);
        await using var reader = new NpgsqlConnection(connection);
        await reader.OpenAsync();
        await using var dump = await reader.BeginTransactionAsync();
        await Execute(reader, "LOCK TABLE journal, snapshot IN ACCESS SHARE MODE");

        await cluster.Stop(3);
        var back = cluster.Start(3);
        await back.WhenReady.WaitAsync(s_patience);

        (await cluster.Groups[1].Propose<long>(new Increase(1), s_patience)).ShouldBe(2);
        (await back.Query<long>(new HowMany(), timeout: s_patience)).ShouldBe(2);
        await dump.RollbackAsync();
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_user_without_rights_to_make_tables_needs_one_command_of_the_owner()
    {
        var database = server.CreateDatabase();
        server.Run(database, "CREATE ROLE clerk LOGIN");
        var more = PostgresConf.Shipped(server.ConnectionString(database, user: "clerk"));
        await using (var early = new LocalCluster(1, more: more))
        {
            var told = (await early.Start(1).WhenStopped.WaitAsync(s_patience)).Cause.ShouldNotBeNull().Message;
            told.ShouldContain("permission denied for schema public");
            told.ShouldContain("their owner creates them once, with hocon/postgresql.sql");
        }

        const string never = """

            akka.persistence.journal.sql.auto-initialize = off
            akka.persistence.snapshot-store.sql.auto-initialize = off
            """;
        await using (var off = new LocalCluster(1, more: more + never))
        {
            var told = (await off.Start(1).WhenStopped.WaitAsync(s_patience)).Cause.ShouldNotBeNull().Message;
            told.ShouldContain("\" does not exist");
            told.ShouldContain("hocon/postgresql.sql");
        }

        server.Run(database, RepositoryRoot.Read("hocon", "postgresql.sql"));
        server.Run(database, "GRANT SELECT, INSERT, UPDATE, DELETE ON journal, snapshot TO clerk");

        await using var cluster = new LocalCluster(1, more: more);
        (await cluster.Start(1).Propose<long>(new Increase(5), s_patience)).ShouldBe(5);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_node_that_gets_no_connection_at_its_start_waits_for_one()
    {
        var database = server.CreateDatabase();
        server.Run(database, "CREATE ROLE latecomer LOGIN CONNECTION LIMIT 0");
        server.Run(database, "GRANT CREATE ON SCHEMA public TO latecomer");
        var more = PostgresConf.Shipped(server.ConnectionString(database, user: "latecomer"));
        await using var cluster = new LocalCluster(1, more: more);
        var group = cluster.Start(1);
        await Eventually.Holds("the node says what it waits for", async () =>
            (await group.GetStatus()).Journal is { Failures: > 2, Trouble: { } trouble }
            && trouble.Contains("too many connections", StringComparison.Ordinal), s_patience);

        server.Run(database, "ALTER ROLE latecomer CONNECTION LIMIT -1");

        (await group.Propose<long>(new Increase(5), s_patience)).ShouldBe(5);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task The_command_makes_the_tables_of_the_plug_in()
    {
        var (byHand, byNode) = (server.CreateDatabase(), server.CreateDatabase());
        server.Run(byHand, RepositoryRoot.Read("hocon", "postgresql.sql"));
        await using (var cluster = new LocalCluster(1, more: PostgresConf.Shipped(server.ConnectionString(byNode))))
            await cluster.Start(1).Propose<long>(new Increase(1), s_patience);

        var tables = await TablesOf(byHand);
        tables.Count.ShouldBe(26);
        tables.ShouldBe(await TablesOf(byNode));
    }

    [FactWith(Needs.PostgreSql)]
    public async Task Nothing_is_acknowledged_while_the_synchronous_standby_is_absent()
    {
        // With this setting the driver ends the wait before the circuit breaker does.
        var connection = server.ConnectionString(server.CreateDatabase())
            .Replace("Command Timeout=0", "Command Timeout=1", StringComparison.Ordinal);
        var more = PostgresConf.Shipped(connection)
            + "\nakka.persistence.journal.sql.circuit-breaker.call-timeout = 1500ms";
        await using var cluster = new LocalCluster(1, more: more);
        var group = cluster.Start(1);
        (await group.Propose<long>(new Increase(1), s_patience)).ShouldBe(1);
        server.Run("postgres", "ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        server.Down();
        server.Up();

        var write = group.Propose<long>(new Increase(1), s_patience * 2);
        await Eventually.Holds("the node has tried several times", async () =>
            (await group.GetStatus()).Journal.Failures >= 3, s_patience);
        write.IsCompleted.ShouldBeFalse("it is on one server only");
        (await group.GetStatus()).Journal.Trouble.ShouldNotBeNull();

        server.Run("postgres", "ALTER SYSTEM RESET synchronous_standby_names");
        server.Run("postgres", "SELECT pg_reload_conf()");
        (await write).ShouldBe(2);
    }

    async Task<List<string>> TablesOf(string database)
    {
        await using var connection = new NpgsqlConnection(server.ConnectionString(database) + ";Pooling=false");
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = """
            SELECT concat_ws(' ', table_name, column_name, data_type, is_nullable, is_identity, identity_generation)
            FROM information_schema.columns WHERE table_schema = 'public'
            UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'
            UNION ALL SELECT concat_ws(' ', conname, pg_get_constraintdef(oid)) FROM pg_constraint
            WHERE connamespace = 'public'::regnamespace AND contype IN ('p', 'u')
            ORDER BY 1
            """;
        await using var rows = await command.ExecuteReaderAsync();
        var found = new List<string>();
        while (await rows.ReadAsync()) found.Add(rows.GetString(0));
        return found;
    }

    static async Task Execute(NpgsqlConnection connection, string statement)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = statement;
        await command.ExecuteNonQueryAsync();
    }
}
