using System.Collections.Immutable;
using AkkaRaft.TestKit.Checking;

namespace AkkaRaft.Simulation.Tests.Checking;

/// <summary>Outputs of a model and of a client are different objects.</summary>
public sealed class AlikeTests
{
    sealed record Basket(string Owner, IReadOnlyList<string> Items, Basket? Next = null);

    sealed record Own(List<int> Numbers)
    {
        public bool Equals(Own? other) => false;

        public override int GetHashCode() => 0;
    }

    public static TheoryData<object?, object?, bool> Pairs => new()
    {
        { null, null, true }, { 1L, 1L, true }, { 1L, 1, false }, { "ab", "ab", true }, { "ab", "ba", false },
            { "ab", new[] { 'a', 'b' }, false }, { null, "", false },
        { new[] { 1, 2 }, new List<int> { 1, 2 }, true }, { new[] { 1, 2 }, new[] { 2, 1 }, false },
            { new[] { 1 }, new[] { 1, 1 }, false },
        { new HashSet<int> { 1, 2 }, new HashSet<int> { 2, 1 }, true },
            { new HashSet<int> { 1, 2 }, new HashSet<int> { 1, 3 }, false },
        { new Dictionary<string, int[]> { ["a"] = [1] }, ImmutableDictionary<string, int[]>.Empty.Add("a", [1]), true },
        { new Dictionary<string, int[]> { ["a"] = [1] }, new Dictionary<string, int[]> { ["a"] = [2] }, false },
        { (1, new[] { 1 }), (1, new[] { 1 }), true }, { (1, new[] { 1 }), (2, new[] { 1 }), false },
        { new Basket("a", ["x"], new Basket("b", [])),
            new Basket("a", new List<string> { "x" }, new Basket("b", new List<string>())), true },
        { new Basket("a", ["x"], new Basket("b", [])), new Basket("a", ["x"], new Basket("b", ["y"])), false },
        { new Own([1]), new Own([1]), false },   // a type's own equality counts
    };

    [Theory, MemberData(nameof(Pairs))]
    public void Values_are_alike_if_the_same_is_in_them(object? left, object? right, bool alike)
    {
        Alike.Are(left, right).ShouldBe(alike);
        Alike.Are(right, left).ShouldBe(alike);
    }
}
