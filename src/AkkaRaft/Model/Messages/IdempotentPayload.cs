using System.Buffers.Binary;

namespace AkkaRaft.Model;

/// <summary>A command with the digest of its idempotency key, on the way from a client to the leader.</summary>
/// <remarks>
/// The key is inside the payload, under a serializer id of its own, and not in a field of the request. So a
/// node that does not handle keys cannot run the command without its key.
/// </remarks>
internal readonly record struct IdempotentPayload(UInt128 Key, Payload Command)
{
    /// <summary>The serializer id that marks such a payload. Those of real serializers are not negative.</summary>
    public const int Id = -7470;

    /// <summary>Stands in place of the command's serializer id if a fingerprint comes first.</summary>
    public const int FingerprintId = -7471;

    const int KeyBytes = 16;
    const int ShortHeader = KeyBytes + sizeof(int);
    const int LongHeader = ShortHeader + sizeof(ulong) + sizeof(int);

    /// <summary>The hash of the fingerprint that the caller has supplied; 0 for none.</summary>
    public ulong Fingerprint { get; init; }

    /// <summary>The bytes before the command's own. They begin with the key, and end with its serializer id.</summary>
    public static int Overhead(bool hasFingerprint) => hasFingerprint ? LongHeader : ShortHeader;

    public Payload ToPayload()
    {
        var header = Overhead(Fingerprint != 0);
        var bytes = new byte[header + Command.Bytes.Length];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Key);
        if (Fingerprint != 0)
        {
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(KeyBytes), FingerprintId);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(ShortHeader), Fingerprint);
        }

        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(header - sizeof(int)), Command.SerializerId);
        Command.Bytes.CopyTo(bytes.AsMemory(header));
        return new Payload(Id, Command.Manifest, bytes);
    }

    /// <summary>The key and the command; null for an ordinary payload, and for a corrupt one.</summary>
    public static IdempotentPayload? In(Payload payload)
    {
        if (payload is not { SerializerId: Id, IsIntact: true, Bytes.Length: >= ShortHeader }) return null;
        var bytes = payload.Bytes.Span;
        var header = Overhead(BinaryPrimitives.ReadInt32LittleEndian(bytes[KeyBytes..]) == FingerprintId);
        if (bytes.Length < header) return null;
        var command = new Payload(BinaryPrimitives.ReadInt32LittleEndian(bytes[(header - sizeof(int))..]),
            payload.Manifest, payload.Bytes[header..]);
        return new IdempotentPayload(BinaryPrimitives.ReadUInt128BigEndian(bytes), command)
            { Fingerprint = header == LongHeader ? BinaryPrimitives.ReadUInt64LittleEndian(bytes[ShortHeader..]) : 0 };
    }
}
