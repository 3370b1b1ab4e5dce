using System.Buffers.Binary;

namespace AkkaRaft.Coordination.Machine;

/// <summary>
/// A put without a lease, which is the most frequent command, as plain bytes: the key's length in 2, the key in UTF-8,
/// and the value. The result is its revision in 8 bytes; 0 if it does not fit into the quota.
/// </summary>
internal readonly struct PutKey(byte[] bytes)
{
    const int KeyAt = sizeof(ushort);

    public string Key => Encoding.UTF8.GetString(bytes, KeyAt, KeyBytes);

    public ReadOnlySpan<byte> Value => bytes.AsSpan(KeyAt + KeyBytes);

    int KeyBytes => BinaryPrimitives.ReadUInt16LittleEndian(bytes);

    public static long RevisionIn(byte[] result) => BinaryPrimitives.ReadInt64LittleEndian(result);

    public static byte[] Result(long revision)
    {
        var result = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(result, revision);
        return result;
    }

    public static byte[] Command(string key, ReadOnlySpan<byte> value)
    {
        var keyBytes = Encoding.UTF8.GetByteCount(KeyLimits.Checked(key));
        var command = new byte[KeyAt + keyBytes + KeyLimits.Checked(value).Length];
        BinaryPrimitives.WriteUInt16LittleEndian(command, (ushort)keyBytes);
        Encoding.UTF8.GetBytes(key, command.AsSpan(KeyAt));
        value.CopyTo(command.AsSpan(KeyAt + keyBytes));
        return command;
    }
}
