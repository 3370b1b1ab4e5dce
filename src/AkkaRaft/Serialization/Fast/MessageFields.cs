using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Iterates over the fields of a Protobuf message without allocating or copying.</summary>
internal ref struct MessageFields(ReadOnlyMemory<byte> message)
{
    const int BitsPerVarintByte = 7;
    const int MaxVarintLength = 10;
    const ulong HighBits = 0x8080808080808080;

    readonly ReadOnlyMemory<byte> _message = message;
    readonly ReadOnlySpan<byte> _bytes = message.Span;
    int _next;
    bool _isRead = true;

    public uint Tag { get; private set; }

    public readonly int Number => WireFormat.GetTagFieldNumber(Tag);

    public int Start { get; private set; }

    public readonly int End => _next;

    /// <summary>Whether the field numbers have strictly increased, which implies that no field was repeated.</summary>
    public bool AreInOrder { get; private set; } = true;

    /// <summary>Moves to the next field. If the current one was not read, it is skipped.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MoveNext()
    {
        if (!_isRead) Skip();
        if (_next == _bytes.Length) return false;
        Start = _next;
        var tag = Varint();
        if (tag > uint.MaxValue || tag < 1 << 3) throw NoField(tag);
        AreInOrder &= tag >> 3 > Tag >> 3;
        Tag = (uint)tag;
        _isRead = false;
        return true;
    }

    public long Int64() => (long)Number64();

    public long SInt64()
    {
        var zigzag = Number64();
        return (long)(zigzag >> 1) ^ -(long)(zigzag & 1);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlyMemory<byte> Bytes()
    {
        _isRead = true;
        var length = Varint();
        if (length > (ulong)(_bytes.Length - _next)) throw Truncated();
        return _message.Slice(Take((int)length), (int)length);
    }

    public uint Fixed32()
    {
        _isRead = true;
        return BinaryPrimitives.ReadUInt32LittleEndian(_bytes.Slice(Take(sizeof(uint)), sizeof(uint)));
    }

    public void Skip()
    {
        switch (WireFormat.GetTagWireType(Tag))
        {
            case WireFormat.WireType.Varint:
                Number64();
                break;
            case WireFormat.WireType.LengthDelimited:
                Bytes();
                break;
            case WireFormat.WireType.Fixed32:
                Fixed32();
                break;
            case WireFormat.WireType.Fixed64:
                _isRead = true;
                Take(sizeof(ulong));
                break;
            default:
                throw WireChecks.Bad($"its field {Number} is of wire type {Tag & 7}, which raft.proto does not use");
        }
    }

    ulong Number64()
    {
        _isRead = true;
        return Varint();
    }

    // Most varints are tags and short lengths, which take one byte.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    ulong Varint() => _next < _bytes.Length && _bytes[_next] < 0x80 ? _bytes[_next++] : LongVarint();

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    ulong LongVarint()
    {
        var value = 0UL;
        var rest = _bytes[_next..];
        if (BinaryPrimitives.TryReadUInt64LittleEndian(rest, out var word) && (~word & HighBits) is not 0 and var ends)
        {
            // Branch-free decoding: mask off the bytes after the varint, then squeeze out the continuation bits.
            _next += (BitOperations.TrailingZeroCount(ends) / 8) + 1;
            word &= ends ^ (ends - 1);
            word = (word & 0x007f007f007f007f) | ((word & 0x7f007f007f007f00) >> 1);
            word = (word & 0x00003fff00003fff) | ((word & 0x3fff00003fff0000) >> 2);
            return (word & 0x000000000fffffff) | ((word & 0x0fffffff00000000) >> 4);
        }

        for (var count = 0; count < MaxVarintLength; count++)
        {
            if (count >= rest.Length) throw Truncated();
            var part = rest[count];
            value |= (ulong)(part & 0x7f) << (count * BitsPerVarintByte);
            if (part >= 0x80) continue;
            _next += count + 1;
            return value;
        }

        throw WireChecks.Bad("it has a number of more than ten bytes");
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    int Take(int count)
    {
        if (_bytes.Length - _next < count) throw Truncated();
        _next += count;
        return _next - count;
    }

    static Exception NoField(ulong tag) => WireChecks.Bad($"it has a field of number {tag >> 3}");

    static Exception Truncated() => WireChecks.Bad("its bytes end inside a field");
}
