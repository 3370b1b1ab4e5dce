using System.Text.RegularExpressions;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>A build that could read the stored rows, but would give them another meaning, halts.</summary>
public sealed class ChangedMeaningTests
{
    static readonly Dictionary<string, Func<RaftStateMachine>> Builds = new()
    {
        ["parameter"] = () => ShopOf(c => new Taxed21(c.Id, c.Mail, c.Euros, default)),
        ["initializer"] = () => ShopOf(c => new Initialized21(c.Id, c.Mail, c.Euros, default)),
        ["rewriting step"] = () => ShopOf(c => new Taxed21(c.Id, c.Mail, c.Euros, default), RewriteRows),
    };

    public enum Rank { Low, Normal, High }

    public enum ReusedRank { Low, Urgent, High }

    public enum RenamedRank { Low, [Formerly("Normal")] Medium, High }

    [Theory, InlineData("parameter"), InlineData("initializer"), InlineData("rewriting step")]
    public void A_changed_default_is_a_finding_if_a_row_lacks_the_member(string build)
    {
        using var group = new Rollout();
        group.Deploy(() => Taxing19()).ShouldBeNull();

        var halted = group.Deploy(Builds[build]).ShouldNotBeNull();

        halted.ShouldContain("TaxRate has changed from 19 to 21");
        halted.ShouldContain("the row with the key 1 lacks");
        ((string)group.Send(new Describe(1))!).ShouldContain("TaxRate = 19");
    }

    [Fact]
    public void A_guard_in_a_constructor_is_no_change_of_a_default_and_hides_none()
    {
        ChangesBetween<Plain19, Checked19>().ShouldBeEmpty();
        ChangesBetween<Checked19, Checked21>().ShouldHaveSingleItem().ShouldContain("from 19 to 21");
    }

    [Fact]
    public void A_changed_formula_of_a_default_is_suspect()
    {
        ChangesBetween<Derived19, CheckedDerived19>().ShouldBeEmpty();
        ChangesBetween<Derived19, Derived21>().ShouldHaveSingleItem().ShouldContain("\"100\":21");
        ChangesBetween<Plain19, Derived19>().ShouldHaveSingleItem().ShouldContain("from 19 to computed");
    }

    [Fact]
    public void A_default_may_change_once_a_step_has_stored_the_old_one()
    {
        using var group = new Rollout();
        group.Deploy(() => Taxing19(RewriteRows)).ShouldBeNull();

        group.Deploy(Builds["rewriting step"]).ShouldBeNull();

        ((string)group.Send(new Describe(1))!).ShouldContain("TaxRate = 19");
    }

    [Fact]
    public void A_new_member_that_would_differ_at_each_read_is_a_finding_until_a_step_stores_it()
    {
        using var group = new Rollout();

        group.Deploy(() => ShopOf(c => new Dated(c.Id, c.Mail, c.Euros, default))).ShouldNotBeNull()
            .ShouldContain("Day is new, and its default varies");

        group.Deploy(() => ShopOf(c => new Dated(c.Id, c.Mail, c.Euros, default), RewriteRows)).ShouldBeNull();
    }

    [Fact]
    public void A_record_without_defaults_stands_for_the_unchanged_build_and_hides_no_later_change()
    {
        var (taxed, tagged) = (SectionOf(() => Taxing19()), SectionOf(Tagging<HashSet<string>>([])));

        SuspicionsOf(() => Taxing19(), Uncommented(taxed)).ShouldBeEmpty();
        SuspicionsOf(Tagging<HashSet<string>>([]), Uncommented(tagged), SectionOf(Tagging<List<string>>([])))
            .ShouldBeEmpty();
        SuspicionsOf(Builds["parameter"], Uncommented(taxed), taxed).ShouldHaveSingleItem()
            .ShouldContain("from 19 to 21");
    }

