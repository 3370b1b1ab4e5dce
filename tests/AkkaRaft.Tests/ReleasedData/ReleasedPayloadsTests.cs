using System.Text;
using AkkaRaft.Serialization;
using Store;
using Store.New;
using TestSystems = AkkaRaft.Tests.Serialization.TestSystems;

namespace AkkaRaft.Tests.ReleasedData;

/// <summary>Release 0.1 wrote tests/released/store; tests/fixtures/Store has today's types.</summary>
public sealed class ReleasedPayloadsTests : IDisposable
{
    static readonly Dictionary<string, Payload> Written = RepositoryRoot.Read("tests/released/store/payloads.tsv")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t'))
        .ToDictionary(line => line[0], line => new Payload(7462, line[0], Convert.FromHexString(line[1])));

    static readonly Product Bolt = new("bolt", new Money(1.25m));
    static readonly Product Nut = new("nut", new Money(0.5m));

    readonly ExtendedActorSystem _system = TestSystems.Start();

    public void Dispose() => TestSystems.Stop(_system);

    [Fact]
    public void Order_of_properties_has_no_effect()
    {
        Read<Same>().ShouldBe(new(100, 1));
        Read<Swapped>().ShouldBe(new(Amount: 100, Fee: 1));
    }

    [Fact]
    public void Renamed_property_is_found_under_its_former_name() => Read<Renamed>().ShouldBe(new(Total: 100, Fee: 1));

    [Fact]
    public void Possibly_renamed_property_is_refused_until_the_change_is_declared() =>
        Refused<RenamedUnsaid>().ShouldContain("[Formerly(\"Amount\")]");

    [Fact]
    public void Changes_can_be_registered_for_a_type_whose_source_cannot_be_edited()
    {
        Refused<RenamedUnsaid>();

        PayloadTypes.Get(_system)
            .Changed(typeof(RenamedUnsaid), nameof(RenamedUnsaid.Total), new FormerlyAttribute("Amount"));

        Read<RenamedUnsaid>().ShouldBe(new(Total: 100, Fee: 1));
    }

    [Fact]
    public void Added_property_has_its_default() => Read<Added>().ShouldBe(new(100, null, 1));

    [Fact]
    public void Added_property_without_a_default_is_refused() => Refused<AddedDemanding>().ShouldContain("\"Note\"");

    [Fact]
    public void Removed_property_is_ignored()
    {
        Read<Removed>().ShouldBe(new(Fee: 1));
        Read<Replaced>().ShouldBe(new(Fee: 1, Pieces: null));
    }

    [Fact]
    public void Removed_property_is_ignored_when_its_type_is_gone_too() => Read<Discounted>().ShouldBe(new(100));

    [Fact]
    public void Wider_type_takes_the_value() => Read<Wider>().ShouldBe(new(100, 1, 2, 2.5));

    [Fact]
    public void Narrower_type_refuses_a_value_out_of_its_range() =>
        Refused<Narrower>().ShouldContain("Narrower.Amount");

    [Fact]
    public void Collection_may_have_become_another_with_wider_elements()
    {
        var read = Read<Elements>();

        read.Listed.ShouldBe([1L, 2L]);
        read.Array.ShouldBe([3m, 4m]);
        read.ByName.ShouldBe([new("a", 5L)]);
        read.Colours.ShouldHaveSingleItem().ShouldBe(Colour.Green);
    }

    [Fact]
    public void Enum_member_keeps_its_number_or_its_name_in_another_enum()
    {
        Read<Coloured>().ShouldBe(new(Colour.Green, null));
        Read<Shaded>().ShouldBe(new(Tone.Green));
    }

    [Fact]
    public void Renamed_type_is_found_under_its_former_name_wherever_it_is()
    {
        Read<Moved>("Store.Old.Moved, Store").ShouldBe(new("text"));
        Read<Page<Moved>>("Store.Page`1[[Store.Old.Moved, Store]], Store").ShouldBe(new(new("e"), null));
        Read<List<Moved>>("System.Collections.Generic.List`1[[Store.Old.Moved, Store]], System.Private.CoreLib")
            .ShouldBe([new("f")]);
        var held = Read<Container>("Store.Old.Holder, Store");
        held.One.ShouldBe(new("a"));
        held.Many.ShouldBe([new("b"), new("c")]);
        held.Page.ShouldBe(new(new("d"), null));
    }

