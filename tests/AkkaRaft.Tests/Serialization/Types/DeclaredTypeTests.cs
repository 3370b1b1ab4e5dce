using System.Text.Json.Serialization;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization.Types;

/// <summary>Values whose run-time type is not the one that a handler or a member declares.</summary>
public sealed class DeclaredTypeTests : CodecTest
{
    static readonly SortedSet<int> Seats = [1, 2, 3];

    [Fact]
    public void Cases_of_an_abstract_record_and_implementations_of_an_interface_round_trip()
    {
        RoundTrip<Outcome>(new Outcome.Done()).ShouldBe(new Outcome.Done());
        RoundTrip<Outcome>(new Late(3)).ShouldBe(new Late(3));
        RoundTrip(new List<IReceipt> { new Paper() }).ShouldBe([new Paper()]);
        RoundTrip<Maybe<int>>(new Maybe<int>.Some(1)).ShouldBe(new Maybe<int>.Some(1));
    }

    [Fact]
    public void Types_that_JsonDerivedType_names_round_trip() => RoundTrip<Animal>(new Dog()).ShouldBe(new Dog());

    [Fact]
    public void A_derived_type_that_cannot_be_stored_does_not_prevent_the_others()
    {
        RoundTrip<Outcome>(new Outcome.Done());

        Should.Throw<PayloadUnwritableException>(() => RoundTrip<Outcome>(new Failed(new InvalidOperationException())))
            .Message.ShouldContain("not registered");
    }

    [Fact]
    public void A_derived_type_whose_former_name_is_taken_does_not_prevent_the_registration()
    {
        Types.Register<Renamed>().Register<Versioned>();

        Types.Admits(typeof(Renamed)).ShouldBeTrue();
    }

    [Fact]
    public void An_infinite_generic_hierarchy_is_registered_to_a_limited_depth()
    {
        Types.Register<Nest<int>>();

        Types.Admits(typeof(Nest<int>.Deeper)).ShouldBeTrue();
        Types.Admits(typeof(Nest<List<List<List<int>>>>.Deeper)).ShouldBeTrue();
        Types.Admits(typeof(Nest<List<List<List<List<int>>>>>.Deeper)).ShouldBeFalse();
    }

    [Fact]
    public void Collection_expressions_and_queries_round_trip_as_lists()
    {
        RoundTrip<IReadOnlyList<int>>([.. Seats]).ShouldBe([1, 2, 3]);
        RoundTrip<IReadOnlyList<int>>([1]).ShouldBe([1]);
        RoundTrip(Seats.Where(seat => seat % 2 == 1)).ShouldBe([1, 3]);
        RoundTrip(Seats.Select(seat => new Late(seat)).OrderByDescending(late => late.Days).Take(1)).ShouldBe([new(3)]);
        RoundTrip<ICollection<string>>(new Dictionary<string, int> { ["a"] = 1 }.Keys).ShouldBe(["a"]);
        RoundTrip(Iterate()).ShouldBe([7]);
    }

    [Fact]
    public void Queries_inside_an_object_round_trip_as_lists()
    {
        var read = RoundTrip(new Report(Seats.Skip(1), Iterate(), new ArraySegment<int>([1, 2, 3], 1, 1)));

        read.Query.ShouldBe([2, 3]);
        read.Iterator.ShouldBe([7]);
        read.Segment.ShouldBe([2]);
    }

    /// <summary>A node of release 0.2 does not know the type, and keeps another result in the session.</summary>
    [Theory, InlineData(Formats.First), InlineData(Formats.OwnLog)]
    public void Older_formats_take_only_what_release_0_2_takes(int format)
    {
        Action[] refused =
        [
            () => RoundTrip<Outcome>(new Late(1), format), () => RoundTrip(new List<Outcome> { new Late(1) }, format),
            () => RoundTrip(Seats.Skip(1), format), () => RoundTrip(new Report(Iterate(), [], []), format),
        ];

        foreach (var write in refused)
            Should.Throw<PayloadUnwritableException>(write).Message.ShouldContain("format 5");
        RoundTrip(new Late(1), format).ShouldBe(new Late(1), "it is registered by itself now");
    }

    [Fact]
    public void A_case_that_another_node_lacks_is_refused()
    {
        Types.Register<Outcome>();
        var readers = new Capabilities
            { Members = Codec.ShapesOf([typeof(Outcome)]).Remove(TypeNames.Of(typeof(Late))) };

        Codec.EncodeState(new List<Outcome> { new Outcome.Done() }, Formats.Newest, readers);
        Should.Throw<PayloadUnwritableException>(
            () => Codec.EncodeState(new List<Outcome> { new Late(1) }, Formats.Newest, readers))
            .Message.ShouldContain("cannot be read everywhere");
    }

    /// <summary>Otherwise a leader would rewrite each command during the upgrade, and refuse the largest.</summary>
    [Fact]
    public void Before_format_5_a_node_of_release_0_2_has_the_same_types_though_it_knows_no_cases()
    {
        Types.Register<Outcome>();
        var name = TypeNames.Of(typeof(Outcome));
        var readers = new Capabilities { Members = Capabilities.None.Members.Add(name, Capabilities.None.Commands) };

        Codec.AreAlike(typeof(List<Outcome>), readers, Formats.OwnLog).ShouldBeTrue();
        Codec.AreAlike(typeof(List<Outcome>), readers, Formats.Newest).ShouldBeFalse();
    }

    static IEnumerable<int> Iterate()
    {
        yield return 7;
    }

    public abstract record Outcome
    {
        public sealed record Done : Outcome;
    }

    public sealed record Late(int Days) : Outcome;

    public sealed record Failed(Exception Cause) : Outcome;

    public interface IReceipt;

    public sealed record Paper : IReceipt;

    public abstract record Maybe<T>
    {
        public sealed record Some(T Value) : Maybe<T>;
    }

    public abstract record Nest<T>
    {
        public sealed record Deeper(Nest<List<T>> Inner) : Nest<T>;
    }

    [JsonDerivedType(typeof(Dog))]
    public record Animal;

    public sealed record Dog : Animal;

    public abstract record Versioned;

    public sealed record Original : Versioned;

    [Formerly("AkkaRaft.Tests.Serialization.Types.DeclaredTypeTests+Original")]
    public sealed record Renamed : Versioned;

    public sealed record Report(IEnumerable<int> Query, IEnumerable<int> Iterator, IReadOnlyList<int> Segment);
}
