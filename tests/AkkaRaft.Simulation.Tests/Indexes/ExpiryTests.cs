using static AkkaRaft.Simulation.Tests.Indexes.People;

namespace AkkaRaft.Simulation.Tests.Indexes;

public sealed class ExpiryTests
{
    [Fact]
    public void A_row_goes_at_its_latest_time_with_its_entries_and_a_default_time_never_comes()
    {
        using var app = new PeopleTester(people =>
        {
            WithMail(people);
            people.Rows.ExpireAt(one => one.Until.UtcDateTime.AddMinutes(1));
        });
        app.Do(people => (people.Fill(3), people.Rows[1].Until = people.Rows[2].Until = people.Now));

        app.Tester.AdvanceTime(59.Seconds());
        app.Do(people => (people.Rows[1], people.Rows[2].Until = people.Now));
        app.Tester.AdvanceTime(1.Seconds());

        app.Read(people => (IdsOf(people.Rows), IdsOf(people.ByMail))).ShouldBe("(2 3, 2 3)");
        app.Read(people => people.Stored).ShouldBe("2");
        app.Tester.Timers().ShouldBeEmpty();
    }

    [Fact]
    public void A_time_that_is_not_UTC_fails_the_write()
    {
        using var app = new PeopleTester(people => people.Rows.ExpireAt(one => one.Until.DateTime));

        Should.Throw<CommandFailedException>(
                () => app.Do(people => (people.Fill(1), people.Rows[1].Until = people.Now)))
            .Message.ShouldContain("not UTC");
    }

    [Fact]
    public void The_selector_is_asked_again_before_a_row_is_removed()
    {
        var minutes = 1;
        using var app = new PeopleTester(people => people.Rows.ExpireAt(one => one.Until.AddMinutes(minutes)));
        app.Do(people => (people.Fill(1), people.Rows[1].Until = people.Now));

        minutes = 3;
        app.Tester.AdvanceTime(120.Seconds());

        app.Read(people => people.Rows.Count).ShouldBe("1");
        app.Tester.AdvanceTime(60.Seconds());
        app.Read(people => people.Stored).ShouldBe("0");
    }

    [Fact]
    public void A_selector_that_reads_a_clock_halts_expiry_instead_of_chasing_its_row()
    {
        var clock = new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
        using var app = new PeopleTester(people => people.Rows.ExpireAt(_ => clock = clock.AddDays(1)));
        app.Do(people => people.Fill(1));

        app.Tester.AdvanceTime(TimeSpan.Zero);

        (clock.Year, app.Read(people => people.Stored)).ShouldBe((2020, "1"));
    }

    [Fact]
    public void Nothing_expires_while_a_voter_has_another_rule()
    {
        using var group = new PeopleCluster(WithExpiry,
            people => people.Rows.ExpireAt(one => one.Until.AddYears(1), revision: 2), rows: 1);
        group.Cluster.Upgrade(1);
        group.Lead(2);

        group.Do(people => people.Rows[1].Until = people.Now);
        group.Settle();

        group.Status().Upgrade!.HeldUp.ShouldContain("the expiry of rows waits for node 1 to declare the same expiry");
        group.Read(people => people.Stored).ShouldBe("1");
    }

    [Fact]
    public void Nothing_expires_before_the_step_that_keeps_a_row()
    {
        using var group = new PeopleCluster(null, people =>
        {
            WithExpiry(people);
            people.Migrate(() => people.Rows.Find(1)?.Until = default);
        }, rows: 1000);
        group.Do(people => people.Rows[1].Until = people.Rows[2].Until = people.Now);
        group.Do(people => people.Rows.After(2).Values.Select(one => one.Until = people.Now.AddDays(1)).ToList());

        group.Cluster.UpgradeAll();
        group.Settle();

        group.Read(people => IdsOf(people.Rows.Before(4))).ShouldBe("1 3");
    }

    [Fact]
    public void A_restore_holds_expiry_until_the_timers_are_resumed()
    {
        using var app = new PeopleTester(WithExpiry);
        app.Do(people => (people.Fill(1), people.Rows[1].Until = people.Now.AddSeconds(5)));

        app.Tester.RestoreBackup(app.Tester.Snapshot());
        app.Tester.AdvanceTime(60.Seconds());

        (app.Read(people => people.Stored), app.Tester.Indexes().Single().IsHeld).ShouldBe(("1", true));
        app.Tester.ResumeTimers();
        app.Tester.AdvanceTime(TimeSpan.Zero);
        app.Read(people => people.Stored).ShouldBe("0");
    }

    [Theory, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk)]
    public void An_idle_group_expires_rows_by_the_clocks_of_a_majority(RaftTableStore store)
    {
        using var group = new PeopleCluster(WithExpiry, rows: 150, settings: all => all.WithTableStore(store),
            sliceEntries: 8);
        group.Do(people => people.Rows.Values.Select(one => one.Until = people.Now.AddMinutes(10)).ToList());

        group.Cluster.SetClockSkew(group.Leader.Number, TimeSpan.FromDays(1));
        group.Cluster.RunFor(595.Seconds());

        group.Entries.ShouldBe(150);
        group.Cluster.RunFor(10.Seconds());
        group.Entries.ShouldBe(0);
        group.Read(people => people.Stored).ShouldBe("0");
    }

    [Fact]
    public void A_recovered_group_names_its_held_expiry_and_an_operator_resumes_it()
    {
        using var group = new PeopleCluster(WithExpiry, rows: 1);
        group.Do(people => people.Rows[1].Until = people.Now.AddSeconds(20));
        group.Settle();

        group.Cluster.RecoverFrom(1);
        group.Cluster.MendRecoveries();
        group.Cluster.RunFor(30.Seconds());

        group.Status().Machine.Trouble!.ShouldContain("holds release expiry");
        group.Entries.ShouldBe(1);
        group.Cluster.World.Clients[0].Run(client => client.ResumeTimers(RaftSelection.Held));
        group.Settle();
        (group.Entries, group.Status().Machine.Trouble).ShouldBe((0, null));
    }
}
