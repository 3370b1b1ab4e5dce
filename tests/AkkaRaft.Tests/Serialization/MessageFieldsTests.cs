using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

public sealed class MessageFieldsTests
{
    [Fact]
    public void Numbers_of_every_length_are_read_at_the_end_and_before_other_fields()
    {
        for (var bits = 0; bits < 64; bits++)
        {
            foreach (var number in (long[])[1L << bits, (1L << bits) | 1, ~(-2L << bits)])
            {
                var bytes = new byte[22];
                var writer = new BackwardWriter(bytes);
                writer.Int64(2 << 3, number);
                writer.Int64(1 << 3, number);

                var fields = new MessageFields(bytes.AsMemory(writer.Start));
                List<long> read = [];
                while (fields.MoveNext()) read.Add(fields.Int64());

                read.ShouldBe([number, number]);
            }
        }
    }
}
