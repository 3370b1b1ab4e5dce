using System.Buffers;
using System.Buffers.Binary;
using AkkaRaft.Serialization;
using K4os.Compression.LZ4;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A transaction as an LZ4 block, from format 7 on (docs/internals/formats.md). Its rows repeat the names of types and
/// members.
/// </summary>
internal static class CompressedTransaction
{
    const int MaxBytes = 32 * 1024;
    const int MinBytes = 256;

    /// <summary>Limits on the log's bytes also bound write buffers and replays, so entries must hide little.</summary>
    const int MaxRatio = 4;

    /// <summary>No Protobuf message begins with this byte, so no reader can mistake one form for the other.</summary>
    const byte Mark = 0;

    const int HeadBytes = 1 + sizeof(ushort);

    // A single row repeats little. A cause stays visible, because the metrics tell timers from commands by it.
    public static bool Suits(Transaction transaction) => transaction is { Writes.Count: > 1, Cause: null };

    /// <returns>Null if the transaction is to be stored as it is.</returns>
    public static Payload? Of(Payload transaction)
    {
        var plain = transaction.Bytes.Span;
        if (plain.Length is < MinBytes or > MaxBytes) return null;
        var buffer = ArrayPool<byte>.Shared.Rent(HeadBytes + LZ4Codec.MaximumOutputSize(plain.Length));
        buffer[0] = Mark;
        BinaryPrimitives.WriteUInt16LittleEndian(buffer.AsSpan(1), (ushort)plain.Length);
        var length = HeadBytes + LZ4Codec.Encode(plain, buffer.AsSpan(HeadBytes));
        var compressed = length <= plain.Length * 7 / 8 && length * MaxRatio >= plain.Length ? buffer[..length] : null;
        ArrayPool<byte>.Shared.Return(buffer);
        return compressed is null ? null : new Payload(transaction.SerializerId, transaction.Manifest, compressed);
    }

    /// <summary>The <c>Transaction</c> message in a payload, whether that is compressed or not.</summary>
    /// <param name="bytes">The bytes of a transaction's payload.</param>
    /// <param name="buffer">Reused for the result, if given.</param>
    public static ReadOnlyMemory<byte> Expand(ReadOnlyMemory<byte> bytes, ArrayBufferWriter<byte>? buffer = null)
    {
        if (bytes.Span is not [Mark, var low, var high, .. var block]) return bytes;
        var length = low | (high << 8);
        var plain = buffer?.GetMemory(length)[..length] ?? new byte[length];
        return LZ4Codec.Decode(block, plain.Span) == length ? plain
            : throw WireChecks.Bad("its compressed transaction is malformed");
    }
}
