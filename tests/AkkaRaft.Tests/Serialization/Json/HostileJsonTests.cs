using System.Collections.Immutable;
using System.Text;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization.Json;

public sealed class HostileJsonTests : IDisposable
{
    const string ScrewName = "AkkaRaft.Tests.Serialization.Json.Screw, AkkaRaft.Tests";
    const string ChainName = "AkkaRaft.Tests.Serialization.Chain, AkkaRaft.Tests";
    const string FileName = "System.IO.FileInfo, System.Private.CoreLib";
    const long MaxAllocation = 1 << 20;

    public sealed class Knot
    {
        public Knot? Next { get; set; }

        public ImmutableHashSet<Knot> More { get; set; } = [];
    }

    public sealed record Tree(Tree? Left, Tree? Right, int Added = 1);

    public sealed record Holder(IReadOnlyList<int> List, Dictionary<string, int> Map, IPart? Part);

    public interface ILink;

    public sealed record Link(IReadOnlyList<ILink?> Next) : ILink;

    readonly ExtendedActorSystem _system = TestSystems.Start();
    readonly PayloadCodec _codec;

    public HostileJsonTests()
    {
        PayloadTypes.Get(_system).Register(
            typeof(Chain), typeof(Knot), typeof(Link), typeof(Tree), typeof(Holder), typeof(Screw), typeof(Order),
                typeof(Whole),
                typeof(WinterWheel));
        _codec = PayloadCodec.Get(_system);
    }

    public void Dispose() => TestSystems.Stop(_system);

    [Fact]
    public void Objects_may_be_nested_at_most_a_hundred_deep()
    {
        _codec.Decode(_codec.Encode(Deep(100), Formats.Upgrades)).ShouldBe(Deep(100));
        foreach (var depth in new[] { 101, 200_000 })
        {
            Should.Throw<PayloadUnwritableException>(() => _codec.Encode(Deep(depth), Formats.Upgrades))
                .Message.ShouldContain("100 objects deep");
        }
    }

    /// <summary>An object with its type's name counts once.</summary>
    [Fact]
    public void Objects_with_type_names_have_the_same_depth_limit()
    {
        ILink? link = null;
        for (var i = 0; i < 100; i++) link = new Link(new List<ILink?> { link });

        _codec.Decode(_codec.Encode(link!, Formats.Upgrades)).ShouldBeWhole(link);
        Should.Throw<PayloadUnwritableException>(() => _codec.Encode(new Link([link]), Formats.Upgrades));
    }

    [Fact]
    public void Object_that_contains_itself_is_refused_when_written()
    {
        var knot = new Knot();
        knot.Next = knot;
        var hidden = new Knot();
        hidden.More = [hidden];

        Should.Throw<PayloadUnwritableException>(
            () => _codec.Encode(knot, Formats.Upgrades)).Message.ShouldContain("contains itself");
        Should.Throw<PayloadUnwritableException>(
            () => _codec.Encode(hidden, Formats.Upgrades)).Message.ShouldContain("contains itself");
    }

