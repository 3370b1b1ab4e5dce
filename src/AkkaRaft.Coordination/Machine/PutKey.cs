using System.Buffers.Binary;

namespace AkkaRaft.Coordination.Machine;

/// <summary>
/// A put without a lease, which is the most frequent command, as plain bytes: the key's length in 2 bytes, the key in
/// UTF-8, and the value. The result has numbers of 8 bytes: the revision, or if the put exceeds the quota, the used
/// size and the quota.
/// </summary>
internal readonly struct PutKey(byte[] bytes)
{
    const int KeyAt = sizeof(ushort);

    public string Key => Encoding.UTF8.GetString(bytes, KeyAt, KeyBytes);

    public ReadOnlySpan<byte> Value => bytes.AsSpan(KeyAt + KeyBytes);

    int KeyBytes => BinaryPrimitives.ReadUInt16LittleEndian(bytes);

    /// <exception cref="QuotaExceededException">The put was refused.</exception>
    public static long RevisionIn(byte[] result) => result.Length == sizeof(long)
        ? BinaryPrimitives.ReadInt64LittleEndian(result)
        : throw new QuotaExceededException(new KeyQuota(BinaryPrimitives.ReadInt64LittleEndian(result),
            BinaryPrimitives.ReadInt64LittleEndian(result.AsSpan(sizeof(long)))));

    public static byte[] Result(params ReadOnlySpan<long> numbers)
    {
        var result = new byte[numbers.Length * sizeof(long)];
        for (var i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteInt64LittleEndian(result.AsSpan(i * sizeof(long)), numbers[i]);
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
