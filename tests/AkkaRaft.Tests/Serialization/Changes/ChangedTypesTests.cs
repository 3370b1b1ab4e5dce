using System.Runtime.Loader;
using AkkaRaft.Serialization;
using Shop;
using Shop.Items;

namespace AkkaRaft.Tests.Serialization.Changes;

/// <summary>The earlier type of this name in the assembly Shop.</summary>
[Formerly("Shop.Moved, Shop")]
public sealed record MovedHere(string Name);

/// <summary>The rows of docs/changing-types.md. Both versions are real assemblies named Shop.</summary>
public sealed class ChangedTypesTests : IDisposable
{
    static readonly IReadOnlyDictionary<string, object> Samples = LoadSamples();

    readonly ExtendedActorSystem _before = TestSystems.Start();
    readonly ExtendedActorSystem _after = TestSystems.Start();

    public ChangedTypesTests()
    {
        PayloadTypes.Get(_before).Register([.. Samples.Values.Select(sample => sample.GetType()).Distinct()]);
        PayloadTypes.Get(_after).Register(
            typeof(Reordered), typeof(Added), typeof(Extended), typeof(AddedWithoutDefault), typeof(Shortened),
            typeof(PerhapsRenamed),
            typeof(RemovedAndAdded), typeof(Renamed), typeof(Widened), typeof(Narrowed), typeof(Whole), typeof(Listed),
            typeof(Painted),
                typeof(Basket),
            typeof(MovedHere));
    }

    public void Dispose()
    {
        TestSystems.Stop(_before);
        TestSystems.Stop(_after);
    }

    [Fact]
    public void The_attributes_of_the_manual_read_an_old_order()
    {
        PayloadTypes.Get(_after).Register<PlaceOrder>();

        Read("order").ShouldBe(new PlaceOrder("pen", 2, null, 3));
    }

    [Fact]
    public void The_declarations_of_the_manual_read_an_old_order()
    {
        ChangedTypeExamples.Declare(_after);
        PayloadTypes.Get(_after).Register<Shop.Order>();

        Read("order").ShouldBe(new Shop.Order("pen", 2, null));
    }

    [Fact]
    public void Order_of_properties_has_no_effect() => Read("reordered").ShouldBe(new Reordered(Fee: 1, Amount: 100));

    [Fact]
    public void Added_property_has_its_default_or_null() => Read("added").ShouldBe(new Added("a", null, 3));

    [Fact]
    public void Added_property_without_a_default_is_refused() =>
        Refused("added without default").ShouldContain("older than its member \"Count\"");

    [Fact]
    public void Removed_property_is_ignored_unless_it_may_be_renamed()
    {
        Read("removed").ShouldBe(new Shortened("a"));
        Refused("perhaps renamed").ShouldContain("[Removed(\"Fee\")]");
        Read("removed and added").ShouldBe(new RemovedAndAdded("a", null));
    }

    [Fact]
    public void Renamed_property_is_found_by_its_old_name() => Read("renamed").ShouldBe(new Renamed(100, "a"));

    [Fact]
    public void Wider_type_takes_any_value_and_a_narrower_one_those_in_its_range()
    {
        var widened = Read("widened").ShouldBeOfType<Widened>();
        (widened.Count, widened.Price, widened.Weight).ShouldBe((int.MaxValue, -5m, 7));
        widened.Numbers.ShouldBe([1, 2]);
        Read("narrowed").ShouldBe(new Narrowed(5));
        Read("whole").ShouldBe(new Whole(2));
        Refused("not whole").ShouldContain("Whole.Price\" has a number");
        Refused("listed").ShouldContain("Listed.Codes\" has a list");
        Refused("not whole").ShouldContain("put what is new into a member of another name");
        Refused("narrowed too much").ShouldContain("Narrowed.Count");
    }

    [Fact]
    public void Enum_member_keeps_its_name()
    {
        Read("green").ShouldBe(new Painted(Shop.Colour.Green));
        Read("grey").ShouldBe(new Painted(Shop.Colour.Gray));
        Read("without name").ShouldBe(new Painted((Shop.Colour)77));
        Refused("pink").ShouldContain("no member \"Pink\"");
    }

    [Fact]
    public void Renamed_type_is_found_by_its_old_name_wherever_it_is()
    {
        Read("type renamed").ShouldBe(new Item("i"));
        var basket = Read("renamed inside").ShouldBeOfType<Basket>();
        basket.First.ShouldBe(new Item("a"));
        basket.Others.ShouldBe([new Item("b")]);
        basket.Counts.ShouldBe([new(new Item("c"), 3)]);
    }

    [Fact]
    public void Type_is_found_in_another_assembly() => Read("moved").ShouldBe(new MovedHere("m"));

    [Fact]
    public void Command_for_both_versions_has_only_their_common_members()
    {
        Shared(new Added("a", null, 3)).ShouldBe(Samples["added"]);
        Shared(new Reordered(Fee: 1, Amount: 100)).ShouldBe(Samples["reordered"]);
        Shared(new Renamed(100, "a")).ShouldBe(Samples["renamed"]);
        Shared(new Widened(int.MaxValue, -5, 7, [1, 2])).ToString().ShouldBe(Samples["widened"].ToString());
        Shared(new Painted(Shop.Colour.Green)).ShouldBe(Samples["green"]);
        Shared(new Painted(Shop.Colour.Gray)).ShouldBe(Samples["grey"]);
        Shared(new Item("i")).ShouldBe(Samples["type renamed"]);
        Shared(new Basket(new Item("a"), [new Item("b")], new() { [new("c")] = 3 })).GetType()
            .FullName.ShouldBe("Shop.Basket");
        Shared(new MovedHere("m")).ShouldBe(Samples["moved"]);
    }

