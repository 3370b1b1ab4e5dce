using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Remoting.Sockets;

public sealed class WaitingBytesTests
{
    /// <summary>Positive: so many are added; negative: at most so many go.</summary>
    static readonly Gen<int[]> Steps = Gen.Int[-90_000, 90_000].Array[1, 30];

    [Fact]
    public void Bytes_go_in_the_order_in_which_they_came() => Steps.Sample(steps =>
    {
        var waiting = new WaitingBytes();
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

    static byte[] Take(WaitingBytes waiting, int most)
    {
        var next = waiting.Next;
        var bytes = next[..Math.Min(most, next.Length)].ToArray();
        waiting.Gone(bytes.Length);
        return bytes;
    }
}
