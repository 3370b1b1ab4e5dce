using System.Runtime.Serialization;
using System.Text;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization.Json;
using AkkaRaft.Tests.StateMachine.Transactions;

namespace AkkaRaft.Tests.Serialization.Direct;

/// <summary>The direct path gives the bytes and values of the general path, or else it declines.</summary>
public sealed class DirectCodecTests : CodecTest
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    [Theory, MemberData(nameof(Seeds))]
    public void Both_paths_write_the_same_bytes_and_read_the_same_values_of_generated_types(int seed)
    {
        var emitted = new EmittedTypes(seed);
        foreach (var sampled in Registered(emitted))
        {
            for (var i = 0; i < 60; i++)
            {
                emitted.AllowsUnusual = i % 2 == 1;
                var value = sampled.Next()!;
                var json = WriteGenerally(value);
                var (written, read) = (Direct(sampled.Type).Write(value).ToArray(), Direct(sampled.Type).Read(json));
                if (!emitted.AllowsUnusual || written.Length > 0) TextOf(written).ShouldBe(TextOf(json));
                if (!emitted.AllowsUnusual || read is not null) ShouldBeReadGenerally(read, sampled.Type, json);
            }
        }
    }

    [Theory, MemberData(nameof(Seeds)), Slow]
    public void Damaged_json_is_declined_or_read_as_on_the_general_path(int seed)
    {
        var (random, accepted) = (new Random(seed), 0);
        var alphabet = "0123456789-+.eE,:[]{}\"\\ Zn=\u007fé"u8.ToArray();
        foreach (var sampled in Registered(new EmittedTypes(seed)))
        {
            for (var i = 0; i < 400; i++)
            {
                List<byte> json = [.. WriteGenerally(sampled.Next()!)];
                var at = random.Next(json.Count);
                json.RemoveRange(at, i % 50 == 0 ? json.Count - at : random.Next(2));
                json.InsertRange(at, random.GetItems(alphabet, random.Next(2)));
                if (Direct(sampled.Type).Read([.. json]) is not { } read) continue;
                ShouldBeReadGenerally(read, sampled.Type, [.. json]);
                accepted++;
            }
        }

        accepted.ShouldBeGreaterThan(0);
    }

    [Theory]
    [InlineData(typeof(byte), "256"), InlineData(typeof(uint), "-1"), InlineData(typeof(int), "01")]
    [InlineData(typeof(int), "2.00"), InlineData(typeof(long), "9223372036854775808"), InlineData(typeof(int), "-")]
    [InlineData(typeof(ulong), "18446744073709551616"), InlineData(typeof(decimal), "1.")]
    [InlineData(typeof(decimal), "0.12345678901234567890123456789012"), InlineData(typeof(float), "0.1234567890123")]
    [InlineData(typeof(DateTime), "\"2026-02-30T00:00:00\""), InlineData(typeof(DateTime), "\"2026-06-30T23:59:60Z\"")]
    [InlineData(typeof(DateTime), "\"2026-01-01T00:00:00+01:00\""), InlineData(typeof(int[]), "[1,]")]
    [InlineData(typeof(DateTimeOffset), "\"2026-01-01T00:00:00\""), InlineData(typeof(List<int>), "[1,]")]
    [InlineData(typeof(HashSet<int>), "[1,1]"), InlineData(typeof(Dictionary<int, int>), "[[1,1],[1,2]]")]
    [InlineData(typeof(Shade), "\"Grey\""), InlineData(typeof(Sides), "\"\""), InlineData(typeof(int), "1 ")]
    public void Json_that_needs_a_conversion_or_an_error_is_declined(Type type, string json)
    {
        Codec.Admit([type]);
        Direct(type).Read(Encoding.UTF8.GetBytes(json)).ShouldBeNull();
    }

    [Fact]
    public void Both_paths_have_the_same_limit_of_depth()
    {
        Codec.Admit([typeof(Link)]);
        var deepest = Enumerable.Range(1, PayloadDepth.Max - 1).Aggregate(new Link(null), (next, _) => new Link(next));
        var json = Direct(typeof(Link)).Write(deepest).ToArray();
        Direct(typeof(Link)).Read(json).ShouldBeWhole(deepest);

        Direct(typeof(Link)).Write(new Link(deepest)).Length.ShouldBe(0);
        Direct(typeof(Link)).Read([.. "[[\"Next\"],"u8, .. json, .. "]"u8]).ShouldBeNull();
    }

    [Fact]
    public void A_value_at_the_end_of_the_buffer_is_written_whole_or_declined()
    {
        Codec.Admit([typeof((string, DateTime, Guid, decimal, byte[]))]);
        var lengths = new HashSet<int>();
        for (var spare = 0; spare < 120; spare++)
        {
            object value = (new string('a', DirectCodec.MaxWrittenBytes - spare), DateTime.MaxValue, Guid.Empty, 1.5m,
                new byte[4]);
            var written = Direct(value.GetType()).Write(value);
            (written.IsEmpty || written.SequenceEqual(WriteGenerally(value))).ShouldBeTrue();
            lengths.Add(written.Length);
        }

        lengths.ShouldContain(0);
        lengths.ShouldContain(DirectCodec.MaxWrittenBytes);
    }

    [Fact]
    public void Callbacks_run_once()
    {
        var counted = new Counted();
        var read = RoundTrip((1, counted)).counted;
        (counted.Calls, read.Calls).ShouldBe((1, 2));
    }

    [Fact]
    public void A_converter_that_is_registered_later_is_used()
    {
        RoundTrip(new Link(null));
        Types.Register<LinkConverter>();
        TextOf(Codec.Encode(new Link(null), Formats.Newest).Bytes.ToArray()).ShouldBe("{\"~\":true}");
    }

    [Fact]
    public void A_table_writes_and_reads_its_rows_directly()
    {
        var (leader, purse) = (new BareLeader(Types), new Purse { Coins = 3 });
        leader.Run(() => (leader.Purses[1] = purse).Coins);

        var table = leader.Purses.Stored;
        var row = table.Rows.Find(table.KeyType!.Encode(1));
        leader.Purses.Store.Values.DirectFor(table, purse).ShouldNotBeNull();
        row.Value.ToArray().ShouldBe(WriteGenerally(purse));
        table.Direct.Read(Codec, table, row, transaction: null).ShouldBeWhole(purse);
    }

    static string TextOf(byte[] json) => Encoding.UTF8.GetString(json);

    Sampled[] Registered(EmittedTypes emitted)
    {
        Sampled[] all = [emitted.OfAllLeaves(), emitted.Object(depth: 2), emitted.Object(depth: 2)];
        Types.Register([.. all.Select(one => one.Type)]);
        return all;
    }

    // A new one each time, because a codec that has often declined makes fewer attempts.
    DirectCodec Direct(Type type) => new(type, Types);

    JsonForm FormOf(Type type) => JsonForms.Of(Types.Contracts).Exact(type);

    byte[] WriteGenerally(object value) => JsonOutput.Write(new JsonWriting(Types, PayloadFormat.Current), value,
        (output, written) => output.WriteExact(FormOf(written.GetType()), written)).Bytes;

    void ShouldBeReadGenerally(object? read, Type type, byte[] json)
    {
        var general = JsonInput.Read(FormOf(type), type, json, Types, isExtended: false, isState: false, objects: null);
        read.ShouldBeWhole(general.Value, TextOf(json));
        general.IsOfOtherVersion.ShouldBeFalse(TextOf(json));
    }

    public sealed class Link(Link? next)
    {
        public Link? Next { get; } = next;
    }

    public sealed class LinkConverter : IPayloadConverter<Link, bool>
    {
        public bool ToStored(Link value) => value.Next is null;

        public Link FromStored(bool stored) => new(stored ? null : new Link(null));
    }

    public sealed class Counted
    {
        public int Calls { get; private set; }

        [OnSerializing]
        void BeforeWriting(StreamingContext context) => Calls++;

        [OnDeserialized]
        void AfterReading(StreamingContext context) => Calls++;
    }
}
