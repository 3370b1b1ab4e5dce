using System.Collections.Immutable;
using System.Collections.ObjectModel;

namespace AkkaRaft.Tests.Serialization.State;

public sealed class MutabilityTests : CodecTest
{
    [Theory]
    [InlineData(typeof(long), true)]
    [InlineData(typeof(string), true)]
    [InlineData(typeof(DayOfWeek?), true)]
    [InlineData(typeof((int, string)), true)]
    [InlineData(typeof(Tree), true)]
    [InlineData(typeof(ImmutableSortedDictionary<string, Tree>), true)]
    [InlineData(typeof(IImmutableList<Point>), true)]
    [InlineData(typeof(object), false)]
    [InlineData(typeof(int[]), false)]
    [InlineData(typeof(List<int>), false)]
    [InlineData(typeof(IReadOnlyList<int>), false)]
    [InlineData(typeof(ReadOnlyCollection<int>), false)]
    [InlineData(typeof(ReadOnlyMemory<byte>), false)]
    [InlineData(typeof(ImmutableList<int>.Builder), false)]
    [InlineData(typeof(ImmutableList<Settable>), false)]
    [InlineData(typeof((int, int[])), false)]
    [InlineData(typeof(Inherits), false)]
    [InlineData(typeof(Action), false)]
    public void A_type_is_immutable_if_all_that_it_reaches_is(Type type, bool isImmutable) =>
        Codec.IsImmutable(type).ShouldBe(isImmutable);

    [Fact]
    public void A_base_type_is_immutable_if_all_registered_derived_types_are()
    {
        Codec.IsImmutable(typeof(IMovable)).ShouldBeFalse("nothing is known of it");
        Types.Register<Point>();
        Codec.IsImmutable(typeof(IMovable)).ShouldBeFalse("a boxed struct can change");

        Types.Register<Tree>();
        Codec.IsImmutable(typeof(Tree)).ShouldBeTrue();
        Types.Register<GrowingTree>();
        Codec.IsImmutable(typeof(Tree)).ShouldBeFalse();
    }

    public interface IMovable;

    public record struct Point(int X) : IMovable;

    public record Tree(string Name, ImmutableArray<Tree> Children)
    {
        public Point At { get; init; }
    }

    public sealed record GrowingTree(List<int> Rings) : Tree("", []);

    public class Settable
    {
        public int Value { get; set; }
    }

    public sealed class Inherits : Settable;
}
