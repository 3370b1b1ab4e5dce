using System.Buffers.Binary;

namespace AkkaRaft.Consensus;

/// <summary>
/// A placeholder for a payload that is too large for a message or an entry, and whose bytes travel in pieces. It is a
/// payload itself, with the same manifest, so that sessions, retries and refusals need to know nothing of it.
/// </summary>
/// <param name="SerializerId">The large payload's serializer.</param>
/// <param name="Manifest">Its manifest.</param>
/// <param name="Length">Its bytes.</param>
/// <param name="Checksum">Its CRC-32.</param>
/// <param name="Number">The number under which a node keeps a large answer; 0 for commands and queries.</param>
internal readonly record struct PayloadReference(
    int SerializerId, string Manifest, int Length, uint Checksum, long Number)
{
    /// <summary>The serializer id that marks a reference. Those of real serializers are not negative.</summary>
    const int Id = -7464;

    const int Size = 20;

    public static Payload To(Payload large, long number = 0)
    {
        var bytes = new byte[Size];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, large.SerializerId);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(4), large.Bytes.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), large.Checksum);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), number);
        return new Payload(Id, large.Manifest, bytes);
    }

    /// <summary>The reference that the payload encodes; null for an ordinary payload.</summary>
    public static PayloadReference? In(Payload? payload)
    {
        if (payload is not { SerializerId: Id, Bytes: { Length: Size, Span: var bytes } }
            || BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]) is not (> 0 and var length)) return null;
        return new PayloadReference(BinaryPrimitives.ReadInt32LittleEndian(bytes), payload.Manifest, length,
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[12..]));
    }

    /// <summary>The large payload. If the bytes fail the checksum, it is not intact, and no codec decodes it.</summary>
    public Payload With(ReadOnlyMemory<byte> bytes) => new(SerializerId, Manifest, bytes, Checksum);
}
