using System.Collections.Immutable;
using System.Collections.ObjectModel;

namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>An object that a value holds twice would come back as two.</summary>
public sealed class RepeatedObjectTests
{
    [Fact]
    public void A_mutable_object_that_a_row_holds_twice_fails_the_command_and_names_the_member()
    {
        var home = new Address();

        Refusal(new Customer([home], home)).ShouldMatch(@"Customer\.Main .*Address.*two objects");
        Refusal(new Customer([home, home], null)).ShouldContain("Customer.Addresses");
        Keepers.Stored(new Customer([home], new Address())).Addresses.Count.ShouldBe(1);
    }

    [Fact]
    public void A_change_of_a_tracked_row_that_begins_to_share_an_object_fails()
    {
        using var tester = new MachineTester<Shop>();
        tester.Apply(new Save<Member>(new Member { Addresses = { new Address() } }));

        Should.Throw<CommandFailedException>(() => tester.Apply(new Work())).Message.ShouldContain("Member.Main");
    }

    [Fact]
    public void A_command_with_such_an_object_is_not_sent()
    {
        using var tester = new MachineTester<Keeper<Customer>>();
        var home = new Address();

        Should.Throw<CommandRejectedException>(() => tester.Apply(new Save<Customer>(new([home], home))))
            .Message.ShouldContain("Customer.Main");
    }

    [Fact]
    public void A_published_change_may_hold_an_object_twice()
    {
        using var tester = new MachineTester<Shop>();

        tester.Apply("publish");

        tester.Changes<Pair<Address, Address>>("moves").ShouldHaveSingleItem();
    }

    [Fact]
    public void A_list_and_a_view_of_it_are_refused()
    {
        List<int> list = [1];
        Dictionary<int, int> map = [];

        Refusal(Pair.Of(list, list.AsReadOnly())).ShouldContain("Pair.Second");
        Refusal(Pair.Of<IReadOnlyList<int>, List<int>>(list, list)).ShouldContain("Pair.Second");
        Refusal(Pair.Of(map, map.AsReadOnly())).ShouldContain("Pair.Second");
    }

    [Fact]
    public void An_immutable_object_is_refused_only_if_it_compares_by_reference()
    {
        Refusal(Pair.Twice(new Label("a"))).ShouldContain("Pair.Second");
        Refusal(Pair.Twice(new Wrapper(new Address()))).ShouldContain("Wrapper.Address");

        Keepers.Stored(Pair.Twice(new Money(1, ["a"]))).Second.Amount.ShouldBe(1);
        Keepers.Stored(Pair.Twice(ImmutableList.Create(1))).Second.ShouldBe([1]);
        Keepers.Stored(Pair.Twice(Array.Empty<int>())).Second.ShouldBeEmpty();
        Keepers.Stored(Pair.Twice(new byte[1])).Second.Length.ShouldBe(1);
        Keepers.Stored(Pair.Twice(new List<int> { 1 }.AsReadOnly())).Second.ShouldBe([1]);
        Keepers.Stored(Pair.Twice(ReadOnlyDictionary<int, int>.Empty)).Second.ShouldBeEmpty();
    }

    [Fact]
    public void A_class_that_accepts_copies_comes_back_as_two_objects()
    {
        var read = Keepers.Stored(Pair.Twice(new Draft()));

        read.Second.ShouldNotBeSameAs(read.First);
    }

    [Fact]
    public void A_large_row_is_checked_to_its_end()
    {
        List<Address> addresses = [.. Enumerable.Range(0, 10_000).Select(_ => new Address())];

        Refusal(new Customer(addresses, addresses[3])).ShouldContain("Customer.Main");
        Keepers.Stored(new Customer(addresses, null)).Addresses.Count.ShouldBe(addresses.Count);
    }

    [Theory]
    [InlineData(Formats.Integrity, true)]
    [InlineData(Formats.SafeDefaults, false)]
    public void A_deterministic_machine_refuses_it_only_from_the_format_that_all_replicas_share(int format,
        bool isStored) => Replicated.Stores(() => Pair.Twice(new Address()), format).ShouldBe(isStored);

    [Fact]
    public void Replicas_accept_it_from_fields_where_a_restore_may_have_changed_which_objects_are_the_same()
    {
        using var tester = new MachineTester<FromFields>(version: 1);

        tester.Apply(new Work());
        tester.Upgrade();

        Should.Throw<CommandFailedException>(() => tester.Apply(new Work()))
            .Message.ShouldContain(nameof(PayloadUnwritableException));
    }

    [Theory]
    [InlineData(typeof(Address), false)]
    [InlineData(typeof(Pair<Address, List<int>>), false)]
    [InlineData(typeof(Pair<List<string>, int[]>), false)]
    [InlineData(typeof(List<Money>), false)]
    [InlineData(typeof(List<Address>), true)]
    [InlineData(typeof(Pair<Wrapper, Address>), true)]
    [InlineData(typeof(Pair<IEnumerable<int>, int[]>), true)]
    public void Only_a_type_that_can_hold_an_object_twice_is_checked(Type type, bool isChecked)
    {
        PayloadTypes? registry = null;
        using var tester = new MachineTester<Shop>(types: types => registry = types.Register(type));

        registry!.Repeats.ArePossibleIn(type).ShouldBe(isChecked);
    }

    static string Refusal<T>(T value) => Should.Throw<CommandFailedException>(() => Keepers.Stored(value)).Message;

    sealed class Address
    {
        public string Street { get; set; } = "Elm St";
    }

    [Stored]
    sealed class Draft
    {
        public int Version { get; set; }
    }

    sealed class Label(string text)
    {
        public string Text { get; } = text;
    }

    sealed record Money(int Amount, IReadOnlyList<string> Notes);

    sealed record Wrapper(Address Address);

    sealed record Customer(List<Address> Addresses, Address? Main);

    sealed record Pair<TFirst, TSecond>(TFirst First, TSecond Second);

    static class Pair
    {
        public static Pair<TFirst, TSecond> Of<TFirst, TSecond>(TFirst first, TSecond second) => new(first, second);

        public static Pair<T, T> Twice<T>(T value) => new(value, value);
    }

    sealed class Member
    {
        public List<Address> Addresses { get; } = [];

        public Address? Main { get; set; }
    }

    sealed class Shop : TransactionalStateMachine
    {
        public Shop()
        {
            var members = Table("members", (Member _) => 1);
            var moves = ChangeFeed<Pair<Address, Address>>("moves");
            Command((string _) => moves.Publish(Pair.Twice(new Address())));
            Command((Save<Member> c) => members.Add(c.Value));
            Command((Work _) => { members[1].Main = members[1].Addresses[0]; });
        }
    }

    sealed class FromFields : TableStateMachine
    {
        Address _address = new();

        public FromFields() : base(since: 2)
        {
            var pairs = Table<int, Pair<Address, Address>>("pairs");
            Snapshot(() => _address, restored => _address = restored);
            Command<Work>(_ => After(TimeSpan.FromHours(1), "pair", Pair.Twice(_address)));
            Command<Pair<Address, Address>>(_ => { });
            Version(2, () => pairs[0] = Pair.Twice(_address));
        }
    }
}
