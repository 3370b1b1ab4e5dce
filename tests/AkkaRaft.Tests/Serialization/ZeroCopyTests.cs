using Akka.Serialization;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

public sealed record Picture(ReadOnlyMemory<byte> Pixels);

public sealed class PictureSerializer(ExtendedActorSystem system)
    : SerializerWithStringManifest(system), IZeroCopySerializer
{
    public override int Identifier => 1002;

    public override string Manifest(object o) => "picture";

    public ReadOnlyMemory<byte> ToMemory(object value) => ((Picture)value).Pixels;

    public object FromMemory(ReadOnlyMemory<byte> bytes, string manifest) => new Picture(bytes);

    public override byte[] ToBinary(object obj) => ToMemory(obj).ToArray();

    public override object FromBinary(byte[] bytes, string manifest) => FromMemory(bytes, manifest);
}

public sealed class ZeroCopyTests : IDisposable
{
    readonly ExtendedActorSystem _system = TestSystems.Start($$"""
        akka.actor.serializers.picture = "{{typeof(PictureSerializer).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings { "{{typeof(Picture).FullName}}, AkkaRaft.Tests" = picture }
        """);

    readonly byte[] _frame = [.. Enumerable.Range(0, 16_000).Select(i => (byte)i)];
    readonly PayloadCodec _codec;

    public ZeroCopyTests()
    {
        _codec = PayloadCodec.Get(_system);
        _codec.Admit([typeof(Picture)]);
    }

    public void Dispose() => TestSystems.Stop(_system);

    [Fact]
    public void An_answer_that_is_changed_before_it_is_sent_fails_its_checksum()
    {
        var written = _codec.EncodeAnswer(new Picture(_frame), Formats.Newest);

        _frame[0] ^= 1;

        new Payload(written.SerializerId, written.Manifest, written.Bytes, written.Checksum).IsIntact.ShouldBeFalse();
    }

    /// <summary>It has no checksum of its own in a packed batch.</summary>
    [Fact]
    public void A_small_answer_does_not_follow_a_later_change()
    {
        var pixels = new byte[CallRecord.MaxValueBytes];
        var written = _codec.EncodeAnswer(new Picture(pixels), Formats.Newest);

        pixels[0] = 1;

        written.Bytes.ToArray().ShouldAllBe(pixel => pixel == 0);
    }

    /// <summary>A small value would keep a whole frame alive.</summary>
    [Theory, InlineData(14_000, true), InlineData(2000, true), InlineData(1999, false)]
    public void Memory_is_shared_unless_it_is_a_small_part_of_its_array(int length, bool isShared)
    {
        var pixels = _frame.AsMemory(3, length);

        var written = _codec.EncodeAnswer(new Picture(pixels), Formats.Newest);
        var read = (Picture)_codec.Decode(new Payload(written.SerializerId, written.Manifest, pixels));

        foreach (var bytes in (ReadOnlyMemory<byte>[])[written.Bytes, read.Pixels])
        {
            bytes.ToArray().ShouldBe(pixels.ToArray());
            bytes.Span.Overlaps(_frame).ShouldBe(isShared);
        }
    }

    [Fact]
    public void A_reused_buffer_changes_no_command_result_or_state()
    {
        var (picture, before) = (new Picture(_frame), _frame.ToArray());
        Payload[] kept =
        [
            _codec.Encode(picture, Formats.Newest), _codec.EncodeStored(picture, Formats.Newest, borrows: false),
            _codec.EncodeState(picture, Formats.Newest, readers: null),
        ];

        Array.Clear(_frame);

        foreach (var payload in kept) ((Picture)_codec.Decode(payload)).Pixels.ToArray().ShouldBe(before);
    }

    [Fact]
    public void Corrupt_bytes_do_not_reach_the_serializer() =>
        Should.Throw<PayloadUnreadableException>(() => _codec.Decode(new Payload(1002, "picture", _frame, checksum: 1)))
            .Message.ShouldContain("checksum");
}
