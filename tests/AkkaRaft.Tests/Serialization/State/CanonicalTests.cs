using System.Collections.Immutable;
using System.Text;
using AkkaRaft.StateMachine;
using AkkaRaft.Tests.Serialization.Json;

namespace AkkaRaft.Tests.Serialization.State;

public sealed class CanonicalTests() : CodecTest("""
    akka.actor.serializers.brackets = "AkkaRaft.Tests.Serialization.BracketSerializer, AkkaRaft.Tests"
    akka.actor.serialization-bindings { "AkkaRaft.Tests.Serialization.Bracketed, AkkaRaft.Tests" = brackets }
    """)
{
    [Fact]
    public void The_order_of_hash_collections_does_not_count()
    {
        Of(new Dictionary<int, HashSet<string>> { [1] = ["a", "b"], [2] = [] })
            .ShouldBe(Of(new Dictionary<int, HashSet<string>> { [2] = [], [1] = ["b", "a"] }));
    }

    [Fact]
    public void Sharing_and_the_kind_of_collection_behind_an_interface_do_not_count()
    {
        List<int> list = [1, 2];

        Of(new Pair(list, list)).ShouldBe(Of(new Pair([1, 2], ImmutableArray.Create(1, 2))));
    }

    [Fact]
    public void The_order_of_members_does_not_count() =>
        Of(new List<Ab> { new(1, 2) }).ShouldBe(Of(new List<Ba> { new(2, 1) }));

    [Fact]
    public void Different_values_differ()
    {
        object[] values =
        [
            new Pair([1, 2], []), new Pair([2, 1], []), new Pair([1], [2]), new Pair([], [1, 2]), new Yes(), new No(),
            new List<IAnswer> { new Yes() }, new List<IAnswer> { new No() }, "1", 1,
            new Dictionary<int, int> { [1] = 2 }, new Dictionary<int, int> { [2] = 1 },
        ];

        values.Select(Of).ShouldBeUnique();
    }

    [Fact]
    public void The_format_that_a_value_was_read_from_does_not_count()
    {
        Types.Register(typeof(Whole), typeof(Wheel), typeof(WinterWheel), typeof(Screw));

        WholeGen.Whole.Where(whole => whole is { Lists.MoreBytes: not { IsDefault: true }, Inner: null }).Sample(
            whole =>
            {
                Of(RoundTrip(whole, Formats.First)).ShouldBe(Of(whole));
                Of(Restored(whole)).ShouldBe(Of(whole));
            },
            iter: 100);
    }

    [Fact]
    public void A_type_with_its_own_serializer_has_the_bytes_of_that() => Of(new Bracketed("x")).ShouldBe("[x]");

    /// <summary>Logs store digests, so a release that changed this would stop nodes at their first replay.</summary>
    [Fact]
    public void The_digest_of_a_state_never_changes()
    {
        Codec.Admit([typeof(Pair)]);

        var state = ComparableState.OfValue(Codec, typeof(Pair), new Pair([1, 2], [3]));
        var row = state.Rows.Single() with { Table = "pairs", Key = new byte[] { 1, 2 } };

        $"{state.Contracts:x16} {row.Hash(Codec):x16}".ShouldBe("962cd54e14fac6c6 e1b102a9a9adf82a");
    }

    string Of(object value)
    {
        Codec.Admit([value.GetType()]);
        return Encoding.UTF8.GetString(Codec.Canonical(value).Span);
    }

    public sealed record Pair(IReadOnlyList<int> One, IReadOnlyList<int> Other);

    public sealed record Ab(int A, int B);

    public sealed record Ba(int B, int A);

    public interface IAnswer;

    public sealed record Yes : IAnswer;

    public sealed record No : IAnswer;
}
