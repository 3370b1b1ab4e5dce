using System.Runtime.Serialization;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization.Contracts;

/// <summary>The table in docs/changing-types.md.</summary>
public sealed class TypeContractTests
{
    public sealed record Payment(string Id, [Formerly("Amount")] decimal Total, int Priority = 3, string? Note = null);

    public sealed record Strict(string Id, int Count);

    public sealed record WithSecond(string Id, int Count)
    {
        public WithSecond(string id) : this(id, 7)
        {
        }
    }

    [Removed("Fee")]
    public sealed record Leaner(string Id, string? Reason);

    public sealed class Settable
    {
        public required string Name { get; init; }

        public List<string> Tags { get; set; } = ["new"];

        public int Count { get; set; }

        public string Never { get; set; } = null!;
    }

    public sealed class RequiredLater
    {
        public string? Name { get; init; }

        public required int Count { get; init; }
    }

    public struct Point
    {
        public int X;
        public int Y;
    }

    public sealed record Shifted([Formerly("A")] string B, [Formerly("B")] string C);

    public sealed record Swapped([Formerly("B")] string A, [Formerly("A")] string B);

    public sealed record Twice([Formerly("X")] string A, [Formerly("X")] string B);

    [Removed("A")]
    public sealed record Back(string A);

    public sealed record Widened([Formerly("Amount", typeof(int))] long Amount, decimal Price, int? Count);

    public class Lower
    {
        int _count;

        public int LowerCount { get => _count; set => _count = value; }
    }

    public sealed class Upper : Lower
    {
        int _count;

        public int UpperCount { get => _count; set => _count = value; }
    }

    public sealed record Checking
    {
        public Checking(string id, int count = 0)
        {
            if (id.Length < 2) throw new ArgumentException("too short");
            (Id, Count) = (id, count);
        }

        public string Id { get; }

        public int Count { get; }
    }

    [Fact]
    public void Members_are_found_by_name_in_any_order() =>
        Make<Strict>(("Count", 5), ("Id", "a")).ShouldBe(new Strict("a", 5));

    [Fact]
    public void Added_member_takes_its_parameters_default_or_null() =>
        Make<Payment>(("Id", "a"), ("Total", 5m)).ShouldBe(new Payment("a", 5m, 3, null));

    [Fact]
    public void Added_member_takes_what_a_constructor_without_it_gives() =>
        Make<WithSecond>(("Id", "a")).ShouldBe(new WithSecond("a", 7));

    [Fact]
    public void Added_member_without_a_default_is_refused_with_its_name()
    {
        var error = Should.Throw<SerializationException>(() => Make<Strict>(("Id", "a")));

        error.Message.ShouldContain("Strict");
        error.Message.ShouldContain("\"Count\"");
        error.Message.ShouldContain("default value");
    }

    [Fact]
    public void Added_settable_member_takes_its_initial_value()
    {
        var made = Make<Settable>(("Name", "n"), ("Never", "x"));

        made.Name.ShouldBe("n");
        made.Tags.ShouldBe(["new"]);
        made.Count.ShouldBe(0);
    }

    [Fact]
    public void Added_member_that_must_not_be_null_or_is_required_is_refused()
    {
        Should.Throw<SerializationException>(() => Make<Settable>(("Name", "n"))).Message.ShouldContain("\"Never\"");
        Should.Throw<SerializationException>(
            () => Make<RequiredLater>(("Name", "n"))).Message.ShouldContain("\"Count\"");
    }

    [Fact]
    public void Added_field_of_a_plain_struct_is_zero() => Make<Point>(("X", 1)).ShouldBe(new Point { X = 1 });

    [Fact]
    public void Exception_from_a_constructor_is_reported() =>
        Should.Throw<SerializationException>(() => Make<Checking>(("Id", "a"))).Message.ShouldContain("too short");

    [Fact]
    public void Constructor_is_not_called_when_all_members_are_there() =>
        Make<Checking>(("Id", "a"), ("Count", 1)).Id.ShouldBe("a");

    [Fact]
    public void Removed_member_is_ignored_unless_it_may_be_renamed()
    {
        Make<Strict>(("Id", "a"), ("Count", 5), ("Fee", 1)).ShouldBe(new Strict("a", 5));

        var error = Should.Throw<SerializationException>(() => Make<Payment>(("Id", "a"), ("Total", 5m), ("Fee", 1)));

        error.Message.ShouldContain("[Formerly(\"Fee\")]");
        error.Message.ShouldContain("[Removed(\"Fee\")]");
        Make<Leaner>(("Id", "a"), ("Fee", 5L)).ShouldBe(new Leaner("a", null));
    }

