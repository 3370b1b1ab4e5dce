using System.Collections.Immutable;
using System.Text;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization.Json;

public sealed class JsonPayloadTests : IDisposable
{
    readonly ExtendedActorSystem _system = TestSystems.Start();
    readonly PayloadCodec _codec;

    public JsonPayloadTests()
    {
        PayloadTypes.Get(_system)
            .Register(
            typeof(Whole), typeof(Wheel), typeof(WinterWheel), typeof(Screw), typeof(Order), typeof(Everything),
            typeof(Chain), typeof(Customer));
        _codec = PayloadCodec.Get(_system);
    }

    public void Dispose() => TestSystems.Stop(_system);

    [Fact]
    public void Any_object_round_trips_intact_and_to_the_same_bytes() => WholeGen.Whole.Sample(
        written =>
        {
            var payload = _codec.Encode(written, Formats.Upgrades);
            var read = _codec.Decode(payload);

            payload.SerializerId.ShouldBe(7463);
            read.ShouldBeWhole(written);
            _codec.Encode(read, Formats.Upgrades).Bytes.ToArray().ShouldBe(payload.Bytes.ToArray());
        },
        iter: 500);

    /// <summary>Hyperion cannot write a default ImmutableArray.</summary>
    [Fact]
    public void Any_object_round_trips_intact_with_Hyperion() => WholeGen.Whole
        .Where(written => written is { Lists.MoreBytes: not { IsDefault: true }, Inner: null })
        .Sample(written => _codec.Decode(_codec.Encode(written, 2)).ShouldBeWhole(written), iter: 200);

    [Fact]
    public void Samples_round_trip()
    {
        foreach (
            var sample in PayloadSamples.Collections.Append(PayloadSamples.Order).Append(PayloadSamples.Everything))
            _codec.Decode(_codec.Encode(sample, Formats.Upgrades)).ShouldBeWhole(sample);
    }

    [Fact]
    public void Json_is_short()
    {
        Json(new Customer("Ann \"é𝄞<&>", Colour.Green))
            .ShouldBe("""[["Name,Favourite"],"Ann \"é𝄞<&>","Green"]""");
        var parts = new Parts(
            new Screw(1), null, new Wheel(), [], [7], new Dictionary<string, Wheel>(), new[] { 1 },
            new HashSet<int> { 2 }, []);
        Json(parts).ShouldBe(string.Concat(
            """[["Any,Abstract,Wheel,List,Numbers,Map,Collection,Set,Array"],""",
            """{"AkkaRaft.Tests.Serialization.Json.Screw, AkkaRaft.Tests":[["Length"],1]},null,""",
            """[["_secret@Part=0,_secret@Wheel=1"],0,1],{"[]":[]},{"ReadOnlyCollection":[7]},[],{"[]":[1]},[2],[]]"""));
        Json(Access.Write | Access.Run).ShouldBe("\"Run,Write\"");
        Json((Access)64).ShouldBe("64");
        Json(1.50m).ShouldBe("1.50");
    }

    [Fact]
    public void A_list_a_dictionary_and_a_record_are_not_taken_for_each_other()
    {
        object[] all =
        [
            new List<string> { "a", "b" }, new Dictionary<string, string> { ["a"] = "b" },
            new Customer("a", Colour.Green),
        ];
        foreach (var written in all)
        {
            var bytes = _codec.Encode(written, Formats.Upgrades).Bytes;
            foreach (var wanted in all.Where(other => other != written))
                Should.Throw<PayloadUnreadableException>(() =>
                    _codec.Decode(new Payload(7463, TypeNames.Of(wanted.GetType()), bytes)));
        }
    }

    [Fact]
    public void Standard_comparers_round_trip()
    {
        foreach (var comparer in new[]
        {
            StringComparer.Ordinal, StringComparer.OrdinalIgnoreCase, StringComparer.InvariantCulture,
                StringComparer.InvariantCultureIgnoreCase,
        })
        {
            RoundTrips(new Dictionary<string, int>(comparer) { ["a"] = 1, ["b"] = 2 });
            RoundTrips(new HashSet<string>(comparer) { "b", "a" });
            RoundTrips(new SortedDictionary<string, int>(comparer) { ["a"] = 1 });
            RoundTrips(new SortedSet<string>(comparer) { "a" });
            RoundTrips(ImmutableDictionary.Create<string, string>(comparer, comparer).Add("a", "b"));
            RoundTrips(ImmutableDictionary.Create<int, string>(null, comparer).Add(1, "b"));
            RoundTrips(ImmutableSortedDictionary.Create<string, string>(comparer, comparer).Add("a", "b"));
            RoundTrips(ImmutableHashSet.Create(comparer, "a", "b"));
            RoundTrips(ImmutableSortedSet.Create(comparer, "a", "b"));
        }

        RoundTrips(
            new Parts(
            null, null, null, [], new SortedSet<int>(), new Dictionary<string,
            Wheel>(StringComparer.OrdinalIgnoreCase), [], new HashSet<int>(), []));
    }

