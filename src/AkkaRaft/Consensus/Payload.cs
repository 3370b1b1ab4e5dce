using System.IO.Hashing;

namespace AkkaRaft.Consensus;

/// <summary>
/// A user's object as opaque bytes, serialized once, by the proposer. It is immutable: within one process the client,
/// each of its retries, the log, the journal and the state machine all hold the same instance.
/// </summary>
internal sealed class Payload : IEquatable<Payload>
{
    /// <summary>Bytes besides manifest and content, on the wire and in the journal; rounded up.</summary>
    public const int Overhead = 24;

    /// <summary>The serializer id that marks a transaction. Those of real serializers are not negative.</summary>
    public const int TransactionId = -7465;

    /// <summary>Pass the checksum for bytes that were stored or sent; for new ones it is computed.</summary>
    public Payload(int serializerId, string manifest, ReadOnlyMemory<byte> bytes, uint? checksum = null)
    {
        var actual = Crc32.HashToUInt32(bytes.Span);
        SerializerId = serializerId;
        Manifest = manifest;
        Bytes = bytes;
        Checksum = checksum ?? actual;
        IsIntact = Checksum == actual;
        Size = bytes.Length + Encoding.UTF8.GetByteCount(manifest) + Overhead;
    }

    public int SerializerId { get; }

    public string Manifest { get; }

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>CRC-32, made by the proposer: no deserializer sees corrupt bytes.</summary>
    public uint Checksum { get; }

    /// <summary>An upper bound of its bytes on the wire.</summary>
    public int Size { get; }

    public bool IsIntact { get; }

    public bool Equals(Payload? other) =>
        other is not null && SerializerId == other.SerializerId && Manifest == other.Manifest
        && Bytes.Span.SequenceEqual(other.Bytes.Span);

    public override bool Equals(object? obj) => Equals(obj as Payload);

    public override int GetHashCode() => (int)Checksum;

    public override string ToString() => $"{Manifest} ({Bytes.Length} bytes)";
}
