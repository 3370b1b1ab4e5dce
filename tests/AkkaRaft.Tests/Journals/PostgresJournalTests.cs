using Npgsql;
using static AkkaRaft.Tests.Journals.JournalTestKit;

namespace AkkaRaft.Tests.Journals;

[Trait("Category", "Integration"), Slow]
public sealed class PostgresJournalTests(PostgresServer server) : IClassFixture<PostgresServer>
{
    static readonly NodeId One = NodeId.Parse("1");

    readonly string _connection = server.ConnectionString(server.CreateDatabase());

    [FactWith(Needs.PostgreSql)]
    public void A_node_that_starts_again_has_what_was_acknowledged()
    {
        using (var host = new JournalHost(Shipped()))
        {
            var (term, log) = host.FirstStart(Options(host));
            term.Tell(new PersistTerm(new Term(1), One));
            host.Node.ExpectWritten<TermPersisted>();
            log.Tell(Append(1, EntryId.Zero, Entry(1, 1, 10), Entry(2, 1, 20), Entry(3, 1)));
            host.Node.ExpectWritten<EntriesPersisted>().ShouldBe(new EntriesPersisted(1, Id(3, 1)));
            log.Tell(Append(2, Id(1, 1), Entry(2, 2, 1_000_000)));
            host.Node.ExpectWritten<EntriesPersisted>(TimeSpan.FromSeconds(10))
                .ShouldBe(new EntriesPersisted(2, Id(2, 2)));
        }

        using (var host = new JournalHost(Shipped()))
        {
            var (_, log, termState, logState) = host.Recover(Options(host));
            termState.ShouldBe(new TermJournalRecovered(Identity, new Term(1), One));
            logState.Storage.ShouldBe(JournalTestKit.Storage);
            logState.Entries.ShouldBe([Entry(1, 1, 10), Entry(2, 2, 1_000_000)]);
            log.Tell(Append(1, Id(2, 2), Entry(3, 2)));
            host.Node.ExpectWritten<EntriesPersisted>().ShouldBe(new EntriesPersisted(1, Id(3, 2)));
        }
    }

    [FactWith(Needs.PostgreSql), Trait("RaftBug", "B95")]
    public void After_a_crash_of_the_server_new_journals_have_what_was_acknowledged()
    {
        using var host = new JournalHost(Shipped());
        var (_, log) = host.FirstStart(Options(host));
        log.Tell(Append(1, EntryId.Zero, Entry(1, 1), Entry(2, 1)));
        host.Node.ExpectWritten<EntriesPersisted>();

        server.Crash();
        using var again = new JournalHost(Shipped());
        var (_, second, _, state) = again.Recover(Options(again));
        state.Entries.ShouldBe([Entry(1, 1), Entry(2, 1)]);
        second.Tell(Append(1, Id(1, 1), Entry(2, 2)));
        again.Node.ExpectWritten<EntriesPersisted>(TimeSpan.FromSeconds(10));

        // The database refuses the repeated sequence number.
        log.Tell(Append(2, Id(2, 1), Entry(3, 1)));
        ExpectFailure(host.Node, log, JournalKind.Log).What.ShouldContain("whether it is stored is not known");
    }

    [FactWith(Needs.PostgreSql), Trait("RaftBug", "B94")]
    public void Interleaved_writers_of_a_log_make_recovery_fail()
    {
        using (var host = new JournalHost(Shipped()))
        {
            var (_, log) = host.FirstStart(Options(host));
            log.Tell(Append(1, EntryId.Zero, Entry(1, 1)));
            host.Node.ExpectWritten<EntriesPersisted>();
            log.Tell(Append(2, Id(1, 1), Entry(2, 1)));
            host.Node.ExpectWritten<EntriesPersisted>();
        }

        using (var connection = new NpgsqlConnection(_connection))
        {
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText =
                $"UPDATE journal SET writer_uuid = 'another' WHERE persistence_id = '{LogId}' AND sequence_number = 2";
            command.ExecuteNonQuery().ShouldBe(1);
        }

        using var again = new JournalHost(Shipped());
        var journal = again.Node.ChildActorOf(LogJournal.Props(Cluster, Group, ThisNode, Options(again)));

        ExpectFailure(again.Node, journal, JournalKind.Log).Cause.Message.ShouldContain("writer");
    }

    /// <summary>The server shows a row that no standby has.</summary>
    [FactWith(Needs.PostgreSql), Trait("RaftBug", "B95")]
    public async Task What_the_synchronous_standby_lacks_is_not_read_as_stored()
    {
        using var host = new JournalHost(Shipped());
        var options = Options(host);
        var (_, log) = host.FirstStart(options);
        log.Tell(Append(1, EntryId.Zero, Entry(1, 1)));
        host.Node.ExpectWritten<EntriesPersisted>();
        server.Run("postgres", "ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        server.Crash();
        log.Tell(Append(2, Id(1, 1), Entry(2, 1)));

        await FailsWithoutStandby(log);
        await FailsWithoutStandby(Open());
        await FailsWithoutStandby(Open());

        server.Run("postgres", "ALTER SYSTEM RESET synchronous_standby_names");
        server.Crash();
        Open();
        host.Node.ExpectMsg<LogJournalRecovered>().Entries.ShouldBe([Entry(1, 1), Entry(2, 1)]);

        IActorRef Open() => host.Node.ChildActorOf(LogJournal.Props(Cluster, Group, ThisNode, options));

        // Ends the connection of a commit that waits for the standby. The server keeps that commit.
        async Task FailsWithoutStandby(IActorRef journal)
        {
            await Eventually.Holds("the journal answers", () =>
            {
                server.Run("postgres",
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
                return host.Node.HasMessages;
            });
            ExpectFailure(host.Node, journal, JournalKind.Log);
        }
    }

    // The key in the file names the plug-in, and the node replaces it by its own.
    static JournalOptions Options(JournalHost host) => new()
    {
        JournalPluginId = SqlPackage.Replace(host.System,
            JournalPolicy.Check(host.System, host.System.Settings.Config.GetString("akka.raft.journal.plugin-id"),
                allowInMemory: false)),
    };

    Config Shipped() =>
        ConfigurationFactory.ParseString($"akka.persistence.journal.sql.connection-string = \"{_connection}\"")
        .WithFallback(ConfigurationFactory.ParseString(RepositoryRoot.Read("hocon", "postgresql.conf")));
}
