using System.Runtime.Serialization;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.Serialization;

/// <summary>Frequent messages are read without the generated code; the result must be the same.</summary>
public sealed class FieldOrderTests : IDisposable
{
    const int UnknownField = 1000;

    static readonly Dictionary<string, MessageParser> Parsers = new()
    {
        ["AE"] = Proto.AppendEntries.Parser, ["PB"] = Proto.ClientRequestBatch.Parser,
        ["QB"] = Proto.ClientRequestBatch.Parser, ["CR"] = Proto.ClientReplyBatch.Parser,
        ["IS"] = Proto.InstallSnapshot.Parser, ["EA"] = Proto.EntriesAppended.Parser, ["SC"] = Proto.StoredRow.Parser,
    };

    readonly ExtendedActorSystem _system = TestSystems.Start();
    readonly RaftWireSerializer _wire;
    readonly RaftJournalSerializer _journal;

    public FieldOrderTests()
    {
        _wire = (RaftWireSerializer)_system.Serialization.FindSerializerForType(typeof(PeerMessage));
        _journal = (RaftJournalSerializer)_system.Serialization.FindSerializerForType(typeof(EntriesAppended));
    }

    public void Dispose() => TestSystems.Stop(_system);

    [Fact]
    public void Reordered_message_is_read_as_the_generated_code_reads_it()
    {
        var others = 0;
        Gen.Select(MessageGen.Wire, Gen.Int).Sample(
            (message, seed) =>
            {
                var manifest = _wire.Manifest(message);
                if (!Parsers.TryGetValue(manifest, out var parser)) return;
                var bytes = _wire.ToBinary(message);
                var other = Rewritten(bytes, DescriptorOf(parser), new Random(seed));
                if (!other.AsSpan().SequenceEqual(bytes)) Interlocked.Increment(ref others);

                _wire.FromBinary(other, manifest)
                    .ShouldBeTheSameAs(_wire.FromBinary(parser.ParseFrom(other).ToByteArray(), manifest));
            },
            iter: 5_000);
        others.ShouldBeGreaterThan(100);
    }

    [Fact]
    public void Reordered_journal_event_is_read_as_the_generated_code_reads_it()
    {
        var others = 0;
        Gen.Select(MessageGen.Journal, Gen.Int).Sample(
            (stored, seed) =>
            {
                var manifest = _journal.Manifest(stored);
                if (!Parsers.TryGetValue(manifest, out var parser)) return;
                var bytes = _journal.ToBinary(stored);
                var other = Rewritten(bytes, DescriptorOf(parser), new Random(seed));
                if (!other.AsSpan().SequenceEqual(bytes)) Interlocked.Increment(ref others);

                ReadAsGenerated(other, manifest);
            },
            iter: 3_000);
        others.ShouldBeGreaterThan(100);
    }

    [Theory]
    [InlineData("entries-appended")]
    [InlineData("snapshot-chunk")]
    public void Truncated_bytes_are_read_as_the_generated_code_reads_them(string name)
    {
        var stored = Messages.Journal[name];
        var bytes = _journal.ToBinary(stored);

        for (var length = bytes.Length - 1; length > 0; length--) ReadAsGenerated(bytes[..length],
            _journal.Manifest(stored));
    }

    void ReadAsGenerated(byte[] stored, string manifest)
    {
        object read;
        try
        {
            read = _journal.FromBinary(stored, manifest);
        }
        catch (SerializationException)
        {
            Should.Throw<Exception>(() => ThroughGenerated(stored, manifest));
            return;
        }

        read.ShouldBeTheSameAs(ThroughGenerated(stored, manifest));
    }

    object ThroughGenerated(byte[] stored, string manifest) =>
        _journal.FromBinary(Parsers[manifest].ParseFrom(stored).ToByteArray(), manifest);

    static MessageDescriptor DescriptorOf(MessageParser parser) => parser.ParseFrom(ByteString.Empty).Descriptor;

    // Encodes the same message differently. If a field is repeated, the generated parser decides which value wins.
    static byte[] Rewritten(byte[] message, MessageDescriptor type, Random random)
    {
        var fields = FieldsOf(message, type, random);
        if (random.Next(3) == 0) fields.Add((UnknownField, [.. TagOf(UnknownField, WireFormat.WireType.Varint), 7]));
        if (random.Next(3) == 0 && fields.Count > 0) fields.Add(fields[random.Next(fields.Count)]);
        if (random.Next(2) == 0)
        {
            var order = fields.Select(field => field.Number).Distinct()
                .ToDictionary(number => number, _ => random.Next());
            fields = [.. fields.OrderBy(field => order[field.Number])];
        }

        return [.. fields.SelectMany(field => field.Bytes)];
    }

    static List<(int Number, byte[] Bytes)> FieldsOf(byte[] message, MessageDescriptor type, Random random)
    {
        var fields = new List<(int, byte[])>();
        var input = new CodedInputStream(message);
        while (input.Position < message.Length)
        {
            var start = (int)input.Position;
            var tag = input.ReadTag();
            var number = WireFormat.GetTagFieldNumber(tag);
            if (type.FindFieldByNumber(number) is { FieldType: FieldType.Message } field)
            {
                var inner = Rewritten(input.ReadBytes().ToByteArray(), field.MessageType, random);
                fields.Add((number, [.. TagOf(number, WireFormat.WireType.LengthDelimited),
                    .. Varint((ulong)inner.Length), .. inner]));
            }
            else
            {
                input.SkipLastField();
                fields.Add((number, message[start..(int)input.Position]));
            }
        }

        return fields;
    }

    static byte[] TagOf(int number, WireFormat.WireType type) => Varint(WireFormat.MakeTag(number, type));

    static byte[] Varint(ulong value)
    {
        var bytes = new byte[CodedOutputStream.ComputeUInt64Size(value)];
        new CodedOutputStream(bytes).WriteUInt64(value);
        return bytes;
    }
}
