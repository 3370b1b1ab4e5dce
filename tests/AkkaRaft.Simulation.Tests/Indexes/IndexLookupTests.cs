using static AkkaRaft.Simulation.Tests.Indexes.People;

namespace AkkaRaft.Simulation.Tests.Indexes;

public sealed class IndexLookupTests
{
    [Fact, Slow]
    public void An_index_follows_each_kind_of_write_and_leaves_null_out()
    {
        TableIndex<int, Person> byAge = null!;
        using var app = new PeopleTester(people => byAge = people.Rows.Index("age", one => one.Age));
        app.Do(people => people.Fill(5));

        app.Do(people => (people.Rows[1].Age, people.Rows[2].Age, people.Rows[3].Age) = (40, 30, 40));
        app.Read(_ => IdsOf(byAge)).ShouldBe("2 1 3");
        app.Do(people => (people.Rows.Remove(1), people.Rows[2] = new Person(2, "x") { Age = 40 }));
        app.Read(_ => (IdsOf(byAge[40]), byAge.ContainsKey(30))).ShouldBe("(2 3, False)");
        Should.Throw<CommandFailedException>(() => app.Do(people => (people.Rows.Remove(2), people.Rows[9])));
        app.Read(_ => IdsOf(byAge)).ShouldBe("2 3");
        app.Do(people =>
        {
            people.Rows.Clear();
            people.Rows.Add(new Person(7, null) { Age = 40 });
            return IdsOf(byAge);
        }).ShouldBe("7");
    }

    [Fact]
    public void Several_keys_of_a_row_are_paged_in_both_directions()
    {
        TableIndex<(string, int), Person> byTag = null!;
        using var app = new PeopleTester(people =>
            byTag = people.Rows.MultiIndex("tag", one => one.Tags.Select(tag => (tag, one.Id / 2))));
        for (var id = 1; id <= 5; id++)
            app.Do(people => people.Rows.TryAdd(new Person(id, null) { Tags = ["ab", "a", "a", "a\0"] }));
        app.Do(people => people.Rows[4].Tags.RemoveAll(tag => tag == "a"));

        var next = app.Read(_ => byTag.Matching("a").Reverse().Page(2).Continuation);

        app.Read(_ => IdsOf(byTag.Matching("a"))).ShouldBe("1 2 3 5");
        app.Read(_ => IdsOf(byTag.Matching("a").Reverse().Page(2, next).Rows)).ShouldBe("2 1");
        app.Read(_ => IdsOf(byTag.After(("ab", 0)).Through(("ab", 1)))).ShouldBe("2 3");
        app.Tester.Indexes().ShouldHaveSingleItem().Entries.ShouldBe(14);
    }

    [Fact]
    public void A_lookup_gives_the_tracked_object_and_skips_it_once_it_no_longer_matches()
    {
        using var app = new PeopleTester(WithMail);
        app.Do(people => people.Fill(2));

        app.Do(people =>
        {
            people.ByMail["m1"].Mail = "new";
            var (old, early) = (people.ByMail.ContainsKey("m1"), people.ByMail.ContainsKey("new"));
            people.Rows.Update(people.Rows[1]);
            return (old, early, people.ByMail["new"] == people.Rows[1]);
        }).ShouldBe("(False, False, True)");
    }

    [Fact]
    public void A_scan_skips_a_removed_row_and_gives_a_moved_one_at_its_new_place()
    {
        using var app = new PeopleTester(WithMail);
        app.Do(people => people.Fill(4));

        app.Do(people => IdsOf(people.ByMail.Select(row =>
        {
            people.Rows.Remove(2);
            people.Rows.AsNoTracking()[3] = new Person(3, "z");
            return row;
        }))).ShouldBe("1 4 3");
    }

    [Fact]
    public void A_range_takes_the_first_members_of_a_composite_key()
    {
        TableIndex<decimal, decimal> byAmount = null!;
        using var app = new PeopleTester(people => byAmount = people.Sales.Index("amount", amount => amount));
        foreach (var sale in (int[])[111, 121, 122, 131, 211])
            app.Do(people => people.Sales[(sale / 100, sale / 10 % 10, sale % 10)] = sale);

        Amounts(sales => sales.Range((1, 2), (1, 3))).ShouldBe("121 122");
        Amounts(sales => sales.Matching(1).After((1, 2))).ShouldBe("131");
        Amounts(sales => sales.Matching(1).Through((1, 2))).ShouldBe("111 121 122");
        Amounts(sales => sales.From(2)).ShouldBe("211");
        app.Read(people => (people.Sales.Before(2).Last().Value, people.Sales.Matching(3).LastOrDefault().Value))
            .ShouldBe("(131, 0)");
        app.Read(_ => byAmount.From(122).First().Key).ShouldBe("122");
        Should.Throw<QueryFailedException>(() => Amounts(sales => sales.Matching(1).From(2)))
            .Message.ShouldContain("must repeat the fixed members");
        Should.Throw<QueryFailedException>(() => Amounts(sales => sales.From("1")))
            .Message.ShouldContain("does not begin with String");

        string Amounts(Func<Table<(int, int, int), decimal>, TableRange<(int, int, int), decimal>> range) =>
            app.Read(people => string.Join(' ', range(people.Sales).Values));
    }

