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

    // 0 until it is computed. Threads that race for it write the same value.
    uint _checksum;

    /// <summary>Pass the checksum for bytes that were stored or sent with one.</summary>
    public Payload(int serializerId, string manifest, ReadOnlyMemory<byte> bytes, uint? checksum = null)
    {
        SerializerId = serializerId;
        Manifest = manifest;
        Bytes = bytes;
        _checksum = checksum ?? 0;
        IsIntact = checksum is null || checksum == Crc32.HashToUInt32(bytes.Span);
    }

    public int SerializerId { get; }

    public string Manifest { get; }

    public CommandKind Kind => new(SerializerId, Manifest);

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>
    /// CRC-32, so that no deserializer sees corrupt bytes. It is computed at its first use, because most payloads never
    /// leave their process, or only within a block of bytes that has a checksum of its own.
    /// </summary>
    public uint Checksum
    {
        get
        {
            if (_checksum == 0 && IsIntact) _checksum = Crc32.HashToUInt32(Bytes.Span);
            return _checksum;
        }
    }

    /// <summary>An upper bound of its bytes on the wire.</summary>
    public int Size => field != 0 ? field : field = Bytes.Length + OverheadOf(Manifest);

    public bool IsIntact { get; }

    /// <summary>The part of <see cref="Size"/> that is not the content.</summary>
    public static int OverheadOf(string manifest) => Encoding.UTF8.GetByteCount(manifest) + Overhead;

    public bool Equals(Payload? other) =>
        other is not null && SerializerId == other.SerializerId && Manifest == other.Manifest
        && Bytes.Span.SequenceEqual(other.Bytes.Span);

    public override bool Equals(object? obj) => Equals(obj as Payload);

    public override int GetHashCode() => (int)Checksum;

    public override string ToString() => $"{Manifest} ({Bytes.Length} bytes)";
}
