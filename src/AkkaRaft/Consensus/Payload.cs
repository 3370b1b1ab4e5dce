using System.IO.Hashing;

namespace AkkaRaft.Consensus;

/// <summary>A user's object as opaque bytes, serialized once, by the proposer.</summary>
internal sealed class Payload : IEquatable<Payload>
{
    /// <summary>Bytes besides manifest and content, on the wire and in the journal; rounded up.</summary>
    public const int Overhead = 24;

    bool _isChecked;

    public Payload(int serializerId, string manifest, ReadOnlyMemory<byte> bytes)
        : this(serializerId, manifest, bytes, ChecksumOf(bytes.Span))
    {
    }

    public Payload(int serializerId, string manifest, ReadOnlyMemory<byte> bytes, uint checksum)
    {
        SerializerId = serializerId;
        Manifest = manifest;
        Bytes = bytes;
        Checksum = checksum;
        Size = bytes.Length + Encoding.UTF8.GetByteCount(manifest) + Overhead;
    }

    public int SerializerId { get; }

    public string Manifest { get; }

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>CRC-32, made by the proposer: no deserializer sees damaged bytes.</summary>
    public uint Checksum { get; }

    /// <summary>The object, if this process has it: the node that decoded a command applies that very object.</summary>
    public object? Decoded { get; set; }

    /// <summary>
    /// Another version of the types wrote the bytes: <see cref="Decoded"/> may say less than they do, or more.
    /// </summary>
    public bool IsOfOtherVersion { get; set; }

    /// <summary>Members in the bytes that <see cref="Decoded"/> lacks: newer types have them. Null if none.</summary>
    public IReadOnlyList<UnknownMember>? Unknown { get; set; }

    /// <summary>An upper bound of its bytes on the wire.</summary>
    public int Size { get; }

    /// <summary>Bytes that were found whole are not summed up again.</summary>
    public bool IsIntact => _isChecked || (_isChecked = ChecksumOf(Bytes.Span) == Checksum);

    public bool Equals(Payload? other) =>
        other is not null && SerializerId == other.SerializerId && Manifest == other.Manifest
        && Bytes.Span.SequenceEqual(other.Bytes.Span);

    public override bool Equals(object? obj) => Equals(obj as Payload);

    public override int GetHashCode() => (int)Checksum;

    public override string ToString() => $"{Manifest} ({Bytes.Length} bytes)";

    static uint ChecksumOf(ReadOnlySpan<byte> bytes) => Crc32.HashToUInt32(bytes);
}

internal readonly record struct UnknownMember(string Type, string Name);
