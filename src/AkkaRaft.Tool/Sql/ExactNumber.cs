using System.Numerics;

namespace AkkaRaft.Tool;

/// <summary>A decimal of any length: its digits, divided by ten to the power of its scale.</summary>
/// <remarks>A <see cref="decimal"/> would not do, because it silently rounds a sum of over 28 digits.</remarks>
internal readonly struct ExactNumber(BigInteger digits, int scale)
{
    /// <summary>Decimals of up to so many significant digits all have different floating-point numbers.</summary>
    public const int SafeDigits = 15;

    const int MaxExponent = 400;

    static readonly double[] Powers = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8];

    public BigInteger Digits => digits;

    public int Scale => scale;

    public ExactNumber Negated => new(-digits, scale);

    /// <summary>Whether a number without an exponent has at most <see cref="SafeDigits"/> significant digits.</summary>
    public static bool IsShort(ReadOnlySpan<byte> text)
    {
        var significant = text.Trim("-0."u8);
        return significant.Length - significant.Count((byte)'.') <= SafeDigits;
    }

    /// <summary>The shortest decimal that has this finite floating-point number.</summary>
    public static ExactNumber Of(double number)
    {
        // The division of two exact numbers is rounded correctly, so this finds a short decimal without formatting.
        for (var places = 0; places < Powers.Length; places++)
        {
            var whole = Math.Round(number * Powers[places]);
            if (Math.Abs(whole) < 1e15 && whole / Powers[places] == number) return new((long)whole, places);
        }

        Span<byte> text = stackalloc byte[32];
        number.TryFormat(text, out var length, default, CultureInfo.InvariantCulture);
        return Parse(text[..length])!.Value;
    }

    /// <returns>Null if the text is not a number.</returns>
    public static ExactNumber? Parse(ReadOnlySpan<byte> text)
    {
        var exponent = 0;
        if (text.IndexOfAny("eE"u8) is >= 0 and var mark)
        {
            if (!int.TryParse(text[(mark + 1)..], CultureInfo.InvariantCulture, out exponent)
                || exponent is < -MaxExponent or > MaxExponent) return null;
            text = text[..mark];
        }

        var point = text.IndexOf((byte)'.');
        var places = (point < 0 ? 0 : text.Length - point - 1) - exponent;
        var all = Encoding.ASCII.GetString(text);
        return !BigInteger.TryParse(point < 0 ? all : all.Remove(point, 1), NumberStyles.AllowLeadingSign,
            CultureInfo.InvariantCulture, out var parsed) ? null
            : places < 0 ? new ExactNumber(parsed * BigInteger.Pow(10, -places), 0)
            : new ExactNumber(parsed, places);
    }

    /// <param name="other">The number to add.</param>
    /// <param name="sign">-1 subtracts it instead.</param>
    public ExactNumber Add(ExactNumber other, int sign)
    {
        var common = Math.Max(scale, other.Scale);
        return new(sign > 0 ? At(common) + other.At(common) : At(common) - other.At(common), common);
    }

    public int CompareTo(ExactNumber other) => Add(other, -1).Digits.Sign;

    public double ToDouble() => double.Parse(ToString(), CultureInfo.InvariantCulture);

    /// <summary>All digits, without an exponent or trailing zeros.</summary>
    public override string ToString()
    {
        var text = BigInteger.Abs(digits).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        var fraction = text[^scale..].TrimEnd('0');
        return $"{(digits.Sign < 0 ? "-" : "")}{text[..^scale]}{(fraction.Length > 0 ? "." : "")}{fraction}";
    }

    BigInteger At(int places) => places == scale ? digits : digits * BigInteger.Pow(10, places - scale);
}
