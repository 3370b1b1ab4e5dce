namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>What a command sees of its changes, and which changes fail it because nothing would store them.</summary>
public sealed class OwnChangesTests : WorkbenchTest
{
    [Fact]
    public void A_row_that_is_changed_in_place_stays_in_its_range_and_is_not_found_in_another_until_Update()
    {
        AddRanks(1, 2, 3);

        Command(() =>
        {
            Items[2].Rank = 9;
            Ids(ByRank.Matching(0).Values).ShouldBe("1 3 2");
            Items[2].Group = 1;
            (Ids(ByRank.Matching(0).Values), Ids(ByRank.Matching(1).Values)).ShouldBe(("1 3", ""));
            Items.Update(Items[2]);
            Ids(ByRank.Matching(1).Values).ShouldBe("2");
        });
    }

    [Fact]
    public void Taking_the_least_loaded_and_raising_its_load_spreads_the_work()
    {
        AddRanks(0, 0, 3);

        Command(() =>
        {
            for (var job = 0; job < 9; job++) ByRank.Values.First().Rank++;
        });

        Query(() => string.Join(' ', Items.Values.Select(item => item.Rank))).ShouldBe("4 4 4");
    }

    [Fact]
    public void Pages_give_each_changed_row_once()
    {
        AddRanks(1, 2, 3, 4);

        Command(() =>
        {
            (Items[1].Rank, Items[2].Rank, Items[4].Group) = (9, 0, 1);
            var first = ByRank.Matching(0).Page(2);
            var second = ByRank.Matching(0).Page(2, first.Continuation);
            Ids(first.Rows.Concat(second.Rows).Select(row => row.Value)).ShouldBe("1 2 3");
        });
    }

    [Fact]
    public void A_change_of_a_replaced_object_fails_the_command()
    {
        AddRanks(1);

        Should.Throw<CommandFailedException>(() => Command(() => Replaced().Group = 5))
            .Message.ShouldContain("after another object had replaced it");

        Query(() => Items[1].Rank).ShouldBe(1);
    }

    [Fact]
    public void A_replaced_object_may_change_if_it_shares_a_list_with_its_row_or_is_stored_or_returned()
    {
        AddRanks(1);

        Command(() => Replaced().Notes.Add("shared"));
        Command(() =>
        {
            var old = Replaced();
            old.Group = 5;
            Machine.History[1] = new Archived(old);
        });
        Run(_ =>
        {
            var old = Replaced();
            old.Group = 6;
            return old;
        });

        Query(() => $"{Items[1].Notes.Single()} {Items[1].Group} {Machine.History[1].Item.Group}")
            .ShouldBe("shared 0 5");
    }

    [Fact]
    public void A_key_that_depends_on_a_local_time_fails_the_command()
    {
        Command(() => Machine.Shifts.Add(new Shift(1, DateTime.UnixEpoch)));

        Should.Throw<CommandFailedException>(() =>
                Command(() => Machine.Shifts.Add(new Shift(2, DateTime.UnixEpoch.ToLocalTime()))))
            .Message.ShouldContain("changes its key in the index \"day\"");
    }

    [Fact]
    public void A_message_that_cannot_be_stored_fails_the_command_although_its_handler_catches_the_error()
    {
        Should.Throw<CommandFailedException>(() => Command(() =>
        {
            Machine.Words["placed"] = 1;
            Record.Exception(() => Machine.Events.Send(new UnregisteredEvent())).ShouldNotBeNull();
        })).Message.ShouldContain(nameof(UnregisteredEvent));

        Query(() => Machine.Words.Count).ShouldBe(0);
    }

    [Fact]
    public void A_duplicate_key_is_an_ArgumentException_and_a_conflict_unless_the_id_is_unset()
    {
        Command(() => Items.AddRange(new Item(0), new Item(1)));

        Command(() => Assert.Throws<ArgumentException>(() => Items.Add(new Item(1))));
        var duplicate = Assert.Throws<CommandFailedException>(() => Command(() => Items.Add(new Item(1))));
        var unset = Assert.Throws<CommandFailedException>(() => Command(() => Items.Add(new Item(0))));

        (duplicate.ExceptionType, duplicate.DuplicateKey).ShouldBe(("System.ArgumentException", new("items", "")));
        unset.DuplicateKey.ShouldBeNull();
    }

