using System.Buffers.Binary;

namespace AkkaRaft.Storage;

/// <summary>
/// A row of a state machine's table in one immutable array, as in a snapshot: the key's length, the key, the index of
/// the value's <see cref="ValueForm"/> (its serializer), and the value. Both numbers have two bytes.
/// </summary>
internal readonly struct Row(byte[] bytes)
{
    /// <summary>The form (serializer index) that marks a null value.</summary>
    public const int NoValue = 0;

    /// <summary>The form of a tombstone: a row in a write buffer that marks its key as removed.</summary>
    public const int Removed = ushort.MaxValue;

    const int NumberBytes = sizeof(ushort);

    public byte[] Bytes => bytes;

    /// <summary>False for the default, which stands for no row.</summary>
    public bool Exists => bytes is not null;

    public bool IsTombstone => Exists && Form == Removed;

    public ReadOnlySpan<byte> Key => bytes.AsSpan(NumberBytes, KeyLength);

    public ReadOnlyMemory<byte> KeyMemory => bytes.AsMemory(NumberBytes, KeyLength);

    public int Form => BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(NumberBytes + KeyLength));

    public ReadOnlyMemory<byte> Value => bytes.AsMemory((2 * NumberBytes) + KeyLength);

    /// <summary>Whether the array is long enough for the key length that it declares.</summary>
    public bool IsWellFormed => bytes.Length >= NumberBytes && bytes.Length >= (2 * NumberBytes) + KeyLength;

    int KeyLength => BinaryPrimitives.ReadUInt16LittleEndian(bytes);

    public static Row Of(ReadOnlySpan<byte> key, int form, ReadOnlySpan<byte> value)
    {
        var row = Of(key, form, value.Length, out var target);
        value.CopyTo(target);
        return row;
    }

    /// <summary>Allocates a row. The caller must fill in the value before sharing it.</summary>
    public static Row Of(ReadOnlySpan<byte> key, int form, int valueLength, out Span<byte> value)
    {
        var bytes = new byte[(2 * NumberBytes) + key.Length + valueLength];
        BinaryPrimitives.WriteUInt16LittleEndian(bytes, (ushort)key.Length);
        key.CopyTo(bytes.AsSpan(NumberBytes));
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(NumberBytes + key.Length), checked((ushort)form));
        value = bytes.AsSpan((2 * NumberBytes) + key.Length);
        return new Row(bytes);
    }
}

/// <summary>The serializer and manifest of a value. A table stores each once, and its rows refer to them.</summary>
internal readonly record struct ValueForm(int SerializerId, string Manifest)
{
    /// <summary>Raw, unserialized bytes. The id is that of Akka's serializer for <c>byte[]</c>.</summary>
    public static readonly ValueForm Bytes = new(4, "raw");

    public static ValueForm Of(Payload value) => new(value.SerializerId, value.Manifest);
}
