using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>
/// Writes Protobuf fields from last to first, so that the length of a nested message is known when its prefix is
/// written.
/// </summary>
/// <remarks>It allocates nothing. The bytes equal those of the generated code, which omits zeros.</remarks>
internal ref struct BackwardWriter(Span<byte> target)
{
    const int BitsPerVarintByte = 7;

    readonly Span<byte> _target = target;

    /// <summary>Where the written bytes begin.</summary>
    public int Start { get; private set; } = target.Length;

    /// <summary>
    /// Prefixes a tag and a length to the bytes written since <see cref="Start"/> was <paramref name="end"/>.
    /// </summary>
    public void Frame(uint tag, int end)
    {
        Varint((ulong)(end - Start));
        Varint(tag);
    }

    public void Message(IMessage message) => message.WriteTo(Take(message.CalculateSize()));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Int64(uint tag, long value)
    {
        if (value == 0) return;
        Varint((ulong)value);
        Varint(tag);
    }

    public void SInt64(uint tag, long value) => Int64(tag, (value << 1) ^ (value >> 63));

    public void Fixed32(uint tag, uint value)
    {
        if (value == 0) return;
        BinaryPrimitives.WriteUInt32LittleEndian(Take(sizeof(uint)), value);
        Varint(tag);
    }

    public void Bytes(uint tag, scoped ReadOnlySpan<byte> value)
    {
        var end = Start;
        value.CopyTo(Take(value.Length));
        Frame(tag, end);
    }

    public void Text(uint tag, string value)
    {
        var end = Start;
        Encoding.UTF8.GetBytes(value, Take(Encoding.UTF8.GetByteCount(value)));
        Frame(tag, end);
    }

    // Most varints are tags and short lengths, which take one byte.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    void Varint(ulong value)
    {
        if (value < 0x80) _target[--Start] = (byte)value;
        else LongVarint(value);
    }

    void LongVarint(ulong value)
    {
        var bytes = Take((BitOperations.Log2(value | 1) / BitsPerVarintByte) + 1);
        for (var i = 0; i < bytes.Length - 1; i++, value >>= BitsPerVarintByte) bytes[i] = (byte)(value | 0x80);
        bytes[^1] = (byte)value;
    }

    /// <summary>The bytes before those that are written, for the caller to fill.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Take(int count)
    {
        Start -= count;
        return _target.Slice(Start, count);
    }
}
