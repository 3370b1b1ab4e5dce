using System.Numerics;

namespace AkkaRaft.Serialization;

/// <summary>Converts a value for a member whose type has changed, if nothing is lost.</summary>
internal static class ValueConversion
{
    public static bool TryConvert(object? value, Type target, out object? converted)
    {
        converted = value;
        if (value is null) return ContractMember.CanBeNull(target);
        if (target.IsInstanceOfType(value)) return true;
        converted = Number(value, Nullable.GetUnderlyingType(target) ?? target);
        return converted is not null;
    }

    static object? Number(object value, Type target)
    {
        if (value is not IConvertible and not (Int128 or UInt128 or BigInteger or Half)) return null;
        try
        {
            var converted = target.IsEnum ? null : Convert(value, target);

            // The conversion must round-trip: a double cannot represent every long.
            return converted is not null && value.Equals(Convert(converted, value.GetType())) ? converted : null;
        }
        catch (OverflowException)
        {
            return null;
        }
    }

    static object? Convert(object value, Type target) => value switch
    {
        sbyte number => To(number, target),
        byte number => To(number, target),
        short number => To(number, target),
        ushort number => To(number, target),
        int number => To(number, target),
        uint number => To(number, target),
        long number => To(number, target),
        ulong number => To(number, target),
        Int128 number => To(number, target),
        UInt128 number => To(number, target),
        BigInteger number => To(number, target),
        Half number => To(number, target),
        float number => To(number, target),
        double number => To(number, target),
        decimal number => To(number, target),
        _ => null,
    };

    static object? To<T>(T number, Type target) where T : INumberBase<T> => Type.GetTypeCode(target) switch
    {
        TypeCode.SByte => sbyte.CreateChecked(number),
        TypeCode.Byte => byte.CreateChecked(number),
        TypeCode.Int16 => short.CreateChecked(number),
        TypeCode.UInt16 => ushort.CreateChecked(number),
        TypeCode.Int32 => int.CreateChecked(number),
        TypeCode.UInt32 => uint.CreateChecked(number),
        TypeCode.Int64 => long.CreateChecked(number),
        TypeCode.UInt64 => ulong.CreateChecked(number),
        TypeCode.Single => float.CreateChecked(number),
        TypeCode.Double => double.CreateChecked(number),
        TypeCode.Decimal => decimal.CreateChecked(number),
        _ when target == typeof(Int128) => Int128.CreateChecked(number),
        _ when target == typeof(UInt128) => UInt128.CreateChecked(number),
        _ when target == typeof(BigInteger) => BigInteger.CreateChecked(number),
        _ when target == typeof(Half) => Half.CreateChecked(number),
        _ => null,
    };
}
