using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;

namespace AkkaRaft.Samples.Common;

/// <summary>Exact addition of JSON numbers: 0.1 + 0.2 is 0.3.</summary>
public static class JsonNumber
{
    /// <summary>Most digits, without exponent: 1e399 has 400.</summary>
    public const int MaxDigits = 400;

    // With sign and point.
    const int MaxLength = MaxDigits + 2;

    /// <summary>Adds two JSON numbers.</summary>
    /// <param name="left">A JSON value.</param>
    /// <param name="right">A JSON value.</param>
    /// <param name="sum">Null if a value is not a number, or the sum has too many digits.</param>
    public static bool TryAdd(string left, string right, [NotNullWhen(true)] out string? sum)
    {
        sum = null;
        if (!TryParse(left, out var a) || !TryParse(right, out var b)) return false;

        var scale = Math.Max(a.Scale, b.Scale);
        var digits = (a.Digits * BigInteger.Pow(10, scale - a.Scale))
            + (b.Digits * BigInteger.Pow(10, scale - b.Scale));
        var text = Write(digits, scale);
        if (DigitsOf(text) > MaxDigits) return false;
        sum = text;
        return true;
    }

    /// <summary>Whether a JSON value can be added.</summary>
    public static bool IsNumber(string text) => TryParse(text, out _);

    // The value is Digits / 10^Scale.
    static bool TryParse(string text, out (BigInteger Digits, int Scale) number)
    {
        number = default;
        var mantissa = text;
        var exponent = 0;
        var e = text.AsSpan().IndexOfAny('e', 'E');
        if (e >= 0)
        {
            mantissa = text[..e];
            if (!int.TryParse(text.AsSpan(e + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture,
                out exponent)) return false;
        }

        var point = mantissa.IndexOf('.', StringComparison.Ordinal);
        var scale = point < 0 ? 0 : mantissa.Length - point - 1;
        // Check the size first: a few characters can denote a number that would exhaust the memory.
        if (mantissa.Length > MaxLength || Math.Abs((long)exponent) > MaxDigits) return false;
        var plain = point < 0 ? mantissa : mantissa.Remove(point, 1);
        if (!BigInteger.TryParse(plain, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var digits))
            return false;

        scale -= exponent;
        number = scale >= 0 ? (digits, scale) : (digits * BigInteger.Pow(10, -scale), 0);
        return DigitsOf(Write(number.Digits, number.Scale)) <= MaxDigits;
    }

    static int DigitsOf(string written) => written.Count(char.IsAsciiDigit);

    static string Write(BigInteger value, int scale)
    {
        var digits = BigInteger.Abs(value).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        var whole = digits[..^scale];
        var fraction = digits[^scale..].TrimEnd('0');
        return (value.Sign < 0 ? "-" : "") + whole + (fraction.Length > 0 ? "." + fraction : "");
    }
}