    [Fact]
    public void Other_comparer_is_refused_when_written()
    {
        object[] refused =
        [
            new Dictionary<string,
                int>(StringComparer.Create(CultureInfo.InvariantCulture, CompareOptions.IgnoreNonSpace)),
            new SortedSet<int>(Comparer<int>.Create((a, b) => b - a)),
                new HashSet<Customer>(ReferenceEqualityComparer.Instance),
        ];

        foreach (var collection in refused)
            Should.Throw<PayloadUnwritableException>(
                () => Json(collection)).Message.ShouldContain("Use the default comparer");
    }

    [Fact]
    public void Local_time_round_trips_as_the_same_moment_in_utc()
    {
        var local = new DateTime(2026, 7, 1, 12, 0, 0, DateTimeKind.Local);

        Json(local).ShouldEndWith("Z\"");
        var read = _codec.Decode(_codec.Encode(local, Formats.Upgrades)).ShouldBeOfType<DateTime>();
        (read.Kind, read).ShouldBe((DateTimeKind.Utc, local.ToUniversalTime()));
    }

    [Fact]
    public void Unpaired_surrogate_round_trips()
    {
        RoundTrips("a\ud800b");
        RoundTrips("\udc00\ud800");
        RoundTrips('\udfff');
        RoundTrips(new Dictionary<string, char> { ["\ud834"] = '\udd1e' });
    }

    [Fact]
    public void Old_serializer_is_used_below_format_3_and_the_users_own_always()
    {
        var system = TestSystems.Start(
            $"akka.actor.serialization-bindings {{ \"{TypeNames.Of(typeof(HoldsObject))}\" = json }}");
        PayloadTypes.Get(system).Register(typeof(HoldsObject), typeof(Customer));
        var codec = PayloadCodec.Get(system);

        codec.Encode(new Customer("a", null)).SerializerId.ShouldBe(7462);
        codec.Encode(new Customer("a", null), 2).SerializerId.ShouldBe(7462);
        codec.Encode(new HoldsObject("a", "b"), Formats.Upgrades).SerializerId.ShouldBe(1);
        Should.Throw<PayloadUnwritableException>(
            () => codec.Encode(new List<HoldsObject> { new("a", "b") }, Formats.Upgrades))
            .Message.ShouldContain("serializer of its own");
        TestSystems.Stop(system);
    }

    [Fact]
    public void Json_serializer_is_found_by_its_id_in_akka_too()
    {
        var payload = _codec.Encode(new Customer("Ann", null), Formats.Upgrades);

        _system.Serialization.Deserialize(payload.Bytes.ToArray(), 7463, payload.Manifest)
            .ShouldBe(new Customer("Ann", null));
    }

    [Theory, InlineData("order"), InlineData("everything"), InlineData("parts")]
    public void Json_keeps_its_bytes(string name)
    {
        object value = name switch
        {
            "order" => PayloadSamples.Order,
            "everything" => PayloadSamples.Everything,
            _ => new Parts(
                new Screw(1), new WinterWheel(), null, new IPart[] { new Wheel() }, new Stack<int>([1]),
                new SortedDictionary<string, Wheel>(StringComparer.OrdinalIgnoreCase), [], new SortedSet<int> { 2 },
                    new WinterWheel[] { new() }),
        };
        var payload = _codec.Encode(value, Formats.Upgrades);

        var (manifest, bytes) =
            GoldenFile.Check("payload-json-" + name, $"{payload.SerializerId} {payload.Manifest}",
            payload.Bytes.ToArray());

        _codec.Decode(new Payload(payload.SerializerId, manifest[(manifest.IndexOf(' ') + 1)..], bytes))
            .ShouldBeWhole(value);
    }

    void RoundTrips(object written) =>
        _codec.Decode(_codec.Encode(written, Formats.Upgrades)).ShouldBeWhole(written);

    string Json(object value) => Encoding.UTF8.GetString(_codec.Encode(value, Formats.Upgrades).Bytes.Span);
}
