namespace AkkaRaft.Serialization;

/// <summary>Reads an enum value, which Hyperion, the old serializer, stores as a type name and a number.</summary>
internal sealed class HyperionEnum(Type stored, Type wanted) : HyperionTarget
{
    public override object Read(ref HyperionReader reader, HyperionManifest manifest) =>
        reader.Fit(reader.Fit(reader.Read(typeof(object)), stored), wanted)!;

    /// <summary>Converts without loss: numbers, enums to enums by name, and enums to and from numbers.</summary>
    public static bool TryConvert(object? value, Type wanted, out object? converted)
    {
        if (ValueConversion.TryConvert(value, wanted, out converted)) return true;
        if (value is null) return false;
        var target = Nullable.GetUnderlyingType(wanted) ?? wanted;
        if (value is Enum member)
        {
            if (target.IsEnum) return Enum.TryParse(target, NameOf(member), out converted);
            var number = Convert.ChangeType(member, member.GetTypeCode(), CultureInfo.InvariantCulture);
            return ValueConversion.TryConvert(number, target, out converted);
        }

        if (!target.IsEnum) return false;
        if (!ValueConversion.TryConvert(value, Enum.GetUnderlyingType(target), out var fitting)) return false;
        converted = Enum.ToObject(target, fitting!);
        return true;
    }

    // An unnamed value is formatted as its number, which TryParse would accept for any enum.
    static string? NameOf(Enum member)
    {
        var name = member.ToString();
        return char.IsAsciiDigit(name.TrimStart('-')[0]) ? null : name;
    }
}
