using NodaTime;
using Instant = NodaTime.Instant;

namespace AkkaRaft.Simulation.Tests.Machines.Recipes;

/// <summary>Converted keys, and entities with members that must not be stored.</summary>
public sealed class DomainTypeTests
{
    static readonly CustomerId Nine = CustomerId.From(9), Ten = CustomerId.From(10);
    static readonly Instant Epoch = NodaConstants.UnixEpoch;

    [Fact]
    public void The_converters_of_the_manual_keep_values_and_their_order()
    {
        var random = new Random(1);
        KeepsOrder([.. Enumerable.Range(0, 100).Select(_ => new Ulid(random.GetItems<byte>([0, 1, 128, 255], 16)))]);
        KeepsOrder([Ten, CustomerId.From(-1), Nine]);
        KeepsOrder([Instant.MaxValue, Epoch.PlusNanoseconds(1), Epoch, Epoch.PlusNanoseconds(-1), Instant.MinValue]);
        KeepsOrder<(Instant?, CustomerId)>([(Epoch, Nine), (null, Ten), (null, Nine)]);
    }

    [Fact]
    public void Prefixes_and_ranges_take_converted_parts()
    {
        Visit[] visits = [new(Nine, Epoch, 1), new(Nine, Epoch.PlusNanoseconds(1), 0), new(Ten, Epoch, 0)];
        using var tester = With(visits);
        var rows = tester.Machine.Rows;

        rows.Matching(Nine).Keys.ShouldBe(visits[..2]);
        rows.Matching((Nine, Epoch)).Keys.ShouldBe(visits[..1]);
        rows.After(visits[0]).Reverse().Keys.ShouldBe([visits[2], visits[1]]);
        Should.Throw<ArgumentException>(() => rows.Matching(Ulid.Empty));
    }

    [Fact]
    public void A_key_that_is_stored_as_text_has_the_prefixes_of_that_text()
    {
        using var tester = With(Ulid.MinValue, Ulid.MaxValue);

        tester.Machine.Rows.StartingWith("76E").Keys.ShouldBe([Ulid.MaxValue]);
    }

    [Fact]
    public void A_converted_key_has_the_shape_of_its_stored_type()
    {
        using var plain = With(9, 10);
        using var wrapped = new MachineTester<OneTable<CustomerId, int>>(types: Register);
        using var other = new MachineTester<OneTable<Ulid, int>>(types: Register);

        wrapped.Restore(plain.Snapshot());

        wrapped.Machine.Rows[Ten].ShouldBe(10);
        Should.Throw<Exception>(() => other.Restore(plain.Snapshot()))
            .Message.ShouldContain("stored with keys of Int32, and declared with String");
    }

    [Fact]
    public void A_record_keeps_its_stored_keys_when_it_gets_a_converter()
    {
        using var before = With(new Code(10), new Code(9));
        using var after = new MachineTester<OneTable<Code, Code>>(types: types => types.Register<OddConverters>());

        after.Restore(before.Snapshot());

        after.Machine.Rows[new Code(9)].ShouldBe(new Code(9));
        after.Machine.Rows.Keys.ShouldBe([new Code(9), new Code(10)]);
    }

    [Fact]
    public void A_key_without_a_usable_converter_is_refused_at_the_start()
    {
        Should.Throw<InvalidOperationException>(() => new MachineTester<OneTable<(int, Instant), int>>())
            .Message.ShouldMatch("\"rows\".*NodaTime.Instant cannot be a key.*IPayloadConverter");
        Should.Throw<InvalidOperationException>(
            () => new MachineTester<OneTable<Instant, int>>(types: types => types.Register<OddConverters>()))
            .Message.ShouldContain("System.Single cannot be a key");
    }

    [Fact]
    public void A_converter_must_not_turn_a_key_into_null()
    {
        using var tester = new MachineTester<OneTable<Ulid, int>>(types: types => types.Register<OddConverters>());

        Should.Throw<ArgumentException>(() => tester.Machine.Rows.ContainsKey(Ulid.Empty))
            .Message.ShouldContain("returned null");
    }