    [Theory]
    [InlineData(typeof(Chain), """[["Depth,Next"],0,""")]
    [InlineData(typeof(Chain), """[["Depth,Next,Gone"],0,null,""", "[")]
    [InlineData(typeof(Chain), """[["Depth,Next,Gone"],0,null,""", """{"a":""")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],""", """{"a":""")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],[],""", """{"a":""")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],[],""", """{"=o":""")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],[],[],""", $$"""{"{{ScrewName}}":""")]
    public void Unbounded_nesting_does_not_overflow_the_stack(Type type, string start, string? again = null)
    {
        var json = start + string.Concat(Enumerable.Repeat(again ?? start, 100_000));

        Refused(type, json);
    }

    [Theory]
    [InlineData(typeof(Chain), "", "no bytes")]
    [InlineData(typeof(Chain), "null", "has null")]
    [InlineData(typeof(Chain), """[["Depth,Next"],1,null]1""", "bytes after")]
    [InlineData(typeof(Chain), """[["Depth,Next"],1,null""", "")]
    [InlineData(typeof(Chain), """[["Depth,Next"],1]""", "Chain.Next")]
    [InlineData(typeof(Chain), """[["Depth,Next"],1,null,null]""", "null")]
    [InlineData(typeof(Chain), """[["Depth,Depth,Next"],1,1,null]""", "twice")]
    [InlineData(typeof(Chain), """[["Next,Depth,Ne\u0078t"],null,1,null]""", "twice")]
    [InlineData(typeof(Chain), """[["Depth,Next"],"1",null]""", "Chain.Depth")]
    [InlineData(typeof(Chain), """[["Next,Depth"],null,"1"]""", "Chain.Depth")]
    [InlineData(typeof(Chain), """[["Depth,Next"],2147483648,null]""", "without loss")]
    [InlineData(typeof(Chain), """[["Depth,Next"],null,null]""", "Chain.Depth")]
    [InlineData(typeof(Chain), "{}", "has an object")]
    [InlineData(typeof(Chain), "[]", "has nothing more")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],[],[["a",1],["a",2]],null]""", "same key")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],[],["a"],null]""", "Holder.Map")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],[],{"=z":[]},null]""", "comparer")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],[],[],[]]""", "Holder.Part")]
    [InlineData(typeof(Holder), $$"""[["List,Map,Part"],[],[],{"{{FileName}}":[""]}]""", "not registered")]
    [InlineData(typeof(Holder), $$"""[["List,Map,Part"],[],[],{"{{ChainName}}":[""]}]""", "wanted")]
    [InlineData(typeof(Holder), """[["List,Map,Part"],{"System.Collections.ArrayList, System":[]}]""",
        "not registered")]
    [InlineData(typeof(int[,]), "[2147483647,2147483647]", "Int32[,]")]
    [InlineData(typeof(int[,]), "[2,2,1,2,3]", "Int32[,]")]
    [InlineData(typeof(int[,]), "[-1,-1,1]", "Int32[,]")]
    [InlineData(typeof(string), "\"\\ud800\"", "")]
    [InlineData(typeof(double), "1e999", "without loss")]
    [InlineData(typeof(decimal), "1e99", "without loss")]
    [InlineData(typeof(decimal), "1.5E-28", "without loss")]
    [InlineData(typeof(double), "9007199254740993", "without loss")]
    [InlineData(typeof(float), "0.123456789012", "without loss")]
    [InlineData(typeof(DateTime), "\"2026-01-01T00:00:00+02:00\"", "without loss")]
    [InlineData(typeof(DateTimeOffset), "\"2026-01-01T00:00:00\"", "without loss")]
    [InlineData(typeof(DayOfWeek), "\"Someday\"", "Formerly")]
    public void Wrong_bytes_are_refused_with_a_reason(Type type, string json, string because) =>
        Refused(type, json).ShouldContain(because);

    [Fact]
    public void Type_that_is_not_registered_is_refused_by_its_manifest() =>
        Should.Throw<PayloadUnreadableException>(
            () => _codec.Decode(new Payload(7463, TypeNames.Of(typeof(Stranger)), """[["Text"],"x"]"""u8.ToArray())))
            .Message.ShouldContain("not registered");

    [Fact]
    public void Deeply_nested_data_of_an_older_version_is_read()
    {
        var tree = "null";
        for (var i = 0; i < 100; i++) tree = $"""[["Left,Right"],{tree},null]""";

        var read = (Tree)_codec.Decode(new Payload(7463, TypeNames.Of(typeof(Tree)), Encoding.UTF8.GetBytes(tree)));

        read.Left!.Left!.Added.ShouldBe(1);
    }

    /// <summary>The exception has hundreds of stack frames, which must not be printed only to refuse it.</summary>
    [Fact]
    public void Syntax_error_in_deeply_nested_data_is_refused_without_a_large_allocation()
    {
        var json = string.Concat(Enumerable.Repeat("""[["Depth,Next"],0,""", 99)) + "?";
        Refused(typeof(Chain), json);

        var before = GC.GetAllocatedBytesForCurrentThread();
        Refused(typeof(Chain), json);

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(MaxAllocation / 4);
    }

    [Fact, Trait("Category", "Properties"), Slow]
    public void Corrupt_bytes_cause_no_unexpected_exception_or_large_allocation()
    {
        var valid = Gen.OneOf(
            WholeGen.Whole.Select(whole => (object)whole), Gen.Const((object)PayloadSamples.Order),
                Gen.Const((object)Deep(50)),
            Gen.Const((object)new Holder([1], new() { ["a"] = 1 }, new Screw(1))))
                .Select(value => _codec.Encode(value, Formats.Upgrades));
        var readable = 0;
        var inputs = 0;

        Gen.Select(valid, valid, Gen.Int[0, 4], Gen.Int[0, 100_000], Gen.Int[0, 100_000], Gen.Byte).Sample(
            (one, other, how, at, to, value) =>
            {
                var bytes = one.Bytes.ToArray();
                var (i, j) = (at % bytes.Length, to % bytes.Length);
                bytes = how switch
                {
                    0 => bytes[..i],
                    1 => [.. bytes[..i], value, .. bytes[(i + 1)..]],
                    2 => [.. bytes[..i], .. bytes[j..]],
                    3 => [.. bytes[..i], .. other.Bytes.Span[(to % other.Bytes.Length)..]],
                    _ => [.. bytes[..i], (byte)"0123456789\"{}[],:"[value % 17], .. bytes[(i + 1)..]],
                };
                Interlocked.Increment(ref inputs);
                var before = GC.GetAllocatedBytesForCurrentThread();
                if (IsRead(new Payload(7463, one.Manifest, bytes))) Interlocked.Increment(ref readable);
                (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(MaxAllocation);
            },
            iter: PropertyHunt.Iterations(2_000));

        readable.ShouldBeInRange(1, inputs / 2, "the inputs must be of both kinds, or the test tests nothing");
    }

    static Chain Deep(int depth)
    {
        Chain? chain = null;
        for (var i = 0; i < depth; i++) chain = new Chain(i, chain);
        return chain!;
    }

    string Refused(Type type, string json) => Should.Throw<PayloadUnreadableException>(
        () => _codec.Decode(new Payload(7463, TypeNames.Of(type), Encoding.UTF8.GetBytes(json)))).Message;

    bool IsRead(Payload payload)
    {
        try
        {
            _codec.Decode(payload);
            return true;
        }
        catch (PayloadUnreadableException)
        {
            return false;
        }
    }
}
