using System.Buffers.Binary;

namespace AkkaRaft.Model;

/// <summary>A command with the digest of its idempotency key, on the way from a client to the leader.</summary>
/// <remarks>
/// The key is inside the payload, under a serializer id of its own, and not in a field of the request. An older node
/// would skip an unknown field and run the command without its key. A payload that it cannot read, it rejects.
/// </remarks>
internal readonly record struct KeyedPayload(UInt128 Key, Payload Command)
{
    /// <summary>The serializer id that marks such a payload. Those of real serializers are not negative.</summary>
    public const int Id = -7470;

    /// <summary>The bytes before the command's own: the key and the command's serializer id.</summary>
    public const int Overhead = KeyBytes + sizeof(int);

    const int KeyBytes = 16;

    public Payload ToPayload()
    {
        var bytes = new byte[Overhead + Command.Bytes.Length];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Key);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(KeyBytes), Command.SerializerId);
        Command.Bytes.CopyTo(bytes.AsMemory(Overhead));
        return new Payload(Id, Command.Manifest, bytes);
    }

    /// <summary>The key and the command; null for an ordinary payload, and for a corrupt one.</summary>
    public static KeyedPayload? In(Payload payload) =>
        payload is { SerializerId: Id, IsIntact: true, Bytes: { Length: >= Overhead } bytes }
            ? new KeyedPayload(BinaryPrimitives.ReadUInt128BigEndian(bytes.Span), new Payload(
                BinaryPrimitives.ReadInt32LittleEndian(bytes.Span[KeyBytes..]), payload.Manifest, bytes[Overhead..]))
            : null;
}
