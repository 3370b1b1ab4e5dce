using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.ObjectModel;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Microsoft.FSharp.Collections;
using Microsoft.FSharp.Core;

namespace AkkaRaft.Tests.Serialization.Types;

public sealed class StandardTypeTests : CodecTest
{
    static readonly Dictionary<string, int> Caseless = new(StringComparer.OrdinalIgnoreCase) { ["a"] = 1 };

    [Theory]
    [InlineData("https://example.org/a%20b?c#d", UriKind.Absolute), InlineData("/relative", UriKind.Relative)]
    public void Uri_round_trips(string text, UriKind kind)
    {
        var read = Inside(new Uri(text, kind));

        (read.OriginalString, read.IsAbsoluteUri).ShouldBe((text, kind == UriKind.Absolute));
    }

    [Fact]
    public void JsonElement_round_trips()
    {
        const string Text = """{ "a": [1.50, null, ], /* lenient */ "b": "é" }""";
        var options = new JsonDocumentOptions
        {
            AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip,
        };

        Inside(JsonElement.Parse(Text, options)).GetRawText().ShouldBe(Text);
        Inside(default(JsonElement)).ValueKind.ShouldBe(JsonValueKind.Undefined);
    }

    [Fact]
    public void Memory_round_trips()
    {
        Inside<ReadOnlyMemory<byte>>(new byte[] { 1, 2, 3 }.AsMemory(1)).ToArray().ShouldBe([2, 3]);
        Inside(new Customer[] { new("Ann", null) }.AsMemory()).ToArray().ShouldBe([new("Ann", null)]);
    }

    /// <summary>A restored replica must dequeue equal priorities in the same order as the others.</summary>
    [Fact]
    public void PriorityQueue_keeps_the_order_of_ties() => Gen.Int[0, 3].Array[0, 60].Sample(priorities =>
    {
        var queue = new PriorityQueue<int, int>();
        foreach (var (element, priority) in priorities.Index())
        {
            queue.Enqueue(element, priority);
            if (element % 5 == 4) queue.Dequeue();
        }

        var read = Inside(queue);

        read.Count.ShouldBe(queue.Count);
        while (queue.Count > 0) read.Dequeue().ShouldBe(queue.Dequeue());
    });

    [Fact]
    public void Collections_round_trip_with_their_comparers()
    {
        var comparer = StringComparer.OrdinalIgnoreCase;
        var set = new HashSet<string>(["a"], comparer);

        Inside(new SortedList<string, int>(Caseless, comparer))["A"].ShouldBe(1);
        Inside(new ConcurrentDictionary<string, int>(Caseless, comparer))["A"].ShouldBe(1);
        Inside(Caseless.AsReadOnly())["A"].ShouldBe(1);
        Inside(Caseless.ToFrozenDictionary(comparer))["A"].ShouldBe(1);
        Inside(new ReadOnlySet<string>(set)).Contains("A").ShouldBeTrue();
        Inside(set.ToFrozenSet(comparer)).Contains("A").ShouldBeTrue();
        Inside(new PriorityQueue<int, string>(comparer)).Comparer.ShouldBe(comparer);
        Inside(new ConcurrentQueue<int>([1, 2])).ShouldBe([1, 2]);
    }

    [Fact]
    public void Collections_round_trip_behind_an_interface()
    {
        IReadOnlyDictionary<string, int>[] all =
        [
            Caseless.AsReadOnly(), Caseless.ToFrozenDictionary(Caseless.Comparer),
            new ConcurrentDictionary<string, int>(Caseless, Caseless.Comparer),
        ];

        foreach (var dictionary in all)
        {
            Inside(dictionary)["A"].ShouldBe(1);
            Codec.Canonical(dictionary).ToArray().ShouldBe(Codec.Canonical(Caseless).ToArray());
        }
    }

    [Fact]
    public void A_read_only_view_in_a_state_stays_a_view()
    {
        Dictionary<int, int> numbers = [];

        var (view, read) = Restored((numbers.AsReadOnly(), numbers));

        read[1] = 2;
        view[1].ShouldBe(2);
    }

    [Fact]
    public void Protobuf_messages_round_trip()
    {
        var message = new Struct { Fields = { ["a"] = Value.ForList(Value.ForNumber(1)) } };

        Inside(message).ShouldBe(message);
        Inside(ByteString.CopyFromUtf8("x")).ToStringUtf8().ShouldBe("x");
    }

    [Fact]
    public void FSharp_collections_and_unions_round_trip()
    {
        var list = ListModule.OfSeq([new Customer("Ann", null), new("Bob", null)]);
        var map = MapModule.OfSeq(
            [Tuple.Create("a", SetModule.OfSeq([2, 1])), Tuple.Create("b", SetModule.Empty<int>())]);
        var union = FSharpChoice<int, FSharpList<string>>.NewChoice2Of2(FSharpList<string>.Empty);

        Inside(list).Equals(list).ShouldBeTrue();
        Inside(map).Equals(map).ShouldBeTrue();
        Inside(union).ShouldBe(union);
        Inside(FSharpOption<int>.Some(1)).Value.ShouldBe(1);
        Inside<IEnumerable<Customer>>(list).ShouldBe(list);
    }

    [Theory, InlineData(Formats.First), InlineData(Formats.OwnLog)]
    public void Older_formats_refuse_them(int format)
    {
        Action[] refused =
        [
            () => RoundTrip(new Holder<Uri>(new Uri("https://example.org")), format),
            () => RoundTrip(new Holder<Duration>(new Duration()), format),
            () => RoundTrip(new Holder<FSharpList<int>>(FSharpList<int>.Empty), format),
            () => RoundTrip(new Holder<IReadOnlyDictionary<string, int>>(Caseless.AsReadOnly()), format),
        ];

        foreach (var write in refused)
            Should.Throw<PayloadUnwritableException>(write).Message.ShouldContain("format 5");
    }

    [Fact]
    public void A_new_member_that_is_still_null_needs_no_newer_format() =>
        RoundTrip(new Holder<Uri?>(null), Formats.Upgrades).Value.ShouldBeNull();

    [Fact]
    public void A_member_can_change_between_these_and_other_collections()
    {
        Changed<byte[], ReadOnlyMemory<byte>>([1]).ToArray().ShouldBe([1]);
        Changed<Dictionary<string, int>, ConcurrentDictionary<string, int>>(Caseless)["A"].ShouldBe(1);
        Changed<ConcurrentDictionary<string, int>, Dictionary<string, int>>(new(Caseless, Caseless.Comparer))["A"]
            .ShouldBe(1);
    }

    // As a member, and also as the whole payload.
    T Inside<T>(T value) where T : notnull
    {
        Codec.Canonical(RoundTrip(value)).ToArray().ShouldBe(Codec.Canonical(value).ToArray());
        return RoundTrip(new Holder<T>(value)).Value;
    }

    TNew Changed<TOld, TNew>(TOld value)
    {
        Types.Register<Holder<TOld>>().Register<Holder<TNew>>();
        var old = Codec.Encode(new Holder<TOld>(value), Formats.Newest);
        var manifest = AkkaRaft.Serialization.TypeNames.Of(typeof(Holder<TNew>));
        return ((Holder<TNew>)Codec.Decode(new Payload(old.SerializerId, manifest, old.Bytes))).Value;
    }

    public sealed record Holder<T>(T Value);
}
