using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization.State;

public sealed class SharedObjectsTests : CodecTest
{
    [Fact]
    public void An_object_in_two_collections_is_restored_as_one()
    {
        var state = Restored(Indexes.Of(new Seat(), new Seat()));

        state.ById[0].ShouldBeSameAs(state.InOrder[0]);
        state.ById[1].ShouldBeSameAs(state.InOrder[1]);
        state.ById[0].ShouldNotBeSameAs(state.ById[1]);
    }

    [Fact]
    public void Before_format_5_the_bytes_are_those_of_release_0_2()
    {
        var state = Indexes.Of(new Seat());
        Types.Register<Indexes>();

        Codec.EncodeState(state, Formats.OwnLog, null).ShouldBe(Codec.Encode(state, Formats.Upgrades));
        Codec.EncodeState(state, Formats.First, null).ShouldBe(Codec.Encode(state, Formats.First));
    }

    [Fact]
    public void A_state_that_shares_only_immutable_values_keeps_its_bytes()
    {
        var customer = new Customer("Ann", null);
        var state = (new List<Customer> { customer, customer }, Array.Empty<int>(), Array.Empty<int>());
        Types.Register<Customer>();

        Codec.EncodeState(state, Formats.Newest, null).ShouldBe(Codec.Encode(state, Formats.Upgrades));
    }

    [Fact]
    public void Collections_views_and_objects_that_compare_by_reference_keep_their_identity()
    {
        List<int> list = [1];
        int[] array = [2];
        var token = new Token();

        var (before, one, same, after, arrays, tokens) = Restored((list.AsReadOnly(), list, (IReadOnlyList<int>)list,
            new Collection<int>(list), new[] { array, array }, (token, ImmutableHashSet.Create(token))));

        one.Add(3);
        same.ShouldBeSameAs(one);
        before.ShouldBe([1, 3]);
        after.ShouldBe([1, 3]);
        arrays[0].ShouldBeSameAs(arrays[1]);
        tokens.Item2.Contains(tokens.token).ShouldBeTrue();
    }

    [Fact]
    public void An_object_is_shared_between_members_of_different_declared_types()
    {
        Types.Register<Box>();
        var box = new Box();

        var (seat, same) = Restored(((Seat)box, box));

        seat.ShouldBeSameAs(same);
    }

    [Fact]
    public void Cycles_are_restored()
    {
        var root = new Folder();
        root.Children.Add(new Folder { Parent = root });

        var read = Restored(root);

        read.Children.ShouldHaveSingleItem().Parent.ShouldBeSameAs(read);
    }

    [Fact]
    public void A_cycle_that_cannot_be_restored_is_refused_when_it_is_written()
    {
        HashSet<Folder> siblings = [];
        siblings.Add(new Folder { Children = siblings });
        var person = new Person { Name = "Ann" };
        person.Friends.Add(person);

        Should.Throw<PayloadUnwritableException>(() => Restored(siblings)).Message.ShouldContain("Break the cycle");
        Should.Throw<PayloadUnwritableException>(() => Restored(person)).Message.ShouldContain("Break the cycle");
    }

    [Fact]
    public void Identity_survives_changes_of_the_types()
    {
        Types.Register(typeof(Before), typeof(After));
        var link = new OldLink();
        link.Next = link;
        List<int> numbers = [1];
        var payload = Codec.EncodeState(new Before(link, link, link, numbers, numbers), Formats.Newest, null);

        var read = (After)Codec.Decode(new Payload(
            payload.SerializerId, payload.Manifest.Replace("Before", "After"), payload.Bytes));

        read.One.ShouldBeSameAs(read.Other);
        read.One.Next.ShouldBeSameAs(read.One);
        read.One.Weight.ShouldBe(7);
        read.List.ShouldBe([1]);
        read.Array.ShouldBe([1]);
    }

    [Fact]
    public void Identity_is_kept_for_readers_with_other_versions_of_the_types()
    {
        Types.Register<Indexes>();
        var shapes = Codec.ShapesOf([typeof(Indexes)]);
        var name = TypeNames.Of(typeof(Seat));
        var readers = new Capabilities { Members = shapes.SetItem(name, shapes[name].Remove(nameof(Seat.IsPaid))) };

        var payload = Codec.EncodeState(Indexes.Of(new Seat()), Formats.Newest, readers);

        Encoding.UTF8.GetString(payload.Bytes.Span).ShouldNotContain(nameof(Seat.IsPaid));
        var read = (Indexes)Codec.Decode(payload);
        read.ById[0].ShouldBeSameAs(read.InOrder[0]);
    }

    [Theory]
    [InlineData("""{"graph":[{"@":1}],"shared":[[]]}""")]
    [InlineData("""{"graph":[{"@":-1}],"shared":[[]]}""")]
    [InlineData("""{"graph":[{"@":0}],"shared":[{"@":0}]}""")]
    [InlineData("""{"graph":[{"@":0}]}""")]
    [InlineData("""{"graph":[],"shared":[]} 1""")]
    public void A_corrupt_reference_is_unreadable(string json) => Should.Throw<PayloadUnreadableException>(() =>
        Codec.Decode(new Payload(7463, TypeNames.Of(typeof(List<List<int>>)) + "|5", Encoding.UTF8.GetBytes(json))));

    public class Seat
    {
        public bool IsPaid { get; set; }
    }

    public sealed class Box : Seat;

    public sealed class Token;

    public sealed record Indexes(Dictionary<int, Seat> ById, List<Seat> InOrder)
    {
        public static Indexes Of(params Seat[] seats) => new(seats.Index().ToDictionary(), [.. seats]);
    }

    public sealed class Folder
    {
        public Folder? Parent { get; init; }

        public HashSet<Folder> Children { get; init; } = [];
    }

    // The set is read before the name that its key is hashed by.
    public sealed class Person
    {
        public HashSet<Person> Friends { get; } = [];

        public string? Name { get; init; }

        public override bool Equals(object? obj) => obj is Person other && other.Name == Name;

        public override int GetHashCode() => Name?.Length ?? 0;
    }

    public sealed class OldLink
    {
        public OldLink? Next { get; set; }
    }

    public sealed class NewLink
    {
        public NewLink? Next { get; set; }

        public int Weight { get; set; } = 7;
    }

    public sealed record Before(OldLink Gone, OldLink One, OldLink Other, List<int> List, List<int> Array);

    public sealed record After(NewLink One, NewLink Other, List<int> List, ImmutableArray<int> Array);
}
