using System.Numerics;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// The JSON of integers up to 64 bits. Each type reads the numbers of the others if they are in range.
/// </summary>
internal sealed class IntegerForm<T> : JsonForm<T> where T : IBinaryInteger<T>
{
    public override void Write(JsonOutput output, T value)
    {
        if (typeof(T) == typeof(ulong)) output.Writer.WriteNumberValue(ulong.CreateTruncating(value));
        else output.Writer.WriteNumberValue(long.CreateTruncating(value));
    }

    public override T Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (reader.TokenType == JsonTokenType.Number)
        {
            if (typeof(T) == typeof(ulong))
            {
                if (reader.TryGetUInt64(out var unsigned)) return T.CreateTruncating(unsigned);
            }
            else if (reader.TryGetInt64(out var signed) && T.CreateTruncating(signed) is var value
                && long.CreateTruncating(value) == signed)
            {
                return value;
            }

            input.MayBeConverted = true;
            if (IsIntegralDecimal(ref reader, out var integral)) return integral;
        }

        throw new TypeMismatchException(ref reader, typeof(T));
    }

    public override bool TryWrite(ref DirectWriter writer, T value) => DirectNumbers.TryWrite(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out T value)
    {
        if (typeof(T) == typeof(ulong))
        {
            var isUnsigned = DirectNumbers.TryReadUnsigned(ref reader, out var unsigned);
            value = T.CreateTruncating(unsigned);
            return isUnsigned;
        }

        var isSigned = DirectNumbers.TryReadSigned(ref reader, out var signed);
        value = T.CreateTruncating(signed);
        return isSigned && long.CreateTruncating(value) == signed;
    }

    // A member that used to be a decimal may be stored as 2.00.
    static bool IsIntegralDecimal(ref Utf8JsonReader reader, out T value)
    {
        value = reader.TryGetDecimal(out var number) ? T.CreateSaturating(number) : T.Zero;
        return reader.ValueSpan.Length <= DecimalForm.SafeDigits && decimal.CreateSaturating(value) == number;
    }
}

/// <summary>The JSON of integers that are too large for the methods of Utf8JsonReader.</summary>
internal sealed class WideIntegerForm<T> : JsonForm<T> where T : IBinaryInteger<T>
{
    public override void Write(JsonOutput output, T value) =>
        output.Writer.WriteRawValue(value.ToString(null, CultureInfo.InvariantCulture), skipInputValidation: true);

    public override T Read(ref Utf8JsonReader reader, JsonInput input) =>
        reader.TokenType == JsonTokenType.Number
        && T.TryParse(
            Encoding.ASCII.GetString(reader.ValueSpan), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture,
            out var value)
            ? value
            : throw new TypeMismatchException(ref reader, typeof(T));
}

/// <summary>The JSON of floats: the shortest text that round-trips. NaN and the infinities are strings.</summary>
internal sealed class FloatForm<T>(int safeDigits) : JsonForm<T> where T : struct, IBinaryFloatingPointIeee754<T>
{
    const int MaxTextLength = 40;

    public override void Write(JsonOutput output, T value)
    {
        if (output.IsNormalized && T.IsZero(value)) value = T.Zero;
        Span<byte> text = stackalloc byte[MaxTextLength];
        value.TryFormat(text, out var length, default, CultureInfo.InvariantCulture);
        if (T.IsFinite(value)) output.Writer.WriteRawValue(text[..length], skipInputValidation: true);
        else output.Writer.WriteStringValue(text[..length]);
    }

    public override T Read(ref Utf8JsonReader reader, JsonInput input)
    {
        var isNumber = reader.TokenType == JsonTokenType.Number;
        if ((isNumber || reader.TokenType == JsonTokenType.String)
            && T.TryParse(reader.ValueSpan, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            && T.IsFinite(value) == isNumber
            && (!isNumber || IsExact(reader.ValueSpan, value, input))) return value;
        throw new TypeMismatchException(ref reader, typeof(T));
    }

    public override bool TryWrite(ref DirectWriter writer, T value) =>
        T.IsFinite(value) && DirectNumbers.TryWrite(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out T value) =>
        DirectNumbers.TryReadAsFormatted(ref reader, out value);

    bool IsExact(ReadOnlySpan<byte> text, T value, JsonInput input)
    {
        // Only a decimal is written as 1.50 or as 0.00001.
        input.MayBeConverted |= (text[^1] == '0' && text.Contains((byte)'.')) || text.IndexOf(".0000"u8) >= 0;
        if (text.Length <= safeDigits) return true;
        Span<byte> again = stackalloc byte[MaxTextLength];
        value.TryFormat(again, out var length, default, CultureInfo.InvariantCulture);
        if (text.SequenceEqual(again[..length])) return true;
        input.MayBeConverted = true;
        return T.IsInteger(value)
            && BigInteger.TryParse(Encoding.ASCII.GetString(text), CultureInfo.InvariantCulture, out var integer)
            && integer == BigInteger.CreateChecked(value);
    }
}

/// <summary>The JSON of a decimal. It keeps the scale, as in 1.50, and the sign of a zero.</summary>
internal sealed class DecimalForm : JsonForm<decimal>
{
    /// <summary>The longest text that is guaranteed to parse without rounding.</summary>
    public const int SafeDigits = 28;

    const int MaxTextLength = 32;

    public override void Write(JsonOutput output, decimal value)
    {
        if (output.IsNormalized) value = WithoutTrailingZeros(value);
        if (value != 0 || !decimal.IsNegative(value))
        {
            output.Writer.WriteNumberValue(value);
            return;
        }

        // .NET writes a negative zero without its sign.
        output.Writer.WriteRawValue("-" + value.ToString(CultureInfo.InvariantCulture), skipInputValidation: true);
    }

    public override decimal Read(ref Utf8JsonReader reader, JsonInput input) =>
        reader.TokenType == JsonTokenType.Number
        && reader.TryGetDecimal(out var value)
        && IsExact(reader.ValueSpan, value, input)
            ? value
            : throw new TypeMismatchException(ref reader, typeof(decimal));

    public override bool TryWrite(ref DirectWriter writer, decimal value) =>
        DirectNumbers.TryWriteDecimal(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out decimal value) =>
        DirectNumbers.TryReadDecimal(ref reader, out value);

    static decimal WithoutTrailingZeros(decimal value)
    {
        while (value.Scale > 0 && decimal.Round(value, value.Scale - 1) is var shorter && shorter == value)
            value = shorter;
        return value == 0 ? 0 : value;
    }

    // Parsing rounds a text that is too long.
    static bool IsExact(ReadOnlySpan<byte> text, decimal value, JsonInput input)
    {
        if (text.ContainsAny("eE"u8))
        {
            input.MayBeConverted = true;
            return double.Parse(text, CultureInfo.InvariantCulture) == (double)value;
        }

        if (text.Length <= SafeDigits) return true;
        Span<byte> again = stackalloc byte[MaxTextLength];
        value.TryFormat(again, out var length, default, CultureInfo.InvariantCulture);
        return text.TrimStart((byte)'-').SequenceEqual(again[..length].TrimStart((byte)'-'));
    }
}
