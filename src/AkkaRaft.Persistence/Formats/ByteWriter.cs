using System.Buffers.Binary;

namespace AkkaRaft.Persistence.Formats;

/// <summary>Writes the varints, strings and blocks of this package's formats (docs/persistence.md).</summary>
internal sealed class ByteWriter(int capacity = 64)
{
    /// <summary>An encoding that throws at an unpaired surrogate, which could otherwise make two ids equal.</summary>
    public static readonly UTF8Encoding Utf8 = new(false, throwOnInvalidBytes: true);

    byte[] _buffer = new byte[capacity];

    /// <summary>The number of bytes written. Lowering it discards what was written last.</summary>
    public int Length { get; set; }

    public ReadOnlyMemory<byte> Written => _buffer.AsMemory(0, Length);

    public ByteWriter Number(long value)
    {
        var rest = (ulong)value;
        for (; rest >= 0x80; rest >>= 7) Take(1)[0] = (byte)(rest | 0x80);
        Take(1)[0] = (byte)rest;
        return this;
    }

    public ByteWriter Fixed(ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(Take(sizeof(ulong)), value);
        return this;
    }

    public ByteWriter Text(string value)
    {
        var length = Utf8.GetByteCount(value);
        Utf8.GetBytes(value, Number(length).Take(length));
        return this;
    }

    public ByteWriter Block(ReadOnlySpan<byte> value) => Number(value.Length).Raw(value);

    public ByteWriter Raw(ReadOnlySpan<byte> value)
    {
        value.CopyTo(Take(value.Length));
        return this;
    }

    public ByteWriter Clear()
    {
        Length = 0;
        return this;
    }

    public byte[] ToArray() => Written.ToArray();

    Span<byte> Take(int count)
    {
        if (count > _buffer.Length - Length) Array.Resize(ref _buffer, Math.Max(checked(Length + count), 2 * Length));
        Length += count;
        return _buffer.AsSpan(Length - count, count);
    }
}
