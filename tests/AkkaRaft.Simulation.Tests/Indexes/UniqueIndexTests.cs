using static AkkaRaft.Simulation.Tests.Indexes.People;

namespace AkkaRaft.Simulation.Tests.Indexes;

public sealed class UniqueIndexTests : IDisposable
{
    readonly PeopleTester _app = new(WithMail);

    public UniqueIndexTests() => _app.Do(people => people.Fill(3));

    public void Dispose() => _app.Dispose();

    [Fact]
    public void A_duplicate_is_a_typed_refusal_however_it_is_written()
    {
        Func<People, object?>[] writes =
        [
            people => people.Add(4, "m1"),
            people => people.Rows[2].Mail = "m1",
            people => people.Rows[4] = new Person(4, "m1"),
            people => (people.Add(4, "new"), people.Rows[2].Mail = "new"),
            people => (people.Rows[1].Mail = "away", people.Add(4, "m1"), people.Rows[1].Mail = "m1"),
        ];

        foreach (var write in writes)
        {
            var refusal = Should.Throw<RequestRefusedException>(() => _app.Do(write));
            (refusal.Status, refusal.Detail).ShouldBe((409, new DuplicateKey("people", "mail")));
            _app.Read(people => string.Join(' ', people.ByMail.Keys)).ShouldBe("m1 m2 m3");
        }
    }

    [Fact]
    public void Rows_can_swap_their_keys_and_a_new_row_can_take_one_over()
    {
        _app.Do(people => (people.Rows[1] = new Person(1, "m2"), people.Rows[2].Mail = "m1"));
        _app.Do(people => (people.Rows[3].Mail = null, people.Add(4, "m3"), people.Add(5, null)));

        _app.Read(people => IdsOf(people.ByMail)).ShouldBe("2 1 4");
        _app.Read(people => people.ByMail.ContainsKey(null)).ShouldBe("False");
    }

    [Fact]
    public void A_handler_can_catch_the_refusal_of_Add()
    {
        _app.Do(people => (Should.Throw<RequestRefusedException>(() => people.Add(4, "m1")), people.Add(5, "m5")));

        _app.Read(people => (IdsOf(people.Rows), IdsOf(people.ByMail))).ShouldBe("(1 2 3 5, 1 2 3 5)");
    }

    [Fact]
    public void A_key_with_a_null_member_equals_no_other()
    {
        _app.Deploy(people => people.Rows.UniqueIndex("both", one => (one.Mail, one.Age)));

        _app.Do(people => (people.Add(4, "m1"), people.Rows[2].Mail = "m1", people.Rows[1].Age = 7));

        Should.Throw<RequestRefusedException>(() => _app.Do(people => people.Rows[4].Age = 7));
    }

    [Fact]
    public void Older_duplicates_are_counted_and_stay_writable_but_are_no_single_row()
    {
        _app.Deploy(null);
        _app.Do(people => people.Add(4, "m1"));
        _app.Deploy(WithMail);

        _app.Do(people => people.Rows[4].Age = 9);

        _app.Tester.Indexes().Single().Duplicates.ShouldBe(1);
        Should.Throw<QueryFailedException>(() => _app.Read(people => people.ByMail.Find("m1")))
            .Message.ShouldContain("Several rows");
        _app.Do(people => people.Rows.Remove(people.ByMail.All("m1").First().Value));
        (_app.Read(people => people.ByMail["m1"].Id), _app.Tester.Indexes().Single().Duplicates).ShouldBe(("4", 0));
    }

    [Fact]
    public void More_duplicates_than_are_kept_are_found_by_another_pass()
    {
        _app.Deploy(null);
        _app.Do(people => Enumerable.Range(10, 2010).All(id => people.Add(id, $"{id / 2}")));
        _app.Deploy(WithMail);
        _app.Tester.Indexes().Single().Duplicates.ShouldBe(1000);

        _app.Do(people => Enumerable.Range(10, 2000).All(people.Rows.Remove));
        _app.Tester.AdvanceTime(TimeSpan.Zero);

        _app.Tester.Indexes().Single().Duplicates.ShouldBe(5);
    }

    [Fact]
    public void The_duplicate_of_a_timer_is_a_failure_because_no_caller_would_see_a_refusal()
    {
        var duplicate = _app.Script(people => people.Add(4, "m1"));
        _app.Do(people => people.Later(TimeSpan.Zero, duplicate));

        Should.Throw<CommandFailedException>(() => _app.Tester.AdvanceTime(TimeSpan.Zero))
            .ShouldNotBeOfType<RequestRefusedException>();
    }

    [Fact]
    public void A_step_that_makes_a_duplicate_changes_nothing()
    {
        _app.Deploy(WithMail + Step(people => people.Rows.Find(2)?.Mail = "m1"));

        Should.Throw<StateMachineFailedException>(() => _app.Tester.Upgrade()).Message.ShouldContain("Another row");

        _app.Deploy(WithMail);
        _app.Read(people => people.ByMail["m2"].Id).ShouldBe("2");
    }

    [Theory, InlineData("people", "3"), InlineData("persons", "2")]
    public void The_index_of_a_dropped_or_renamed_table_is_right_within_the_step(string table, string owner)
    {
        _app.Deploy(WithMail + Step(people =>
        {
            if (table == "people") people.Drop("people");
            else people.Rename("people", "persons");
            if (!people.ByMail.ContainsKey("m2")) people.Add(3, "m2");
        }), table);

        _app.Tester.Upgrade();

        _app.Read(people => people.ByMail["m2"].Id).ShouldBe(owner);
        _app.Read(people => people.ByMail.Count() - people.Rows.Count).ShouldBe("0");
    }

    [Fact]
    public void An_unreadable_row_halts_the_build_and_a_step_can_remove_it()
    {
        _app.Deploy(null);
        _app.Do(people => people.Add(4, "m4"));
        Person.Unreadable.Value = 2;
        try
        {
            _app.Deploy(WithMail);
            Should.Throw<QueryFailedException>(() => _app.Read(people => people.ByMail.Find("m4")))
                .Message.ShouldContain("key 2 cannot be read");

            _app.Deploy(WithMail + Step(people => _ = (people.Rows.Remove(2), people.ByMail.Find("m4")?.Age = 5)));
            _app.Tester.Upgrade();
        }
        finally
        {
            Person.Unreadable.Value = null;
        }

        _app.Read(people => people.ByMail["m4"].Age).ShouldBe("5");
    }

    static Action<People> Step(Action<People> step) => people => people.Migrate(() => step(people));
}
