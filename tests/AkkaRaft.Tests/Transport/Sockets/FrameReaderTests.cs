using Akka.Remote.Transport;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Sockets;

public sealed class FrameReaderTests
{
    const int Largest = 100_000;

    static readonly Gen<byte[][]> Payloads = Gen.Frequency(
        (5, Gen.Byte.Array[1, 50]), (1, Gen.Byte.Array[1_000, 70_000])).Array[0, 8];

    [Fact]
    public void Payloads_are_the_same_however_the_bytes_are_split() =>
        Gen.Select(Payloads, Gen.Int[1, 40_000].Array[1, 5], Gen.Bool).Sample((payloads, cuts, bigEndian) =>
        {
            var reader = new FrameReader(Largest, bigEndian);
            var got = new Heard();
            var bytes = payloads.SelectMany(payload => Frame(payload.Length, bigEndian).Concat(payload)).ToArray();

            for (var (from, turn) = (0, 0); from < bytes.Length; from += cuts[turn++ % cuts.Length])
                reader.Read(bytes.AsSpan(from, Math.Min(cuts[turn % cuts.Length], bytes.Length - from)), got);

            got.All.Count.ShouldBe(payloads.Length);
            got.All.Zip(payloads).ShouldAllBe(pair => pair.Item1.SequenceEqual(pair.Item2));
        }, iter: 200);

    [Theory]
    [InlineData(-1)]
    [InlineData(int.MinValue)]
    [InlineData(int.MaxValue)]
    [InlineData(Largest + 1_000)]
    public void An_invalid_or_oversized_frame_is_refused_by_its_header(int length) =>
        Should.Throw<InvalidDataException>(
            () => new FrameReader(Largest, bigEndian: false).Read(Frame(length, false), new Heard()))
            .Message.ShouldContain("announces a frame");

    /// <summary>Akka.Remote compares with the limit before it wraps a message.</summary>
    [Fact]
    public void Largest_message_that_Akka_sends_is_taken()
    {
        var got = new Heard();

        new FrameReader(Largest, bigEndian: false).Read([.. Frame(Largest + 8, false), .. new byte[Largest + 8]], got);

        got.All.ShouldHaveSingleItem().Length.ShouldBe(Largest + 8);
    }

    [Theory, InlineData(0, 20_000), InlineData(Largest, Largest + 5_000)]
    public void A_frame_is_allocated_at_once_only_for_a_peer_that_has_sent_as_much(int before, int allocated)
    {
        var (reader, got) = (new FrameReader(Largest, bigEndian: false), new Heard());
        reader.Read([.. Frame(before, false), .. new byte[before]], got);
        byte[] start = [.. Frame(Largest, false), 1];
        var bytes = GC.GetAllocatedBytesForCurrentThread();

        reader.Read(start, got);

        (GC.GetAllocatedBytesForCurrentThread() - bytes).ShouldBeInRange(allocated - 5_000, allocated);
    }

    static byte[] Frame(int length, bool bigEndian)
    {
        var head = new byte[FrameReader.HeadBytes];
        FrameReader.WriteHead(head, length, bigEndian);
        return head;
    }

    sealed class Heard : IHandleEventListener
    {
        public List<byte[]> All { get; } = [];

        public void Notify(IHandleEvent ev) => All.Add(((InboundPayload)ev).Payload.ToByteArray());
    }
}
