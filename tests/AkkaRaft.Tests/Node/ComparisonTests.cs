using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.Node;

/// <summary>A state check that begins with the stored bytes. Each replica has one row, and a third is down.</summary>
public sealed class ComparisonTests : CodecTest
{
    [Theory]
    [InlineData("a", 1, 1, false, null)]
    [InlineData("a", 2, 1, true, null)]
    [InlineData("a", 2, 2, true, "rows")]
    [InlineData("b", 1, 2, true, "rows")]
    public void Only_other_bytes_are_decoded_and_only_other_values_are_a_divergence(string manifest, byte stored,
        byte value, bool decodes, string? diverged)
    {
        NodeId[] nodes = [NodeId.Parse("1"), NodeId.Parse("2"), NodeId.Parse("3")];
        var (codec, hasDecoded) = (new MachineCodec(new PayloadTypes(ActorSystem)), false);
        var check = new Comparison(new EntryId(new LogIndex(9), new Term(1)), nodes, default, beginsWithBytes: true);

        check.GiveUp(nodes[2]);
        while (check.Awaited is [var node, ..])
        {
            var asked = new DigestReply(node, StateCheckFormat.Read(StateCheckFormat.Write(check.Range)));
            asked.Range.ShouldBe(check.Range);
            var state = node == nodes[0] ? State("a", 1, 1) : State(manifest, stored, value);
            check.Add(Digester.Slices(asked, state, codec).Last()!);
        }

        (hasDecoded, check.Result!.Divergence?.Table).ShouldBe((decodes, diverged));
        check.Result.Compared.ShouldBe(nodes[..2]);
        check.Result.Skipped.ShouldHaveSingleItem().Node.ShouldBe(nodes[2]);

        ComparableState State(string type, byte bytes, byte decoded) => new(0, 1,
        [
            new ComparedRow("rows", default, () =>
            {
                hasDecoded = true;
                return new CanonicalBytes(new[] { decoded });
            }) { Stored = (new ValueForm(1, type), new[] { bytes }) },
        ]);
    }
}
