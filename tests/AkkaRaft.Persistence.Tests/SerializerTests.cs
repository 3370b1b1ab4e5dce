using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Runtime.Serialization;
using System.Text.Json;
using Akka.Streams;
using AkkaRaft.Persistence.Formats;
using Regex = System.Text.RegularExpressions.Regex;

namespace AkkaRaft.Persistence.Tests;

public sealed class SerializerTests : IAsyncLifetime
{
    readonly Group _group = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _group.DisposeAsync();

    [Fact]
    public async Task The_setting_holds_for_unbound_types_even_if_Akka_has_cached_another_choice()
    {
        var node = _group.Node(1, SecretSerializer.NamedIn("raft"));
        var entity = await new Entity(node).Write("bound");
        node.Serialization.Serialize(new Secret("a remote message"));

        await entity.Snapshot(new Secret("state"));
        await entity.Write(new Secret("event"));

        var state = await entity.Again().State();
        $"{state.Snapshot!.Snapshot} {state.Events.Single()}".ShouldBe("state event");
    }

    [Fact]
    public async Task A_type_that_cannot_be_read_back_is_refused()
    {
        var entity = new Entity(_group.Node());

        (await entity.TryWrite(new Ambiguous(1))).ShouldBeOfType<Rejected>().Cause.Message.ShouldContain("Ambiguous");
        (await entity.Do(puppet => puppet.SaveSnapshot(new Ambiguous(1)))).ShouldBeOfType<SaveSnapshotFailure>();
    }

    [Fact]
    public async Task Each_value_that_JSON_would_change_is_refused_with_the_name_of_the_field()
    {
        var entity = await new Entity(_group.Node()).Write(new Paid(0, ""));
        (object Value, string Field)[] changed =
        [
            (new Paid(30, ""), "Paid.Amount"),
            (new Paid(30, new string('x', 70_000)), "Paid.Amount"),
            (new Holder<Basket>(new Basket { Owner = "ann" }), "Basket.Owner"),
            (new Holder<HashSet<string>>(new(StringComparer.OrdinalIgnoreCase) { "a" }), "Holder`1.Value"),
        ];

        foreach (var (value, field) in changed)
        {
            (await entity.TryWrite(value)).ShouldBeOfType<Rejected>().Cause.Message.ShouldContain(field);
            (await entity.Do(puppet => puppet.SaveSnapshot(value))).ShouldBeOfType<SaveSnapshotFailure>();
        }

        (await entity.Again().State()).Events.Count().ShouldBe(1);
    }

    [Fact]
    public async Task So_is_a_lost_value_of_the_runtime_or_a_field_beside_the_items_of_a_collection()
    {
        object[] lost =
        [
            new Holder<JsonElement>(JsonElement.Parse("[1]")), new Holder<ReadOnlyMemory<byte>>(new byte[] { 1 }),
            new Holder<Memory<int>>(new[] { 1 }), new Holder<Cart>(new Cart(5)), new Holder<Bag>(new Bag { Size = 5 }),
        ];

        (await RejectionsOf(lost)).Select(why => why.Split("because ")[^1].Split(' ')[0])
            .ShouldBe(["Holder`1.Value", "Holder`1.Value", "Holder`1.Value", "Cart._discount", "Bag._size"]);
    }

