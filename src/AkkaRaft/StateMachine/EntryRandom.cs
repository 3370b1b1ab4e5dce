using System.Buffers.Binary;
using System.IO.Hashing;

namespace AkkaRaft;

#pragma warning disable RS0030 // Only the base type is System.Random's: no number comes from it.

/// <summary>
/// The random numbers of one log entry (<see cref="EntryContext.Random"/>). They depend only on that entry, and are the
/// same in every version of .NET. They are not secret: anyone with the log can compute them.
/// </summary>
public sealed class EntryRandom : Random
{
    readonly UInt128 _seed;
    readonly long _index;
    long _draws;

    internal EntryRandom(UInt128 seed, LogIndex index) : base(0) => (_seed, _index) = (seed, index.Value);

    /// <inheritdoc />
    public override int Next() => Next(int.MaxValue);

    /// <inheritdoc />
    public override int Next(int maxValue) => Next(0, maxValue);

    /// <inheritdoc />
    public override int Next(int minValue, int maxValue) => (int)NextInt64(minValue, maxValue);

    /// <inheritdoc />
    public override long NextInt64() => NextInt64(long.MaxValue);

    /// <inheritdoc />
    public override long NextInt64(long maxValue) => NextInt64(0, maxValue);

    /// <inheritdoc />
    public override long NextInt64(long minValue, long maxValue)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minValue, maxValue);
        // The remainder of 128 bits favours no value by more than 2^-64.
        return minValue == maxValue ? minValue : unchecked(minValue + (long)(Draw() % (ulong)(maxValue - minValue)));
    }

    /// <inheritdoc />
    public override double NextDouble() => (ulong)(Draw() >> (128 - 53)) / (double)(1L << 53);

    /// <inheritdoc />
    public override float NextSingle() => (uint)(Draw() >> (128 - 24)) / (float)(1 << 24);

    /// <inheritdoc />
    public override void NextBytes(byte[] buffer)
    {
        ArgumentNullException.ThrowIfNull(buffer);
        NextBytes(buffer.AsSpan());
    }

    /// <inheritdoc />
    public override void NextBytes(Span<byte> buffer)
    {
        Span<byte> drawn = stackalloc byte[16];
        for (var at = 0; at < buffer.Length; at += drawn.Length)
        {
            BinaryPrimitives.WriteUInt128LittleEndian(drawn, Draw());
            drawn[..Math.Min(drawn.Length, buffer.Length - at)].CopyTo(buffer[at..]);
        }
    }

    /// <summary>Shuffles in place. The base method is not virtual, and may differ by version of .NET.</summary>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="values">The items.</param>
    public new void Shuffle<T>(Span<T> values)
    {
        for (var last = values.Length - 1; last > 0; last--)
        {
            var other = Next(last + 1);
            (values[last], values[other]) = (values[other], values[last]);
        }
    }

    /// <summary>Picks with replacement. The base method is not virtual, and may differ by .NET version.</summary>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="choices">At least one item.</param>
    /// <param name="length">How many to pick.</param>
    public new T[] GetItems<T>(ReadOnlySpan<T> choices, int length)
    {
        ArgumentOutOfRangeException.ThrowIfZero(choices.Length, nameof(choices));
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        var items = new T[length];
        for (var i = 0; i < length; i++) items[i] = choices[Next(choices.Length)];
        return items;
    }

    internal Guid NextGuid()
    {
        Span<byte> bytes = stackalloc byte[16];
        NextBytes(bytes);
        // Version 4 of RFC 9562.
        (bytes[6], bytes[8]) = ((byte)((bytes[6] & 0x0F) | 0x40), (byte)((bytes[8] & 0x3F) | 0x80));
        return new Guid(bytes, bigEndian: true);
    }

    /// <inheritdoc />
    protected override double Sample() => NextDouble();

    // This is part of format 5: replay must generate the same numbers.
    UInt128 Draw()
    {
        Span<byte> counter = stackalloc byte[32];
        BinaryPrimitives.WriteUInt128LittleEndian(counter, _seed);
        BinaryPrimitives.WriteInt64LittleEndian(counter[16..], _index);
        BinaryPrimitives.WriteInt64LittleEndian(counter[24..], _draws++);
        return XxHash128.HashToUInt128(counter);
    }
}
