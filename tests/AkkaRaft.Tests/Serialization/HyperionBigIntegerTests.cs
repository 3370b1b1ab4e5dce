using System.Globalization;
using System.Numerics;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

/// <summary>The bytes are those that Hyperion 0.12.2 writes on .NET 10.</summary>
public sealed class HyperionBigIntegerTests : CodecTest
{
    const string TypeAndFieldNames =
        "01FB3300000053797374656D2E4E756D65726963732E426967496E74656765722C2053797374656D2E52756E74696D652E4E"
        + "756D657269637302050000005F62697473050000005F7369676E";

    [Theory]
    [InlineData("0", "000800000000")]
    [InlineData("-5", "0008FBFFFFFF")]
    [InlineData("2147483647", "0008FFFFFF7F")]
    [InlineData("-2147483648", "FC12010000000000008008FFFFFFFF")]
    [InlineData("4294967296", "FC120200000000000000010000000801000000")]
    [InlineData("-1099511627776", "FC1202000000000000000001000008FFFFFFFF")]
    [InlineData("18446744073709551619", "FC12030000000300000000000000010000000801000000")]
    public void A_number_keeps_the_bytes_of_the_first_format(string text, string fields)
    {
        var number = BigInteger.Parse(text, CultureInfo.InvariantCulture);
        var stored = Convert.FromHexString(TypeAndFieldNames + fields);

        var written = Codec.Encode(number, Formats.First);

        written.Bytes.ToArray().ShouldBe(stored);
        Codec.Decode(new Payload(HyperionPayloadSerializer.Id, written.Manifest, stored)).ShouldBe(number);
    }
}
