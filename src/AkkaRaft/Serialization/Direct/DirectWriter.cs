using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>The buffer that a <see cref="DirectCodec"/> writes. A method returns false if the buffer is full.</summary>
internal ref struct DirectWriter(Span<byte> buffer, PayloadTypes types)
{
    int _depth;

    /// <summary>The part of the buffer that has not been written yet.</summary>
    public Span<byte> Free { get; private set; } = buffer;

    public PayloadTypes Types { get; } = types;

    /// <inheritdoc cref="JsonWriting.Seen" />
    public SeenObjects? Seen { get; init; }

    /// <summary>Keeps the bytes that the caller has put into <see cref="Free"/>.</summary>
    /// <returns>True, so that it can end a chain of conditions.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Advance(int count)
    {
        Free = Free[count..];
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Put(char ascii)
    {
        if (Free.IsEmpty) return false;
        Free[0] = (byte)ascii;
        return Advance(1);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool PutAll(scoped ReadOnlySpan<byte> bytes) => bytes.TryCopyTo(Free) && Advance(bytes.Length);

    public bool PutQuoted(scoped ReadOnlySpan<byte> escaped) => Put('"') && PutAll(escaped) && Put('"');

    /// <summary>Writes the start of an object, unless it is nested too deeply.</summary>
    public bool Open(scoped ReadOnlySpan<byte> start) => ++_depth <= PayloadDepth.Max && PutAll(start);

    public bool Close()
    {
        _depth--;
        return Put(']');
    }
}