    [Fact]
    public void The_entity_of_the_manual_comes_back_linked_and_without_events()
    {
        var invoice = new Invoice { DomainEvents = { new Raised() } };
        invoice.Lines.Add(new InvoiceLine { Invoice = invoice });

        var read = Stored(invoice);

        read.Lines.ShouldHaveSingleItem().Invoice.ShouldBeSameAs(read);
        read.DomainEvents.ShouldBeEmpty();
    }

    [Fact]
    public void The_error_for_a_child_that_points_to_its_parent_names_that_member()
    {
        var parent = new Parent([]);
        parent.Children.Add(new Child(parent));

        Should.Throw<CommandFailedException>(() => Stored(parent)).Message.ShouldContain(
            "If Child.Owner need not be stored, mark it [NonSerialized], written as [field: NonSerialized]");
    }

    [Fact]
    public void The_errors_for_domain_events_name_their_member()
    {
        const string Advice = "If Entity.Events need not be stored, mark it [NonSerialized]";

        Should.Throw<CommandFailedException>(() => Stored(new Entity([new Raised()]))).Message.ShouldContain(Advice);
        Should.Throw<ArgumentException>(() => Stored(new LooseEntity([])))
            .Message.ShouldContain(Advice.Replace("Entity", "LooseEntity"));
    }

    static void Register(PayloadTypes types) =>
        types.Register<UlidConverter>().Register<CustomerIdConverter>().Register<InstantConverter>();

    static void KeepsOrder<TKey>(TKey[] keys) where TKey : notnull
    {
        using var tester = With(keys);
        tester.Restore(tester.Snapshot());
        tester.Machine.Rows.Keys.ShouldBe(keys.Order());
        keys.Select(key => tester.Machine.Rows[key]).ShouldBe(keys);
    }

    static MachineTester<OneTable<TKey, TKey>> With<TKey>(params TKey[] keys) where TKey : notnull
    {
        var tester = new MachineTester<OneTable<TKey, TKey>>(types: Register);
        tester.Machine.Work = rows => Array.ForEach(keys, key => rows.Add(key, key));
        tester.Apply(new RunWork());
        return tester;
    }

    static TValue Stored<TValue>(TValue value)
    {
        using var tester = new MachineTester<OneTable<int, TValue>>();
        tester.Machine.Work = rows => rows[0] = value;
        tester.Apply(new RunWork());
        return tester.Machine.Rows[0];
    }

    sealed record RunWork;

    sealed record Visit(CustomerId Customer, Instant At, int Number);

    sealed record Code(int Number);

    sealed record Parent(List<Child> Children);

    sealed record Child(Parent Owner);

    // Not abstract, so its subtypes are not registered, as with an interface of another assembly.
    record DomainEvent;

    sealed record Raised : DomainEvent;

    sealed record Entity(List<DomainEvent> Events);

    sealed record LooseEntity(List<object> Events);

    sealed class OddConverters
        : IPayloadConverter<Code, string>, IPayloadConverter<Instant, float>, IPayloadConverter<Ulid, byte[]?>
    {
        public string ToStored(Code value) => $"{value.Number}";

        public Code FromStored(string stored) => new(int.Parse(stored, CultureInfo.InvariantCulture));

        public float ToStored(Instant value) => 0;

        public Instant FromStored(float stored) => default;

        public byte[]? ToStored(Ulid value) => null;

        public Ulid FromStored(byte[]? stored) => default;
    }

    sealed class OneTable<TKey, TValue> : TransactionalStateMachine where TKey : notnull
    {
        public OneTable()
        {
            Rows = Table<TKey, TValue>("rows");
            Command((RunWork _) => Work!(Rows));
        }

        public Table<TKey, TValue> Rows { get; }

        public Action<Table<TKey, TValue>>? Work { get; set; }
    }
}