    [Fact]
    public void Payload_with_many_objects_of_changed_types_is_read()
    {
        var order = Read<PlaceOrder>();

        order.First.ShouldBe(Bolt);
        order.More.ShouldBe([Nut, Bolt]);
        order.Others.ShouldBe([Nut]);
        order.Page.ShouldBe(new(Bolt, new(Nut, null)));
        order.ByName.ShouldBe([new("n", Nut)]);
        order.None.ShouldBeNull();
        order.Tip.ShouldBe(new Money(2));
    }

    [Fact]
    public void Private_and_inherited_state_goes_to_the_class_that_had_it()
    {
        var dog = Read<Dog>();

        (dog.Name, dog.Nick, dog.CountLegs(), dog.Age).ShouldBe(("Rex", "Bello", 4, 3));
        Read<Counter>().Value.ShouldBe(7);
    }

    [Fact]
    public void Everyday_types_round_trip()
    {
        PayloadTypes.Get(_system).Register<Circle>();

        var read = Read<Everyday>();

        read.Price.ToString().ShouldBe("-0.10");
        read.At.ShouldBe(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)));
        read.At.Offset.ShouldBe(TimeSpan.FromHours(2));
        read.Nested.ShouldBe(new(new(1, new(2, null)), null));
        read.Shape.ShouldBe(new Circle("c", 1.5));
        read.Shapes.ShouldBe([new Circle("d", 2)]);
        read.ByTuple.ShouldBe([new((1, "x"), 9.5m)]);
        read.Stack.ShouldBe([3, 2, 1]);
        read.Queue.ShouldBe(["a", "b"]);
        read.Pile.ToArray().ShouldBe([3, 2, 1]);
        read.Sorted.ShouldBe([new("a", new(1)), new("b", new(2))]);
        (read.Day, read.Span, read.Big).ShouldBe((new DateOnly(2026, 1, 2), TimeSpan.FromTicks(123), Int128.MinValue));
        read.Bytes.ShouldBe([1, 2, 3]);
        read.Grid.ShouldBe(new[,] { { 1, 2 }, { 3, 4 } });
        read.Pair.ShouldBe(new(1, "x"));
        read.Id.ShouldBe(new Guid("00112233-4455-6677-8899-aabbccddeeff"));
        read.Version.ShouldBe(new Version(1, 2, 3));
        read.Nothing.ShouldBeNull();
    }

    [Fact]
    public void Error_names_an_unregistered_type_and_both_remedies()
    {
        PayloadTypes.Get(_system).Register<Everyday>();
        var written = Written["Store.Everyday, Store"];
        var bytes = Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(written.Bytes.Span).Replace("Circle", "Sphere"));

        var error = Should.Throw<PayloadUnreadableException>(
            () => PayloadCodec.Get(_system).Decode(new Payload(written.SerializerId, written.Manifest, bytes))).Message;

        error.ShouldContain("\"Store.Sphere, Store\" of \"Store.Everyday.Shape\" is not registered");
        error.ShouldContain("[Formerly(\"Store.Sphere, Store\")]");
    }

    [Fact]
    public void Removed_member_with_unbounded_nesting_is_an_error()
    {
        PayloadTypes.Get(_system).Register<Removed>();
        byte[] gone = [251, .. Text("Gone, Store"), 1, .. Text("Inner")];
        var endless = Enumerable.Repeat<byte[]>([254, 1, 0], 1_000_000).SelectMany(again => again);
        byte[] removed = [251, .. Text("Store.Removed, Store"), 2, .. Text("Amount"), .. Text("Fee")];
        byte[] bytes = [1, .. removed, .. gone, .. endless];
        var payload = new Payload(7462, "Store.Removed, Store", bytes);

        var error = Should.Throw<PayloadUnreadableException>(() => PayloadCodec.Get(_system).Decode(payload));

        error.Message.ShouldContain("nested");

        static byte[] Text(string text) => [.. BitConverter.GetBytes(text.Length), .. Encoding.UTF8.GetBytes(text)];
    }

    T Read<T>(string? name = null) where T : notnull
    {
        PayloadTypes.Get(_system).Register<T>();
        return PayloadCodec.Get(_system).Decode(Written[name ?? $"{typeof(T)}, Store"]).ShouldBeOfType<T>();
    }

    string Refused<T>() where T : notnull => Should.Throw<PayloadUnreadableException>(() => Read<T>()).Message;
}
