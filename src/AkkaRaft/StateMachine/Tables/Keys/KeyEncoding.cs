using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Encodes the parts of a key as bytes that sort as the values do, in any culture. Each part starts with a type code,
/// so that a key can be read without its type. The scheme follows FoundationDB's tuple layer
/// (docs/internals/formats.md).
/// </summary>
internal static class KeyEncoding
{
    /// <summary>Sorts above every code. In a string or bytes it escapes a preceding zero.</summary>
    const byte AboveAll = Storage.KeyRange.AboveAll;

    /// <summary>The lowest code of a part that is not null.</summary>
    public const byte AboveNull = Null + 1;

    const byte Null = 0x00;
    const byte Bytes = 0x01;
    const byte Text = 0x02;

    // An integer's code is this plus its number of bytes if it is positive, or minus that number if it is negative.
    const byte Zero = 0x14;
    const byte Double = 0x21;
    const byte Decimal = 0x22;
    const byte False = 0x26;
    const byte True = 0x27;
    const byte Uuid = 0x30;
    const byte Moment = 0x31;
    const byte Date = 0x32;
    const byte TimeOfDay = 0x33;
    const byte Duration = 0x34;

    const int DecimalScale = 28;
    const int DecimalBytes = 24;

    // Throws at a lone surrogate, which would otherwise become U+FFFD and make two keys collide.
    static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    static readonly BigInteger DecimalOffset = BigInteger.One << ((8 * DecimalBytes) - 1);

    public static void Write(ArrayBufferWriter<byte> key, object? part)
    {
        switch (part)
        {
            case null:
                key.Write([Null]);
                break;
            case string text when !text.Contains('\0', StringComparison.Ordinal):
                var target = key.GetSpan(Utf8.GetMaxByteCount(text.Length) + 2);
                var length = Utf8.GetBytes(text, target[1..]);
                (target[0], target[length + 1]) = (Text, 0);
                key.Advance(length + 2);
                break;
            case string text:
                WriteEscaped(key, Text, Utf8.GetBytes(text));
                break;
            case byte[] bytes:
                WriteEscaped(key, Bytes, bytes);
                break;
            case bool flag:
                key.Write([flag ? True : False]);
                break;
            case Guid id:
                key.Write([Uuid]);
                id.TryWriteBytes(key.GetSpan(16), bigEndian: true, out var written);
                key.Advance(written);
                break;
            case double number:
                // Adding 0 turns -0 into 0: they are equal. All NaNs are equal too, and below all numbers.
                var bits = double.IsNaN(number) ? -1 : BitConverter.DoubleToInt64Bits(number + 0d);
                WriteSigned(key, Double, bits < 0 ? bits ^ long.MaxValue : bits);
                break;
            case decimal number:
                WriteDecimal(key, number);
                break;
            case DateTime time:
                WriteSigned(key, Moment, (time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time).Ticks);
                break;
            case DateTimeOffset time:
                WriteSigned(key, Moment, time.UtcTicks);
                break;
            case DateOnly date:
                WriteSigned(key, Date, date.DayNumber);
                break;
            case TimeOnly time:
                WriteSigned(key, TimeOfDay, time.Ticks);
                break;
            case TimeSpan time:
                WriteSigned(key, Duration, time.Ticks);
                break;
            case IConvertible number when number.GetTypeCode() == TypeCode.UInt64:
                WriteInteger(key, number.ToUInt64(null), isNegative: false);
                break;
            default:
                var value = ((IConvertible)part).ToInt64(null);
                WriteInteger(key, unchecked((ulong)(value < 0 ? -value : value)), value < 0);
                break;
        }
    }

    public static bool StartsWithNull(ReadOnlySpan<byte> key) => key is [Null, ..];

    /// <summary>Whether the key is one part, which is the integer 0 or an empty Guid.</summary>
    public static bool IsZero(ReadOnlySpan<byte> key) =>
        key is [Zero] || (key is [Uuid, .. { Length: 16 } id] && !id.ContainsAnyExcept((byte)0));

    public static bool EndsWithSequence(ReadOnlySpan<byte> key)
    {
        object? last = null;
        while (!key.IsEmpty) last = Read(ref key);
        return last is string or byte[];
    }

    public static bool HasNull(ReadOnlySpan<byte> key)
    {
        while (!key.IsEmpty)
        {
            if (Read(ref key) is null) return true;
        }

        return false;
    }