    /// <summary>Older leaders still use the member.</summary>
    [Fact]
    public void Removed_member_is_still_written_for_older_nodes()
    {
        var (before, after) = (PayloadCodec.Get(_before), PayloadCodec.Get(_after));
        var both = Known(before, [Samples["removed"].GetType(), Samples["removed and added"].GetType()])
            .Intersect(Known(after, [typeof(Shortened), typeof(RemovedAndAdded)]));

        var written = before.Encode(Samples["removed and added"], both);

        before.Decode(written).ShouldBe(Samples["removed and added"]);
        after.Decode(written).ShouldBe(new RemovedAndAdded("a", null));
        Should.Throw<PayloadUnwritableException>(() => before.Encode(Samples["removed"], both))
            .Message.ShouldContain("Shortened.Fee");
    }

    [Fact]
    public void Command_that_one_version_would_misread_is_refused()
    {
        NotShared(new Added("a", "note", 3)).ShouldContain("Added.Note\" cannot be read everywhere");
        NotShared(new AddedWithoutDefault("a", 5)).ShouldContain("Count");
        NotShared(new Shortened("a")).ShouldContain("has no member \"Fee\" any more");
        NotShared(new Widened(int.MaxValue + 1L, -5, 7, [1, 2]))
            .ShouldContain("Widened.Count\" does not fit everywhere");
        NotShared(new Widened(1, 1.5m, 7, [1, 2])).ShouldContain("Widened.Price");
        NotShared(new Widened(1, 1, null, [1, 2])).ShouldContain("Widened.Weight");
        NotShared(new Painted(Shop.Colour.Blue)).ShouldContain("Colour.Blue\" cannot be read everywhere");
    }

    /// <summary>Otherwise the older version would apply only part of the command.</summary>
    [Fact]
    public void Members_that_an_older_version_would_drop_are_reported()
    {
        LeftOut(new Added("a", null, 3)).ShouldBeEmpty("its default");
        LeftOut(new Added("a", "note", 0)).ShouldBe(["Note", "Priority"]);
        LeftOut(new Extended("a")).ShouldBeEmpty();
        LeftOut(new Extended("a", Limit: 0)).ShouldBe(["Limit"], "0 is not the same as null");
        LeftOut(new Extended("a", null, true, " ", 0.5m, Shop.Colour.Blue))
            .ShouldBe(["Fast", "Note", "Price", "Colour"]);
        LeftOut(Samples["removed and added"], _before, _after).ShouldBeEmpty("the type says that it is removed");
        LeftOut(Samples["removed"], _before, _after).ShouldBe(["Fee"]);
    }

    /// <summary>The client may be updated before the leader.</summary>
    [Fact]
    public void An_older_version_finds_what_was_renamed_since()
    {
        ReadBefore(new Renamed(100, "a")).ShouldBe(Samples["renamed"]);
        ReadBefore(new Painted(Shop.Colour.Gray)).ShouldBe(Samples["grey"]);
        ReadBefore(new Item("i")).ShouldBe(Samples["type renamed"]);
        ReadBefore(new MovedHere("m")).ShouldBe(Samples["moved"]);
        ReadBefore(new Basket(new Item("a"), [new Item("b")], new() { [new("c")] = 3 })).GetType()
            .FullName.ShouldBe("Shop.Basket");
    }

    object ReadBefore(object command)
    {
        var written = PayloadCodec.Get(_after).Encode(command, Formats.Upgrades);
        var read = PayloadCodec.Get(_before).Inspect(written);
        read.IsOfOtherVersion.ShouldBeTrue("so that it goes to the log as all nodes read it");
        PayloadCodec.Get(_after).Decode(written).ShouldBeOfType(command.GetType());
        return read.Value;
    }

    IEnumerable<string> LeftOut(object command) => LeftOut(command, _after, _before);

    static IEnumerable<string> LeftOut(object command, ExtendedActorSystem writer, ExtendedActorSystem reader)
    {
        var written = PayloadCodec.Get(writer).Encode(command, Formats.Upgrades);
        return PayloadCodec.Get(reader).Inspect(written).Unknown?.Select(member => member.Name) ?? [];
    }

    object Shared(object command)
    {
        var (before, after) = (PayloadCodec.Get(_before), PayloadCodec.Get(_after));
        var both = Known(after, [command.GetType()])
            .Intersect(Known(before, Samples.Values.Select(sample => sample.GetType())));
        var written = after.Encode(command, both);
        after.Encode(after.Decode(written), Formats.Upgrades)
            .ShouldBe(after.Encode(command, Formats.Upgrades), "who wrote it reads the same");
        return before.Decode(written);
    }

    static Capabilities Known(PayloadCodec codec, IEnumerable<Type> types) => new() { Members = codec.ShapesOf(types) };

    string NotShared(object command) => Should.Throw<PayloadUnwritableException>(() => Shared(command)).Message;

    object Read(string sample)
    {
        var written = PayloadCodec.Get(_before).Encode(Samples[sample], Formats.Upgrades);
        return PayloadCodec.Get(_after).Decode(written);
    }

    string Refused(string sample) => Should.Throw<PayloadUnreadableException>(() => Read(sample)).Message;

    static IReadOnlyDictionary<string, object> LoadSamples()
    {
        var path = Path.Combine(AppContext.BaseDirectory, "before", "Shop.dll");
        var assembly = new AssemblyLoadContext("before").LoadFromAssemblyPath(path);
        var samples = assembly.GetType("Shop.Samples", throwOnError: true)!.GetProperty("All")!;
        return (IReadOnlyDictionary<string, object>)samples.GetValue(null)!;
    }
}
