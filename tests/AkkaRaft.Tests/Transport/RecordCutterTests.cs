using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport;

public sealed class RecordCutterTests
{
    [Theory, InlineData(1), InlineData(2), InlineData(5), InlineData(7), InlineData(30_000)]
    public void No_read_passes_the_end_of_a_record_however_the_bytes_arrive(int part)
    {
        int[] lengths = [0, 1, 255, 256, 16_401, 3];
        byte[] stream = [.. lengths.SelectMany(length =>
            (byte[])[0x17, 3, 3, (byte)(length >> 8), (byte)length, .. Enumerable.Repeat((byte)0xFF, length)])];
        var cutter = new RecordCutter();
        List<int> stops = [];

        for (var at = 0; at < stream.Length; stops.Add(at))
        {
            var frameEnd = Math.Min(stream.Length, ((at / part) + 1) * part);
            at += cutter.Take(stream.AsSpan(at..frameEnd));
        }

        var recordEnds = lengths.Select((_, index) => lengths.Take(index + 1).Sum(length => length + 5));
        var frameEnds = Enumerable.Range(1, stream.Length / part).Select(number => number * part);
        stops.ShouldBe(recordEnds.Union(frameEnds).Order());
    }
}
