using System.Collections.Immutable;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

public sealed class PayloadLimitTests : CodecTest
{
    const int Limit = 64 * 1024;
    const int Huge = 200 * Limit;

    PayloadCodec Own => PayloadCodec.Get(ActorSystem);

    [Theory]
    [InlineData("string"), InlineData("inner string"), InlineData("bytes"), InlineData("inner bytes")]
    [InlineData("lazy bytes"), InlineData("lazy numbers"), InlineData("unordered")]
    public void A_huge_value_is_refused_before_its_bytes_are_allocated(string kind)
    {
        var line = new string('x', Limit / 2);
        object value = kind switch
        {
            "string" => new string('x', Huge),
            "inner string" => new[] { new string('x', Huge) },
            "bytes" => new byte[Huge],
            "inner bytes" => new[] { new byte[Huge] },
            "lazy bytes" => Enumerable.Repeat((byte)1, Huge),
            "lazy numbers" => Enumerable.Range(0, Huge),
            _ => Enumerable.Range(0, 400).ToImmutableDictionary(key => key, _ => line),
        };

        RequireEarlyRefusal(() => Own.Encode(value, Formats.Newest));
    }

    [Fact]
    public void A_small_payload_is_not_decompressed_beyond_the_limit()
    {
        var packed = PackedJson.Pack(Own.Encode(new[] { new string('x', Huge) }, Formats.Newest));

        RequireEarlyRefusal(() => Own.Decode(packed));
    }

    [Fact]
    public void Lazy_sequences_have_the_same_payload_with_and_without_a_limit()
    {
        var value = Enumerable.Range(0, 9).Select(count => Enumerable.Repeat((byte)count, count).Where(_ => true));
        var unlimited = Own.Encode(value, Formats.Newest);

        using var limit = new PayloadLimit(unlimited.Bytes.Length);
        var limited = Own.Encode(value, Formats.Newest);

        (limited.Manifest, limited.Checksum).ShouldBe((unlimited.Manifest, unlimited.Checksum));
    }

    static void RequireEarlyRefusal(Func<object> work)
    {
        using var limit = new PayloadLimit(Limit);
        var before = GC.GetAllocatedBytesForCurrentThread();
        PayloadLimit.HasCaused(Record.Exception(work).ShouldNotBeNull()).ShouldBeTrue();
        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(Huge / 2);
    }
}
