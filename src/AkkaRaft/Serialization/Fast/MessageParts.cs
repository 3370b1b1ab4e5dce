using System.Buffers;
using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>A Protobuf message, split into the values of one large field and a head with all other fields.</summary>
internal readonly record struct MessageParts(ReadOnlyMemory<byte> Head, IReadOnlyList<ReadOnlyMemory<byte>> Elements)
{
    /// <summary>
    /// The value of a field that is not repeated, where the last occurrence wins. Empty if there is none.
    /// </summary>
    public ReadOnlyMemory<byte> Last => Elements.Count > 0 ? Elements[^1] : default;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static MessageParts Of(ReadOnlyMemory<byte> message, int number)
    {
        var tag = WireFormat.MakeTag(number, WireFormat.WireType.LengthDelimited);
        var elements = new List<ReadOnlyMemory<byte>>();
        var others = new ArrayBufferWriter<byte>();
        var (begin, end) = (0, 0);
        var fields = new MessageFields(message);
        while (fields.MoveNext())
        {
            if (fields.Tag == tag)
            {
                elements.Add(fields.Bytes());
                continue;
            }

            fields.Skip();
            if (fields.Start != end)
            {
                others.Write(message.Span[begin..end]);
                begin = fields.Start;
            }

            end = fields.End;
        }

        if (others.WrittenCount == 0) return new MessageParts(message[begin..end], elements);
        others.Write(message.Span[begin..end]);
        return new MessageParts(others.WrittenMemory, elements);
    }
}
