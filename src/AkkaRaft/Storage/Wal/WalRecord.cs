using System.Buffers.Binary;
using System.IO.Hashing;

namespace AkkaRaft.Storage;

internal enum WalRecordKind : byte
{
    None,

    Event,

    /// <summary>The highest sequence number of a stream (one journal's events), and its deleted prefix.</summary>
    Stream,

    /// <summary>Maps a group's random number in the WAL to its owner: the ids of cluster, group and node.</summary>
    Group,
}

/// <summary>
/// A record of a WAL batch: length, checksum, kind, group, name, and a body that depends on the kind. It does not
/// depend on its offset, so it can be copied unchanged.
/// </summary>
internal readonly ref struct WalRecord
{
    /// <summary>The size of the length and the checksum.</summary>
    public const int HeadBytes = 8;

    const int GroupAt = HeadBytes + 1;
    const int NameAt = GroupAt + sizeof(ulong);

    public ReadOnlySpan<byte> Bytes { get; private init; }

    public WalRecordKind Kind => (WalRecordKind)Bytes[HeadBytes];

    /// <summary>Group and name, as <see cref="EventStream.Key"/> has them.</summary>
    public ReadOnlySpan<byte> Key => Bytes[GroupAt..RestAt];

    public ulong Group => BinaryPrimitives.ReadUInt64LittleEndian(Bytes[GroupAt..]);

    public string Name => Encoding.UTF8.GetString(Bytes[(NameAt + 1)..RestAt]);

    public ReadOnlySpan<byte> Rest => Bytes[RestAt..];

    int RestAt => NameAt + 1 + Bytes[NameAt];

    /// <summary>Parses and verifies a record; false if no intact one begins there.</summary>
    public static bool TryRead(ReadOnlySpan<byte> from, out WalRecord record)
    {
        record = default;
        if (from.Length <= NameAt) return false;
        var length = BinaryPrimitives.ReadInt32LittleEndian(from);
        if (length <= NameAt || length > from.Length
            || from[HeadBytes] is 0 or > (byte)WalRecordKind.Group) return false;
        var bytes = from[..length];
        if (Crc32.HashToUInt32(bytes[HeadBytes..]) != BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..])) return false;
        record = new WalRecord { Bytes = bytes };
        return record.RestAt <= length;
    }

    /// <summary>Reads a record that <see cref="TryRead" /> has already verified.</summary>
    public static WalRecord ReadAgain(ReadOnlySpan<byte> from) =>
        new() { Bytes = from[..BinaryPrimitives.ReadInt32LittleEndian(from)] };

    /// <summary>Writes the length and checksum of an otherwise complete record.</summary>
    public static void Seal(Span<byte> record)
    {
        BinaryPrimitives.WriteInt32LittleEndian(record, record.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(record[4..], Crc32.HashToUInt32(record[HeadBytes..]));
    }
}

/// <summary>What a record of kind <see cref="WalRecordKind.Event"/> holds.</summary>
internal readonly ref struct EventRecord
{
    public long Sequence { get; private init; }

    public int Serializer { get; private init; }

    public string Manifest { get; private init; }

    public string Writer { get; private init; }

    public ReadOnlySpan<byte> Payload { get; private init; }

    public static long SequenceOf(WalRecord record) => BinaryPrimitives.ReadInt64LittleEndian(record.Rest);

    public static EventRecord Read(WalRecord record)
    {
        var rest = record.Rest;
        var manifest = BinaryPrimitives.ReadUInt16LittleEndian(rest[12..]);
        var writer = rest[14];
        var texts = rest[WalBatch.EventHeadBytes..];
        return new EventRecord
        {
            Sequence = BinaryPrimitives.ReadInt64LittleEndian(rest),
            Serializer = BinaryPrimitives.ReadInt32LittleEndian(rest[8..]),
            Manifest = Encoding.UTF8.GetString(texts[..manifest]),
            Writer = Encoding.UTF8.GetString(texts.Slice(manifest, writer)),
            Payload = texts[(manifest + writer)..],
        };
    }
}