    [Fact]
    public void Local_lists_the_objects_that_the_command_has_read_or_added_and_not_removed()
    {
        AddRanks(1, 2, 3);

        Command(() =>
        {
            Items.Remove(Items[3]);
            Items.Add(new Item(4));
            Items.Local.ShouldBe([Items[4]]);
            Items[1].Group++;
            Ids(Items.Local).ShouldBe("4 1");
        });

        Query(() => Items[1].Id + Items.Local.Count).ShouldBe(1);
    }

    [Theory]
    [InlineData("forgets", true), InlineData("forgets a cell", true)]
    [InlineData("writes back", false), InlineData("copies", true), InlineData("does not track", false)]
    [InlineData("renames a cell", false)]
    public void A_step_fails_if_it_forgets_to_write_a_change_back(string step, bool fails)
    {
        using var tester = BeforeStep(() => new Migrating(null), () => new Migrating(step));

        var failure = Record.Exception(() => tester.Upgrade());

        (failure is not null).ShouldBe(fails);
        failure?.Message.ShouldContain("did not write it back");
    }

    [Theory, InlineData(1500), InlineData(1999)]
    public void A_step_fails_if_it_forgets_one_late_row(int forgotten)
    {
        using var tester = BeforeStep(() => new LongStep(null), () => new LongStep(forgotten));

        Should.Throw<StateMachineFailedException>(() => tester.Upgrade())
            .Message.ShouldContain($"its key, {forgotten},");
    }

    [Fact]
    public void The_tester_refuses_a_key_with_its_own_Equals_as_a_node_does() =>
        Should.Throw<InvalidOperationException>(() => new MachineTester<Mailboxes>())
            .Message.ShouldContain("has its own Equals");

    static MachineTester<T> BeforeStep<T>(Func<T> old, Func<T> next) where T : RaftStateMachine
    {
        using var first = new MachineTester<T>(old);
        first.Apply(new Do());
        var tester = new MachineTester<T>(next, version: 1);
        tester.Restore(first.Snapshot());
        return tester;
    }

    Item Replaced()
    {
        var old = Items[1];
        Items.Update(old with { Rank = old.Rank + 1 });
        return old;
    }

    public sealed record Mail(string Text)
    {
        public bool Equals(Mail? other) => string.Equals(Text, other?.Text, StringComparison.OrdinalIgnoreCase);

        public override int GetHashCode() => Text.GetHashCode(StringComparison.OrdinalIgnoreCase);
    }

    sealed class Mailboxes : TransactionalStateMachine
    {
        public Mailboxes() => Table<Mail, int>("mailboxes");
    }

    sealed class LongStep : TransactionalStateMachine
    {
        public LongStep(int? forgotten)
        {
            var items = Table<int, Item>("items");
            Command((Do _) =>
            {
                for (var id = 0; id < 2000; id++) items[id] = new Item(id);
            });
            if (forgotten is null) return;
            Migration(2, () =>
            {
                foreach (var (id, item) in items)
                {
                    if (id == forgotten || id % 2 == 0) item.Group = 2;
                    if (id != forgotten && id % 2 == 0) items[id] = item;
                }
            });
        }
    }

    sealed class Migrating : TransactionalStateMachine
    {
        public Migrating(string? step)
        {
            var (items, history) = (Table<int, Item>("items"), Table<int, Archived>("history"));
            var last = Cell("last", new Item(0));
            Cell("latest", new Item(0));
            Command((Do _) => { (items[1], last.Value) = (new Item(1), new Item(1)); });
            if (step is null) return;
            Migration(2, () =>
            {
                var item = step.EndsWith("cell", StringComparison.Ordinal) ? last.Value
                    : (step == "does not track" ? items.AsNoTracking() : items).Values.Single();
                item.Group = 2;
                if (step == "writes back") items[1] = item;
                if (step == "copies") history[1] = new Archived(item);
                if (step == "renames a cell") last.Value = item;
                if (step == "renames a cell") RenameTable("last", "latest");
                DropTable("obsolete");
            });
        }
    }
}