    [Theory, InlineData(null, "NullReferenceException"), InlineData("long", "at most 4096")]
    [InlineData("endless", "exceed 1 MiB"), InlineData("table", "from the row alone")]
    [InlineData("time", "uses \"Entry\"")]
    public void A_row_without_a_valid_key_is_not_written_and_an_older_one_is_counted(string? mail, string why)
    {
        using var app = new PeopleTester();
        app.Do(people => people.Add(1, mail) && people.Add(2, "fine"));
        app.Deploy(people => people.Rows.MultiIndex("odd", one => one.Mail!.Trim() switch
        {
            "long" => [new string('x', 5000)],
            "endless" => Enumerable.Repeat("x", int.MaxValue),
            "table" => [$"{people.Counter.Value}"],
            "time" => [$"{people.Now}"],
            var other => [other],
        }));

        Should.Throw<CommandFailedException>(() => app.Do(people => people.Add(3, mail))).Message.ShouldContain(why);

        app.Tester.Indexes().Select(index => (index.IsReady, index.Entries, index.UnindexedRows))
            .ShouldBe([(true, 1, 1)]);
        app.Do(people => people.Rows[1].Mail = "corrected");
        app.Tester.Indexes().Select(index => (index.Entries, index.UnindexedRows)).ShouldBe([(2, 0)]);
    }

    [Fact]
    public void Another_thread_may_use_the_clock_while_a_selector_runs()
    {
        List<Exception?> errors = [];
        using var app = new PeopleTester(people => people.Rows.Index("mail", one =>
        {
            var other = new Thread(() => errors.Add(Record.Exception(() => people.NodeClock)));
            other.Start();
            other.Join();
            return one.Mail;
        }));

        app.Do(people => people.Fill(1));

        errors.Distinct().ShouldBe([null]);
    }

    [Fact]
    public void A_typed_id_may_be_optional_and_no_other_type_can_take_its_place()
    {
        TableIndex<(Team? Team, DayOfWeek Day), Person> byTeam = null!;
        using var app = new PeopleTester(people => byTeam = people.Rows.Index("team",
            one => (one.Age is { } age ? new Team(age) : (Team?)null, DayOfWeek.Monday)));
        app.Do(people => (people.Fill(2), people.Rows[1].Age = 1));

        app.Read(_ => string.Join(',', byTeam.Keys.Select(key => key.Team?.Number))).ShouldBe(",1");
        app.Read(_ => IdsOf(byTeam.Matching(new Team(1)))).ShouldBe("1");
        Should.Throw<QueryFailedException>(() => app.Read(_ => byTeam.Matching(DayOfWeek.Monday)))
            .Message.ShouldContain("are (Team, DayOfWeek), which does not begin with DayOfWeek");
    }

    [Fact]
    public void A_key_that_differs_at_each_read_halts_the_build()
    {
        using var app = new PeopleTester();
        app.Do(people => people.Fill(2));

        app.Deploy(people => people.ByMail = people.Rows.UniqueIndex("token", _ => $"{Guid.NewGuid()}"));

        Should.Throw<QueryFailedException>(() => app.Read(people => people.ByMail.Find("any")))
            .Message.ShouldContain("other index keys each time");
    }

    [Fact]
    public void A_wrong_declaration_fails_at_the_start()
    {
        WhyNot(people => people.Rows.Index("tags", one => one.Tags)).ShouldContain("declare a MultiIndex");
        WhyNot((Action<People>)WithMail + WithMail).ShouldContain("twice");
        using var deterministic = new MachineTester<Machines.Workbench>(() =>
        {
            var machine = new Machines.Workbench();
            Should.Throw<InvalidOperationException>(() => machine.Words.Index("count", count => count))
                .Message.ShouldContain("only a TransactionalStateMachine");
            return machine;
        });
        using var started = new PeopleTester();
        Should.Throw<InvalidOperationException>(() => WithMail(started.Tester.Machine))
            .Message.ShouldContain("in the constructor");

        static string WhyNot(Action<People> declare) =>
            Should.Throw<Exception>(() => new PeopleTester(declare).Dispose()).Message;
    }

    readonly record struct Team(int Number);
}
