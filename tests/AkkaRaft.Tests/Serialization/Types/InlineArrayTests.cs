using System.Runtime.CompilerServices;
using System.Text;

namespace AkkaRaft.Tests.Serialization.Types;

public sealed class InlineArrayTests : CodecTest
{
    [Fact]
    public void All_elements_round_trip()
    {
        var names = default(Names);
        (names[0], names[1]) = ("a", "b");

        var read = RoundTrip(new Signed(Digest.Of(1, 2, 3, 4), names));

        var (digest, readNames) = (read.Digest, read.Names);
        Convert.ToHexString(digest).ShouldBe("01020304");
        (readNames[0], readNames[1]).ShouldBe(("a", "b"));
    }

    [Theory, InlineData(Formats.First), InlineData(Formats.OwnLog)]
    public void Older_formats_refuse_what_they_would_lose(int format)
    {
        RoundTrip(Digest.Of(7), format)[0].ShouldBe<byte>(7);

        Should.Throw<PayloadUnwritableException>(() => RoundTrip(Digest.Of(1, 2), format))
            .Message.ShouldContain("needs format 5");
    }

    [Fact]
    public void Data_of_release_0_2_is_read()
    {
        Types.Register<Digest>();
        var manifest = Codec.Encode(default(Digest), Formats.Upgrades).Manifest;

        var read = (Digest)Codec.Decode(new Payload(7463, manifest, Encoding.UTF8.GetBytes("""[["_first"],9]""")));

        Convert.ToHexString(read).ShouldBe("09000000");
    }

    [InlineArray(4)]
    public struct Digest
    {
        byte _first;

        public static Digest Of(params ReadOnlySpan<byte> bytes)
        {
            var digest = default(Digest);
            bytes.CopyTo(digest);
            return digest;
        }
    }

    [InlineArray(2)]
    public struct Names
    {
        string? _first;
    }

    public sealed record Signed(Digest Digest, Names Names);
}
