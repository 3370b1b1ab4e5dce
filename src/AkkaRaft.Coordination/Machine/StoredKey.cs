using System.Buffers.Binary;

namespace AkkaRaft.Coordination.Machine;

/// <summary>A key's row in the state machine: four little-endian 64-bit numbers, then the value.</summary>
internal readonly struct StoredKey(ReadOnlyMemory<byte> bytes)
{
    const int HeaderBytes = 4 * sizeof(long);

    public ReadOnlyMemory<byte> Bytes => bytes;

    public long Created => Number(0);

    public long Revision => Number(1);

    public long Version => Number(2);

    public long Lease => Number(3);

    public ReadOnlyMemory<byte> Value => bytes[HeaderBytes..];

    public static StoredKey? In(byte[]? bytes) => bytes is null ? null : new StoredKey(bytes);

    /// <summary>The row after a put, in <paramref name="buffer"/> if it fits.</summary>
    public static StoredKey After(StoredKey? old, ReadOnlySpan<byte> value, long revision, long lease,
        byte[]? buffer = null)
    {
        var length = HeaderBytes + value.Length;
        var bytes = buffer?.Length >= length ? buffer : new byte[length];
        ReadOnlySpan<long> numbers = [old?.Created ?? revision, revision, (old?.Version ?? 0) + 1, lease];
        for (var i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(i * sizeof(long)), numbers[i]);
        value.CopyTo(bytes.AsSpan(HeaderBytes));
        return new StoredKey(bytes.AsMemory(0, length));
    }

    public KeyEntry At(string key) => new(key, Value, Revision, Created, Version, Lease);

    long Number(int i) => BinaryPrimitives.ReadInt64LittleEndian(bytes.Span[(i * sizeof(long))..]);
}