    [Fact]
    public async Task Values_of_the_runtime_that_JSON_keeps_are_stored()
    {
        object[] kept =
        [
            new Holder<Vector2>(new(1, 2)), new Holder<Regex>(new("a+")), new Holder<Type>(typeof(int)),
            new Holder<ReadOnlyMemory<byte>>(Array.Empty<byte>()), new Holder<JsonElement>(default),
            new Holder<Cart>(new Cart { "pen" }), new Holder<Bag>(new Bag { "pen" }),
        ];

        (await RejectionsOf(kept)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Caches_actor_references_and_the_order_of_a_dictionary_are_no_change()
    {
        var node = _group.Node();
        var (entity, gone) = (new Entity(node), node.ActorOf(Props.Empty));
        await gone.GracefulStop(Entity.Patience);
        var prices = new ConcurrentDictionary<int, decimal>(1, 1009);
        for (var id = 0; id < 50; id++) prices[id * 97] = id;
        var cached = new Cached("ann");
        cached.Shout().ShouldBe("ANN");

        await entity.Write(new Handshake(entity.Actor), new Handshake(gone), cached,
            new Holder<ConcurrentDictionary<int, decimal>>(prices),
            new Holder<ImmutableHashSet<string>>(["a", "b"]), new Holder<IReadOnlyList<int>>(new[] { 1, 2 }),
            new Holder<(Guid, DateTime, Uri)>((Guid.NewGuid(), DateTime.UtcNow, new Uri("urn:a"))));

        (await entity.Again().State()).Events.Count().ShouldBe(7);
    }

    [Fact]
    public async Task A_query_emits_all_events_before_an_unreadable_one_names_it_and_resumes_after_it()
    {
        var node = _group.Node(1, SecretSerializer.Bound);
        await new Entity(node).Write(new Secret("a"), "b");
        var entity = await new Entity(node).Write("c", new Secret(SecretSerializer.Retired), "d");
        List<string> seen = [];

        var error = await Record.ExceptionAsync(() => node.Queries().AllEvents(null)
            .RunForeach(envelope => seen.Add($"{envelope.Event}"), node.Materializer()).WaitAsync(Entity.Patience));

        seen.ShouldBe(["a", "b", "c"]);
        var offset = OffsetOf(error);
        error.Message.ShouldStartWith($"Event 2 of \"{entity.Id}\" at offset {offset.Value} cannot be read: No such");
        (await node.Queries().CurrentAllEvents(offset).Events(node)).ShouldBe(["d"]);
        (await Record.ExceptionAsync(entity.Again().State)).ShouldBeAssignableTo<SerializationException>()!
            .Message.ShouldStartWith($"Event 2 of \"{entity.Id}\"");

        static Sequence OffsetOf(Exception error) => (Sequence)error.ShouldBeOfType<UnreadableEventException>().Offset!;
    }

    [Fact]
    public void Fields_are_compared_through_collections_and_cycles_but_not_by_capacity()
    {
        FieldComparison.Difference(Graph("a", 1), Graph("a", 100)).ShouldBeNull();
        FieldComparison.Difference(Graph("a", 1), Graph("b", 1)).ShouldBe("Secret.word");

        static object Graph(string word, int capacity)
        {
            Dictionary<int, object> graph = new(capacity) { [1] = (new Secret(word), default(ImmutableArray<int>)) };
            return graph[2] = graph;
        }
    }

    async Task<List<string>> RejectionsOf(object[] values)
    {
        var (entity, reasons) = (new Entity(_group.Node()), new List<string>());
        foreach (var value in values)
        {
            if (await entity.TryWrite(value) is Rejected rejected) reasons.Add(rejected.Cause.Message);
        }

        return reasons;
    }

    public sealed record Holder<T>(T Value);

    /// <summary>JSON finds no value for the parameter, whose name is not that of the property.</summary>
    public sealed class Paid(int euros, string note)
    {
        public int Amount { get; } = euros;

        public string Note { get; } = note;
    }

    /// <summary>JSON writes only the items.</summary>
    public sealed class Basket : List<string>
    {
        public string? Owner { get; set; }
    }

    public sealed class Cart() : Collection<string>
    {
        readonly decimal _discount;

        public Cart(decimal discount) : this() => _discount = discount;

        public decimal PriceOf(decimal total) => total - _discount;
    }

    /// <summary>It keeps its items itself, in a field that is no part of the comparison.</summary>
    public sealed class Bag() : IEnumerable<string>
    {
        readonly List<string> _items = [];
        int _size;

        public Bag(IEnumerable<string> items) : this() => _items.AddRange(items);

        public int Size
        {
            get => Math.Max(_size, _items.Count);
            set => _size = value;
        }

        public void Add(string item) => _items.Add(item);

        public IEnumerator<string> GetEnumerator() => _items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    public sealed class Cached(string name)
    {
        [NonSerialized]
        string? _shout;

        public string Name { get; } = name;

        public string Shout() => _shout ??= Name.ToUpperInvariant();
    }

    /// <summary>JSON cannot choose a constructor.</summary>
    public sealed class Ambiguous(int number)
    {
        public Ambiguous(string text) : this(text.Length)
        {
        }

        public int Number => number;
    }
}
