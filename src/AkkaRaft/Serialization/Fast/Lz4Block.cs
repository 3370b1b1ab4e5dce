using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>The LZ4 block format, for inputs of less than 64 KiB.</summary>
/// <remarks>
/// A block is a series of sequences. Each has a token with two lengths, literal bytes, and the distance of a match in
/// the earlier output. The last one has no match.
/// </remarks>
internal static class Lz4Block
{
    const int MinMatch = 4;
    const int HashBits = 11;

    /// <summary>In a token, this length continues in further bytes.</summary>
    const int LongLength = 15;

    // The format requires that no match begins, or ends, this close to the end.
    const int StartMargin = 12;
    const int EndMargin = 5;

    public static int MaxLength(int length) => length + (length / byte.MaxValue) + 16;

    /// <summary>The target must have <see cref="MaxLength"/> bytes.</summary>
    /// <returns>The length of the block.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int Compress(ReadOnlySpan<byte> source, Span<byte> target)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(source.Length, ushort.MaxValue);
        Span<ushort> lastSeen = stackalloc ushort[1 << HashBits];
        var (done, written) = (0, 0);
        for (var at = 1; at <= source.Length - StartMargin;)
        {
            var word = BinaryPrimitives.ReadUInt32LittleEndian(source[at..]);
            ref var seen = ref lastSeen[(int)(unchecked(word * 2654435761) >> (32 - HashBits))];
            int from = seen;
            seen = (ushort)at;
            if (BinaryPrimitives.ReadUInt32LittleEndian(source[from..]) != word)
            {
                // The steps grow in bytes that do not repeat.
                at += 1 + ((at - done) >> 6);
                continue;
            }

            while (at > done && from > 0 && source[at - 1] == source[from - 1]) (at, from) = (at - 1, from - 1);
            var length = source[at..^EndMargin].CommonPrefixLength(source[from..]);
            written = WriteLiterals(target, written, source[done..at], length - MinMatch);
            BinaryPrimitives.WriteUInt16LittleEndian(target[written..], (ushort)(at - from));
            written = WriteLength(target, written + sizeof(ushort), length - MinMatch);
            done = at += length;
        }

        return WriteLiterals(target, written, source[done..], 0);
    }

    /// <returns>False unless the block is well-formed, and fills the target exactly.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static bool TryExpand(ReadOnlySpan<byte> block, Span<byte> target)
    {
        for (var (at, written) = (0, 0); at < block.Length;)
        {
            var token = block[at++];
            var length = ReadLength(block, ref at, token >> 4);
            if (length > block.Length - at || !block.Slice(at, length).TryCopyTo(target[written..])) return false;
            (at, written) = (at + length, written + length);
            if (!BinaryPrimitives.TryReadUInt16LittleEndian(block[at..], out var distance))
                return at == block.Length && written == target.Length;
            at += sizeof(ushort);
            var (from, end) = (written - distance, written + MinMatch + ReadLength(block, ref at, token & LongLength));
            if (distance == 0 || from < 0 || end > target.Length) return false;
            // A match that overlaps its own output repeats it.
            for (; written < end; written += length)
            {
                length = Math.Min(written - from, end - written);
                target.Slice(from, length).CopyTo(target[written..]);
            }
        }

        return false;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static int WriteLiterals(Span<byte> target, int at, ReadOnlySpan<byte> literals, int match)
    {
        target[at] = (byte)((Math.Min(literals.Length, LongLength) << 4) | Math.Min(match, LongLength));
        at = WriteLength(target, at + 1, literals.Length);
        literals.CopyTo(target[at..]);
        return at + literals.Length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static int WriteLength(Span<byte> target, int at, int length)
    {
        for (length -= LongLength; length >= 0; length -= byte.MaxValue)
            target[at++] = (byte)Math.Min(length, byte.MaxValue);
        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static int ReadLength(ReadOnlySpan<byte> block, ref int at, int length)
    {
        for (var continues = length == LongLength; continues && at < block.Length && length <= ushort.MaxValue; at++)
            (length, continues) = (length + block[at], block[at] == byte.MaxValue);
        return length;
    }
}