    [Fact]
    public void Renamed_member_is_found_by_its_old_name() =>
        Make<Payment>(("Id", "a"), ("Amount", 5m), ("Priority", 1), ("Note", null)).ShouldBe(new Payment("a", 5m, 1));

    [Fact]
    public void Name_reused_by_another_member_keeps_its_old_meaning_in_old_data()
    {
        Make<Shifted>(("A", "1"), ("B", "2")).ShouldBe(new Shifted("1", "2"));
        Make<Shifted>(("B", "1"), ("C", "2")).ShouldBe(new Shifted("1", "2"));
    }

    [Fact]
    public void Both_the_old_and_the_new_name_of_a_member_are_refused() =>
        Should.Throw<SerializationException>(
            () => Make<Payment>(("Id", "a"), ("Amount", 5m), ("Total", 6m))).Message.ShouldContain("\"Total\"");

    [Fact]
    public void Duplicate_member_is_refused() =>
        Should.Throw<SerializationException>(
            () => Make<Strict>(("Id", "a"), ("Count", 5), ("Id", "b"))).Message.ShouldContain("twice");

    [Theory, InlineData(typeof(Swapped), "each other's names"), InlineData(typeof(Twice), "both were formerly \"X\""),
     InlineData(typeof(Back), "[Removed(\"A\")]")]
    public void Contradictory_attributes_are_reported_at_once(Type type, string because) =>
        Should.Throw<ArgumentException>(() => TypeContracts.Shared.Of(type)).Message.ShouldContain(because);

    [Fact]
    public void Value_types_are_widened_and_a_loss_is_refused()
    {
        Make<Widened>(("Amount", 5), ("Price", 7), ("Count", 1)).ShouldBe(new Widened(5, 7, 1));
        Make<Widened>(("Amount", 5m), ("Price", 0.5), ("Count", null)).ShouldBe(new Widened(5, 0.5m, null));
        foreach (var lost in new object?[] { 1.5m, ulong.MaxValue, double.NaN, 1e300, null, "5", 'c', true })
            Should.Throw<SerializationException>(
                () => Make<Widened>(
                ("Amount", lost), ("Price", 7), ("Count", 1))).Message.ShouldContain("Widened.Amount");
        Should.Throw<SerializationException>(
            () => Make<Widened>(("Amount", 1), ("Price", 1), ("Count", long.MaxValue)));
    }

    [Fact]
    public void Data_may_lack_a_member_that_its_type_has_a_default_for()
    {
        var contract = TypeContracts.Shared.Of(typeof(Journal));

        contract.Members.Select((member, place) => (member.Name, contract.CanLack(place)))
            .ShouldBe([("_lines", true), ("Title", false), ("Pages", true)], ignoreOrder: true);
    }

    [Fact]
    public void Data_may_lack_a_new_member_although_the_constructor_validates_its_arguments()
    {
        foreach (var (type, level) in new[] { (typeof(Minding), 3), (typeof(Strictest), 7) })
        {
            var contract = TypeContracts.Shared.Of(type);
            contract.Members.Select((member, place) =>
                (member.Name, contract.CanLack(place), contract.ValueWithout(place)))
                .ShouldBe([("Id", false, null), ("Level", true, level)], ignoreOrder: true);
        }
    }

    /// <summary>User code must not stop a node that only checks the type.</summary>
    [Fact]
    public void A_member_without_a_sample_value_causes_no_error()
    {
        var contract = TypeContracts.Shared.Of(typeof(Holding));

        contract.Members.Select((_, place) => contract.CanLack(place)).ShouldBe([false, false]);
    }

    sealed record Holding(Unmakeable Thing, int Count)
    {
        public Unmakeable Thing { get; } = Thing ?? throw new ArgumentNullException(nameof(Thing));
    }

    sealed class Unmakeable
    {
        public Unmakeable() => throw new InvalidOperationException("not like this");
    }

    sealed record Minding(string Id, int Level = 3)
    {
        public string Id { get; } = Id ?? throw new ArgumentNullException(nameof(Id));
    }

    sealed record Strictest(string Id, int Level = 7)
    {
        public string Id { get; } = Id?.Contains('@') == true ? Id : throw new ArgumentException("It is not an address.");
    }

    sealed class Journal
    {
        readonly List<string> _lines = [];

        public required string Title { get; init; }

        public int Pages { get; init; }

        public int Count => _lines.Count;
    }

    [Fact]
    public void Private_fields_of_one_name_in_two_classes_are_kept_apart()
    {
        var made = Make<Upper>(("_count@Upper", 1), ("_count@Lower", 2));

        (made.UpperCount, made.LowerCount).ShouldBe((1, 2));
    }

    static T Make<T>(params (string, object?)[] members) => (T)TypeContracts.Shared.Of(typeof(T)).Make(members);
}
