using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads numbers on the direct path.</summary>
/// <remarks>A reader stops at the first byte that it cannot use, such as the point of 1.5 in an integer. Its caller
/// then declines, because it finds no separator.</remarks>
internal static class DirectNumbers
{
    /// <summary>Any number of so many digits fits into 64 bits.</summary>
    const int SafeDigits = 19;

    const int MaxTextLength = 40;

    static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789+-.E"u8);

    public static bool TryWrite<T>(ref DirectWriter writer, T value) where T : IUtf8SpanFormattable =>
        value.TryFormat(writer.Free, out var length, default, CultureInfo.InvariantCulture) && writer.Advance(length);

    public static bool TryWriteDecimal(ref DirectWriter writer, decimal value)
    {
        Span<int> bits = stackalloc int[4];
        decimal.GetBits(value, bits);
        if (bits[2] != 0) return TryWrite(ref writer, value);
        Span<byte> text = stackalloc byte[MaxTextLength];
        var (digits, start) = (((ulong)(uint)bits[1] << 32) | (uint)bits[0], text.Length);
        for (int scale = value.Scale; digits != 0 || scale >= 0; scale--)
        {
            (digits, var last) = Math.DivRem(digits, 10);
            text[--start] = (byte)('0' + last);
            if (scale == 1) text[--start] = (byte)'.';
        }

        if (decimal.IsNegative(value)) text[--start] = (byte)'-';
        return writer.PutAll(text[start..]);
    }

    public static bool TryReadSigned(ref DirectReader reader, out long value)
    {
        var isNegative = reader.Take('-');
        var isNumber = TryReadUnsigned(ref reader, out var magnitude);
        value = unchecked(isNegative ? -(long)magnitude : (long)magnitude);
        return isNumber && (value < 0) == isNegative;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryReadUnsigned(ref DirectReader reader, out ulong value)
    {
        var text = reader.Rest;
        value = 0;
        var count = AppendDigits(text, ref value);
        reader.Skip(count);
        // JSON has no leading zeros.
        return count == 1
            || (count > 1 && text[0] != '0' && (count <= SafeDigits || Utf8Parser.TryParse(text, out value, out _)));
    }

    public static bool TryReadDecimal(ref DirectReader reader, out decimal value)
    {
        var isNegative = reader.Take('-');
        var unsigned = reader;
        var (digits, scale) = (0UL, 0);
        var whole = AppendDigits(reader.Rest, ref digits);
        var isNumber = whole == 1 || (whole > 1 && reader.Rest[0] != '0');
        reader.Skip(whole);
        if (reader.Take('.'))
        {
            reader.Skip(scale = AppendDigits(reader.Rest, ref digits));
            isNumber &= scale > 0;
        }

        if (whole + scale > SafeDigits)
        {
            // Without the sign, because .NET formats a negative zero without it.
            reader = unsigned;
            var isExact = TryReadAsFormatted(ref reader, out value);
            if (isNegative) value = -value;
            return isExact;
        }

        value = new decimal(unchecked((int)digits), unchecked((int)(digits >> 32)), 0, isNegative, (byte)scale);
        return isNumber;
    }

    /// <summary>Reads a number only if it is formatted as that same text, which shows that nothing is lost.</summary>
    public static bool TryReadAsFormatted<T>(ref DirectReader reader, out T value)
        where T : struct, IUtf8SpanParsable<T>, IUtf8SpanFormattable
    {
        var text = reader.Rest.IndexOfAnyExcept(NumberBytes) is var end and >= 0 ? reader.Rest[..end] : reader.Rest;
        reader.Skip(text.Length);
        Span<byte> again = stackalloc byte[MaxTextLength];
        return T.TryParse(text, CultureInfo.InvariantCulture, out value)
            && value.TryFormat(again, out var length, default, CultureInfo.InvariantCulture)
            && text.SequenceEqual(again[..length]);
    }

    /// <summary>Appends the leading digits of the text to a number, which may overflow.</summary>
    /// <returns>The count of the digits.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int AppendDigits(ReadOnlySpan<byte> text, ref ulong number)
    {
        var (count, sum) = (0, number);
        for (; count < text.Length && unchecked((uint)(text[count] - '0')) is var digit and <= 9; count++)
            sum = unchecked((sum * 10) + digit);
        number = sum;
        return count;
    }
}
