using System.Text;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

public sealed class Lz4BlockTests
{
    // Literals and matches on both sides of the lengths that need further bytes.
    static readonly Gen<byte[]> Plain = Gen.OneOf(Gen.Byte.Array[0, 20], Gen.Byte.Array[265, 275],
            Gen.Byte[0, 1].Array[0, 99], Gen.Byte[7, 7].Array[15, 25], Gen.Byte[9, 9].Array[270, 280])
        .Array[0, 12].Select(parts => parts.SelectMany(part => part).ToArray());

    [Fact]
    public void A_block_expands_to_its_input_and_to_no_other_length() => Plain.Sample(plain =>
    {
        var (block, expanded) = (Compress(plain), new byte[plain.Length]);

        (Lz4Block.TryExpand(block, expanded) && expanded.SequenceEqual(plain)).ShouldBeTrue();
        Lz4Block.TryExpand(block, new byte[plain.Length + 1]).ShouldBeFalse();
        Lz4Block.TryExpand(block.AsSpan(..^1), expanded).ShouldBeFalse();
    }, iter: 3000);

    [Fact]
    public void A_changed_byte_causes_no_exception() => Plain.Select(Gen.Int[0, 9999], Gen.Byte)
        .Sample((plain, at, value) =>
        {
            var block = Compress(plain);
            block[at % block.Length] = value;
            Should.NotThrow(() => Lz4Block.TryExpand(block, new byte[plain.Length]));
        }, iter: 3000);

    [Fact]
    public void A_block_of_the_reference_library_is_read()
    {
        var text = $"""[["Branch","Balance"],1,"{new string(' ', 300)}"][["Branch","Balance"],2,"the end"]""";
        var block = Convert.FromBase64String("/wtbWyJCcmFuY2giLCJCYWxhbmNlIl0sMSwiIAEA/xkvIl1HAQPAMiwidGhlIGVuZCJd");
        var expanded = new byte[text.Length];

        Lz4Block.TryExpand(block, expanded).ShouldBeTrue();

        Encoding.UTF8.GetString(expanded).ShouldBe(text);
    }

    static byte[] Compress(byte[] plain)
    {
        var block = new byte[Lz4Block.MaxLength(plain.Length)];
        return block[..Lz4Block.Compress(plain, block)];
    }
}
