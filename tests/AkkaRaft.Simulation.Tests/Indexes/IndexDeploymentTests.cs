using AkkaRaft.Simulation.Tests.Cluster;
using AkkaRaft.StateMachine;
using static AkkaRaft.Simulation.Tests.Indexes.People;

namespace AkkaRaft.Simulation.Tests.Indexes;

public sealed class IndexDeploymentTests
{
    const int Rows = 1000;

    [Theory, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk)]
    public void Only_the_requests_that_need_an_unfinished_index_wait_for_it(RaftTableStore store)
    {
        using var group = new PeopleCluster(null, WithMail, Rows, all => all.WithTableStore(store));
        group.DeployUntilBuilding();
        group.Do(_ => "the client has found the leader");

        var duplicate = group.Begin(people => people.Add(-1, $"m{Rows}"), client: 2);
        var command = group.Begin(FindsLastRow, client: 3);
        var query = group.Cluster.Query(new Ask(group.Script(FindsLastRow)), client: 4);
        var report = group.Cluster.Query(new Report(group.Script(FindsLastRow)), client: 5);
        group.Do(people => (people.Rows[Rows].Age = 3, people.Rows.Remove(1), people.Rows.Remove(Rows - 1)));

        group.Status().Indexes.ShouldHaveSingleItem().Percent.ShouldBeInRange(5, 99);
        group.End(duplicate).Error!.ShouldContain("Another row");
        new[] { command, query, report }.Select(one => group.End(one).Output).ShouldBe(["True", "True", "True"]);
        group.Entries.ShouldBe(Rows - 2);
    }

    [Fact]
    public void A_slice_fills_several_entries_and_the_build_outlasts_a_leader_that_dies_with_them_in_flight()
    {
        using var group = new PeopleCluster(null, WithMail, Rows, sliceEntries: 8);
        group.DeployUntilBuilding();
        var (leader, log) = (group.Leader, group.Leader.View.State!.Log);
        var before = log.Last.Index;

        group.RunUntil(() => log.Last.Index > before);

        (log.Last.Index - before).ShouldBe(8);
        group.Cluster.Crash(leader.Number);
        group.RunUntil(() => group.Entries == Rows);
        group.Do(FindsLastRow).ShouldBe("True");
    }

    [Fact]
    public void OnMessage_loses_only_its_message_to_an_unfinished_index()
    {
        using var group = new PeopleCluster(null, WithMail, Rows);
        group.DeployUntilBuilding();
        var (leader, machine, runs, found) = (group.Leader, group.Leader.MachineActor!, 0, 0);
        var message = new Ask(group.Script(people => (runs++, found += people.ByMail["m1"].Id)));

        for (var sent = 1; sent <= 2; sent++)
        {
            group.Cluster.World.Kernel.RunAs(leader.Host!, () => machine.Tell(message, ActorRefs.NoSender));
            group.Settle();
        }

        (runs, found).ShouldBe((2, 1));
    }

    [Fact]
    public void A_caller_without_time_for_a_retry_learns_why_and_that_nothing_was_done()
    {
        using var group = new PeopleCluster(null, WithMail, 4 * Rows);
        group.DeployUntilBuilding();
        group.Do(_ => "the client has found the leader");

        var ended = group.End(group.Cluster.Propose(new Change(group.Script(FindsLastRow)), 1, 100.Milliseconds()));

        ended.Outcome.ShouldBe(OperationOutcome.NotDone);
        ended.Error!.ShouldContain("\"mail\" of \"people\", which is still being built");
    }

    [Fact, Slow]
    public void A_waiting_command_does_not_fill_its_session_although_it_was_sent_to_two_leaders()
    {
        using var group = new PeopleCluster(null, WithMail, 4 * Rows, all => all.WithMaxSessionResults(4));
        group.DeployUntilBuilding();
        group.Do(_ => "the client has found the leader");

        var (book, lookup) = (group.Cluster.World.History.View.Clients, new Change(group.Script(FindsLastRow)));
        book.IsOfApplication = command => book.SentOf(command).Begun == 0;
        var waiting = new OpenLoad(group.Cluster, client => client.Propose(lookup, 60.Seconds()));
        waiting.Begin(calls: 1);
        group.Cluster.Pause(group.Leader.Number);
        for (var i = 0; i < 8; i++) group.Do(people => people.Counter.Value++);

        waiting.Ended.ShouldBeEmpty();
        waiting.Drain();
        waiting.Answered.ShouldBe(1);
    }

    [Fact]
    public void A_timer_waits_and_the_next_leader_continues_the_build()
    {
        using var group = new PeopleCluster(null, WithMail, Rows);
        group.DeployUntilBuilding();
        var timer = new Change(group.Script(people => people.Counter.Value += people.ByMail[$"m{Rows}"].Id));
        group.Do(people => people.Later(TimeSpan.Zero, timer));
        group.RunUntil(() => group.Entries > Rows / 2);

        var killed = group.Leader.Number;
        group.Cluster.Crash(killed);
        group.RunUntil(() => group.Entries > 0);
        group.Entries.ShouldBeInRange(Rows / 3, Rows - 1);
        group.Cluster.Restart(killed);
        group.Settle();

        group.Read(people => people.Counter.Value).ShouldBe($"{Rows}");
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_leader_without_the_unique_index_hands_over_instead_of_admitting_a_duplicate(bool hasPlainIndex)
    {
        using var group = new PeopleCluster(hasPlainIndex ? WithPlainMail : null, WithMail, rows: 3);
        group.Cluster.Upgrade(1);
        group.Lead(1);
        group.Lead(2);

        group.End(group.Begin(people => people.Add(4, "m1"))).Error!.ShouldContain("Another row");

        group.Cluster.Leader.ShouldBe(1);
    }

    [Fact]
    public void A_leader_without_the_index_waits_for_a_successor_that_has_a_backlog()
    {
        using var group = new PeopleCluster(null, WithMail, rows: 3, all => all.WithStallTimeout(60.Seconds()));
        group.Cluster.Upgrade(1);
        group.Lead(1);
        group.Lead(2);
        group.Cluster.StallStateMachine(1, 6.Seconds());
        group.Do(people => people.Counter.Value++);
        group.Cluster.RunFor(4.Seconds());

        group.End(group.Begin(people => people.Add(4, "m1"))).Error!.ShouldContain("Another row");
    }

    [Fact]
    public void A_plain_index_becomes_unique_without_a_build_and_health_names_its_duplicates()
    {
        using var group = new PeopleCluster(WithPlainMail, WithMail, Rows,
            all => all.With(Settings.SettingKeys.AcceptSchema, BuildTrial.AnySchema));
        group.Do(people => people.Add(Rows + 1, "m7"));

        group.DeployUntilBuilding();

        group.Entries.ShouldBe(Rows + 1);
        group.Settle();
        group.Status().Machine.Trouble!.ShouldContain("share a key, such as \"m7\"");
        group.Do(people => people.Rows.Remove(7));
        group.Settle();
        group.Status().Machine.Trouble.ShouldBeNull();
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_rollback_drops_the_index_and_the_next_deployment_builds_it_again(bool keepsAnother)
    {
        Action<People>? old = keepsAnother ? people => people.Rows.Index("id", one => -one.Id) : null;
        using var group = new PeopleCluster(old, WithMail + old, rows: 100);
        group.Cluster.UpgradeAll();
        group.Settle();
        for (var node = 1; node <= 3; node++) group.Cluster.RollBack(node);

        group.Do(people => (people.Rows.Remove(1), people.Rows[2].Mail = "m1"));

        group.Leader.Machine!.Definition.Tables!.All.Count(table => table.Rows.Count > 0 && table.Name != "~schema")
            .ShouldBe(keepsAnother ? 4 : 1);
        group.Cluster.UpgradeAll();
        group.Read(people => (people.ByMail["m1"].Id, people.ByMail.Count())).ShouldBe("(2, 99)");
    }

    [Fact]
    public void A_local_read_on_the_new_build_goes_to_a_leader_of_the_old_one()
    {
        using var group = new PeopleCluster(null, WithMail, rows: 3);
        group.Cluster.Upgrade(1);
        group.Lead(2);
        group.Cluster.Crash(1);
        group.Do(people => people.Add(4, "m4"));
        group.Cluster.Restart(1);
        group.Settle();

        var ask = new Ask(group.Script(people => people.ByMail?["m4"].Mail ?? "the old handler"));

        group.End(group.Cluster.Query(ask, read: new SimulatedRead(ReadConsistency.Local, Node: 1)))
            .Output.ShouldBe("the old handler");
    }

    [Fact]
    public void A_selector_that_was_edited_without_a_revision_is_noticed_and_repaired()
    {
        // The source is unchanged, as after an edit in a method that the selector calls.
        using var group = new PeopleCluster(WithMail,
            people => people.ByMail =
                people.Rows.UniqueIndex("mail", one => one.Mail?.ToUpperInvariant(), source: "one => one.Mail"),
            Rows, checksIndexes: false);

        group.Cluster.UpgradeAll();
        group.RunUntil(() => group.Entries > 0 && !IsReady(group));

        group.Read(people => (people.ByMail[$"M{Rows}"].Id, people.ByMail.Count())).ShouldBe($"({Rows}, {Rows})");
    }

    [Fact]
    public void An_index_outlasts_its_leader()
    {
        using var group = new PeopleCluster(WithMail, rows: Rows);

        group.Lead((group.Leader.Number % 3) + 1);
        group.RunUntil(() => group.Leader.Machine!.Replicated.Term == group.Leader.View.State!.Term);

        IsReady(group).ShouldBeTrue();
        group.Read(FindsLastRow).ShouldBe("True");
    }

    [Fact]
    public void An_idle_group_appends_nothing_once_its_leader_has_verified_the_indexes()
    {
        using var group = new PeopleCluster((Action<People>)WithMail + WithExpiry, rows: Rows);
        group.Lead((group.Leader.Number % 3) + 1);
        group.Settle();
        var before = group.Cluster.Counters.Transactions;

        group.Cluster.RunFor(TimeSpan.FromMinutes(10));

        group.Cluster.Counters.Transactions.ShouldBe(before);
    }

    static void WithPlainMail(People people) => people.Rows.Index("mail", one => one.Mail);

    static bool IsReady(PeopleCluster group) => group.Leader.Machine!.Definition.Tables!.Indexes is var indexes
        && indexes.Catalog.StateOf(indexes.Tables[0]).IsComplete;

    // A handler that catches every error must not take the row for missing.
    static object FindsLastRow(People people)
    {
        try
        {
            return people.ByMail.ContainsKey($"m{Rows}");
        }
        catch (IncompatibleStateException)
        {
            return false;
        }
    }
}