    /// <summary>Consumes the first part. An integer is a long, or a ulong if that does not fit.</summary>
    public static object? Read(ref ReadOnlySpan<byte> key)
    {
        var code = Take(ref key, 1)[0];
        return code switch
        {
            Null => null,
            Bytes => ReadEscaped(ref key),
            Text => Utf8.GetString(ReadEscaped(ref key)),
            >= Zero - sizeof(long) and <= Zero + sizeof(long) =>
                ReadInteger(Take(ref key, Math.Abs(code - Zero)), code < Zero),
            Double => ReadSigned(ref key) is var bits && bits < 0
                ? BitConverter.Int64BitsToDouble(bits ^ long.MaxValue)
                : BitConverter.Int64BitsToDouble(bits),
            Decimal => ReadDecimal(Take(ref key, DecimalBytes)),
            False or True => code == True,
            Uuid => new Guid(Take(ref key, 16), bigEndian: true),
            Moment => new DateTime(ReadSigned(ref key), DateTimeKind.Utc),
            Date => DateOnly.FromDayNumber((int)ReadSigned(ref key)),
            TimeOfDay => new TimeOnly(ReadSigned(ref key)),
            Duration => new TimeSpan(ReadSigned(ref key)),
            _ => throw new InvalidDataException($"a key has a part of the unknown kind {code}"),
        };
    }

    static void WriteEscaped(ArrayBufferWriter<byte> key, byte code, ReadOnlySpan<byte> bytes)
    {
        key.Write([code]);
        for (int zero; (zero = bytes.IndexOf((byte)0)) >= 0; bytes = bytes[(zero + 1)..])
        {
            key.Write(bytes[..(zero + 1)]);
            key.Write([AboveAll]);
        }

        key.Write(bytes);
        key.Write([(byte)0]);
    }

    static byte[] ReadEscaped(ref ReadOnlySpan<byte> key)
    {
        byte[] bytes = [];
        while (true)
        {
            var zero = key.IndexOf((byte)0);
            var part = Take(ref key, zero < 0 ? int.MaxValue : zero + 1);
            if (key is not [AboveAll, ..]) return [.. bytes, .. part[..^1]];
            bytes = [.. bytes, .. part];
            key = key[1..];
        }
    }

    /// <summary>A negative number has its magnitude inverted, so that a greater one sorts first.</summary>
    public static void WriteInteger(ArrayBufferWriter<byte> key, ulong magnitude, bool isNegative)
    {
        var length = sizeof(long) - (BitOperations.LeadingZeroCount(magnitude) / 8);
        var bytes = key.GetSpan(1 + sizeof(long));
        bytes[0] = (byte)(isNegative ? Zero - length : Zero + length);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[1..], (isNegative ? ~magnitude : magnitude) << (64 - (8 * length)));
        key.Advance(1 + length);
    }

    /// <summary>Consumes the first part, without boxing. Null unless it is an integer that fits.</summary>
    public static long? ReadInt64(ref ReadOnlySpan<byte> key)
    {
        var length = Take(ref key, 1)[0] - Zero;
        if (Math.Abs(length) > sizeof(long)) return null;
        var magnitude = MagnitudeOf(Take(ref key, Math.Abs(length)), length < 0);
        return magnitude > long.MaxValue ? null : length < 0 ? -(long)magnitude : (long)magnitude;
    }

    static ulong MagnitudeOf(ReadOnlySpan<byte> bytes, bool isNegative)
    {
        var magnitude = 0UL;
        foreach (var octet in bytes) magnitude = (magnitude << 8) | (isNegative ? (byte)~octet : octet);
        return magnitude;
    }

    static object ReadInteger(ReadOnlySpan<byte> bytes, bool isNegative)
    {
        var magnitude = MagnitudeOf(bytes, isNegative);
        if (isNegative) return unchecked(-(long)magnitude);
        return magnitude <= long.MaxValue ? (long)magnitude : (object)magnitude;
    }

    static void WriteSigned(ArrayBufferWriter<byte> key, byte code, long value)
    {
        key.Write([code]);
        BinaryPrimitives.WriteInt64BigEndian(key.GetSpan(sizeof(long)), value ^ long.MinValue);
        key.Advance(sizeof(long));
    }

    static long ReadSigned(ref ReadOnlySpan<byte> key) =>
        BinaryPrimitives.ReadInt64BigEndian(Take(ref key, sizeof(long))) ^ long.MinValue;

    // Writes all decimals at one scale, so that 1.0 and 1.00 are the same key.
    static void WriteDecimal(ArrayBufferWriter<byte> key, decimal number)
    {
        var bits = decimal.GetBits(number);
        var digits = new BigInteger(new decimal(bits[0], bits[1], bits[2], decimal.IsNegative(number), 0));
        var shifted = (digits * BigInteger.Pow(10, DecimalScale - number.Scale)) + DecimalOffset;
        key.Write([Decimal, .. shifted.ToByteArray(isUnsigned: true, isBigEndian: true)]);
    }

    static decimal ReadDecimal(ReadOnlySpan<byte> bytes)
    {
        var digits = new BigInteger(bytes, isUnsigned: true, isBigEndian: true) - DecimalOffset;
        var scale = DecimalScale;
        for (; scale > 0 && (digits % 10).IsZero; scale--) digits /= 10;
        var bits = decimal.GetBits((decimal)digits);
        return new decimal(bits[0], bits[1], bits[2], digits.Sign < 0, (byte)scale);
    }

    static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> key, int length)
    {
        if (length > key.Length) throw new InvalidDataException("a key ends in the middle of a part");
        var part = key[..length];
        key = key[length..];
        return part;
    }
}