    [Fact]
    public void A_list_cannot_become_a_set_unless_a_migration_finds_no_repeated_item()
    {
        using var group = new Rollout(Tagging<List<string>>(["red", "red"]));

        group.Deploy(Tagging<HashSet<string>>([])).ShouldNotBeNull().ShouldContain("HashSet<String>");
        group.Deploy(Tagging<HashSet<string>>([], hasStep: true)).ShouldNotBeNull().ShouldContain("is unreadable");
        group.Deploy(Tagging<List<string>>(["red"])).ShouldBeNull();
        group.Send(new Place(1, "ann", 5));

        group.Deploy(Tagging<HashSet<string>>([], hasStep: true)).ShouldBeNull();
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Values_that_would_be_read_as_others_are_a_finding_although_all_rows_are_readable(bool hasStep)
    {
        using var bytes = new Rollout(Tagging<byte[]>([1, 2]));
        using var dogs = new Rollout(Tagging(new TypePairs.Dog()));

        bytes.Deploy(Tagging("", hasStep)).ShouldNotBeNull().ShouldContain("stored as Byte[]");
        dogs.Deploy(Tagging(new TypePairs.Animal(), hasStep)).ShouldNotBeNull().ShouldContain("Dog");
    }

    [Fact]
    public void A_reused_number_of_an_enum_in_a_key_is_a_finding()
    {
        using var group = new Rollout(() => new Ranking<Rank>());

        group.Deploy(() => new Ranking<ReusedRank>()).ShouldNotBeNull().ShouldContain("[Formerly(\"Normal\")]");

        group.Deploy(() => new Ranking<RenamedRank>()).ShouldBeNull();
    }

    [Fact]
    public void A_part_of_a_key_stays_optional_while_a_row_has_null_there()
    {
        using var group = new Rollout(() => new Shelving<int?>());

        group.Deploy(() => new Shelving<int>()).ShouldNotBeNull().ShouldContain("would read null");

        group.Send(new Gift(1));
        group.Deploy(() => new Shelving<int>()).ShouldBeNull();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void One_due_row_that_lacks_a_member_is_a_finding_of_a_new_expiry(bool hasOtherRows)
    {
        using var group = new Rollout();
        group.Deploy(() => Shops.Keeps()).ShouldBeNull();
        if (hasOtherRows) group.Send(new Place(-100, "", 1));

        group.Deploy(() => Shops.Keeps(shop => shop.Orders.ExpireAt(one => one.At.AddDays(one.KeepDays))))
            .ShouldNotBeNull().ShouldContain("the row with the key 1 is due, and lacks KeepDays");

        group.Send(new Describe(1)).ShouldBe("5 euros");
    }

    [Fact]
    public void A_new_member_that_makes_a_row_due_is_a_finding_of_an_unchanged_expiry()
    {
        const string Source = "one => one.Until";
        using var group = new Rollout(
            () => Shops.Deployed(shop => shop.Orders.ExpireAt(one => one.At.AddDays(30), source: Source)));

        group.Deploy(() => Shops.Keeps(shop => shop.Orders.ExpireAt(one => one.At.AddDays(one.KeepDays), 1, Source)))
            .ShouldNotBeNull().ShouldContain("is due, and lacks KeepDays");
    }

    [Fact]
    public void A_new_expiry_removes_complete_rows_that_are_due()
    {
        using var group = new Rollout();
        group.Send(new Place(-100, "", 1));

        group.Deploy(() => Shops.Deployed(shop => shop.Orders.ExpireAt(one => one.At))).ShouldBeNull();

        group.Send(new Describe(1)).ShouldBe("none");
    }

    [Fact]
    public void A_new_unique_index_is_a_finding_while_rows_share_a_key()
    {
        using var group = new Rollout();
        group.Send(new Place(2, "bob", 5));

        group.Deploy(() => Shops.Deployed(shop => shop.Orders.UniqueIndex("euros", order => order.Euros)))
            .ShouldNotBeNull().ShouldContain("the rows with the keys 1 and 2");

        // As in SQL, a key with a null member equals no other.
        group.Deploy(() => Shops.Deployed(shop => shop.Orders.UniqueIndex("both", one => (one.Euros, (int?)null))))
            .ShouldBeNull();
        group.Send(new Place(2, "bob", 6));
        group.Deploy(() => Shops.Deployed(shop => shop.Orders.UniqueIndex("euros", order => order.Euros)))
            .ShouldBeNull();
    }

    [Fact]
    public void A_new_leader_finds_a_duplicate_that_the_old_build_has_written_since_the_trial()
    {
        using var group = new Rollout();
        var node = group.Follower;
        group.Start(() => Shops.Deployed(shop => shop.Orders.UniqueIndex("euros", order => order.Euros)), node);
        group.AwaitReady(node).ShouldBeNull();
        group.Send(new Place(2, "bob", 5));

        group.Cluster.TransferLeadership(node);
        group.Settle();

        group.WhyNotReady(node).ShouldNotBeNull().ShouldContain("the rows with the keys 1 and 2");
        group.Send(new Place(2, "bob", 6));
        group.Cluster.Leader.ShouldNotBe(node);
        group.Release(RaftHoldKind.Build);
        group.AwaitReady(node).ShouldBeNull();
    }

    [Fact]
    public void A_new_leader_checks_a_plain_index_again_only_for_the_rows_that_were_written_since_the_trial()
    {
        using var group = new Rollout();
        var node = group.Follower;
        List<int> selected = [];
        group.Start(() => Shops.Deployed(shop => shop.Orders.Index("share", order => ShareOf(order))), node);
        group.AwaitReady(node).ShouldBeNull();
        group.Send(new Place(2, "bob", 0));
        selected.Clear();

        group.Cluster.TransferLeadership(node);
        group.Settle();

        group.WhyNotReady(node).ShouldNotBeNull().ShouldContain("the selector fails for the row with the key 2");
        selected.ShouldBe([2]);

        int ShareOf(Shops.Order order)
        {
            selected.Add(order.Id);
            return 100 / order.Euros;
        }
    }

    [Fact]
    public void Followers_do_not_wait_for_the_trial_of_a_leader_that_hangs()
    {
        static RaftStateMachine Indexed() => Shops.Deployed(shop => shop.Orders.Index("euros", order => order.Euros));
        using var group = new Rollout();
        group.Start(Indexed, 1, 2, 3);
        group.RunUntil(() => group.Cluster.Leader is { } leader && group.FitnessOf(leader) == FitnessKind.Untried);
        var hung = group.Cluster.Leader!.Value;
        group.Cluster.HangStateMachine(hung);

        // A restart makes them forget any trial that they have begun.
        group.Start(Indexed, [.. Enumerable.Range(1, 3).Where(node => node != hung)]);

        group.Send(new Describe(1)).ShouldBe("5 euros");
        group.Cluster.Leader.ShouldNotBe(hung);
    }

    [Fact]
    public void A_new_index_is_a_finding_if_its_selector_throws_for_a_row()
    {
        using var group = new Rollout();
        group.Send(new Place(2, "bob", 5));

        group.Deploy(() => Shops.Deployed(shop => shop.Orders.Index("domain", order => order.Mail.Split('@')[1])))
            .ShouldNotBeNull().ShouldContain("key 2");
    }

    static Shop<T> ShopOf<T>(Func<Place, T> create, Action<Shop<T>>? more = null) =>
        new("orders", (c, _) => create(c), order => $"{order}", more);

    static Shop<Taxed19> Taxing19(Action<Shop<Taxed19>>? more = null) =>
        ShopOf(c => new Taxed19(c.Id, c.Mail, c.Euros, default), more);

    static Func<RaftStateMachine> Tagging<T>(T tags, bool hasStep = false) =>
        () => ShopOf(_ => new Tagged<T>(tags), hasStep ? shop => shop.Step(4, () => { }) : null);

    static void RewriteRows<T>(Shop<T> shop) => shop.Step(4, () =>
    {
        foreach (var (id, order) in shop.Orders) shop.Orders[id] = order;
    });

    static SchemaSection SectionOf(Func<RaftStateMachine> build)
    {
        using var tester = new MachineTester<RaftStateMachine>(build);
        return tester.Machine.Replica.Trial.Schema.Tables.Single().Section;
    }

    static List<string> ChangesBetween<TOld, TNew>()
    {
        var old = SectionOf(() => ShopOf<TOld>(_ => default!)).Text
            .Replace(typeof(TOld).Name, typeof(TNew).Name, StringComparison.Ordinal);
        return SuspicionsOf(() => ShopOf<TNew>(_ => default!), new SchemaSection(old));
    }

    // As release 0.6 records it.
    static SchemaSection Uncommented(SchemaSection section) => new(Regex.Replace(section.Text, "  # .*", ""));

    static List<string> SuspicionsOf(Func<RaftStateMachine> build, SchemaSection latest,
        params SchemaSection[] earlier)
    {
        using var tester = new MachineTester<RaftStateMachine>(build);
        var record = earlier.Select(section => new RecordedSection("orders", section, SectionState.Earlier))
            .Append(new RecordedSection("orders", latest, SectionState.Latest));
        var review = new SchemaReview(tester.Machine.Definition, tester.Machine.Replica.Trial.Schema, record,
            TimeProvider.System) { Version = 3, HasRows = false };
        return [.. review.Run().Select(suspicion => suspicion.Why)];
    }

    public sealed record Taxed19(int Id, string Mail, int Euros, DateTimeOffset At, int TaxRate = 19);

    public sealed record Taxed21(int Id, string Mail, int Euros, DateTimeOffset At, int TaxRate = 21);

    public sealed record Initialized21(int Id, string Mail, int Euros, DateTimeOffset At)
    {
        public decimal TaxRate { get; init; } = 21;
    }

    public sealed record Plain19(int Net)
    {
        public int Tax { get; } = 19;
    }

    public sealed class Checked19
    {
        public Checked19(int net)
        {
            ArgumentOutOfRangeException.ThrowIfNegativeOrZero(net);
            Tax = 19;
            Net = net;
        }

        public int Net { get; }

        public int Tax { get; }
    }

    public sealed class Checked21
    {
        public Checked21(int net)
        {
            if (net < 0) throw new ArgumentException("It is negative.", nameof(net));
            Tax = 21;
            Net = net;
        }

        public int Net { get; }

        public int Tax { get; }
    }

    public sealed record Derived19(int Net)
    {
        public int Tax { get; } = Net * 19 / 100;
    }

    public sealed record Derived21(int Net)
    {
        public int Tax { get; } = Net * 21 / 100;
    }

    public sealed class CheckedDerived19
    {
        public CheckedDerived19(int net)
        {
            ArgumentOutOfRangeException.ThrowIfNegativeOrZero(net);
            Tax = net * 19 / 100;
            Net = net;
        }

        public int Net { get; }

        public int Tax { get; }
    }

    public sealed record Dated(int Id, string Mail, int Euros, DateTimeOffset At)
    {
        public DateOnly Day { get; init; } = DateOnly.FromDateTime(DateTime.UtcNow);
    }

    public sealed record Tagged<T>(T Tags);

    sealed class Shelving<TShelf> : TransactionalStateMachine
    {
        public Shelving()
        {
            var shelves = Table<(int Id, TShelf? Shelf), int>("shelves");
            Command((Place c) => { shelves[(c.Id, default)] = c.Euros; });
            Command((Gift c) => shelves.Remove((c.Id, default)));
        }
    }

    sealed class Ranking<TRank> : TransactionalStateMachine where TRank : struct, Enum
    {
        public Ranking()
        {
            var ranks = Table<TRank, int>("ranks");
            Command((Place c) => { ranks[Enum.GetValues<TRank>()[1]] = c.Euros; });
        }
    }
}
