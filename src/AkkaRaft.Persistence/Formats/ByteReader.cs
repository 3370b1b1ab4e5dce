using System.Buffers.Binary;

namespace AkkaRaft.Persistence.Formats;

/// <summary>Reads what <see cref="ByteWriter"/> wrote. Blocks are slices, not copies.</summary>
internal struct ByteReader(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Rest { get; private set; } = bytes;

    public readonly bool HasMore => !Rest.IsEmpty;

    public long Number()
    {
        var span = Rest.Span;
        var (value, count) = (0L, 0);
        do value |= (long)(span[count] & 0x7F) << (7 * count);
        while (span[count++] >= 0x80);
        Rest = Rest[count..];
        return value;
    }

    public ulong Fixed() => BinaryPrimitives.ReadUInt64LittleEndian(Raw(sizeof(ulong)).Span);

    public string Text() => ByteWriter.Utf8.GetString(Block().Span);

    public ReadOnlyMemory<byte> Block() => Raw(checked((int)Number()));

    public ReadOnlyMemory<byte> Raw(int count)
    {
        var taken = Rest[..count];
        Rest = Rest[count..];
        return taken;
    }
}
