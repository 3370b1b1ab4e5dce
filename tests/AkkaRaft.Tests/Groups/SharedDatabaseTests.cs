using AkkaRaft.Tests.Groups.Acting;
using AkkaRaft.Tests.Journals;
using Npgsql;

namespace AkkaRaft.Tests.Groups;

/// <summary>Other processes can open the database, and it can lose rows.</summary>
[Slow]
public sealed class SharedDatabaseTests(PostgresServer server) : IClassFixture<PostgresServer>
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly string _connection = server.ConnectionString(server.CreateDatabase());

    [FactWith(Needs.PostgreSql)]
    public async Task Of_two_processes_of_one_node_the_newer_continues_and_nothing_is_lost()
    {
        await using var cluster = new LocalCluster(3, more: Shipped);
        foreach (var node in new[] { 1, 2, 3 }) cluster.Start(node);
        var sum = await cluster.Groups[1].Propose<long>(new Increase(1), Patience);
        var older = (Group: cluster.Groups[1], System: cluster.SystemOf(1));

        cluster.Move(1);
        var newer = cluster.Start(1);

        // Each answer of the older process must have all that was acknowledged before the question.
        while (!older.Group.WhenStopped.IsCompleted)
        {
            sum = await cluster.Groups[2].Propose<long>(new Increase(1), Patience);
            try
            {
                (await older.Group.Query<long>(new HowMany(), timeout: TimeSpan.FromSeconds(1)))
                    .ShouldBeGreaterThanOrEqualTo(sum);
            }
            catch (RaftException)
            {
                // It is about to end, with or without an error.
            }
        }

        var stopped = await older.Group.WhenStopped;
        stopped.Cause.ShouldNotBeNull()
            .Message.ShouldContain("another process has started as this node on the same database");
        await newer.WhenReady.WaitAsync(Patience);
        await older.System.Terminate();
        await cluster.Groups[2].Client.MoveMember(new RaftMember(new NodeId("1"), cluster.AddressOf(1)),
            timeout: Patience);
        foreach (var other in new[] { 2, 3 })
        {
            await cluster.Stop(other);
            (await cluster.Groups[5 - other].Propose<long>(new Increase(1), Patience)).ShouldBe(++sum);
            (await cluster.Start(other).Query<long>(new HowMany(), timeout: Patience)).ShouldBe(sum);
        }
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_table_that_takes_two_events_of_one_number_is_refused()
    {
        await using var cluster = new LocalCluster(1, more: Shipped);
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(1);
        await cluster.Stop(1);
        Execute("ALTER TABLE journal DROP CONSTRAINT IF EXISTS journal_uq; DROP INDEX IF EXISTS journal_uq");

        // Otherwise the plug-in would restore the constraint at its start.
        cluster.Configure("akka.persistence.journal.sql.auto-initialize = off");
        var stopped = await cluster.Start(1).WhenStopped.WaitAsync(Patience);

        stopped.Cause.ShouldNotBeNull().Message.ShouldContain("accepts two events with the same number");
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_running_node_whose_database_lost_rows_refuses_to_continue()
    {
        await using var cluster = new LocalCluster(1, more: Shipped);
        var group = cluster.Start(1);
        for (var i = 1; i <= 3; i++) (await group.Propose<long>(new Increase(1), Patience)).ShouldBe(i);

        LoseTail("log");

        var lost = (await group.WhenStopped.WaitAsync(Patience)).Cause.ShouldNotBeNull().Message;
        lost.ShouldContain("has lost data that the node had confirmed");
        await cluster.Stop(1);
        // No process remembers the loss; the journal does.
        (await cluster.Start(1).WhenStopped.WaitAsync(Patience)).Cause.ShouldNotBeNull().Message.ShouldBe(lost);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_node_that_starts_with_less_than_its_peers_heard_it_confirm_refuses()
    {
        // Without a later election: peers remember only what a node has confirmed in its newest term.
        await using var cluster = new LocalCluster(3,
            more: $"{Shipped}\nakka.raft {{ election-timeout-min = 5s, election-timeout-max = 10s }}");
        var client = await cluster.StartAll<Tally>();
        await client.Propose<long>(new Increase(1), Patience);
        await CopyToStandby(cluster);
        await client.Propose<long>(new Increase(1), Patience);
        var follower = 0;
        await Eventually.Holds("the leader has heard a follower confirm all", async () =>
        {
            foreach (var group in cluster.Groups.Values)
            {
                var status = await group.GetStatus(Patience);
                var match = status.Peers.FirstOrDefault(peer => peer.Match == status.LastEntry.Index);
                if (match is not null) follower = int.Parse(match.Node.Value, CultureInfo.InvariantCulture);
            }

            return follower != 0;
        }, Patience);
        await cluster.Stop(follower);

        // All since the copy, and not only the last row: that one may have come too late to be confirmed.
        Execute($"DELETE FROM journal WHERE persistence_id = 'raft/test/default/{follower}/log' "
            + "AND ordering NOT IN (SELECT ordering FROM standby)");

        var stopped = await cluster.Start(follower).WhenStopped.WaitAsync(Patience);
        stopped.Cause.ShouldNotBeNull().Message.ShouldContain("has lost data that the node had confirmed");
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_group_whose_database_lost_rows_is_brought_back_from_the_node_that_has_most()
    {
        await using var cluster = new LocalCluster(3, more: Shipped);
        foreach (var node in new[] { 1, 2, 3 }) cluster.Start(node);
        await cluster.Groups[1].Propose<long>(new Increase(1), Patience);
        await CopyToStandby(cluster);
        for (var i = 2; i <= 5; i++) (await cluster.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(i);

        await FailOverAndBringBack(cluster);

        foreach (var node in new[] { 1, 2, 3 }) cluster.Start(node);
        (await cluster.Groups[3].Propose<long>(new Increase(1), Patience)).ShouldBe(2);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task Timers_are_held_after_a_database_lost_rows()
    {
        await using var cluster = new LocalCluster(3, more: Shipped);
        foreach (var node in new[] { 1, 2, 3 }) cluster.Start<Alarm>(node);
        await cluster.Groups[1].Propose(new Later(TimeSpan.FromHours(1), "kept"), Patience);
        await CopyToStandby(cluster);
        await cluster.Groups[1].Propose(new Later(TimeSpan.FromHours(1), "lost"), Patience);

        await FailOverAndBringBack(cluster);

        foreach (var node in new[] { 1, 2, 3 }) cluster.Start<Alarm>(node);
        (await cluster.Groups[3].Client.ListTimers(Patience).ToListAsync()).Select(timer => (timer.Name, timer.State))
            .ShouldBe([("kept", RaftActionState.Held)]);
    }

    async Task CopyToStandby(LocalCluster cluster)
    {
        // Two nodes acknowledge a write, so the third may not have any row yet.
        await cluster.AllHaveStoredTheLog(Patience);
        Execute("CREATE TABLE standby AS TABLE journal");
    }

    async Task FailOverAndBringBack(LocalCluster cluster)
    {
        // A fail-over breaks connections, so no earlier write reaches the new server.
        await cluster.AllHaveStoredTheLog(Patience);
        Execute("DELETE FROM journal WHERE (persistence_id, sequence_number) NOT IN (SELECT persistence_id, sequence_number FROM standby)");

        foreach (var group in cluster.Groups.Values.ToList())
            (await group.WhenStopped.WaitAsync(Patience)).Cause.ShouldNotBeNull().Message.ShouldContain(
                "has lost data that the node had confirmed");
        foreach (var node in new[] { 1, 2, 3 }) await cluster.Stop(node);
        await cluster.Offline(2, async (system, settings) =>
        {
            await using var group = await RaftOfflineGroup.Open(system, settings);
            group.GetReports().Count.ShouldBe(3);
            group.GetReports().ShouldContain(report =>
                report.Lost != null && report.Lost.Last > group.Most.LastEntry.Index);
            var after = await group.BringBack();
            after.ShouldAllBe(report => report.Lost == null && report.LastEntry == group.Most.LastEntry);
            return after;
        });
    }

    // As after a fail-over to a standby without the newest row.
    void LoseTail(string journal)
    {
        var id = $"raft/test/default/1/{journal}";
        Execute($"DELETE FROM journal WHERE persistence_id = '{id}' AND sequence_number = (SELECT max(sequence_number) FROM journal WHERE persistence_id = '{id}')");
    }

    void Execute(string sql)
    {
        using var connection = new NpgsqlConnection(_connection);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    string Shipped => RepositoryRoot.Read("hocon", "postgresql.conf") + Environment.NewLine + $"""
        akka.persistence.journal.sql.connection-string = "{_connection}"
        akka.persistence.snapshot-store.sql.connection-string = "{_connection}"
        """;

    public sealed class Alarm : TableStateMachine
    {
        public Alarm() => Command((Later later) => After(later.Delay, later.Text, later));
    }
}
