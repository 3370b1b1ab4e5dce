using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Sockets;

public sealed class SendBufferTests
{
    /// <summary>Positive: this many bytes are added; negative: at most this many are consumed.</summary>
    static readonly Gen<int[]> Steps = Gen.Int[-90_000, 90_000].Array[1, 30];

    [Fact]
    public void Bytes_are_consumed_in_the_order_of_adding() => Steps.Sample(steps =>
    {
        var waiting = new SendBuffer();
        var (came, went) = (new List<byte>(), new List<byte>());
        foreach (var step in steps)
        {
            if (step > 0)
            {
                var bytes = Enumerable.Range(came.Count, step).Select(number => (byte)(number * 31 >> 3)).ToArray();
                came.AddRange(bytes);
                waiting.Add(bytes);
            }
            else
            {
                went.AddRange(Take(waiting, -step));
            }

            waiting.Length.ShouldBe(came.Count - went.Count);
        }

        while (waiting.Length > 0) went.AddRange(Take(waiting, int.MaxValue));

        went.SequenceEqual(came).ShouldBeTrue();
        waiting.Next.Length.ShouldBe(0);
    }, iter: 200);

    static byte[] Take(SendBuffer waiting, int most)
    {
        var next = waiting.Next;
        var bytes = next[..Math.Min(most, next.Length)].ToArray();
        waiting.Consume(bytes.Length);
        return bytes;
    }
}
