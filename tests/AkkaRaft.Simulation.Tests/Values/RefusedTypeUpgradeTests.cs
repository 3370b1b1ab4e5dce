using System.Text;
using System.Text.Json.Serialization;

namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>
/// Each remedy for a refused type reads the rows of the build before it, and writes rows that this build reads. The old
/// types have <c>[Stored]</c>, with which they have the same bytes as in release 0.6.
/// </summary>
public sealed class RefusedTypeUpgradeTests
{
    [Fact]
    public void The_mark_does_not_change_the_bytes_of_a_row() => TextOf(new OldLogin { Name = "ann", Pin = "9052" })
        .ShouldContain("""[["Name,Pin"],"ann","9052"]""");

    [Fact]
    public void An_enumeration_class_that_becomes_a_record_equals_its_stored_instances()
    {
        var (read, back) = Deploy<OldStanding, RecordStanding>(OldStanding.Blocked, row => row);

        (read == RecordStanding.Blocked).ShouldBeTrue();
        back.Name.ShouldBe("blocked");
    }

    [Fact]
    public void An_enumeration_class_that_gets_a_converter_is_read_as_its_static_instance()
    {
        var (read, back) = Deploy<OldStanding, ConvertedStanding>(OldStanding.Blocked, _ => ConvertedStanding.Good,
            types => types.Register<StandingConverter>());

        read.ShouldBeSameAs(ConvertedStanding.Blocked);
        back.Name.ShouldBe("good");
    }

    [Fact]
    public void Rows_use_a_converter_once_all_members_have_it()
    {
        using var tester = new MachineTester<Keeper<Box<ConvertedStanding>>>(
            types: types => types.Register<StandingConverter>());

        tester.Do(keeper => keeper.Rows[0] = new(ConvertedStanding.Blocked));

        Encoding.UTF8.GetString(tester.Snapshot().Bytes).ShouldContain("""{"~":true}""");
        tester.Machine.Rows[0].Value.ShouldBeSameAs(ConvertedStanding.Blocked);
    }

    [Fact]
    public void A_member_that_is_no_longer_stored_leaves_a_row_at_its_next_write()
    {
        var (read, back) = Deploy<OldLogin, NewLogin>(new OldLogin { Name = "ann", Pin = "9052" }, row => row);

        (read.Name, read.Pin).ShouldBe(("ann", null));
        (back.Name, back.Pin).ShouldBe(("ann", null));
    }

    [Fact]
    public void A_stored_hash_code_is_computed_again_by_both_builds()
    {
        var (read, back) = Deploy<HashSet<OldTag>, HashSet<NewTag>>([new OldTag("a")], row => [.. row, new("b")]);

        read.Contains(new NewTag("a")).ShouldBeTrue();
        back.Contains(new OldTag("b")).ShouldBeTrue();
    }

    static string TextOf<T>(T row)
    {
        using var tester = new MachineTester<Keeper<T>>();
        tester.Do(keeper => keeper.Rows[0] = row);
        return Encoding.UTF8.GetString(tester.Snapshot().Bytes);
    }

    // The new build leads while the old one is still a member, and then the old one reads what it wrote.
    static (TNew Read, TOld Back) Deploy<TOld, TNew>(TOld row, Func<TNew, TNew> change,
        Action<PayloadTypes>? types = null)
    {
        using var old = new MachineTester<Build<TOld>>();
        using var next = new MachineTester<Build<TNew>>(types: types);
        old.Machine.Change = _ => row;
        old.Apply(new Work());

        next.Restore(old.Snapshot());
        var read = next.Machine.Row.Value!.Value;
        next.Machine.Change = change;
        next.Apply(new Work());

        old.Restore(next.Snapshot());
        return (read, old.Machine.Row.Value!.Value);
    }

    sealed record Box<T>(T Value);

    sealed class Build<T> : TransactionalStateMachine
    {
        public Build()
        {
            Row = Cell<Box<T>?>("row");
            Command((Work _) => { Row.Value = new(Change!(Row.Value is { } box ? box.Value : default!)); });
        }

        public Cell<Box<T>?> Row { get; }

        public Func<T, T>? Change { get; set; }
    }

    [Stored]
    sealed class OldStanding(string name)
    {
        public static readonly OldStanding Blocked = new("blocked");

        public string Name { get; } = name;
    }

    sealed record RecordStanding(string Name)
    {
        public static readonly RecordStanding Blocked = new("blocked");
    }

    [Formerly("AkkaRaft.Simulation.Tests.Values.RefusedTypeUpgradeTests+OldStanding, AkkaRaft.Simulation.Tests")]
    sealed class ConvertedStanding(string name)
    {
        public static readonly ConvertedStanding Good = new("good"), Blocked = new("blocked");

        public string Name { get; } = name;
    }

    sealed class StandingConverter : IPayloadConverter<ConvertedStanding, bool>
    {
        public bool ToStored(ConvertedStanding value) => value == ConvertedStanding.Blocked;

        public ConvertedStanding FromStored(bool stored) => stored ? ConvertedStanding.Blocked : ConvertedStanding.Good;
    }

    sealed class OldLogin
    {
        public string? Name { get; set; }

        [JsonIgnore]
        [Stored]
        public string? Pin { get; set; }
    }

    [Removed("Pin")]
    sealed class NewLogin
    {
        public string? Name { get; set; }

        [JsonIgnore]
        [field: NonSerialized]
        public string? Pin { get; set; }
    }

    sealed class OldTag(string name)
    {
        [Stored]
        readonly int _hash = HashCode.Combine(name);

        public string Name { get; } = name;

        public override bool Equals(object? obj) => obj is OldTag other && other.Name == Name;

        public override int GetHashCode() => _hash;
    }

    [Removed("_hash")]
    sealed class NewTag(string name)
    {
        [NonSerialized]
        int? _hash;

        public string Name { get; } = name;

        public override bool Equals(object? obj) => obj is NewTag other && other.Name == Name;

        public override int GetHashCode() => _hash ??= HashCode.Combine(Name);
    }
}
